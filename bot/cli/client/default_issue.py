"""Chooses the issue that a command uses when ``--issue`` is not given."""

from collections.abc import Mapping

from bot.basics.vocabulary import ItemState
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.client.remote import find_remote_url
from bot.cli.output.formatting import print_safe_text
from bot.state.repo_settings import list_sorted_masters
from bot.state.views import get_issue_ref


def find_first_open_master(environment: Mapping[str, str]) -> str | None:
    """Return the name of the first open master issue, or None if there is none.

    The result is also None for a bot on another machine, since the ledger here is not that bot's.
    """
    if find_remote_url(environment):
        return None
    with open_ledger_view_or_empty(environment) as ledger_view:
        for item in list_sorted_masters(ledger_view.state):
            record = ledger_view.state.items.get(item)
            if record is not None and record.state is ItemState.OPEN:
                return str(get_issue_ref(ledger_view.state, item))
    return None


def announce_default_issue(master: str) -> str:
    """Tell the user that ``master`` is used as the default issue, and return it."""
    print_safe_text(f"Using {master}, the first master issue. --issue names another.", err=True)
    return master
