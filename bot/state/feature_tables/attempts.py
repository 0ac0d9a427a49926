"""The tables of what runners did at each issue, and of how much each agent profile may still use.

``features/agents/runs`` writes the tables.
"""

from collections.abc import Callable
from enum import StrEnum
from types import MappingProxyType

from bot.basics.frozen import dataclass, replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId, TextId
from bot.record.clients import FAILURES_OF_WORK, PUBLISHING_FAULTS, AgentAttemptEnding
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_triggers import RepairTrigger
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row

MICROS_PER_DOLLAR = 1_000_000
"""The number of cost units in a dollar. Costs are whole millionths of a dollar."""
MAX_REPAIRS = 2
"""After this many failed repairs of its pull request, an agent run asks a person."""
MAX_ATTEMPTS_KEPT = 20
"""How many attempts are kept for one issue."""
PROFILES_PLACEHOLDER_ITEM = IssueId(RepoId(0), 1)
"""The made-up item that all rows of :data:`PROFILE_ACCOUNTS` belong to. Only decisions about agent runs read
its key.
"""

LimitSettings = tuple[tuple[str, int], ...]
"""Limits as pairs of a name and a value, sorted by name. Times are in milliseconds."""


@dataclass(frozen=True, slots=True)
class Usage:
    """How many attempts, repairs, time and money agents have used."""

    STORED_NAMES = MappingProxyType({"repairs": "turns"})

    attempts: int = 0
    """The number of attempts that count against a limit."""
    repairs: int = 0
    """The number of repairs that count against a limit."""
    time: int = 0
    """The time during which an agent was running, in milliseconds."""
    cost: int = 0
    """The cost in millionths of a dollar."""
    review_time: int = 0
    """The part of ``time`` that reviews have used."""
    review_cost: int = 0
    """The part of ``cost`` that reviews have used."""
    assumed_review_cost: int = 0
    """The part of ``review_cost`` that was charged since a reviewer reported no cost."""

    def __add__(self, other: Usage) -> Usage:
        return Usage(
            self.attempts + other.attempts,
            self.repairs + other.repairs,
            self.time + other.time,
            self.cost + other.cost,
            self.review_time + other.review_time,
            self.review_cost + other.review_cost,
            self.assumed_review_cost + other.assumed_review_cost,
        )


@dataclass(frozen=True, slots=True)
class ReviewCharge:
    """What one review by the agent of ``profile`` has used. Time and cost are as in ``AgentAttempt``."""

    profile: str
    time: int
    cost: int | None
    estimated: bool = False

    @property
    def usage(self) -> Usage:
        cost = self.cost or 0
        return Usage(
            time=self.time,
            cost=cost,
            review_time=self.time,
            review_cost=cost,
            assumed_review_cost=cost if self.estimated else 0,
        )


@dataclass(frozen=True, slots=True)
class ReviewBooking:
    """A running review or job by the agent of ``profile``. The rest is as in ``AttemptBooking``."""

    name: str
    profile: str
    seen: Instant
    most_time: int
    most_cost: int | None
    time: int = 0
    cost: int | None = None

    @property
    def usage(self) -> Usage:
        """What the review has used so far."""
        return ReviewCharge(self.profile, self.time, self.cost).usage

    @property
    def reservation(self) -> Usage:
        """What the review takes of the daily limits until it is charged."""
        return Usage(time=max(self.most_time, self.time), cost=max(self.most_cost or 0, self.cost or 0))


@dataclass(frozen=True, slots=True)
class JobBooking:
    """The running agent of a job. The name of ``use`` is the job's lease."""

    use: ReviewBooking
    reviewed_plan: IssueId | None = None
    """The plan that the agent reviews. Any other job counts as one of the day's attempts."""
    taker: str = ""
    """For a review, the agent whose runner has begun it."""
    split_plan: IssueId | None = None
    """The plan that the agent splits into issues."""


@dataclass(frozen=True, slots=True)
class SetUpFault:
    """The fetch, the set-up command, or the test command without its program, that fails without an agent's work."""

    command: TextId
    unreadable: TextId | None = None
    """The name of the git dependency that the command had no access to, if that is the cause."""
    is_link: bool = False
    """Whether the command links the stand-ins, so that the repository's own set-up has worked."""
    missing_program: TextId | None = None
    """The name of the program that the command lacks, if that is the cause."""
    local_file: TextId | None = None
    """The path in the checkout of the local file that cannot be supplied, if that is the cause."""
    missing_base: TextId | None = None
    """The name of the branch that the policy names as the base, if the cause is that GitHub lacks it."""
    sibling: TextId | None = None
    """The name of the sibling that lacks ``missing_base``, if it is not the repository itself."""
    hidden_program: TextId | None = None
    """The name of the program that the machine has and bubblewrap hides, if that is the cause."""
    lacks_bubblewrap: bool = False
    """Whether the cause is that bubblewrap does not start."""
    unlisted_env_file: TextId | None = None
    """If no cause is known: the path of a file such as ``.env`` that the command may need, and no run gets."""


@dataclass(frozen=True, slots=True)
class AgentAttempt:
    """One attempt of a runner's agent to solve an issue, or to repair its pull request."""

    number: int
    """The attempt's position among those of its issue, counted from 1, including repairs."""
    profile: str
    slot: str
    """The runner's slot that the attempt ran in, as ``RUNNER-N``."""
    slots: int
    """The number of slots that the runner has."""
    token: Index
    """The token of the attempt's claim."""
    began: Instant
    repairs: tuple[str, ...] = ()
    """The flaws that the attempt is to repair. If there are any, the attempt is a repair."""
    ending: AgentAttemptEnding | None = None
    """How the attempt ended, or None while it runs. ``time`` and ``cost`` are set together with it."""
    ended: Instant | None = None
    time: int = 0
    cost: int | None = None
    """The cost in millionths of a dollar, or None if it is unknown."""
    estimated: bool = False
    """Whether ``cost`` is the agent's allowance, because the agent reported no cost."""
    broke_off: bool = False
    """Whether the agent did not finish the work that was pushed."""
    set_up_fault: SetUpFault | None = None
    reviews: tuple[ReviewCharge, ...] = ()
    """The reviews that have ended. They are not part of ``time`` and ``cost``."""
    triggers: tuple[RepairTrigger, ...] = ()
    """What a repair was started for."""
    reply: TextId | None = None
    """The agent's reply to the remarks in ``triggers``, if it changed nothing for them."""


class InterventionReason(StrEnum):
    """The reasons why no runner takes an issue until a person acts."""

    ATTEMPTS = "attempts"
    REPAIRS = "turns"
    MINUTES = "minutes"
    DOLLARS = "dollars"
    WORKFLOW_FILES = "workflow-files"
    FOREIGN_COMMITS = "foreign-commits"
    REJECTED = "rejected"
    """The issue's pull request was closed without a merge."""
    STOPPED = "stopped"


@dataclass(frozen=True, slots=True)
class Run:
    """Everything that runners have done for one issue."""

    began: Instant
    """When the first attempt began."""
    attempts: tuple[AgentAttempt, ...] = ()
    """The most recent attempts, oldest first."""
    total: Usage = Usage()
    """The usage of all attempts and reviews that have ended."""
    used: Usage = Usage()
    """The usage since a person last allowed more, without that in ``used_by_others``."""
    pull: IssueId | None = None
    """The runner's pull request, which ecos may not know yet."""
    need: InterventionReason | None = None
    """Why the run waits for a person. Read it with :func:`find_intervention_reason`."""
    chain: tuple[str, ...] = ()
    """The profile of the last attempt's runner and its fallbacks, if it has any."""
    used_by_others: tuple[tuple[str, Usage], ...] = ()
    """What the other profiles of a chain have used, since each has limits of its own."""
    is_scripted: bool = False
    """Whether a script does the work, which would only repeat a failure."""

    def continue_with(self, profile: str, chain: tuple[str, ...]) -> Run:
        """Return the run as the next attempt of ``profile`` finds it, whose runner has ``chain``."""
        last = self.attempts[-1].profile if self.attempts else profile
        others = dict(self.used_by_others)
        is_hand_over = profile in others or {last, profile} <= {*chain, *self.chain}
        if last == profile or not is_hand_over:
            return replace(self, chain=chain)
        used = others.pop(profile, Usage())
        return replace(self, chain=chain, used=used, used_by_others=(*others.items(), (last, self.used)))

    def change_used(self, profile: str, change: Callable[[Usage], Usage]) -> Run:
        """Return the run after ``change`` to the usage that counts against the limits of ``profile``."""
        others = dict(self.used_by_others)
        if profile not in others:
            return replace(self, used=change(self.used))
        return replace(self, used_by_others=tuple((others | {profile: change(others[profile])}).items()))

    def recount_repairs(self, repairs: int) -> Run:
        """Return the run with only that many ``repairs`` counted, since the others succeeded or a person asked anew."""
        others = tuple((name, replace(use, repairs=min(use.repairs, repairs))) for name, use in self.used_by_others)
        return replace(self, used=replace(self.used, repairs=repairs), used_by_others=others)

    @property
    def most_repairs_used(self) -> int:
        """The largest number of repairs that counts against one profile."""
        return max([self.used.repairs, *(use.repairs for _, use in self.used_by_others)])

    @property
    def is_running(self) -> bool:
        return bool(self.attempts) and self.attempts[-1].ending is None

    @property
    def has_script_failed(self) -> bool:
        return self.is_scripted and bool(self.attempts) and self.attempts[-1].ending in FAILURES_OF_WORK

    @property
    def max_repairs(self) -> int:
        """The number of repairs after which a person is asked."""
        return 1 if self.has_script_failed else MAX_REPAIRS

    @property
    def waits_for_publishing(self) -> bool:
        """Whether finished work could not be published, and no attempt has got as far as that work since."""
        early_endings = (AgentAttemptEnding.CLONE_FAILED, AgentAttemptEnding.BUG, AgentAttemptEnding.STOPPED)
        for attempt in reversed(self.attempts):
            if attempt.time or attempt.ending not in early_endings:
                return attempt.ending in (*PUBLISHING_FAULTS, AgentAttemptEnding.AWAITS_APPROVAL)
        return False


@dataclass(frozen=True, slots=True)
class AttemptBooking:
    """A running attempt as it is booked on its profile's account, with its usage so far and its allowance."""

    STORED_NAMES = MappingProxyType({"is_repair": "turn"})

    item: IssueId
    token: Index
    runner: str
    slot: str
    digest: str
    """The SHA-256 digest of the token of the attempt's agent."""
    lasting: Duration
    seen: Instant
    """The time of the attempt's last heartbeat in the log."""
    time: int = 0
    """The time that the attempt has used, as last reported."""
    cost: int | None = None
    """The cost of the attempt, as last reported."""
    most_time: int | None = None
    """The time that the attempt is allowed to use."""
    most_cost: int | None = None
    """The cost that the attempt is allowed to reach."""
    is_repair: bool = False
    """Whether the attempt is a repair."""
    declared: LimitSettings = ()
    """The limits that the profile's file sets on the runner's machine."""
    earlier_cost: int | None = None
    """The largest ``most_cost`` at an earlier heartbeat."""
    shares_pull: bool = False
    """Whether the attempt joins a pull request that is open, or that another attempt will open."""
    review: ReviewBooking | None = None

    @property
    def largest_allowance(self) -> int | None:
        """The most that an agent which reports no cost may have spent.

        A limit that was lowered later does not reach the running agent.
        """
        return pick_larger_cost(self.most_cost, self.earlier_cost)

    @property
    def usage(self) -> Usage:
        """What the attempt has used so far, counting itself as one attempt or one repair."""
        return Usage(int(not self.is_repair), int(self.is_repair), self.time, self.cost or 0)


@dataclass(frozen=True, slots=True)
class ProfilePause:
    """A pause during which a profile starts no attempts.

    After a fault, the profile is tried again at ``until``, and this record stays until the profile has
    worked.
    """

    cause: AgentAttemptEnding | None = None
    """One of ``PROFILE_FAULTS``, or ``None`` if a person asked for the pause."""
    until: Instant | None = None
    faults: int = 0
    """How many faults came in a row."""
    only: IssueId | None = None
    """The only issue that has shown the fault so far. That issue may just be hard, so other issues can still start."""

    def is_in_force(self, now: Instant) -> bool:
        return self.until is None or now < self.until


@dataclass(frozen=True, slots=True)
class RunnerBackoff:
    """A period in which a runner starts no attempts, because its machine had faults."""

    runner: str
    repo: RepoId | None
    """The repository in which the runner starts nothing, or None for all repositories."""
    cause: AgentAttemptEnding
    faults: int
    """How many faults the runner's machine had in a row."""
    until: Instant
    """When the runner tries again."""
    since: Instant = Instant(0)
    """For a failure of the base branch, when the first of the consecutive failures was seen."""
    lacks_bubblewrap: bool = False
    """Whether the cause is that bubblewrap does not start."""

    def is_in_force(self, now: Instant) -> bool:
        """Return whether the runner must still hold back at ``now``.

        A backoff for a failing base branch does not expire, since that base would waste an agent. At
        ``until`` the runner tests the base without an agent instead, and reports the result.
        """
        return self.cause is AgentAttemptEnding.BASE_FAILED or now < self.until


@dataclass(frozen=True, slots=True)
class ProfileAccount:
    """The limits of one agent profile, and what the profile has used."""

    declared: LimitSettings = ()
    """The limits that the profile's file declared at the last start."""
    chosen: LimitSettings = ()
    """The limits that a person has set."""
    pause: ProfilePause | None = None
    day: int = 0
    """The day (UTC) that ``today`` refers to."""
    today: Usage = Usage()
    """The usage of the attempts that ended on ``day``.

    It is stored apart from the issues, so that deleting an issue resets nothing.
    """
    running: tuple[AttemptBooking, ...] = ()
    backoffs: tuple[RunnerBackoff, ...] = ()
    opened: int = 0
    """How many pull requests the profile has ever opened."""
    jobs: tuple[JobBooking, ...] = ()


def _update_account_after_transfer(account: ProfileAccount, item: IssueId, new_item: IssueId) -> ProfileAccount:
    """Return ``account`` with its bookings for the transferred ``item`` pointing to ``new_item``."""
    if all(booking.item != item for booking in account.running):
        return account
    running = (replace(booking, item=new_item) if booking.item == item else booking for booking in account.running)
    return replace(account, running=tuple(running))


AGENT_RUNS = FeatureTable("agent_runs", IssueId, Run, carried=prefer_new_item_row)
PROFILE_ACCOUNTS = FeatureTable(
    "accounts", str, ProfileAccount, item=lambda *_: PROFILES_PLACEHOLDER_ITEM, moved=_update_account_after_transfer
)
"""The account of each profile, keyed by the profile's name, which is an agent's name."""


def pick_larger_cost(cost: int | None, other: int | None) -> int | None:
    """Return the larger of two costs, ignoring None. The result is None only if both are None."""
    return max((candidate for candidate in (cost, other) if candidate is not None), default=None)


def find_attempt(run: Run | None, profile: str, token: Index) -> AgentAttempt | None:
    """Return the attempt in ``run`` that ``profile`` made with the claim ``token``, or None if there is none."""
    attempts = run.attempts if run else ()
    return next((attempt for attempt in attempts if (attempt.profile, attempt.token) == (profile, token)), None)


BUDGET_EXHAUSTED_NEEDS = (InterventionReason.MINUTES, InterventionReason.DOLLARS)
"""The reasons for a hold that mean that an issue's time or money is used up."""


def find_intervention_reason(item: IssueId, state: State) -> InterventionReason | None:
    """Return why the agent run of ``item`` waits for a person, or None if it does not.

    A stop lasts until ``/ecos release``. Every other reason lasts until its question is answered.
    """
    run = AGENT_RUNS.of(state).get(item)
    if run is None or (run.need is not InterventionReason.STOPPED and not find_open_question(item, state)):
        return None
    return run.need


def is_claimed_by_runner(item: IssueId, state: State) -> bool:
    """Return whether the current claim on ``item`` belongs to an attempt of a runner."""
    run = AGENT_RUNS.of(state).get(item)
    claim = CLAIMS.of(state).get(item)
    return bool(run and claim and any(attempt.token == claim.token for attempt in run.attempts))


def are_in_one_chain(profile: str, other: str, item: IssueId, state: State) -> bool:
    """Return whether one of two profiles is a fallback of the other, for the runner that last worked on ``item``."""
    run = AGENT_RUNS.of(state).get(item)
    return run is not None and profile in run.chain and other in run.chain


def get_profile_account(profile: str, state: State) -> ProfileAccount:
    """Return the account of ``profile``, or an empty one if it has none yet."""
    return PROFILE_ACCOUNTS.of(state).get(profile, ProfileAccount())


def find_booking(profile: str, token: Index, state: State) -> AttemptBooking | None:
    """Return the booking of the running attempt of ``profile`` with the claim ``token``, or None if there is none."""
    running = get_profile_account(profile, state).running
    return next((booking for booking in running if booking.token == token), None)


def list_job_bookings(state: State) -> list[JobBooking]:
    return [booking for _, account in sorted(PROFILE_ACCOUNTS.of(state).items()) for booking in account.jobs]


def find_job_booking(lease: str, state: State) -> JobBooking | None:
    return next((booking for booking in list_job_bookings(state) if booking.use.name == lease), None)


def get_usage_today(account: ProfileAccount, now: Instant) -> Usage:
    """Return the usage of the attempts of ``account`` that ended today (UTC).

    Setting the clock back does not reset the usage.
    """
    return account.today if account.day >= now // DAY else Usage()


def add_usage_today(account: ProfileAccount, use: Usage, now: Instant) -> ProfileAccount:
    return replace(account, day=max(account.day, now // DAY), today=get_usage_today(account, now) + use)


def find_last_set_up_fault(repo: RepoId, state: State) -> SetUpFault | None:
    """Return the fault of the attempt in ``repo`` that ended last, if it had one."""
    runs = (run for item, run in AGENT_RUNS.of(state).items() if item.repo == repo)
    ended = (attempt for run in runs for attempt in run.attempts if attempt.ended is not None)
    last = max(ended, key=lambda attempt: attempt.ended or 0, default=None)
    return last.set_up_fault if last else None
