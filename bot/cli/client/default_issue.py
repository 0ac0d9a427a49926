"""The issue that a command means without ``--issue``."""

from collections.abc import Mapping

from bot.cli.client.ledger import opened_or_empty
from bot.cli.output.formatting import show
from bot.state.repo_settings import list_masters_in_order
from bot.state.views import get_issue_ref
from bot.vocabulary import ItemState


def first_master(environment: Mapping[str, str]) -> str | None:
    """The first open master issue. There is none for a bot on another machine: the ledger here is not its own."""
    if environment.get("ECOS_URL", "").strip():
        return None
    with opened_or_empty(environment) as found:
        for item in list_masters_in_order(found.state):
            known = found.state.items.get(item)
            if known is not None and known.state is ItemState.OPEN:
                return str(get_issue_ref(found.state, item))
    return None


def chosen(master: str) -> str:
    """Say that ``master`` is used, and return it."""
    show(f"Using {master}, the first master issue. --issue names another.", err=True)
    return master
