"""The ``ecos`` commands on the terminal. They read the ledger or call the running bot; they decide nothing."""

from bot.basics.registry import register_on_first_read


def _register_features() -> None:
    from bot.features.feature_list import register_features  # noqa: PLC0415 many commands need no feature

    register_features()


register_on_first_read(_register_features)
