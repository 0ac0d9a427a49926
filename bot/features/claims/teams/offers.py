"""Offers, and the skills and capacity that they come from. ``bot/features/claims/teams/staffing.py`` chooses them.

An offer blocks nobody: it only changes what a worker is shown first.
"""

from collections.abc import Iterator
from enum import StrEnum

from bot.features.claims.teams.model import Algorithm
from bot.frozen import dataclass
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.fact import OperatorAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.policy import Profile
from bot.state.feature_tables.agents import PROFILES
from bot.state.feature_tables.claims import find_taken_reason
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.table import Key, Value
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId, RepoId
from bot.work.reasons import TAKEN_STATUSES, ReasonKind, Status
from bot.work.status import build_work_for_readers, is_workable

ALL_WORK = IssueId(RepoId(0), 0)


@dataclass(frozen=True, slots=True)
class Offer:
    """``worker``: an agent's name, or ``@login``."""

    worker: str
    until: Instant


@dataclass(frozen=True, slots=True)
class Round:
    """One ``--apply``. It is computed again when ``roster``, a digest of the roster and overbookings, is outdated."""

    algorithm: Algorithm
    until: Instant
    roster: str


OFFERS = FeatureTable("offers", IssueId, Offer)
ROUNDS = FeatureTable("offer-rounds", IssueId, Round, whole=True)
"""The rounds, by the issue whose work was assigned, or by :data:`ALL_WORK`."""


class OfferEnd(StrEnum):
    TAKEN = "taken"
    CLOSED = "closed"
    BLOCKED = "blocked"
    EXPIRED = "expired"
    WITHDRAWN = "withdrawn"


@kind("offer-set")
class OfferSet(Fact):
    """``end``: what becomes of the offer that ``item`` had."""

    item: IssueId
    offer: Offer | None
    end: OfferEnd = OfferEnd.WITHDRAWN


@kind("offer-round-set")
class RoundSet(Fact):
    plan: IssueId
    round: Round | None


@kind("profile-set")
class ProfileSet(Fact):
    name: str
    profile: Profile | None


@kind("staffing-changed")
class StaffingChanged(FeatureInbound):
    """All of these inbounds have the same ``item``, which keeps them in order."""

    offers: tuple[OfferSet, ...] = ()
    rounds: tuple[RoundSet, ...] = ()
    profiles: tuple[ProfileSet, ...] = ()
    item: IssueId = ALL_WORK


def obstacle(item: IssueId, state: State) -> OfferEnd | None:
    """Why ``item`` can have no offer. Blockers that are hidden from its readers do not count."""
    if not is_workable(item, state):
        return OfferEnd.CLOSED
    standing = build_work_for_readers(state, item.repo).explain_status(item)
    if standing.status is Status.READY:
        return None
    is_taken = (
        standing.status in TAKEN_STATUSES and standing.reasons[0].why is not ReasonKind.OPEN_PARTS
    )
    return OfferEnd.TAKEN if is_taken else OfferEnd.BLOCKED


def ended(state: State, now: Instant) -> Iterator[OfferSet]:
    for item, offer in OFFERS.of(state).items():
        end = OfferEnd.EXPIRED if offer.until <= now else obstacle(item, state)
        if end:
            yield OfferSet(item, None, end)


def offered_to(item: IssueId, state: State) -> str | None:
    offer = OFFERS.of(state).get(item)
    return offer.worker if offer else None


def changed(inbound: Inbound, situation: Situation) -> Decision:
    """An item that was taken or closed meanwhile gets no offer."""
    if not isinstance(inbound, StaffingChanged):
        return EMPTY_DECISION
    state = situation.known
    offers = (
        one
        for one in inbound.offers
        if not one.offer
        or (is_workable(one.item, state) and not find_taken_reason(one.item, state))
    )
    return Decision((*offers, *inbound.rounds, *inbound.profiles, OperatorAnswered(())))


def _set(
    table: FeatureTable[Key, Value], branch: State, key: Key, value: Value | None, index: Index
) -> None:
    if value is None:
        table.drop(branch, key, index)
    else:
        table.put(branch, key, value, index)


def _sentence(one: OfferSet, log: LogFormatter) -> str:
    if one.offer is None:
        return f"the offer of {log.format_item(one.item)} ended: {one.end}"
    return f"{log.format_item(one.item)} is offered to {one.offer.worker}"


FOLDS = (
    Fold(OfferSet, lambda state, one, index, _: _set(OFFERS, state, one.item, one.offer, index)),
    Fold(RoundSet, lambda state, one, index, _: _set(ROUNDS, state, one.plan, one.round, index)),
    Fold(
        ProfileSet, lambda state, one, index, _: _set(PROFILES, state, one.name, one.profile, index)
    ),
)
SENTENCES = (
    LogDescription(StaffingChanged, lambda one, log: "offers, skills or a capacity are to change"),
    LogDescription(OfferSet, _sentence),
    LogDescription(
        RoundSet, lambda one, log: f"offers {'' if one.round else 'no longer '}follow the roster"
    ),
    LogDescription(
        ProfileSet,
        lambda one, log: (
            f"skills and capacity of {one.name} are {'set' if one.profile else 'reset'}"
        ),
    ),
)
