"""Books the time and money of a job's agent on its profile's account, and charges them when the job ends. Pure."""

from collections.abc import Iterator

from bot.basics.frozen import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.runs.limits import ProfileBudget, build_budget
from bot.features.agents.runs.reviews.rules import MAX_READING_TIME, build_review_charge, estimate_lost_time
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.accounts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    add_usage_today,
    find_job_booking,
    get_profile_account,
)
from bot.state.feature_tables.bookings import Booking, Charge, JobBooking, LimitSettings, Usage
from bot.state.feature_tables.planning_usage import PlanningUsage, add_planning_usage
from bot.state.fold.facts import FactFold
from bot.state.keys import make_item_key
from bot.state.model import State

PLAN_REVIEW_KIND = "plan_review"
"""The only kind of job that has an agent and outlasts its leader."""


@kind("reading-start-called")
class JobStartCalled(FeatureInbound):
    """A runner asks to start an agent under the lease ``token``, with the limits that its file has ``declared``."""

    profile: str
    token: str
    declared: LimitSettings
    item: IssueId = PROFILES_PLACEHOLDER_ITEM
    split_plan: IssueId | None = None
    """The plan that the agent is to split into issues."""


@kind("reading-use-called")
class JobUseCalled(FeatureInbound):
    """Reports the time and the cost of a job's agent so far."""

    profile: str
    token: str
    time: int
    cost: int | None
    has_ended: bool
    item: IssueId = PROFILES_PLACEHOLDER_ITEM
    """The call belongs to the accounts, so that it is charged also if the job's issue is gone."""
    is_lost: bool = False
    """Whether the bot ends the job for a runner that has disappeared."""


@kind("job-booked")
class JobBooked(Fact):
    """The agent of a job has begun, or has reported its use."""

    booking: JobBooking


@kind("job-charged")
class JobCharged(Fact):
    """The job of ``booking`` has ended, and counts for its profile's day."""

    booking: JobBooking
    charge: Charge

    @property
    def usage(self) -> Usage:
        if self.booking.reviewed_plan:
            return self.charge.usage
        return Usage(attempts=int(self.charge.time > 0), time=self.charge.time, cost=self.charge.cost or 0)


def allot_use(token: str, budget: ProfileBudget) -> Booking:
    """Return the time and the money that a job gets of ``budget``."""
    most_time, most_cost = budget.compute_job_allowance()
    return Booking(
        name=token,
        profile=budget.profile,
        seen=budget.now,
        most_time=MAX_READING_TIME if most_time is None else min(most_time, MAX_READING_TIME),
        most_cost=most_cost,
    )


def build_lost_job_call(booking: JobBooking, now: Instant) -> JobUseCalled:
    """Return the call that ends a job on behalf of a runner that has disappeared."""
    use = booking.use
    return JobUseCalled(use.profile, use.name, estimate_lost_time(use, now), use.cost, has_ended=True, is_lost=True)


def decide_job_start(call: JobStartCalled, state: State, now: Instant) -> JobBooked | None:
    """Book a job if the limits allow it. It needs no free slot, since a person waits for it."""
    budget = build_budget(call.profile, state, now, call.declared)
    if find_job_booking(call.token, state) or budget.find_job_obstacle():
        return None
    return JobBooked(JobBooking(allot_use(call.token, budget), split_plan=call.split_plan))


def decide_job_use(call: JobUseCalled, state: State, now: Instant) -> JobBooked | JobCharged | None:
    """Record what a booked job has used, and charge that if it has ended."""
    if (booking := find_job_booking(call.token, state)) is None:
        return None
    use = replace(booking.use, seen=now, time=max(call.time, booking.use.time), cost=call.cost)
    booking = replace(booking, use=use)
    return JobCharged(booking, build_review_charge(use)) if call.has_ended else JobBooked(booking)


def decide_job_call(inbound: Inbound, situation: Situation) -> Decision:
    fact: Fact | None
    match inbound:
        case JobStartCalled():
            fact = decide_job_start(inbound, situation.known, situation.now)
        case JobUseCalled():
            fact = decide_job_use(inbound, situation.known, situation.now)
        case _:
            return EMPTY_DECISION
    return Decision((*([fact] if fact else []), TerminalCommandAnswered(())))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, JobStartCalled | JobUseCalled):
        yield make_item_key(PROFILES_PLACEHOLDER_ITEM)


def store_booking(branch: State, fact: JobBooked, index: Index, now: Instant) -> None:
    use = fact.booking.use
    account = get_profile_account(use.profile, branch)
    others = (booking for booking in account.jobs if booking.use.name != use.name)
    PROFILE_ACCOUNTS.put(branch, use.profile, replace(account, jobs=(*others, fact.booking)), index)


def _store_charge(branch: State, fact: JobCharged, index: Index, now: Instant) -> None:
    use = fact.booking.use
    account = add_usage_today(get_profile_account(use.profile, branch), fact.usage, now)
    others = tuple(booking for booking in account.jobs if booking.use.name != use.name)
    PROFILE_ACCOUNTS.put(branch, use.profile, replace(account, jobs=others), index)
    if plan := fact.booking.split_plan:
        charge = fact.charge
        usage = PlanningUsage(time=charge.time, cost=charge.cost or 0, is_estimated=charge.estimated)
        add_planning_usage(branch, plan, usage)


NEEDS = DecisionNeeds(_list_read_keys)
FOLDS = (FactFold(JobBooked, store_booking), FactFold(JobCharged, _store_charge))
LOG_DESCRIPTIONS = (
    LogDescription(JobStartCalled, lambda call, log: f"a runner asked to let {call.profile} do a job"),
    LogDescription(JobUseCalled, lambda call, log: f"{call.profile} has worked on a job for {call.time // 1000} s"),
    LogDescription(JobBooked, lambda fact, log: f"{fact.booking.use.profile} works on a job"),
    LogDescription(JobCharged, lambda fact, log: f"a job is charged to {fact.charge.profile}"),
)
