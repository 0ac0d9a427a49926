"""The ``ecos`` commands on the terminal. They read the ledger or call the running bot; they decide nothing."""

from bot.basics.registry import register_on_first_read
from bot.features.feature_list import register_features


def _register_features() -> None:
    """Import the features only now. Passing ``register_features`` itself would import them for every command."""
    register_features()


register_on_first_read(_register_features)
