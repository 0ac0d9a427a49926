"""What the limits of a profile allow. Pure.

A running attempt reserves its whole allowance, so that parallel attempts cannot pass a day's limit together.
"""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.clients import BASE_FAULTS
from bot.state.feature_tables.agents import build_roster
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MAX_REPAIR_TURNS,
    PROFILE_ACCOUNTS,
    Booking,
    InterventionReason,
    LimitSettings,
    ProfileAccount,
    ProfilePause,
    Run,
    RunnerBackoff,
    get_profile_account,
    get_usage_today,
)
from bot.state.feature_tables.repairs import Flaw, find_pull_to_repair, list_repair_causes
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, ItemState, RepoId

DEFAULTS = {"slots": 1, "attempts": 3, "minutes": 120 * 60_000}
SMALLEST_PART = 20
SMALLEST_PART_BESIDE_OTHERS = 4
"""No attempt starts with less than this part of a full allowance, since it would fail. Others may leave more."""


class Obstacle(StrEnum):
    PAUSED = "paused"
    BACKOFF = "backoff"
    BASE = "base"
    DAILY_ATTEMPTS = "daily_attempts"
    DAILY_MINUTES = "daily_minutes"
    DAILY_DOLLARS = "daily_dollars"
    SLOTS_PER_REPOSITORY = "slots_per_repository"
    OPEN_PULL_REQUESTS = "open_pull_requests"


@dataclass(frozen=True, slots=True)
class Budget:
    """The limits in force for ``profile``, and what is used of them ``now``."""

    profile: str
    account: ProfileAccount
    limits: dict[str, int]
    state: State
    now: Instant

    @property
    def pause(self) -> ProfilePause | None:
        """A capacity of 0 in the roster is a person's pause, too."""
        listed = build_roster(self.state).get(self.profile)
        pause = self.account.pause
        if listed is not None and listed.capacity == 0:
            return ProfilePause()
        return pause if pause and pause.is_in_force(self.now) else None

    def obstacle(self, runner: str) -> Obstacle | None:
        """Why ``runner`` may start nothing at all."""
        if self.pause and self.pause.only is None:
            return Obstacle.PAUSED
        if self.find_backoff(runner, None):
            return Obstacle.BACKOFF
        return self._find_daily_limit()

    @property
    def spent_limit(self) -> Obstacle | None:
        """The limit for which the profile rests until tomorrow. A running attempt may still leave some of it."""
        return None if self.account.running else self._find_daily_limit()

    @property
    def has_attempts_today(self) -> bool:
        attempts = get_usage_today(self.account, self.now).attempts + len(self.account.running)
        return not self._reached("daily_attempts", attempts)

    def _find_daily_limit(self) -> Obstacle | None:
        if not self.has_attempts_today:
            return Obstacle.DAILY_ATTEMPTS
        part = SMALLEST_PART_BESIDE_OTHERS if self.account.running else SMALLEST_PART
        for name in ("minutes", "dollars"):
            if (left := self._left_today(name, None)) is not None:
                full = min(self._share(name) or 0, self.limits[f"daily_{name}"])
                if left < max(1, full // part):
                    return Obstacle(f"daily_{name}")
        return None

    def find_wait(self, runner: str, item: IssueId, *, is_named: bool) -> Obstacle | None:
        """Find the fault for whose end ``item`` waits. ``is_named``: a person started the runner for this issue."""
        if self.pause and self.pause.only == item:
            return Obstacle.PAUSED
        if (backoff := self.find_backoff(runner, item.repo)) is None:
            return None
        if backoff.cause not in BASE_FAULTS:
            return Obstacle.BACKOFF
        is_wanted = is_named or is_requested_despite_base(item, self.state)
        return None if is_wanted or self._has_untried_request(item) else Obstacle.BASE

    def _has_untried_request(self, item: IssueId) -> bool:
        """Whether a person asked for a repair, and no attempt has failed on the base since."""
        pull = find_pull_to_repair(item, self.state)
        if pull is None:
            return False
        attempts = AGENT_RUNS.of(self.state).get(item, Run(self.now)).attempts
        tried = max((past.began for past in attempts if past.ending in BASE_FAULTS), default=0)
        return any(
            cause.flaw is Flaw.ASKED and cause.at > tried
            for cause in list_repair_causes(pull, self.state)
        )

    def obstacle_at(self, repo: RepoId, closed: int | None) -> Obstacle | None:
        """``closed``: as in ``StartCalled``; ``None`` for an attempt that opens no pull request."""
        there = sum(booking.item.repo == repo for booking in bookings(self.state))
        if self._reached("slots_per_repository", there):
            return Obstacle.SLOTS_PER_REPOSITORY
        coming = sum(not (booking.turn or booking.shares_pull) for booking in self.account.running)
        if closed is not None and self._reached(
            "open_pull_requests", self.account.opened - closed + coming
        ):
            return Obstacle.OPEN_PULL_REQUESTS
        return None

    def need(self, run: Run, *, turn: bool) -> InterventionReason | None:
        """Why a person must allow the next attempt of ``run``."""
        pull = self.state.items.get(run.pull) if run.pull else None
        if not turn and pull is not None and pull.state is ItemState.CLOSED:
            return InterventionReason.REJECTED
        if turn and run.used.turns >= MAX_REPAIR_TURNS:
            return InterventionReason.TURNS
        if not turn and self._reached("attempts", run.used.attempts):
            return InterventionReason.ATTEMPTS
        if self._is_spent("minutes", run.used.time):
            return InterventionReason.MINUTES
        return InterventionReason.DOLLARS if self._is_spent("dollars", run.used.cost) else None

    def allowance(self, run: Run, own: Booking | None = None) -> tuple[int | None, int | None]:
        """The most time and cost of a new attempt of ``run``, or of the running one ``own``."""
        time = self._most("minutes", run.used.time, own)
        return time, self._most("dollars", run.used.cost, own)

    def _most(self, name: str, used: int, own: Booking | None) -> int | None:
        """A running attempt keeps its share of the day when the slots change: its agent was told that much."""
        given = own and (own.most_time if name == "minutes" else own.most_cost)
        share = self._share(name)
        share = share and max(share, given or 0)
        of_issue = self.limits[name] - used if name in self.limits else share
        known = [left for left in (of_issue, self._left_today(name, own)) if left is not None]
        return max(0, min(known)) if known else None

    def _share(self, name: str) -> int | None:
        """The limit of an issue. Without one, each slot gets an equal part of the day's."""
        daily = self.limits.get(f"daily_{name}")
        part = None if daily is None else -(-daily // max(1, self.limits["slots"]))
        return self.limits.get(name, part)

    def _left_today(self, name: str, own: Booking | None) -> int | None:
        if (daily := self.limits.get(f"daily_{name}")) is None:
            return None
        today = get_usage_today(self.account, self.now)
        others = [booking for booking in self.account.running if booking != own]
        if name == "minutes":
            return daily - today.time - sum(max(b.most_time or 0, b.time) for b in others)
        return daily - today.cost - sum(map(_reserved_cost, others))

    def _reached(self, name: str, used: int) -> bool:
        return name in self.limits and used >= self.limits[name]

    def _is_spent(self, name: str, used: int) -> bool:
        return self._reached(name, used + self.limits.get(name, 0) // SMALLEST_PART)

    def find_backoff(self, runner: str, repo: RepoId | None) -> RunnerBackoff | None:
        for backoff in self.account.backoffs:
            if (backoff.runner, backoff.repo) == (runner, repo) and backoff.is_in_force(self.now):
                return backoff
        return None


def _reserved_cost(booking: Booking) -> int:
    if booking.cost is None:
        return booking.largest_allowance or 0
    return max(booking.most_cost or 0, booking.cost)


def budget_of(
    profile: str, state: State, now: Instant, declared: LimitSettings | None = None
) -> Budget:
    """``declared``: what the profile's file says on one machine. The default is that of the last start."""
    account = get_profile_account(profile, state)
    declared = account.declared if declared is None else declared
    return Budget(profile, account, DEFAULTS | dict(declared) | dict(account.chosen), state, now)


def is_requested_despite_base(item: IssueId, state: State) -> bool:
    """Whether a person asked to run ``item`` on a failing base, and that failure has lasted since."""
    request = RUN_REQUESTS.of(state).get(item)
    if request is None or not request.despite_base:
        return False
    return any(failure.since <= request.at for failure in _list_base_failures(item.repo, state))


def is_base_failing(repo: RepoId, state: State) -> bool:
    """Whether any runner has seen the set-up or the tests fail on the base of ``repo``."""
    return bool(_list_base_failures(repo, state))


def _list_base_failures(repo: RepoId, state: State) -> list[RunnerBackoff]:
    backoffs = (
        backoff for account in PROFILE_ACCOUNTS.of(state).values() for backoff in account.backoffs
    )
    return [
        backoff for backoff in backoffs if backoff.repo == repo and backoff.cause in BASE_FAULTS
    ]


def bookings(state: State) -> list[Booking]:
    return [
        booking for account in PROFILE_ACCOUNTS.of(state).values() for booking in account.running
    ]


def is_running(item: IssueId, state: State) -> bool:
    return any(booking.item == item for booking in bookings(state))
