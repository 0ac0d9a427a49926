"""The ``ecos`` commands on the terminal. They read the ledger or call the running bot; they decide nothing."""

from bot.basics.registry import register_on_first_read
from bot.features.feature_list import register_features
from bot.system.garbage_collector import freeze_and_tune_collector, pause_garbage_collector


def _register_features() -> None:
    """Import the features only now. Passing ``register_features`` itself would import them for every command."""
    with pause_garbage_collector():
        register_features()
        freeze_and_tune_collector()  # Nearly all that imports create stays, so searching it for garbage is in vain.


register_on_first_read(_register_features)
