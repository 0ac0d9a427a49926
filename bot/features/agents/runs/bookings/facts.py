"""Defines the calls and facts that book the agent of a review or a job, and charge it. Pure."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.accounts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    charge_profile,
    find_booking,
    get_profile_account,
    remove_job_booking,
    store_attempt_booking,
    store_job_booking,
)
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import AttemptBooking, Charge, JobBooking, LimitSettings, Usage
from bot.state.feature_tables.planning_usage import PlanningUsage, add_planning_usage
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("review-start-called")
class ReviewStartCalled(FeatureInbound):
    """The attempt ``token`` of ``profile``, which has used ``time`` and ``cost``, asks for a review of its work."""

    item: IssueId
    profile: str
    token: Index
    name: str
    reviewer: str
    declared: LimitSettings
    """The limits of the reviewer's file."""
    time: int
    cost: int | None


@kind("review-use-called")
class ReviewUseCalled(FeatureInbound):
    """Reports the time and the cost of the review ``name`` so far."""

    item: IssueId
    profile: str
    token: Index
    name: str
    time: int
    cost: int | None
    has_ended: bool


@kind("review-booked")
class ReviewBooked(Fact):
    """A review has begun or reported its use. ``booking`` is the attempt of ``profile`` with that review."""

    item: IssueId
    profile: str
    booking: AttemptBooking


@kind("review-charged")
class ReviewCharged(Fact):
    """The review in the attempt ``token`` of ``profile`` has ended. It counts for the issue and the reviewer's day."""

    item: IssueId
    profile: str
    token: Index
    charge: Charge


@kind("reviewer-limits-declared")
class ReviewerLimitsDeclared(Fact):
    """The file of ``profile``, which may never start an attempt of its own, has other limits than before."""

    profile: str
    declared: LimitSettings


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
            return self.charge.review_usage
        return Usage(attempts=int(self.charge.time > 0), time=self.charge.time, cost=self.charge.cost or 0)


def _fold_limits_declared(branch: State, fact: ReviewerLimitsDeclared, index: Index, now: Instant) -> None:
    account = replace(get_profile_account(fact.profile, branch), declared=fact.declared)
    PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)


def _fold_review_booked(branch: State, fact: ReviewBooked, index: Index, now: Instant) -> None:
    store_attempt_booking(branch, fact.profile, fact.booking, index)


def _fold_review_charged(branch: State, fact: ReviewCharged, index: Index, now: Instant) -> None:
    charge = fact.charge
    use = charge.review_usage
    if booking := find_booking(fact.profile, fact.token, branch):
        if charge.profile == fact.profile:
            # Else the review would count twice until the next heartbeat, and could stop other attempts.
            booking = replace(
                booking,
                most_time=booking.most_time and max(0, booking.most_time - use.time),
                most_cost=booking.most_cost and max(0, booking.most_cost - use.cost),
                earlier_cost=booking.largest_allowance,
            )
        store_attempt_booking(branch, fact.profile, replace(booking, review=None), index)
    charge_profile(branch, charge.profile, use, index, now)
    if run := AGENT_RUNS.of(branch).get(fact.item):
        attempts = tuple(
            replace(attempt, reviews=(*attempt.reviews, charge)) if attempt.token == fact.token else attempt
            for attempt in run.attempts
        )
        run = replace(run, attempts=attempts, total=run.total + use, used=run.used + use)
        AGENT_RUNS.put(branch, fact.item, run, index)


def _fold_job_booked(branch: State, fact: JobBooked, index: Index, now: Instant) -> None:
    store_job_booking(branch, fact.booking, index)


def _fold_job_charged(branch: State, fact: JobCharged, index: Index, now: Instant) -> None:
    remove_job_booking(branch, fact.booking, index)
    charge_profile(branch, fact.booking.use.profile, fact.usage, index, now)
    if plan := fact.booking.split_plan:
        charge = fact.charge
        usage = PlanningUsage(time=charge.time, cost=charge.cost or 0, is_estimated=charge.estimated)
        add_planning_usage(branch, plan, usage)


FOLDS = (
    FactFold(JobBooked, _fold_job_booked),
    FactFold(JobCharged, _fold_job_charged),
    FactFold(ReviewerLimitsDeclared, _fold_limits_declared),
    FactFold(ReviewBooked, _fold_review_booked),
    FactFold(ReviewCharged, _fold_review_charged),
)
LOG_DESCRIPTIONS = (
    LogDescription(JobStartCalled, lambda call, log: f"a runner asked to let {call.profile} do a job"),
    LogDescription(JobUseCalled, lambda call, log: f"{call.profile} has worked on a job for {call.time // 1000} s"),
    LogDescription(JobBooked, lambda fact, log: f"{fact.booking.use.profile} works on a job"),
    LogDescription(JobCharged, lambda fact, log: f"a job is charged to {fact.charge.profile}"),
    LogDescription(ReviewerLimitsDeclared, lambda fact, log: f"the file of {fact.profile} has new limits"),
    LogDescription(
        ReviewStartCalled,
        lambda call, log: f"a runner asked to let {call.reviewer} review {log.format_item(call.item)}",
    ),
    LogDescription(
        ReviewUseCalled, lambda call, log: f"the review of {log.format_item(call.item)} has taken {call.time // 1000} s"
    ),
    LogDescription(ReviewBooked, lambda fact, log: f"the review of {log.format_item(fact.item)} runs"),
    LogDescription(
        ReviewCharged,
        lambda fact, log: f"the review of {log.format_item(fact.item)} is charged to {fact.charge.profile}",
    ),
)
