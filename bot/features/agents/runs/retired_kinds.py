"""Defines and folds the kinds about runners that only the logs of earlier releases have. Pure."""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.accounts import (
    PROFILE_ACCOUNTS,
    charge_profile,
    get_profile_account,
    store_job_booking,
)
from bot.state.feature_tables.bookings import Booking, Charge, JobBooking, Usage
from bot.state.feature_tables.pull_tests import CommitResult
from bot.state.model import State


@kind("push-announced")
class PushAnnounced(FeatureInbound):
    """A runner is about to push a commit for the issue ``item``, which has passed with unmerged libraries."""

    item: IssueId
    result: CommitResult

    def describe(self, log: LogFormatter) -> str:
        return f"a runner is about to push {self.result.commit[:7]} for {log.format_item(self.item)}"


class ReadingBooking(Record):
    token: str
    most_time: int
    most_cost: int | None
    time: int = 0
    cost: int | None = None


@kind("reading-booked")
class ReadingBooked(Fact):
    """``profile`` has this running planner now, or none. ``charge`` is added to what it has used today."""

    profile: str
    booking: ReadingBooking | None
    charge: Usage = Usage()

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _charge(branch, self.profile, self.charge, index, now, is_review=False)
        if old := self.booking:
            use = Booking(old.token, self.profile, now, old.most_time, old.most_cost, old.time, old.cost)
            store_job_booking(branch, JobBooking(use), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the reading of {self.profile} {'runs' if self.booking else 'is charged'}"


class PlanReviewBooking(Record):
    plan: IssueId
    author: str
    review: Booking


@kind("plan-review-booked")
class PlanReviewBooked(Fact):
    """The review of a plan has begun or reported its use."""

    booking: PlanReviewBooking

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        old = self.booking
        store_job_booking(branch, JobBooking(old.review, old.plan, old.author), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.booking.review.profile} reviews a plan"


@kind("plan-review-charged")
class PlanReviewCharged(Fact):
    """The review of ``plan`` has ended, and counts for the reviewer's day."""

    plan: IssueId
    charge: Charge

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        _charge(branch, self.charge.profile, self.charge.review_usage, index, now, is_review=True)

    def describe(self, log: LogFormatter) -> str:
        return f"the review of a plan is charged to {self.charge.profile}"


def _charge(branch: State, profile: str, usage: Usage, index: Index, now: Instant, *, is_review: bool) -> None:
    charge_profile(branch, profile, usage, index, now)
    account = get_profile_account(profile, branch)
    others = tuple(job for job in account.jobs if (job.reviewed_plan is not None) != is_review)
    PROFILE_ACCOUNTS.put(branch, profile, replace(account, jobs=others), index)
