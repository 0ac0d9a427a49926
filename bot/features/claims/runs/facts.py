"""The calls of runners, the facts that follow from them, and how these change the state."""

from bot.features.claims.runs.waits import apply_base_result, update_backoffs, update_pause
from bot.frozen import replace
from bot.record.clients import INTERRUPTIONS, NOT_STARTED_ENDINGS, AttemptEnding
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MAX_ATTEMPTS_KEPT,
    PROFILE_ACCOUNTS,
    PROFILES_PLACEHOLDER_ITEM,
    AgentAttempt,
    Booking,
    InterventionReason,
    LimitSettings,
    ProfilePause,
    Run,
    Usage,
    find_attempt,
    find_booking,
    get_profile_account,
    get_usage_today,
)
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.deliveries import Delivery
from bot.state.feature_tables.joint_runs import list_pull_members
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, RepoId, TextId


@kind("start-called")
class StartCalled(FeatureInbound):
    """The slot ``by`` of ``runner`` asks for ``item``, or for the repair of ``pull``. ``digest``: of its agent's token.

    ``closed``: how many of the pull requests that the profile ever opened are closed; a decision cannot read them all.
    ``plan``: the runner's. It is ``item`` itself if a person named that issue.
    ``question``: the text to post instead, if the run has that ``need``.
    """

    item: IssueId
    by: Holder
    runner: str
    declared: LimitSettings
    lasting: Duration
    digest: str
    pull: IssueId | None = None
    closed: int = 0
    plan: IssueId | None = None
    skills: tuple[str, ...] = ()
    need: InterventionReason | None = None
    question: TextId | None = None
    joint: IssueId | None = None
    """The plan in whose joint run the issue begins."""
    basis: tuple[IssueId, ...] = ()
    """The unmerged issues of that run that it builds on."""


@kind("beat-called")
class BeatCalled(FeatureInbound):
    """``digest``: of a new token for the agent, when a runner resumes the attempt."""

    item: IssueId
    profile: str
    token: Index
    time: int
    cost: int | None
    digest: str | None = None


@kind("end-called")
class EndCalled(FeatureInbound):
    """``need`` and ``question``: as in :class:`StartCalled`."""

    item: IssueId
    profile: str
    token: Index
    ending: AttemptEnding
    time: int = 0
    cost: int | None = None
    pull: IssueId | None = None
    need: InterventionReason | None = None
    question: TextId | None = None
    broke_off: bool = False
    """The agent did not finish the work that was pushed."""
    given_back: tuple[tuple[IssueId, Index], ...] = ()
    """The earlier attempts that failed for the same fault of the profile, with their tokens."""
    branch: str = ""
    """That of ``pull``, for an issue of a joint run."""
    delivery: Delivery | None = None


@kind("base-called")
class BaseCalled(FeatureInbound):
    """``runner`` has tried the base of ``repo`` without an agent. ``failure`` is ``None`` if it passed."""

    profile: str
    runner: str
    repo: RepoId
    failure: AttemptEnding | None
    item: IssueId = PROFILES_PLACEHOLDER_ITEM


@kind("limits-called")
class LimitsCalled(FeatureInbound):
    """``by_agent``: it may only tighten."""

    profile: str
    limits: LimitSettings
    unset: tuple[str, ...]
    paused: bool | None
    by_agent: bool
    item: IssueId = PROFILES_PLACEHOLDER_ITEM


@kind("attempt-begun")
class AttemptBegun(Fact):
    """The token of ``attempt`` and ``booking`` is the index of this fact. ``plan``, ``skills``: the runner's."""

    item: IssueId
    attempt: AgentAttempt
    booking: Booking
    plan: IssueId | None = None
    skills: tuple[str, ...] = ()


@kind("attempt-reported")
class AttemptReported(Fact):
    item: IssueId
    profile: str
    booking: Booking


@kind("attempt-ended")
class AttemptEnded(Fact):
    """``time``, ``cost``, ``estimated`` and ``broke_off``: as in ``AgentAttempt``."""

    item: IssueId
    profile: str
    token: Index
    ending: AttemptEnding
    time: int
    cost: int | None
    estimated: bool = False
    pull: IssueId | None = None
    broke_off: bool = False
    only_tested: bool = False
    """The tests passed after a dependency had changed, so no repair was needed."""


@kind("attempt-charged")
class AttemptCharged(Fact):
    """The whole cost of an attempt, which its runner reported after the attempt had ended."""

    item: IssueId
    profile: str
    token: Index
    cost: int


@kind("attempt-given-back")
class AttemptGivenBack(Fact):
    """An attempt turned out to have failed for a fault of its profile. Its time and cost still count."""

    item: IssueId
    profile: str
    token: Index


@kind("base-tried")
class BaseTried(Fact):
    """The fields are those of :class:`BaseCalled`."""

    profile: str
    runner: str
    repo: RepoId
    failure: AttemptEnding | None


@kind("run-held")
class RunHeld(Fact):
    item: IssueId
    need: InterventionReason


@kind("limits-chosen")
class LimitsChosen(Fact):
    """``paused``: ``False`` also ends the back-offs, and ``None`` changes nothing."""

    profile: str
    chosen: LimitSettings
    paused: bool | None


def continued(item: IssueId, state: State, now: Instant) -> Run:
    """The run as its next attempt finds it. The answer to its question allows as much again."""
    run = AGENT_RUNS.of(state).get(item)
    if run is None or not run.attempts:
        return Run(now)
    if run.need is None:
        return run
    return replace(
        run,
        used=Usage(),
        need=None,
        pull=None if run.need is InterventionReason.REJECTED else run.pull,
    )


def _begin(branch: State, fact: AttemptBegun, index: Index, now: Instant) -> None:
    run = continued(fact.item, branch, now)
    attempt = replace(fact.attempt, token=index)
    attempts = (*run.attempts, attempt)[-MAX_ATTEMPTS_KEPT:]
    AGENT_RUNS.put(branch, fact.item, replace(run, attempts=attempts), index)
    account = get_profile_account(attempt.profile, branch)
    running = (*account.running, replace(fact.booking, token=index))
    account = replace(account, declared=fact.booking.declared, running=running)
    PROFILE_ACCOUNTS.put(branch, attempt.profile, account, index)


def _report(branch: State, fact: AttemptReported, index: Index, now: Instant) -> None:
    account = get_profile_account(fact.profile, branch)
    new = fact.booking
    running = tuple(new if old.token == new.token else old for old in account.running)
    PROFILE_ACCOUNTS.put(branch, fact.profile, replace(account, running=running), index)


def _end(branch: State, fact: AttemptEnded, index: Index, now: Instant) -> None:
    if (booking := find_booking(fact.profile, fact.token, branch)) is None:
        return
    account = get_profile_account(fact.profile, branch)
    run = AGENT_RUNS.of(branch).get(fact.item)
    # An agent that fails may still cost money that it does not report, so the day's attempts limit its tries.
    counts_today = (
        fact.ending not in NOT_STARTED_ENDINGS or fact.ending is AttemptEnding.AGENT_FAILED
    )
    use = Usage(int(counts_today), 0, fact.time, fact.cost or 0)
    is_new_pull = fact.pull and run and run.pull != fact.pull
    is_opened = is_new_pull and fact.pull and not list_pull_members(fact.pull, branch)
    account = replace(
        account,
        pause=update_pause(account.pause, fact.item, fact.ending, now),
        day=max(account.day, now // DAY),
        today=get_usage_today(account, now) + use,
        running=tuple(other for other in account.running if other != booking),
        backoffs=update_backoffs(account, booking, fact.ending, now),
        opened=account.opened + bool(is_opened),
    )
    PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)
    if run is not None:
        AGENT_RUNS.put(branch, fact.item, after(run, fact, booking.turn, now), index)


def after(run: Run, fact: AttemptEnded, turn: bool, now: Instant) -> Run:
    counts = fact.ending not in NOT_STARTED_ENDINGS | INTERRUPTIONS and not fact.only_tested
    use = Usage(int(counts and not turn), int(counts and turn), fact.time, fact.cost or 0)
    attempts = tuple(
        replace(
            attempt,
            ending=fact.ending,
            ended=now,
            time=fact.time,
            cost=fact.cost,
            estimated=fact.estimated,
            broke_off=fact.broke_off,
        )
        if attempt.token == fact.token
        else attempt
        for attempt in run.attempts
    )
    pull = fact.pull or run.pull
    return replace(run, attempts=attempts, total=run.total + use, used=run.used + use, pull=pull)


def _charge(branch: State, fact: AttemptCharged, index: Index, now: Instant) -> None:
    """More counts now. Less is given back only where the estimate is sure to count still."""
    run = AGENT_RUNS.of(branch).get(fact.item)
    if run is None or (old := find_attempt(run, fact.profile, fact.token)) is None:
        return
    change = Usage(cost=fact.cost - (old.cost or 0))
    new = replace(old, cost=fact.cost, estimated=False)
    counts = change.cost > 0 or old is run.attempts[-1] or run.used == run.total
    run = replace(
        run,
        attempts=tuple(new if one is old else one for one in run.attempts),
        total=run.total + change,
        used=run.used + change if counts else run.used,
    )
    AGENT_RUNS.put(branch, fact.item, run, index)
    account = get_profile_account(fact.profile, branch)
    day = max(account.day, now // DAY)
    if change.cost > 0 or (old.ended or 0) // DAY == day:
        account = replace(account, day=day, today=get_usage_today(account, now) + change)
        PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)


def _give_back(branch: State, fact: AttemptGivenBack, index: Index, now: Instant) -> None:
    run = AGENT_RUNS.of(branch).get(fact.item)
    if run is None or (old := find_attempt(run, fact.profile, fact.token)) is None:
        return
    new = replace(old, ending=AttemptEnding.AGENT_FAILED, broke_off=False)
    run = replace(
        run,
        attempts=tuple(new if attempt is old else attempt for attempt in run.attempts),
        total=_subtract_attempt(run.total, old),
        used=_subtract_attempt(run.used, old),
    )
    AGENT_RUNS.put(branch, fact.item, run, index)


def _subtract_attempt(use: Usage, attempt: AgentAttempt) -> Usage:
    if attempt.repairs:
        return replace(use, turns=max(0, use.turns - 1))
    return replace(use, attempts=max(0, use.attempts - 1))


def _note_base(branch: State, fact: BaseTried, index: Index, now: Instant) -> None:
    account = get_profile_account(fact.profile, branch)
    backoffs = apply_base_result(account, fact.runner, fact.repo, fact.failure, now)
    PROFILE_ACCOUNTS.put(branch, fact.profile, replace(account, backoffs=backoffs), index)


def _hold(branch: State, fact: RunHeld, index: Index, now: Instant) -> None:
    run = AGENT_RUNS.of(branch).get(fact.item, Run(now))
    AGENT_RUNS.put(branch, fact.item, replace(run, need=fact.need), index)


def _choose(branch: State, fact: LimitsChosen, index: Index, now: Instant) -> None:
    account = replace(get_profile_account(fact.profile, branch), chosen=fact.chosen)
    if fact.paused is not None:
        account = replace(account, pause=ProfilePause() if fact.paused else None, backoffs=())
    PROFILE_ACCOUNTS.put(branch, fact.profile, account, index)


FOLDS = (
    Fold(AttemptBegun, _begin),
    Fold(AttemptReported, _report),
    Fold(AttemptEnded, _end),
    Fold(AttemptCharged, _charge),
    Fold(AttemptGivenBack, _give_back),
    Fold(BaseTried, _note_base),
    Fold(RunHeld, _hold),
    Fold(LimitsChosen, _choose),
)
