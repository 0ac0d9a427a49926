"""The event that a draft was approved."""

from collections.abc import Iterator

from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.table import OPEN
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Transition

APPROVED = "draft.approved"


def _approved(step: Transition) -> Iterator[Change]:
    if not isinstance(step.payload, Decided):
        return
    for fact in step.payload.facts:
        if isinstance(fact, DraftApproved) and (draft := OPEN.of(step.before).get(fact.draft)):
            by = fact.provenance.login if fact.provenance.by else None
            yield Change(
                APPROVED,
                draft.item,
                data={"purpose": draft.purpose.value, "by": by, "automatic": draft.anew},
            )


EVENTS = (EventSource((APPROVED,), _approved),)
