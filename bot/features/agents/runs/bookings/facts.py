"""Defines the calls and facts that book the agent of a review or a job, and charge it. Pure."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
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

    def describe(self, log: LogFormatter) -> str:
        return f"a runner asked to let {self.reviewer} review {log.format_item(self.item)}"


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

    def describe(self, log: LogFormatter) -> str:
        return f"the review of {log.format_item(self.item)} has taken {self.time // 1000} s"


@kind("review-booked")
class ReviewBooked(Fact):
    """A review has begun or reported its use. ``booking`` is the attempt of ``profile`` with that review."""

    item: IssueId
    profile: str
    booking: AttemptBooking

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        store_attempt_booking(branch, self.profile, self.booking, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the review of {log.format_item(self.item)} runs"


@kind("review-charged")
class ReviewCharged(Fact):
    """The review in the attempt ``token`` of ``profile`` has ended. It counts for the issue and the reviewer's day."""

    item: IssueId
    profile: str
    token: Index
    charge: Charge

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        charge = self.charge
        use = charge.review_usage
        if booking := find_booking(self.profile, self.token, branch):
            if charge.profile == self.profile:
                # Else the review would count twice until the next heartbeat, and could stop other attempts.
                booking = replace(
                    booking,
                    most_time=booking.most_time and max(0, booking.most_time - use.time),
                    most_cost=booking.most_cost and max(0, booking.most_cost - use.cost),
                    earlier_cost=booking.largest_allowance,
                )
            store_attempt_booking(branch, self.profile, replace(booking, review=None), index)
        charge_profile(branch, charge.profile, use, index, now)
        if run := AGENT_RUNS.of(branch).get(self.item):
            attempts = tuple(
                replace(attempt, reviews=(*attempt.reviews, charge)) if attempt.token == self.token else attempt
                for attempt in run.attempts
            )
            run = replace(run, attempts=attempts, total=run.total + use, used=run.used + use)
            AGENT_RUNS.put(branch, self.item, run, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the review of {log.format_item(self.item)} is charged to {self.charge.profile}"


@kind("reviewer-limits-declared")
class ReviewerLimitsDeclared(Fact):
    """The file of ``profile``, which may never start an attempt of its own, has other limits than before."""

    profile: str
    declared: LimitSettings

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        account = replace(get_profile_account(self.profile, branch), declared=self.declared)
        PROFILE_ACCOUNTS.put(branch, self.profile, account, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the file of {self.profile} has new limits"


@kind("reading-start-called")
class JobStartCalled(FeatureInbound):
    """A runner asks to start an agent under the lease ``token``, with the limits that its file has ``declared``."""

    profile: str
    token: str
    declared: LimitSettings
    item: IssueId = PROFILES_PLACEHOLDER_ITEM
    split_plan: IssueId | None = None
    """The plan that the agent is to split into issues."""

    def describe(self, log: LogFormatter) -> str:
        return f"a runner asked to let {self.profile} do a job"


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

    def describe(self, log: LogFormatter) -> str:
        return f"{self.profile} has worked on a job for {self.time // 1000} s"


@kind("job-booked")
class JobBooked(Fact):
    """The agent of a job has begun, or has reported its use."""

    booking: JobBooking

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        store_job_booking(branch, self.booking, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.booking.use.profile} works on a job"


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

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        remove_job_booking(branch, self.booking, index)
        charge_profile(branch, self.booking.use.profile, self.usage, index, now)
        if plan := self.booking.split_plan:
            charge = self.charge
            usage = PlanningUsage(time=charge.time, cost=charge.cost or 0, is_estimated=charge.estimated)
            add_planning_usage(branch, plan, usage)

    def describe(self, log: LogFormatter) -> str:
        return f"a job is charged to {self.charge.profile}"
