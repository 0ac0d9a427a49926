"""Defines the calls that runners make, the facts that these calls produce, and how the facts change the state."""

from msgspec import UNSET, UnsetType, field

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId, TextId
from bot.features.agents.claims.of_repairs.counting import count_failed_repairs
from bot.features.agents.runs.fault_backoff import apply_base_result, update_backoffs, update_pause
from bot.record.clients import INTERRUPTIONS, NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.accounts import (
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    ProfilePause,
    charge_profile,
    find_booking,
    get_profile_account,
    store_attempt_booking,
)
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MAX_ATTEMPTS_KEPT,
    AgentAttempt,
    InterventionReason,
    Run,
    SetUpFault,
    find_attempt,
)
from bot.state.feature_tables.bookings import AttemptBooking, LimitSettings, Usage
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS, WorkflowDiff
from bot.state.feature_tables.pull_tests import CommitResult
from bot.state.feature_tables.pushed_commits import PushedCommit
from bot.state.feature_tables.run_requests import find_script
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State


@kind("start-called")
class StartCalled(FeatureInbound):
    """A runner asks to start an attempt at the issue ``item`` in one of its slots."""

    item: IssueId
    by: ClaimHolder
    """The slot that asks, as an instance of the profile's agent."""
    runner: str
    declared: LimitSettings
    """The limits that the profile's file declares on the runner's machine."""
    lasting: Duration
    """How long the claim lasts without a heartbeat."""
    digest: str
    """The digest of the access token that the attempt's agent gets."""
    pull: IssueId | None = None
    """The pull request to repair, or None if the attempt is not a repair."""
    closed: int = 0
    """How many of the pull requests that the profile ever opened are closed.

    The call carries this number because a decision cannot read all of those pull requests.
    """
    plan: IssueId | None = None
    """The plan that the runner works on. It is ``item`` itself if a person named that issue."""
    skills: tuple[str, ...] = ()
    need: InterventionReason | None = None
    """The reason to ask a person that ``question`` was written for."""
    question: TextId | None = None
    """The text to post instead of starting the attempt, if the agent run turns out to have that ``need``."""
    joint: IssueId | None = None
    """The plan in whose shared run the issue begins."""
    basis: tuple[IssueId, ...] = ()
    """The unmerged issues of that shared run that the issue builds on."""
    chain: tuple[str, ...] = ()
    """The runner's profile and its fallbacks, if it has any. The agent of ``by`` is one of them."""

    def describe(self, log: LogFormatter) -> str:
        return f"a runner of {self.by} asked for {log.format_item(self.item)}"


@kind("beat-called")
class BeatCalled(FeatureInbound):
    """A runner's heartbeat: the attempt with ``token`` still runs, and has used this time and cost so far."""

    item: IssueId
    profile: str
    token: Index
    time: int
    cost: int | None
    digest: str | None = None
    """The digest of a new access token for the agent. It is set when a runner resumes the attempt."""
    estimated_cost: int | UnsetType = UNSET
    """As in ``AttemptBooking``."""

    def describe(self, log: LogFormatter) -> str:
        return f"a runner of {self.profile} still works on {log.format_item(self.item)}"


@kind("end-called")
class EndCalled(FeatureInbound):
    """A runner reports that the attempt with ``token`` has ended, and how."""

    item: IssueId
    profile: str
    token: Index
    ending: AgentAttemptEnding
    time: int = 0
    cost: int | None = None
    pull: IssueId | None = None
    need: InterventionReason | None = None
    """The reason to ask a person that ``question`` was written for."""
    question: TextId | None = None
    """The text to post if the agent run turns out to have that ``need``."""
    broke_off: bool = False
    """The agent did not finish the work that was pushed."""
    given_back: tuple[tuple[IssueId, Index], ...] = ()
    """The earlier attempts that failed for the same fault of the profile, with their tokens."""
    branch: str = ""
    """The branch of ``pull``, if the issue belongs to a shared run."""
    pushed: PushedCommit | None = field(name="delivery", default=None)
    result: CommitResult | None = None
    set_up_fault: SetUpFault | None = None
    reply: TextId | None = None
    """What the agent answered to remarks, if it changed nothing for them."""
    amended_proof: TextId | None = None
    """The proof of the issue's last commit, with the changes that this attempt has left unpublished."""
    lacks_work: bool = False
    """Whether one of those may be part of the work."""
    workflow_diff: WorkflowDiff | None = None
    foreign_head: str = ""
    """The commit up to which ``question`` asks whether a script may replace a person's work."""

    def describe(self, log: LogFormatter) -> str:
        return f"the attempt of {self.profile} at {log.format_item(self.item)} is over"


@kind("base-called")
class BaseCalled(FeatureInbound):
    """A runner reports that it has tried the base branch of ``repo`` without an agent."""

    profile: str
    runner: str
    repo: RepoId
    failure: AgentAttemptEnding | None
    """How the base branch failed, or None if it passed."""
    item: IssueId = PROFILES_PLACEHOLDER_ITEM

    def describe(self, log: LogFormatter) -> str:
        return f"a runner of {self.profile} tried a base branch again"


@kind("limits-called")
class LimitsCalled(FeatureInbound):
    """Somebody asks to change the limits of ``profile``, or to pause or resume it."""

    profile: str
    limits: LimitSettings
    unset: tuple[str, ...]
    paused: bool | None
    by_agent: bool
    """Whether the call came with an agent's token. An agent may only tighten its limits."""
    item: IssueId = PROFILES_PLACEHOLDER_ITEM

    def describe(self, log: LogFormatter) -> str:
        return f"somebody asked to change the limits of {self.profile}"


@kind("attempt-begun")
class AttemptBegun(Fact):
    """An attempt at ``item`` has begun. The index of this fact becomes the token of ``attempt`` and ``booking``."""

    item: IssueId
    attempt: AgentAttempt
    booking: AttemptBooking
    plan: IssueId | None = None
    """The plan that the runner works on."""
    skills: tuple[str, ...] = ()
    """The skills that the runner has declared."""
    chain: tuple[str, ...] = ()

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        run = get_run_for_next_attempt(self.item, branch, now).continue_with(self.attempt.profile, self.chain)
        attempt = replace(self.attempt, token=index)
        attempts = (*run.attempts, attempt)[-MAX_ATTEMPTS_KEPT:]
        AGENT_RUNS.put(branch, self.item, replace(run, attempts=attempts), index)
        if (kept := KEPT_WORKFLOWS.of(branch).get(self.item)) and kept.approved_at is None:
            KEPT_WORKFLOWS.drop(branch, self.item, index)  # Something else was asked for, or nothing would have begun.
        account = get_profile_account(attempt.profile, branch)
        running = (*account.running, replace(self.booking, token=index))
        account = replace(account, declared=self.booking.declared, running=running)
        PROFILE_ACCOUNTS.put(branch, attempt.profile, account, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.attempt.profile} began attempt {self.attempt.number} at {log.format_item(self.item)}"


@kind("attempt-reported")
class AttemptReported(Fact):
    """A heartbeat has updated the time, cost and allowance of a running attempt."""

    item: IssueId
    profile: str
    booking: AttemptBooking

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        store_attempt_booking(branch, self.profile, self.booking, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the agent at {log.format_item(self.item)} ran for {self.booking.time // 1000} s"


@kind("attempt-ended")
class AttemptEnded(Fact):
    """An attempt has ended. ``time``, ``cost``, ``estimated`` and ``broke_off`` mean the same as in
    ``AgentAttempt``.
    """

    item: IssueId
    profile: str
    token: Index
    ending: AgentAttemptEnding
    time: int
    cost: int | None
    estimated: bool = False
    pull: IssueId | None = None
    broke_off: bool = False
    only_tested: bool = False
    """The tests passed after a dependency had changed, so no repair was needed."""
    set_up_fault: SetUpFault | None = None
    reply: TextId | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if (booking := find_booking(self.profile, self.token, branch)) is None:
            return
        account = get_profile_account(self.profile, branch)
        run = AGENT_RUNS.of(branch).get(self.item)
        # An agent that fails may still cost money that it does not report, so the day's attempts limit its tries.
        counts_today = self.ending not in NOT_STARTED_ENDINGS or self.ending is AgentAttemptEnding.AGENT_FAILED
        if self.pull and self.item in KEPT_WORKFLOWS.of(branch):
            KEPT_WORKFLOWS.drop(branch, self.item, index)
            counts_today = self.time > 0  # The day has counted the attempt that did the approved work.
        use = Usage(int(counts_today), 0, self.time, self.cost or 0)
        is_opened = self.pull and run and is_newly_opened(self.pull, self.item, run, branch)
        account = replace(
            account,
            pause=update_pause(account.pause, self.item, self.ending, now),
            running=tuple(other for other in account.running if other != booking),
            backoffs=update_backoffs(account, booking, self.ending, now, self.set_up_fault),
            opened=account.opened + bool(is_opened),
        )
        PROFILE_ACCOUNTS.put(branch, self.profile, account, index)
        charge_profile(branch, self.profile, use, index, now)
        if run is not None:
            AGENT_RUNS.put(branch, self.item, apply_attempt_end(run, self, booking.is_repair, now), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the attempt at {log.format_item(self.item)} ended: {self.ending.value}"


@kind("attempt-charged")
class AttemptCharged(Fact):
    """A runner has reported the total cost of an attempt after the attempt had already ended."""

    item: IssueId
    profile: str
    token: Index
    cost: int

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Replace the recorded cost of an ended attempt with the cost that its runner reported later.

        A higher cost counts against the limits at once. A lower cost is refunded only to those totals that are
        sure to still include the earlier estimate.
        """
        run = AGENT_RUNS.of(branch).get(self.item)
        if run is None or (old_attempt := find_attempt(run, self.profile, self.token)) is None:
            return
        cost_change = Usage(cost=self.cost - (old_attempt.cost or 0))
        new_attempt = replace(old_attempt, cost=self.cost, estimated=False)
        counts_against_limit = cost_change.cost > 0 or old_attempt is run.attempts[-1] or run.used == run.total
        run = replace(
            run,
            attempts=tuple(new_attempt if attempt is old_attempt else attempt for attempt in run.attempts),
            total=run.total + cost_change,
        )
        if counts_against_limit:
            run = run.change_used(self.profile, lambda used: used + cost_change)
        AGENT_RUNS.put(branch, self.item, run, index)
        day = max(get_profile_account(self.profile, branch).day, now // DAY)
        if cost_change.cost > 0 or (old_attempt.ended or 0) // DAY == day:
            charge_profile(branch, self.profile, cost_change, index, now)

    def describe(self, log: LogFormatter) -> str:
        return f"the cost of an attempt at {log.format_item(self.item)} came after its end"


@kind("attempt-given-back")
class AttemptGivenBack(Fact):
    """An attempt no longer counts against its issue, since it turned out to have failed for a fault of its profile.

    Its time and cost still count.
    """

    item: IssueId
    profile: str
    token: Index

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        run = AGENT_RUNS.of(branch).get(self.item)
        if run is None or (old_attempt := find_attempt(run, self.profile, self.token)) is None:
            return
        new_attempt = replace(old_attempt, ending=AgentAttemptEnding.AGENT_FAILED, broke_off=False)
        run = replace(
            run,
            attempts=tuple(new_attempt if attempt is old_attempt else attempt for attempt in run.attempts),
            total=_subtract_attempt(run.total, old_attempt),
        )
        run = run.change_used(self.profile, lambda used: _subtract_attempt(used, old_attempt))
        AGENT_RUNS.put(branch, self.item, run, index)

    def describe(self, log: LogFormatter) -> str:
        return f"an attempt at {log.format_item(self.item)} does not count, since {self.profile} fails on any task"


@kind("base-tried")
class BaseTried(Fact):
    """A runner has tried a base branch without an agent. The fields are those of :class:`BaseCalled`."""

    profile: str
    runner: str
    repo: RepoId
    failure: AgentAttemptEnding | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        account = get_profile_account(self.profile, branch)
        backoffs = apply_base_result(account, self.runner, self.repo, self.failure, now)
        PROFILE_ACCOUNTS.put(branch, self.profile, replace(account, backoffs=backoffs), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the base branch {'still fails' if self.failure else 'passes again'}"


@kind("run-held")
class RunLeftToPerson(Fact):
    """Runners must leave ``item`` alone until a person acts, for the reason ``need``."""

    item: IssueId
    need: InterventionReason

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        run = AGENT_RUNS.of(branch).get(self.item, Run(now))
        AGENT_RUNS.put(branch, self.item, replace(run, need=self.need), index)

    def describe(self, log: LogFormatter) -> str:
        return f"runners leave {log.format_item(self.item)} to a person: {self.need.value}"


@kind("limits-chosen")
class LimitsChosen(Fact):
    """The limits that override a profile's file have changed, or the profile was paused or resumed."""

    profile: str
    chosen: LimitSettings
    paused: bool | None
    """True pauses the profile, False resumes it and also ends its backoffs, and None changes nothing."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        account = replace(get_profile_account(self.profile, branch), chosen=self.chosen)
        if self.paused is not None:
            account = replace(account, pause=ProfilePause() if self.paused else None, backoffs=())
        PROFILE_ACCOUNTS.put(branch, self.profile, account, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the limits or the pause of {self.profile} changed"


def get_run_for_next_attempt(item: IssueId, state: State, now: Instant) -> Run:
    """Return the agent run of ``item`` as its next attempt finds it, or a new run if it has had no attempt.

    If the run has waited for a person, the answer to its question resets what it has used, so the full limits
    apply again.
    """
    run = AGENT_RUNS.of(state).get(item)
    is_scripted = bool(find_script(item, state))
    if run is None or not run.attempts:
        return Run(now, is_scripted=is_scripted)
    run = replace(run, is_scripted=is_scripted)
    if run.need is None:
        return run
    pull = None if run.need is InterventionReason.REJECTED else run.pull
    return replace(run, used=Usage(), used_by_others=(), need=None, pull=pull)


def prepare_run(item: IssueId, pull: IssueId | None, state: State, now: Instant) -> Run:
    """Return the agent run of ``item`` as a new attempt finds it.

    Before a repair of ``pull``, the earlier repairs that succeeded are taken out of the run's count of
    repairs.
    """
    run = get_run_for_next_attempt(item, state, now)
    if pull is None:
        return run
    repairs = count_failed_repairs(pull, state).counted_repairs
    return run.recount_repairs(repairs) if repairs < run.used.repairs else run


def is_newly_opened(pull: IssueId, item: IssueId, run: Run, state: State) -> bool:
    """Return whether ``pull``, with the work of ``run`` on ``item``, is yet to be counted as opened by a runner."""
    return pull not in (run.pull, item) and not list_pull_members(pull, state)


def apply_attempt_end(run: Run, fact: AttemptEnded, is_repair: bool, now: Instant) -> Run:
    """Return ``run`` with the attempt of ``fact`` marked as ended, and with its use added to the totals."""
    counts_against_limit = fact.ending not in NOT_STARTED_ENDINGS | INTERRUPTIONS and not fact.only_tested
    use = Usage(
        int(counts_against_limit and not is_repair), int(counts_against_limit and is_repair), fact.time, fact.cost or 0
    )
    attempts = tuple(
        replace(
            attempt,
            ending=fact.ending,
            ended=now,
            time=fact.time,
            cost=fact.cost,
            estimated=fact.estimated,
            broke_off=fact.broke_off,
            set_up_fault=fact.set_up_fault,
            reply=fact.reply,
        )
        if attempt.token == fact.token
        else attempt
        for attempt in run.attempts
    )
    pull = fact.pull or run.pull
    return replace(run, attempts=attempts, total=run.total + use, used=run.used + use, pull=pull)


def _subtract_attempt(use: Usage, attempt: AgentAttempt) -> Usage:
    if attempt.repairs:
        return replace(use, repairs=max(0, use.repairs - 1))
    return replace(use, attempts=max(0, use.attempts - 1))
