"""Checks that polling found what people did. It takes the place of the audit of deliveries.

A poll sees only the newest version of a text, so that is what the ledger must have.
"""

from collections.abc import Iterator

from bot.lab.audit.evidence import Discrepancies, Evidence
from bot.lab.audit.ledger_file import Json
from bot.lab.audit.logbook import Place, place_of

_OF_ITEMS = ("issue-opened", "issue-edited", "issue-closed", "issue-reopened", "issue-merged")
_OF_COMMENTS = ("comment-created", "comment-edited")
Subject = Place | int
"""An item, or the id of a comment."""


def audit_changes(evidence: Evidence, discrepancies: Discrepancies) -> int:
    """Count the acts that polling must find. One of which the ledger has no version as new is lost."""
    newest: dict[Subject, int] = {}
    for inbound in evidence.book.received.values():
        for subject, at in _versions(inbound):
            newest[subject] = max(at, newest.get(subject, 0))
    expected = [*_expected(evidence)]
    for subject, at, effect in expected:
        if newest.get(subject, 0) < at - at % 1_000:  # GitHub's times are whole seconds
            where = evidence.spell((effect["repo"], effect["number"]))
            discrepancies.missing(f"{effect['kind']} by {effect['by']} on {where} is not in the database")
    prefix = f"{evidence.scene.app_id}:"
    for cause in evidence.book.received:
        if cause.startswith(prefix):
            discrepancies.wrong(f"the database has delivery {cause}, though ecos gets no webhooks")
    for cause in evidence.book.twice:
        discrepancies.too_many(1, f"change {cause} was taken for new twice")
    return len(expected)


def _expected(evidence: Evidence) -> Iterator[tuple[Subject, int, Json]]:
    """Not what is gone or elsewhere by now, nor a review without words."""
    gone = evidence.journal.removed | evidence.moves.keys()
    for at, effect in evidence.journal.acts:
        place = effect["repo"], effect["number"]
        if effect["repo"] not in (evidence.scene.polled or ()) or place in gone:
            continue
        if effect["kind"] in _OF_ITEMS:
            yield place, at, effect
        elif effect["kind"] in _OF_COMMENTS and effect["content"] and effect["id"] not in gone:
            yield effect["id"], at, effect


def _versions(inbound: Json) -> Iterator[tuple[Subject, int]]:
    data = inbound["data"]
    if inbound["kind"] == "comment-written":
        yield data["comment"]["id"], data["comment"]["updated_at"]
    for listed in data["items"] if inbound["kind"] == "page-listed" else [data]:
        item = listed.get("item")
        if item and "updated_at" in item:
            yield place_of(item["id"]), item["updated_at"]
