"""Stores the offers of issues to workers, and the skills and capacities from which the offers are computed.

``bot/features/agents/teams/staffing.py`` chooses the offers. An offer blocks nobody: it only changes which
issue a worker is shown first.
"""

from collections.abc import Iterator
from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import AssignmentAlgorithm, Index, Instant, IssueId, RepoId
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.policy import WorkerSkillProfile
from bot.state.feature_tables.agents import PROFILES
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.work.reasons import TAKEN_STATUSES, ReasonKind, WorkStatus
from bot.work.status import build_work_for_readers, is_open_issue_in_served_repo

ALL_WORK = IssueId(RepoId(0), 0)
"""The id that stands in for a plan when all work is meant."""


class Offer(Record):
    """The offer of an issue to one worker, which lasts until the time ``until``."""

    worker: str
    """An agent's name, or ``@login`` for a person."""
    until: Instant


class AppliedAssignment(Record):
    """One assignment that was applied with ``--apply``, whose offers are kept up to date until the time ``until``."""

    algorithm: AssignmentAlgorithm
    until: Instant
    roster: str
    """A digest of the roster and of the overbooked workers. When it is outdated, the assignment is computed again."""


OFFERS = FeatureTable("offers", IssueId, Offer)
APPLIED_ASSIGNMENTS = FeatureTable("offer-rounds", IssueId, AppliedAssignment, whole=True)
"""The applied assignments, keyed by the issue whose work was assigned, or by :data:`ALL_WORK`."""


class OfferEnd(StrEnum):
    """The reason why an offer has ended."""

    TAKEN = "taken"
    CLOSED = "closed"
    BLOCKED = "blocked"
    EXPIRED = "expired"
    WITHDRAWN = "withdrawn"


@kind("offer-set")
class OfferSet(Fact):
    """The offer of ``item`` is replaced by ``offer``, or removed if that is None."""

    item: IssueId
    offer: Offer | None
    end: OfferEnd = OfferEnd.WITHDRAWN
    """The reason why the offer that ``item`` had before ends."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _put_or_drop(OFFERS, branch, self.item, self.offer, index)

    def describe(self, log: LogFormatter) -> str:
        if self.offer is None:
            return f"the offer of {log.format_item(self.item)} ended: {self.end}"
        return f"{log.format_item(self.item)} is offered to {self.offer.worker}"


@kind("offer-round-set")
class AssignmentSet(Fact):
    """The applied assignment for ``plan`` is stored, or removed if ``round`` is None."""

    plan: IssueId
    round: AppliedAssignment | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _put_or_drop(APPLIED_ASSIGNMENTS, branch, self.plan, self.round, index)

    def describe(self, log: LogFormatter) -> str:
        return f"offers {'' if self.round else 'no longer '}follow the roster"


@kind("profile-set")
class ProfileSet(Fact):
    """The skills and capacity of the worker ``name`` are set, or reset if ``profile`` is None."""

    name: str
    profile: WorkerSkillProfile | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _put_or_drop(PROFILES, branch, self.name, self.profile, index)

    def describe(self, log: LogFormatter) -> str:
        return f"skills and capacity of {self.name} are {'set' if self.profile else 'reset'}"


@kind("staffing-changed")
class StaffingChanged(FeatureInbound):
    """A request to change offers, applied assignments or workers' profiles."""

    offers: tuple[OfferSet, ...] = ()
    rounds: tuple[AssignmentSet, ...] = ()
    profiles: tuple[ProfileSet, ...] = ()
    item: IssueId = ALL_WORK
    """All of these inbounds have the same item, which keeps them in order."""

    def describe(self, log: LogFormatter) -> str:
        return "offers, skills or a capacity are to change"


def find_offer_end_reason(item: IssueId, state: State) -> OfferEnd | None:
    """Return why ``item`` cannot have an offer, or None if it can.

    Blockers that are hidden from the item's readers do not count.
    """
    if not is_open_issue_in_served_repo(item, state):
        return OfferEnd.CLOSED
    standing = build_work_for_readers(state, item.repo).explain_status(item)
    if standing.status is WorkStatus.READY:
        return None
    is_taken = standing.status in TAKEN_STATUSES and standing.reasons[0].why is not ReasonKind.OPEN_PARTS
    return OfferEnd.TAKEN if is_taken else OfferEnd.BLOCKED


def list_ended_offers(state: State, now: Instant) -> Iterator[OfferSet]:
    """Yield a fact that removes each offer that has expired, or whose item is no longer ready."""
    for item, offer in OFFERS.of(state).items():
        end = OfferEnd.EXPIRED if offer.until <= now else find_offer_end_reason(item, state)
        if end:
            yield OfferSet(item, None, end)


def get_offered_worker(item: IssueId, state: State) -> str | None:
    """Return the name of the worker to whom ``item`` is offered, or None."""
    offer = OFFERS.of(state).get(item)
    return offer.worker if offer else None


def decide_staffing_change(inbound: Inbound, situation: Situation) -> Decision:
    """Record the requested changes of offers, applied assignments and profiles.

    An item that was taken or closed in the meantime gets no offer.
    """
    if not isinstance(inbound, StaffingChanged):
        return EMPTY_DECISION
    state = situation.known
    offers = (
        fact
        for fact in inbound.offers
        if not fact.offer
        or (is_open_issue_in_served_repo(fact.item, state) and not find_taken_reason(fact.item, state))
    )
    return Decision((*offers, *inbound.rounds, *inbound.profiles, TerminalCommandAnswered(())))


def _put_or_drop[Key, Value](
    table: FeatureTable[Key, Value], branch: State, key: Key, value: Value | None, index: Index
) -> None:
    if value is None:
        table.drop(branch, key, index)
    else:
        table.put(branch, key, value, index)
