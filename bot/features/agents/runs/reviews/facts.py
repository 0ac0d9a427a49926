"""Defines the calls and facts that book the review of an attempt's work, and charge it. Pure."""

from bot.basics.frozen import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.say.log_text import LogDescription
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, add_usage_today, find_booking, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import AttemptBooking, Charge, LimitSettings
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


def _fold_limits_declared(branch: State, fact: ReviewerLimitsDeclared, index: Index, now: Instant) -> None:
    account = replace(get_profile_account(fact.profile, branch), declared=fact.declared)
    PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)


def _store_booking(branch: State, profile: str, booking: AttemptBooking, index: Index) -> None:
    account = get_profile_account(profile, branch)
    running = tuple(booking if other.token == booking.token else other for other in account.running)
    PROFILE_ACCOUNTS.put(branch, profile, replace(account, running=running), index)


def _fold_review_booked(branch: State, fact: ReviewBooked, index: Index, now: Instant) -> None:
    _store_booking(branch, fact.profile, fact.booking, index)


def _fold_review_charged(branch: State, fact: ReviewCharged, index: Index, now: Instant) -> None:
    charge = fact.charge
    use = charge.usage
    if booking := find_booking(fact.profile, fact.token, branch):
        if charge.profile == fact.profile:
            # Else the review would count twice until the next heartbeat, and could stop other attempts.
            booking = replace(
                booking,
                most_time=booking.most_time and max(0, booking.most_time - use.time),
                most_cost=booking.most_cost and max(0, booking.most_cost - use.cost),
                earlier_cost=booking.largest_allowance,
            )
        _store_booking(branch, fact.profile, replace(booking, review=None), index)
    account = add_usage_today(get_profile_account(charge.profile, branch), use, now)
    PROFILE_ACCOUNTS.put(branch, charge.profile, account, index)
    if run := AGENT_RUNS.of(branch).get(fact.item):
        attempts = tuple(
            replace(attempt, reviews=(*attempt.reviews, charge)) if attempt.token == fact.token else attempt
            for attempt in run.attempts
        )
        run = replace(run, attempts=attempts, total=run.total + use, used=run.used + use)
        AGENT_RUNS.put(branch, fact.item, run, index)


FOLDS = (
    FactFold(ReviewerLimitsDeclared, _fold_limits_declared),
    FactFold(ReviewBooked, _fold_review_booked),
    FactFold(ReviewCharged, _fold_review_charged),
)
LOG_DESCRIPTIONS = (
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
