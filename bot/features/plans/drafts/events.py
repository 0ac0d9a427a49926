"""Defines the events that ecos publishes when a draft is approved or rejected."""

from collections.abc import Iterator

from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.facts import DraftEnded, DraftEndReason
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, StateTransition

DRAFT_APPROVED_EVENT = "draft.approved"
DRAFT_REJECTED_EVENT = "draft.rejected"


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


def _list_rejection_events(transition: StateTransition) -> Iterator[Change]:
    if not isinstance(transition.payload, Decided):
        return
    for fact in transition.payload.facts:
        if not isinstance(fact, DraftEnded) or fact.ending is not DraftEndReason.REJECTED:
            continue
        if draft := OPEN_DRAFTS.of(transition.before).get(fact.draft):
            login = fact.provenance.login if fact.provenance and fact.provenance.by else None
            yield Change(DRAFT_REJECTED_EVENT, draft.item, data={"purpose": draft.purpose.value, "by": login})


EVENTS = (
    EventSource((DRAFT_APPROVED_EVENT,), _list_approval_events),
    EventSource((DRAFT_REJECTED_EVENT,), _list_rejection_events),
)
