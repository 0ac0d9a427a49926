"""Computes what the limits of an agent profile still allow. This module does no IO.

A running attempt reserves its allowance, so that parallel attempts cannot together exceed a daily limit. It gets its
money at once, since an agent may report its cost late or never. It gets its time in shares of what the day has left.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId, ItemState, RepoId
from bot.features.agents.runs.bookings.metering import assume_cost, compute_reservation
from bot.features.agents.runs.turn import TurnCause
from bot.record.clients import BASE_FAULTS
from bot.state.feature_tables.accounts import (
    PROFILE_ACCOUNTS,
    ProfileAccount,
    ProfilePause,
    RunnerBackoff,
    get_profile_account,
    get_usage_today,
)
from bot.state.feature_tables.agents import build_roster
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking, Booking, LimitSettings, Usage
from bot.state.feature_tables.kept_workflows import find_approved_workflows
from bot.state.feature_tables.repair_causes import find_pull_to_repair, list_repair_causes
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.model import State

DEFAULT_LIMITS = {"slots": 1, "attempts": 3, "minutes": 120 * 60_000}
"""The limits of a profile that sets none. As in all settings, ``minutes`` is stored in milliseconds."""
MIN_ALLOWANCE_DIVISOR = 20
"""No attempt starts with less than a full allowance divided by this number, since it would fail."""
MIN_ALLOWANCE_DIVISOR_WHILE_BUSY = 4
"""The divisor that replaces ``MIN_ALLOWANCE_DIVISOR`` for the daily limits while other attempts are running.

A new attempt then needs a larger remainder, since the running attempts may leave more when they end.
"""
MIN_TIME_SHARE = 60_000
"""The smallest share of the day's time, in milliseconds. It lasts for many heartbeats."""


class ProfileBudget(Record):
    """The limits that apply to an agent profile, and how much of them is used at the time ``now``."""

    profile: str
    account: ProfileAccount
    limits: dict[str, int]
    state: State
    now: Instant

    @property
    def pause(self) -> ProfilePause | None:
        """The pause that applies to the profile now, or None. A capacity of 0 in the roster counts as a
        person's pause.
        """
        if self.lacks_capacity:
            return ProfilePause()
        pause = self.account.pause
        return pause if pause and pause.is_in_force(self.now) else None

    @property
    def lacks_capacity(self) -> bool:
        """Whether the profile's capacity is 0, which pauses it even after it is resumed."""
        roster_entry = build_roster(self.state).get(self.profile)
        return roster_entry is not None and roster_entry.capacity == 0

    @property
    def is_paused(self) -> bool:
        """Whether no agent may start. After a fault that only one issue has shown, others may."""
        return self.pause is not None and self.pause.only is None

    @property
    def is_paused_by_person(self) -> bool:
        """Whether the agents that are running must stop too."""
        return self.pause == ProfilePause()

    @property
    def running_reviews(self) -> list[Booking]:
        """The jobs that this profile's agent does now, and its reviews for attempts of any profile."""
        reviews = [booking.review for booking in list_running_bookings(self.state)]
        reviews += (job.use for job in self.account.jobs)
        return [review for review in reviews if review and review.profile == self.profile]

    @property
    def used_today(self) -> Usage:
        """What the profile has used today, with its running reviews but without its running attempts."""
        return sum((review.usage for review in self.running_reviews), get_usage_today(self.account, self.now))

    @property
    def is_busy(self) -> bool:
        """Whether an attempt, a job or a review runs, and so reserves a part of the daily limits."""
        return bool(self.account.running or self.running_reviews)

    def find_runner_obstacle(self, runner: str, item: IssueId | None = None) -> TurnCause | None:
        """Return why ``runner`` may start no attempt, or None. The mere push of ``item`` is beyond daily limits."""
        if self.is_paused:
            return TurnCause.PAUSED
        if self.find_backoff(runner, None):
            return TurnCause.BACKOFF
        held = find_approved_workflows(item, self.state) if item else None
        run = AGENT_RUNS.of(self.state).get(item) if item else None
        needs_only_push = held and held.runner == runner and run and run.waits_for_publishing
        return None if needs_only_push else self._find_reached_daily_limit()

    def find_job_obstacle(self) -> TurnCause | None:
        """Return why the agent may not start for a job that counts as an attempt, or None."""
        if self.is_paused:
            return TurnCause.PAUSED
        return self.find_spent_daily_limit(is_job=True) if self.has_attempts_left_today else TurnCause.DAILY_ATTEMPTS

    @property
    def exhausted_daily_limit(self) -> TurnCause | None:
        """The daily limit that keeps the profile idle until tomorrow, or None.

        It is None while an attempt is running, since that attempt may leave some of its allowance unused.
        """
        return None if self.is_busy else self._find_reached_daily_limit()

    @property
    def has_attempts_left_today(self) -> bool:
        attempts = get_usage_today(self.account, self.now).attempts + len(self.account.running)
        attempts += sum(job.reviewed_plan is None for job in self.account.jobs)
        return not self._is_limit_reached("daily_attempts", attempts)

    def _find_reached_daily_limit(self) -> TurnCause | None:
        if not self.has_attempts_left_today:
            return TurnCause.DAILY_ATTEMPTS
        return self.find_spent_daily_limit(is_job=False)

    def find_spent_daily_limit(self, *, is_job: bool = True) -> TurnCause | None:
        """Return the daily limit on time or money that leaves too little to start an agent, or None."""
        for limit_name in ("minutes", "dollars"):
            needs_little = is_job and limit_name == "minutes"
            divisor = MIN_ALLOWANCE_DIVISOR_WHILE_BUSY if self.is_busy and not needs_little else MIN_ALLOWANCE_DIVISOR
            if (remaining := self._compute_remaining_today(limit_name, None)) is not None:
                full_allowance = min(self._compute_limit_per_issue(limit_name) or 0, self.limits[f"daily_{limit_name}"])
                if remaining < max(1, full_allowance // divisor):
                    return TurnCause(f"daily_{limit_name}")
        return None

    def find_issue_obstacle(self, runner: str, item: IssueId, *, is_named: bool) -> TurnCause | None:
        """Return the pause or backoff after a fault that keeps ``runner`` from starting ``item``, or None.

        ``is_named`` is true if a person started the runner for this very issue.
        """
        if self.pause and self.pause.only == item:
            return TurnCause.PAUSED
        if (backoff := self.find_backoff(runner, item.repo)) is None:
            return None
        if backoff.cause not in BASE_FAULTS:
            return TurnCause.BACKOFF
        is_requested = is_named or is_requested_despite_failing_base(item, self.state)
        return None if is_requested or self._has_untried_repair_request(item) else TurnCause.BASE

    def _has_untried_repair_request(self, item: IssueId) -> bool:
        """Return whether a person asked for a repair of ``item``, and no attempt has failed on the base
        branch since.
        """
        pull = find_pull_to_repair(item, self.state)
        if pull is None:
            return False
        attempts = AGENT_RUNS.of(self.state).get(item, Run(self.now)).attempts
        last_base_failure = max((attempt.began for attempt in attempts if attempt.ending in BASE_FAULTS), default=0)
        return any(
            cause.flaw is RepairReason.ASKED and cause.at > last_base_failure
            for cause in list_repair_causes(pull, self.state)
        )

    def find_repository_obstacle(self, repo: RepoId, closed_pull_count: int | None) -> TurnCause | None:
        """Return the limit on slots or on open pull requests that forbids another attempt in ``repo``, or None.

        ``closed_pull_count`` is the number of the profile's pull requests that are closed, as in
        ``StartCalled.closed``. It is None for an attempt that opens no pull request.
        """
        attempts_in_repo = sum(booking.item.repo == repo for booking in list_running_bookings(self.state))
        if self._is_limit_reached("slots_per_repository", attempts_in_repo):
            return TurnCause.SLOTS_PER_REPOSITORY
        upcoming_pull_count = sum(not (booking.is_repair or booking.shares_pull) for booking in self.account.running)
        if closed_pull_count is not None and self._is_limit_reached(
            "open_pull_requests", self.account.opened - closed_pull_count + upcoming_pull_count
        ):
            return TurnCause.OPEN_PULL_REQUESTS
        return None

    def find_need_for_person(self, run: Run, *, is_repair: bool) -> InterventionReason | None:
        """Return why a person must allow the next attempt of ``run``, or None if it may start without one."""
        pull = self.state.items.get(run.pull) if run.pull else None
        if not is_repair and pull is not None and pull.state is ItemState.CLOSED:
            return InterventionReason.REJECTED
        if is_repair and run.used.repairs >= run.max_repairs:
            return InterventionReason.REPAIRS
        if not is_repair and run.has_script_failed and run.used.attempts:
            return InterventionReason.ATTEMPTS
        if not is_repair and self._is_limit_reached("attempts", run.used.attempts):
            return InterventionReason.ATTEMPTS
        if run.waits_for_publishing:  # That needs no agent, and so neither time nor money.
            return None
        if self._is_limit_nearly_reached("minutes", run.used.time):
            return InterventionReason.MINUTES
        return InterventionReason.DOLLARS if self._is_limit_nearly_reached("dollars", run.used.cost) else None

    def compute_allowance(self, run: Run, own_booking: AttemptBooking | None = None) -> tuple[int | None, int | None]:
        """Return the maximum time and the maximum cost of an attempt of ``run``. Each is None if it has no limit.

        The attempt is a new one, or the running attempt ``own_booking`` if that is given.
        """
        if self._is_push_without_agent(run, own_booking):
            return 0, None
        time = self._compute_allowance_for_limit("minutes", run.used.time, own_booking)
        if time and (share_end := self._find_end_of_time_share(run, own_booking)) is not None:
            time = min(time, share_end)
        return time, self._compute_allowance_for_limit("dollars", run.used.cost, own_booking)

    def _is_push_without_agent(self, run: Run, booking: AttemptBooking | None) -> bool:
        """Return whether a new attempt, or else ``booking``, passes a daily limit since it only pushes."""
        if booking is None:
            return run.waits_for_publishing and self._find_reached_daily_limit() is not None
        return booking.most_time == 0 and find_approved_workflows(booking.item, self.state) is not None

    def _find_end_of_time_share(self, run: Run, own_booking: AttemptBooking | None) -> int | None:
        """Return how much time an attempt should have reserved by now, or None without a daily limit."""
        if (unreserved := self._compute_remaining_today("minutes", None)) is None:
            return None
        share = max(MIN_TIME_SHARE, unreserved // (self.limits["slots"] + 1))  # One more for a planner.
        if own_booking is None:
            return share
        # A runner reports the time up to the last sign of life, but an agent that waits for a build needs time too.
        attempt = find_attempt(run, self.profile, own_booking.token)
        elapsed = max(own_booking.time, self.now - attempt.began if attempt else 0)
        granted = own_booking.most_time or 0
        # Each extension is an entry in the log.
        return granted if granted - elapsed >= share // 2 else elapsed + share

    def compute_job_allowance(self) -> tuple[int | None, int | None]:
        """Return the maximum time and the maximum cost of a new job. Neither is extended later."""
        time = self._compute_allowance_for_limit("minutes", 0, None)
        if time and (today := self._compute_remaining_today("minutes", None)) is not None:
            time = min(time, self._leave_time_for_others(today, None))
        return time, self._compute_allowance_for_limit("dollars", 0, None)

    def _leave_time_for_others(self, time: int, own_booking: AttemptBooking | None) -> int:
        """Return how much of the day's free ``time`` a review or a job gets, so that running attempts can go on."""
        own_token = own_booking and own_booking.token
        is_alone = all(other.token == own_token for other in self.account.running)
        return time if is_alone else min(time, max(MIN_TIME_SHARE, time // 2))

    def compute_left_for_review(self, limit_name: str, author: ProfileBudget, booking: AttemptBooking) -> int | None:
        """Return what a review by this profile may use of ``minutes`` or ``dollars``, or None without a limit.

        ``booking`` is the attempt of ``author`` whose work is reviewed.
        """
        used = AGENT_RUNS.of(self.state).get(booking.item, Run(self.now)).used
        if limit_name == "minutes":
            by_attempt, by_issue, by_reviews = booking.time, used.time, used.review_time
        else:
            by_attempt, by_issue, by_reviews = assume_cost(booking), used.cost, used.review_cost
        remainders = []
        if limit_name in author.limits:
            remainders.append(author.limits[limit_name] - by_issue - by_attempt)
        if limit_name in self.limits:
            remainders.append(self.limits[limit_name] - by_reviews)
        if (today := self._compute_remaining_today(limit_name, booking)) is not None:
            today -= by_attempt if author.profile == self.profile else 0
            remainders.append(self._leave_time_for_others(today, booking) if limit_name == "minutes" else today)
        return max(0, min(remainders)) if remainders else None

    def _compute_allowance_for_limit(
        self, limit_name: str, used: int, own_booking: AttemptBooking | None
    ) -> int | None:
        """Return how much of the limit ``minutes`` or ``dollars`` an attempt may use, or None if there is no limit.

        A running attempt keeps its share of the daily limit when the number of slots changes, because its
        agent was told that it may use that much.
        """
        granted = own_booking and (own_booking.most_time if limit_name == "minutes" else own_booking.most_cost)
        share = self._compute_limit_per_issue(limit_name)
        share = share and max(share, granted or 0)
        left_for_issue = self.limits[limit_name] - used if limit_name in self.limits else share
        remainders = [
            remainder
            for remainder in (left_for_issue, self._compute_remaining_today(limit_name, own_booking))
            if remainder is not None
        ]
        return max(0, min(remainders)) if remainders else None

    def _compute_limit_per_issue(self, limit_name: str) -> int | None:
        """Return the limit ``minutes`` or ``dollars`` for one issue.

        If the profile sets none, each slot gets an equal share of the daily limit. Without either, the result
        is None.
        """
        daily_limit = self.limits.get(f"daily_{limit_name}")
        share_per_slot = None if daily_limit is None else -(-daily_limit // max(1, self.limits["slots"]))
        return self.limits.get(limit_name, share_per_slot)

    def _compute_remaining_today(self, limit_name: str, own_booking: AttemptBooking | None) -> int | None:
        """Return what is left of the daily limit after today's use and the reservations of other running attempts.

        The result is None if there is no such daily limit.
        """
        if (daily_limit := self.limits.get(f"daily_{limit_name}")) is None:
            return None
        today = get_usage_today(self.account, self.now)
        for job in self.account.jobs:
            today += compute_reservation(job.use)
        for booking in list_running_bookings(self.state):
            if own_booking is None or booking.token != own_booking.token:
                today += self._compute_attempt_reservation(booking)
        return daily_limit - (today.time if limit_name == "minutes" else today.cost)

    def _compute_attempt_reservation(self, booking: AttemptBooking) -> Usage:
        """Return what a running attempt of any profile, with its review, reserves of this profile's day."""
        review = booking.review
        for_review = compute_reservation(review) if review and review.profile == self.profile else Usage()
        return compute_reservation(booking, for_review) if booking in self.account.running else for_review

    def _is_limit_reached(self, limit_name: str, used: int) -> bool:
        return limit_name in self.limits and used >= self.limits[limit_name]

    def _is_limit_nearly_reached(self, limit_name: str, used: int) -> bool:
        """Return whether too little of the limit is left for another attempt."""
        return self._is_limit_reached(limit_name, used + self.limits.get(limit_name, 0) // MIN_ALLOWANCE_DIVISOR)

    def find_backoff(self, runner: str, repo: RepoId | None) -> RunnerBackoff | None:
        """Return the backoff that applies to ``runner`` in ``repo`` now. With None, find one for all repositories."""
        for backoff in self.account.backoffs:
            if (backoff.runner, backoff.repo) == (runner, repo) and backoff.is_in_force(self.now):
                return backoff
        return None


def build_budget(profile: str, state: State, now: Instant, declared: LimitSettings | None = None) -> ProfileBudget:
    """Return the limits of ``profile`` together with what it has used.

    ``declared`` holds the limits in the profile's file on one machine. It defaults to those of the profile's
    last start.
    """
    account = get_profile_account(profile, state)
    declared = account.declared if declared is None else declared
    return ProfileBudget(profile, account, DEFAULT_LIMITS | dict(declared) | dict(account.chosen), state, now)


def is_requested_despite_failing_base(item: IssueId, state: State) -> bool:
    """Return whether a person asked to run ``item`` on a failing base branch, and that failure has lasted since."""
    request = RUN_REQUESTS.of(state).get(item)
    if request is None or not request.despite_base:
        return False
    return any(failure.since <= request.at for failure in _list_base_failures(item.repo, state))


def is_base_failing(repo: RepoId, state: State) -> bool:
    """Return whether any runner has seen the set-up or the tests fail on the base branch of ``repo``."""
    return bool(_list_base_failures(repo, state))


def _list_base_failures(repo: RepoId, state: State) -> list[RunnerBackoff]:
    backoffs = (backoff for account in PROFILE_ACCOUNTS.of(state).values() for backoff in account.backoffs)
    return [backoff for backoff in backoffs if backoff.repo == repo and backoff.cause in BASE_FAULTS]


def list_running_bookings(state: State) -> list[AttemptBooking]:
    """Return the running attempts of all profiles."""
    return [booking for account in PROFILE_ACCOUNTS.of(state).values() for booking in account.running]


def has_running_attempt(item: IssueId, state: State) -> bool:
    return any(booking.item == item for booking in list_running_bookings(state))
