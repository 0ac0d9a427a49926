"""Publishes the events about claims and offers. Those that the holder did not cause also go to the holder's inbox."""

from collections.abc import Iterator

from bot.features.agents.claims.facts import ClaimEnded, ClaimStaged, End, HolderAddressed, ItemClaimed
from bot.features.agents.claims.offers import OFFERS, OfferEnd, OfferSet, get_offered_worker
from bot.record.comment import build_comment_anchor
from bot.record.fact import Fact
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, StateTransition
from bot.state.feature_tables.claims import CLAIMS, ClaimStage
from bot.work.events import compute_work_transition

CLAIM_CHANGED_EVENT = "claim.changed"
CLAIM_COMMENTED_EVENT = "claim.commented"
CLAIM_REVIEWED_EVENT = "claim.reviewed"
CLAIM_BLOCKER_EVENT = "claim.blocker"
CLAIM_EVENT_TYPES = (CLAIM_CHANGED_EVENT, CLAIM_COMMENTED_EVENT, CLAIM_REVIEWED_EVENT, CLAIM_BLOCKER_EVENT)
OFFER_CHANGED_EVENT = "offer.changed"


def _list_claim_events(transition: StateTransition) -> Iterator[Change]:
    """Yield the events about claims that one log entry causes, including blockers that appear or go away."""
    if not (CLAIMS.of(transition.before) or CLAIMS.of(transition.after)):
        return
    if isinstance(transition.payload, Decided):
        for fact in transition.payload.facts:
            yield from _list_events_of_fact(fact, transition)
    for blocking in compute_work_transition(transition).find_blocking_changes():
        claim = CLAIMS.of(transition.after).get(blocking.item)
        unless = blocking.compute_repo_groups_that_suppress_event(same_blocker=True)
        if claim and unless is not None:
            holder = str(claim.holder)
            data: dict[str, Scalar] = {"holder": holder, "blocks": blocking.begins}
            yield Change(
                CLAIM_BLOCKER_EVENT,
                blocking.item,
                blocking.blocker,
                data,
                inbox=claim.holder.inbox,
                also=blocking.repos,
                unless_all=unless,
            )


def _list_events_of_fact(fact: Fact, transition: StateTransition) -> Iterator[Change]:
    if not isinstance(fact, (ItemClaimed, ClaimStaged, ClaimEnded, HolderAddressed)):
        return
    item = fact.item
    claim = fact if isinstance(fact, ItemClaimed) else CLAIMS.of(transition.before).get(item)
    if claim is None:
        return
    data = {"holder": str(claim.holder)}
    match fact:
        case ItemClaimed():
            yield Change(CLAIM_CHANGED_EVENT, item, data=data | {"status": ClaimStage.CLAIMED.value})
        case ClaimStaged(_, status) | ClaimEnded(_, status):
            inbox = None if status in (ClaimStage.DONE, End.RELEASED) else claim.holder.inbox
            yield Change(CLAIM_CHANGED_EVENT, item, data=data | {"status": status.value}, inbox=inbox)
        case HolderAddressed(_, origin, login):
            data |= {"by": login, "comment": build_comment_anchor(origin.comment)}
            pull = None if origin.item == item else origin.item
            yield Change(
                CLAIM_REVIEWED_EVENT if pull else CLAIM_COMMENTED_EVENT, item, pull, data, inbox=claim.holder.inbox
            )


def _list_offer_events(transition: StateTransition) -> Iterator[Change]:
    """Yield an event for each offer of an issue to a worker that one log entry makes or ends."""
    if OFFERS.of(transition.before) is OFFERS.of(transition.after) or not isinstance(transition.payload, Decided):
        return
    for fact in transition.payload.facts:
        if not isinstance(fact, (OfferSet, ItemClaimed)):
            continue
        old_worker = get_offered_worker(fact.item, transition.before)
        new_worker = get_offered_worker(fact.item, transition.after)
        if old_worker and old_worker != new_worker:
            end = fact.end if isinstance(fact, OfferSet) else OfferEnd.TAKEN
            is_accepted = isinstance(fact, ItemClaimed) and str(fact.holder) == old_worker
            data = {"worker": old_worker, "offer": end.value}
            yield Change(OFFER_CHANGED_EVENT, fact.item, data=data, inbox=None if is_accepted else old_worker)
        if new_worker and old_worker != new_worker:
            yield Change(OFFER_CHANGED_EVENT, fact.item, data={"worker": new_worker, "offer": "made"}, inbox=new_worker)


EVENTS = (EventSource(CLAIM_EVENT_TYPES, _list_claim_events), EventSource((OFFER_CHANGED_EVENT,), _list_offer_events))
