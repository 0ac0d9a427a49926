"""Lets the commands that read the ledger find an item that was opened since the bot's last poll."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress

from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import Instant
from bot.cli.client.ledger import LedgerView, open_ledger_view
from bot.cli.client.loopback import send_operator_request


def await_new_items(environment: Mapping[str, str], ledger: LedgerView, words: Iterable[str]) -> bool:
    """Have the running bot look for the items among ``words`` that ``ledger`` lacks, and return whether it found one.

    Only the operator can ask, who may read every item anyway.
    """
    has_found = False
    for word in words:
        with suppress(UserMistake, Outage, Misconfigured):  # The word names no item, or the bot is stopped.
            item = ledger.resolve_item(word)
            if item not in ledger.state.items:
                request = {"await_item": item.number, "repository_id": item.repo}
                has_found |= bool(send_operator_request(environment, request).get("done"))
    return has_found


@contextmanager
def open_ledger_view_for(
    environment: Mapping[str, str], item: str | None, at: Instant | None = None
) -> Iterator[LedgerView]:
    """Open the ledger as ``open_ledger_view`` does, with ``item`` in it even if that has just been opened."""
    with open_ledger_view(environment, at) as ledger:
        if item is None or at is not None or not await_new_items(environment, ledger, [item]):
            yield ledger
            return
    with open_ledger_view(environment, quiet=True) as ledger:
        yield ledger
