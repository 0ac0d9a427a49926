"""The events about claims. Those that the holder did not cause also go to its inbox."""

from collections.abc import Iterator

from bot.features.claims.facts import ClaimEnded, ClaimStaged, End, HolderAddressed, ItemClaimed
from bot.features.claims.teams.offers import OFFERS, OfferEnd, OfferSet, offered_to
from bot.record.comment import build_comment_anchor
from bot.record.fact import Fact
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, Scalar, Transition
from bot.state.feature_tables.claims import CLAIMS, ClaimStage
from bot.work.events import compute_work_transition

CHANGED = "claim.changed"
COMMENTED = "claim.commented"
REVIEWED = "claim.reviewed"
BLOCKER = "claim.blocker"
TYPES = (CHANGED, COMMENTED, REVIEWED, BLOCKER)
OFFER = "offer.changed"


def _changes(step: Transition) -> Iterator[Change]:
    if not (CLAIMS.of(step.before) or CLAIMS.of(step.after)):
        return
    if isinstance(step.payload, Decided):
        for fact in step.payload.facts:
            yield from _of_fact(fact, step)
    for path in compute_work_transition(step).find_blocking_changes():
        claim = CLAIMS.of(step.after).get(path.item)
        unless = path.compute_excluding_groups(same_blocker=True)
        if claim and unless is not None:
            holder = str(claim.holder)
            data: dict[str, Scalar] = {"holder": holder, "blocks": path.begins}
            yield Change(
                BLOCKER,
                path.item,
                path.blocker,
                data,
                inbox=claim.holder.inbox,
                also=path.repos,
                unless_all=unless,
            )


def _of_fact(fact: Fact, step: Transition) -> Iterator[Change]:
    if not isinstance(fact, (ItemClaimed, ClaimStaged, ClaimEnded, HolderAddressed)):
        return
    item = fact.item
    claim = fact if isinstance(fact, ItemClaimed) else CLAIMS.of(step.before).get(item)
    if claim is None:
        return
    data = {"holder": str(claim.holder)}
    match fact:
        case ItemClaimed():
            yield Change(CHANGED, item, data=data | {"status": ClaimStage.CLAIMED.value})
        case ClaimStaged(_, status) | ClaimEnded(_, status):
            inbox = None if status in (ClaimStage.DONE, End.RELEASED) else claim.holder.inbox
            yield Change(CHANGED, item, data=data | {"status": status.value}, inbox=inbox)
        case HolderAddressed(_, origin, login):
            data |= {"by": login, "comment": build_comment_anchor(origin.comment)}
            pull = None if origin.item == item else origin.item
            yield Change(
                REVIEWED if pull else COMMENTED, item, pull, data, inbox=claim.holder.inbox
            )


def _offers(step: Transition) -> Iterator[Change]:
    if OFFERS.of(step.before) is OFFERS.of(step.after) or not isinstance(step.payload, Decided):
        return
    for fact in step.payload.facts:
        if not isinstance(fact, (OfferSet, ItemClaimed)):
            continue
        was = offered_to(fact.item, step.before)
        now = offered_to(fact.item, step.after)
        if was and was != now:
            end = fact.end if isinstance(fact, OfferSet) else OfferEnd.TAKEN
            own = isinstance(fact, ItemClaimed) and str(fact.holder) == was
            data = {"worker": was, "offer": end.value}
            yield Change(OFFER, fact.item, data=data, inbox=None if own else was)
        if now and was != now:
            yield Change(OFFER, fact.item, data={"worker": now, "offer": "made"}, inbox=now)


EVENTS = (EventSource(TYPES, _changes), EventSource((OFFER,), _offers))
