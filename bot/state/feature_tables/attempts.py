"""The table of what runners did at each issue. ``features/agents/runs`` writes it."""

from collections.abc import Callable
from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, Instant, IssueId, RepoId, TextId
from bot.record.clients import FAILURES_OF_WORK, PUBLISHING_FAULTS, AgentAttemptEnding
from bot.state.feature_tables.bookings import (
    Charge,
    Usage,
)
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_triggers import RepairTrigger
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row

MAX_REPAIRS = 2
"""After this many failed repairs of its pull request, an agent run asks a person."""
MAX_ATTEMPTS_KEPT = 20
"""How many attempts are kept for one issue."""


class SetUpFault(Record):
    """The fetch, the set-up command, or the test command without its program, that fails without an agent's work."""

    command: TextId
    unreadable: TextId | None = None
    """The name of the git dependency that the command had no access to, if that is the cause."""
    is_link: bool = False
    """Whether the command links the unmerged libraries, so that the repository's own set-up has worked."""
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


class AgentAttempt(Record):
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
    reviews: tuple[Charge, ...] = ()
    """The reviews that have ended. They are not part of ``time`` and ``cost``."""
    triggers: tuple[RepairTrigger, ...] = ()
    """What a repair was started for."""
    reply: TextId | None = None
    """The agent's reply to the feedback in ``triggers``, if it changed nothing for that."""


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


class Run(Record):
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


AGENT_RUNS = FeatureTable("agent_runs", IssueId, Run, carried=prefer_new_item_row)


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


def find_last_set_up_fault(repo: RepoId, state: State) -> SetUpFault | None:
    """Return the fault of the attempt in ``repo`` that ended last, if it had one."""
    runs = (run for item, run in AGENT_RUNS.of(state).items() if item.repo == repo)
    ended = (attempt for run in runs for attempt in run.attempts if attempt.ended is not None)
    last = max(ended, key=lambda attempt: attempt.ended or 0, default=None)
    return last.set_up_fault if last else None
