"""Defines the event that ecos publishes when a draft is approved."""

from collections.abc import Iterator

from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, StateTransition

DRAFT_APPROVED_EVENT = "draft.approved"


def _list_approval_events(transition: StateTransition) -> Iterator[Change]:
    """Yield a ``draft.approved`` event for each draft that this log entry approves."""
    if not isinstance(transition.payload, Decided):
        return
    for fact in transition.payload.facts:
        if isinstance(fact, DraftApproved) and (draft := OPEN_DRAFTS.of(transition.before).get(fact.draft)):
            approver_login = fact.provenance.login if fact.provenance.by else None
            yield Change(
                DRAFT_APPROVED_EVENT,
                draft.item,
                data={"purpose": draft.purpose.value, "by": approver_login, "automatic": draft.anew},
            )


EVENTS = (EventSource((DRAFT_APPROVED_EVENT,), _list_approval_events),)
