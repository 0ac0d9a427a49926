"""Turns an issue that ecos has opened into an event for the log, as GitHub's answer to that write shows it.

Its webhooks may be late, lost or out of order, ``opened`` may lack its labels, and a poll may take a minute.
"""

from collections.abc import Callable

from bot.github.objects import FetchedItem
from bot.orchestrator.inputs.texts_to_reread import REREAD_DELIVERY
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.inbound import ItemChange, ItemWritten, Source
from bot.record.payload import Received
from bot.record.text import Place, make_salted_text
from bot.state.model import State


def build_opening_entry(issue: FetchedItem, state: State, salt: Callable[[], bytes]) -> Proposal | None:
    """Return the log entry which reports that ``issue`` was opened, or None if its repository is gone."""
    repository = state.resolve_repository_name(issue.repository)
    if repository is None:
        return None
    place = Place(repository.snapshot.id, issue.number)
    title = make_salted_text(issue.title, salt(), place)
    body = make_salted_text(issue.body or "", salt(), place)
    written = ItemWritten(
        Source(REREAD_DELIVERY, repository.installation, repository.snapshot, issue.author),
        issue.to_snapshot(place.repo, title.id, body.id),
        ItemChange.OPENED,
        imported=True,
        marks=issue.marks,
    )
    return codec.encode_as_proposal(Received(written), f"filed:{place.repo}/{place.number}", (title, body))
