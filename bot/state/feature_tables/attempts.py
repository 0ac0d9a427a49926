"""What runners did at each issue, and what each profile may still use. ``features/claims/runs`` writes the tables."""

from enum import StrEnum

from bot.frozen import dataclass, replace
from bot.record.clients import Ending
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.holds import open_question
from bot.state.model import State
from bot.state.tables import FeatureTable, unless_newer
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId

DOLLAR = 1_000_000
"""Costs are whole millionths of a dollar."""
MOST_TURNS = 2
"""After so many repairs that failed, a run asks a person."""
KEPT_ATTEMPTS = 20
"""Of one issue."""
ALL_PROFILES = IssueId(RepoId(0), 1)
"""In place of an item for :data:`ACCOUNTS`. Only decisions about runs read its key."""

Settings = tuple[tuple[str, int], ...]
"""Limits by name, sorted. Times are milliseconds."""


@dataclass(frozen=True, slots=True)
class Use:
    """``attempts`` and ``turns``: those that count against a limit. ``time``: with a live agent."""

    attempts: int = 0
    turns: int = 0
    time: int = 0
    cost: int = 0

    def __add__(self, other: "Use") -> "Use":
        return Use(
            self.attempts + other.attempts,
            self.turns + other.turns,
            self.time + other.time,
            self.cost + other.cost,
        )


@dataclass(frozen=True, slots=True)
class Attempt:
    """``number``: from 1, turns included. ``slot``: ``RUNNER-N``, one of that runner's ``slots``. ``token``: its claim.

    ``repairs``: why it is a turn. ``ending`` is ``None`` while it runs; ``time`` and ``cost`` are set with it.
    ``cost`` is ``None`` if unknown, and ``estimated`` if it is the allowance of an agent that reported none.
    """

    number: int
    profile: str
    slot: str
    slots: int
    token: Index
    began: Instant
    repairs: tuple[str, ...] = ()
    ending: Ending | None = None
    ended: Instant | None = None
    time: int = 0
    cost: int | None = None
    estimated: bool = False
    broke_off: bool = False
    """The agent did not finish the work that was pushed."""


class Need(StrEnum):
    """Why no runner takes an issue until a person acts."""

    ATTEMPTS = "attempts"
    TURNS = "turns"
    MINUTES = "minutes"
    DOLLARS = "dollars"
    WORKFLOW_FILES = "workflow-files"
    FOREIGN_COMMITS = "foreign-commits"
    REJECTED = "rejected"
    """Its pull request was closed without a merge."""
    STOPPED = "stopped"


@dataclass(frozen=True, slots=True)
class Run:
    """``attempts``: the newest, the oldest first. ``total``: of all that ended. ``used``: since a person allowed more.

    ``began``: its first attempt. ``pull``: the runner's pull request, which ecos may not know yet.
    ``need``: read it with :func:`need_of`.
    """

    began: Instant
    attempts: tuple[Attempt, ...] = ()
    total: Use = Use()
    used: Use = Use()
    pull: IssueId | None = None
    need: Need | None = None

    @property
    def is_running(self) -> bool:
        return bool(self.attempts) and self.attempts[-1].ending is None


@dataclass(frozen=True, slots=True)
class Booking:
    """A running attempt. ``time`` and ``cost``: as last reported, and ``most_time`` and ``most_cost`` its allowance.

    ``digest``: the SHA-256 of its agent's token. ``seen``: its last beat in the log. ``declared``: the limits of
    the profile's file on its machine. ``earlier_cost``: the largest ``most_cost`` at an earlier beat.
    """

    item: IssueId
    token: Index
    runner: str
    slot: str
    digest: str
    lasting: Duration
    seen: Instant
    time: int = 0
    cost: int | None = None
    most_time: int | None = None
    most_cost: int | None = None
    turn: bool = False
    declared: Settings = ()
    earlier_cost: int | None = None
    shares_pull: bool = False
    """It joins a pull request that is open, or that another attempt will open."""

    @property
    def largest_allowance(self) -> int | None:
        """What an agent that reports no cost may have spent. A lowered limit does not reach it."""
        return larger(self.most_cost, self.earlier_cost)

    @property
    def use(self) -> Use:
        return Use(int(not self.turn), int(self.turn), self.time, self.cost or 0)


@dataclass(frozen=True, slots=True)
class Pause:
    """A profile starts nothing. After a fault it is tried again at ``until``, and this stays until it has worked."""

    cause: Ending | None = None
    """One of ``PROFILE_FAULTS``, or ``None`` if a person asked for the pause."""
    until: Instant | None = None
    faults: int = 0
    """How many came in a row."""
    only: IssueId | None = None
    """The one issue that has shown the fault so far. It may just be hard, so the others can start."""

    def is_in_force(self, now: Instant) -> bool:
        return self.until is None or now < self.until


@dataclass(frozen=True, slots=True)
class Backoff:
    """After ``faults`` of its machine in a row, ``runner`` starts nothing in ``repo``, or at all, ``until`` then."""

    runner: str
    repo: RepoId | None
    cause: Ending
    faults: int
    until: Instant
    since: Instant = Instant(0)
    """For a fault of the base: when the first in this row was seen."""

    def is_in_force(self, now: Instant) -> bool:
        """A failing base would waste an agent. So at ``until`` the runner tries it without one, and reports."""
        return self.cause is Ending.BASE_FAILED or now < self.until


@dataclass(frozen=True, slots=True)
class Account:
    """A profile's limits and use. ``declared``: by its file, at the last start. ``chosen``: by a person.

    ``today``: what ended on ``day`` (UTC). It is apart from the issues, so that deleting one resets nothing.
    ``opened``: how many pull requests it ever opened.
    """

    declared: Settings = ()
    chosen: Settings = ()
    pause: Pause | None = None
    day: int = 0
    today: Use = Use()
    running: tuple[Booking, ...] = ()
    backoffs: tuple[Backoff, ...] = ()
    opened: int = 0


def _moved(account: Account, item: IssueId, to: IssueId) -> Account:
    if all(booking.item != item for booking in account.running):
        return account
    running = (replace(b, item=to) if b.item == item else b for b in account.running)
    return replace(account, running=tuple(running))


AGENT_RUNS = FeatureTable("agent_runs", IssueId, Run, carried=unless_newer)
ACCOUNTS = FeatureTable("accounts", str, Account, item=lambda *_: ALL_PROFILES, moved=_moved)
"""By profile, which is an agent's name."""


def larger(cost: int | None, other: int | None) -> int | None:
    return max((known for known in (cost, other) if known is not None), default=None)


def attempt_in(run: Run | None, profile: str, token: Index) -> Attempt | None:
    attempts = run.attempts if run else ()
    return next((one for one in attempts if (one.profile, one.token) == (profile, token)), None)


def need_of(item: IssueId, state: State) -> Need | None:
    """A stop lasts until ``/ecos release``, every other need until its question is answered."""
    run = AGENT_RUNS.of(state).get(item)
    if run is None or (run.need is not Need.STOPPED and not open_question(item, state)):
        return None
    return run.need


def is_runners_claim(item: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(item)
    claim = CLAIMS.of(state).get(item)
    return bool(run and claim and any(attempt.token == claim.token for attempt in run.attempts))


def account_of(profile: str, state: State) -> Account:
    return ACCOUNTS.of(state).get(profile, Account())


def booking_of(profile: str, token: Index, state: State) -> Booking | None:
    running = account_of(profile, state).running
    return next((booking for booking in running if booking.token == token), None)


def used_today(account: Account, now: Instant) -> Use:
    """A clock that is set back resets nothing."""
    return account.today if account.day >= now // DAY else Use()
