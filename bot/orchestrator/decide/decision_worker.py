"""Takes each received cause to its decision in the log: it gathers the inputs, decides, and commits the result.

Causes that concern one item are decided in the order of the log, and so are the late commands of one
repository. Other causes do not wait for them. An exception while gathering, in a rule, or when the decision
is folded on a scratch branch parks its cause: only an entry that is in the log may stop the replica.
"""

from collections import deque
from collections.abc import Callable, Hashable
from typing import Protocol, TypeGuard

from msgspec import Struct, field

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, InstallationId, Instant, RepoId
from bot.github.limits import is_rate_limited
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.log.errors import Disputed
from bot.orchestrator.decide.cause_queue import CauseQueue
from bot.orchestrator.decide.gather import GatherDependencies, GatheredInputs, gather_inputs
from bot.orchestrator.decide.github_lookups import MAX_TARGETS
from bot.orchestrator.decide.repository_recheck import are_lookups_outdated
from bot.orchestrator.inputs.incoming_text import get_inbound_source, get_ordering_item, is_imported
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest, build_situation, build_situation_if_current
from bot.orchestrator.inputs.state_keys import list_inbound_keys
from bot.orchestrator.inputs.text_limits import MIN_ITEMS_LOOKED_UP
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import describe_failure
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.record.entry import MAX_ENTRY_BYTES
from bot.record.import_pages import PageListed
from bot.record.inbound import CommentWritten, Inbound
from bot.record.observed import LATE_COMMAND_AGE
from bot.record.payload import Decided, Parked
from bot.state.feature_tables.standing_back import find_take_over
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.pending import MAX_CLOCK_SKEW, WaitingCause
from bot.state.slice import build_slice, list_key_versions

RESPONSE_CACHE_TTL = Duration(60_000)


class ResponseCache(Struct):
    """Caches GitHub's responses for one cause for :data:`RESPONSE_CACHE_TTL`, so that a retry repeats only
    the failed calls.

    Without it, a text that names a hundred items would never be read while one call in ten fails.
    """

    _responses: dict[Call, tuple[GitHubAnswer, Instant]] = field(default_factory=dict)

    def store(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Cache ``outcome``, unless the call got no response, a server error or a rate limit."""
        if isinstance(outcome, GitHubAnswer) and outcome.status < 500 and not is_rate_limited(outcome):
            self._responses[call] = outcome, now

    def get(self, call: Call, now: Instant) -> GitHubAnswer | None:
        """Return the cached response to ``call``, or ``None`` if there is none or it has expired."""
        answer, cached_at = self._responses.get(call, (None, now))
        return answer if now - cached_at < RESPONSE_CACHE_TTL else None


RETRY_IMMEDIATELY = Duration(0)
TOO_LARGE_REASON = "its decision is too large for one entry"
GATHERING = "gathering"
DECIDING = "deciding"
MAX_QUICK_DISPUTE_RETRIES = 6
"""How often a decision that the other replicas dispute is retried quickly, without a warning."""
DISPUTE_BACKOFF_BASE = Duration(4)
"""The base of the pause between the quick retries of a disputed decision. The pause doubles with each retry."""
OUT_OF_REACH_PAUSE = Duration(60_000)
"""How often a cause checks whether its repository is reachable again. Until then GitHub would deny all rights there."""
OUTAGE_REASON_PREFIX = "outage: "
"""The prefix of the reason for a cause that was parked because GitHub did not answer."""


class SurveyBarrier(Protocol):
    """Tells the ``DecisionWorker`` which causes must wait for a survey."""

    opened: Callable[[], None]
    """The callback that the barrier calls when waiting causes may continue."""

    def is_blocked(self, installation: InstallationId | None) -> bool:
        """Return whether the causes of ``installation`` must wait."""


class _CauseInProgress(Struct):
    """The retry counters and cached responses of one cause while it is being decided.

    It implements ``GatherSources``.
    """

    context: WorkerContext
    cause: str
    inbound: Inbound
    since: Instant = Instant(0)
    """The time of the first of the ``failures``."""
    answers: ResponseCache = field(default_factory=ResponseCache)
    """The responses that did arrive from GitHub."""
    failures: int = 0
    """How often GitHub could not answer."""
    disputes: int = 0
    """How often the other replicas rejected the decision."""
    targets: int = MAX_TARGETS
    """How many of the items that the cause's texts name are looked up."""
    is_regathered: bool = False
    """Whether gathering took so long that it was done again."""

    async def send_calls(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        """Return the outcome of each of the ``calls``, and send only those that have no cached response."""
        return await self.context.scheduler.run_concurrently([self._send_with_cache(call) for call in calls])

    async def read_texts(self, text_request: TextRequest) -> ParsedTexts:
        return await self.context.read_texts(text_request)

    async def _send_with_cache(self, call: Call) -> Outcome:
        cached = self.answers.get(call, self.context.now)
        if cached is not None:
            return cached
        outcome = await self.context.send(call, background=is_imported(self.inbound))
        self.answers.store(call, outcome, self.context.now)
        return outcome


class DecisionWorker:
    """Decides the waiting causes. Each item or repository has a lane, whose causes are decided one at a time,
    in order.
    """

    def __init__(self, context: WorkerContext, dependencies: GatherDependencies, survey_barrier: SurveyBarrier) -> None:
        self._context = context
        self._dependencies = dependencies
        self._cause_queue = CauseQueue(context.scheduler, context.limits.gathering, survey_barrier.is_blocked)
        self._lanes: dict[Hashable, deque[str]] = {}
        self._queued_causes: set[str] = set()
        self._last_late_command_ended: dict[RepoId, WakeSignal] = {}
        self._late_command_signals: dict[str, tuple[WakeSignal | None, WakeSignal]] = {}
        """For the cause of each late command, two signals: the end of the previous one in its repository, and
        its own end.
        """
        survey_barrier.opened = self._cause_queue.wake_waiting_causes
        waiting = context.state.waiting_causes
        for cause in sorted(waiting, key=lambda cause: waiting[cause].received):
            self.enqueue_cause(cause)

    async def run(self) -> None:
        """Wake the waiting causes whenever the installations change, since that may unblock them."""
        installations_changed = self._context.watch_state(lambda state: state.installations)
        while True:
            await installations_changed.wait()
            self._cause_queue.wake_waiting_causes()

    def enqueue_cause(self, cause: str) -> None:
        """Queue ``cause`` behind the other causes of its lane, and start the lane if it is new."""
        if cause in self._queued_causes or not self._find_undecided(cause):
            return
        self._queued_causes.add(cause)
        self._queue_late_command(cause)
        lane = choose_lane(self._context.inbounds[cause], cause)
        if lane in self._lanes:
            self._lanes[lane].append(cause)
        else:
            self._lanes[lane] = deque((cause,))
            self._context.scheduler.start(self._process_lane(lane))

    def _may_have_commands(self, inbound: Inbound) -> TypeGuard[CommentWritten]:
        """Tell without parsing whether ``inbound`` is a comment that may have commands."""
        if not isinstance(inbound, CommentWritten) or inbound.comment.body is None:
            return False
        words = self._context.words(inbound.comment.body) or ""
        return not inbound.imported and "/ecos" in words.casefold()

    def _compute_wait_for_rival(self, inbound: Inbound) -> Duration:
        """Return how long the other installation may still answer a command from just before a take-over."""
        context = self._context
        took_over_at = find_take_over(context.state).at
        if not (took_over_at and self._may_have_commands(inbound)):
            return Duration(0)
        written_at = inbound.comment.updated_at
        remaining = written_at + LATE_COMMAND_AGE + MAX_CLOCK_SKEW - context.now if written_at < took_over_at else 0
        return Duration(remaining)

    def _queue_late_command(self, cause: str) -> None:
        """If ``cause`` is a late command, make it wait for the previous late command of its repository.

        A command may build on one in another thread, and in a backlog no time passes between them.
        """
        context = self._context
        inbound = self._context.inbounds[cause]
        if not self._may_have_commands(inbound) or context.now - inbound.comment.updated_at < LATE_COMMAND_AGE:
            return
        repo = inbound.item.id.repo
        ended = WakeSignal(context.scheduler)
        self._late_command_signals[cause] = self._last_late_command_ended.get(repo), ended
        self._last_late_command_ended[repo] = ended

    async def _process_lane(self, lane: Hashable) -> None:
        """Decide the causes of ``lane`` one after the other, until it is empty."""
        context = self._context
        causes = self._lanes[lane]
        while causes:
            cause = causes[0]
            previous_ended, ended = self._late_command_signals.pop(cause, (None, None))
            if previous_ended is not None:
                await previous_ended.wait()
            while waiting_before := self._find_undecided(cause):
                await self._decide_with_retries(cause)
                if context.state.waiting_causes.get(cause) is waiting_before:  # nothing about it was logged
                    await self._sleep(context.limits.first_retry)
            self._queued_causes.remove(causes.popleft())
            if ended is not None:
                ended.set()
        del self._lanes[lane]

    def _find_undecided(self, cause: str) -> WaitingCause | None:
        """Return the state's record of ``cause`` if it waits for a decision and is not parked, or else ``None``."""
        waiting = self._context.state.waiting_causes.get(cause)
        return waiting if waiting is not None and waiting.parked is None else None

    async def _sleep(self, pause: Duration) -> None:
        await self._context.wait_for_retry(Instant(self._context.now + pause))

    async def _decide_with_retries(self, cause: str) -> None:
        """Retry until the log shows ``cause`` as decided, parked or superseded."""
        progress = _CauseInProgress(self._context, cause, self._context.inbounds[cause])
        while True:
            pause: Duration | None = RETRY_IMMEDIATELY
            has_slot = await self._cause_queue.acquire(progress.inbound)
            try:
                while pause is RETRY_IMMEDIATELY and self._find_undecided(cause):
                    pause = await self._try_to_decide(progress)
            except Disputed as dispute:
                pause = self._handle_dispute(progress, str(dispute))
            finally:
                if has_slot:
                    self._cause_queue.release()
            if pause is None or not self._find_undecided(cause):
                return
            await self._sleep(pause)

    async def _try_to_decide(self, progress: _CauseInProgress) -> Duration | None:
        """Try once to gather the inputs of a cause, decide it and commit the decision.

        Return how long to wait before the next try, or ``None`` once the outcome is logged.
        """
        context = self._context
        cause = progress.cause
        source = get_inbound_source(progress.inbound)
        if source and source.repository and context.state.is_out_of_reach(source.repository.id):
            return OUT_OF_REACH_PAUSE
        if (pause := self._compute_wait_for_rival(progress.inbound)) > 0:
            return pause
        began_at = context.now
        try:
            gathered = await gather_inputs(cause, progress.inbound, self._dependencies, progress, progress.targets)
        except Outage as outage:
            return await self._handle_outage(progress, str(outage))
        except Exception as error:  # noqa: BLE001 whatever it is, the cause is parked and its lane goes on
            return await self._park(cause, describe_failure(error, GATHERING), error)
        await context.locks.wait_until_free(gathered.wanted)
        if context.now - began_at >= LATE_COMMAND_AGE and not (progress.is_regathered or is_imported(progress.inbound)):
            # The machine may have slept meanwhile, and then a command is late by now.
            progress.answers = ResponseCache()
            progress.is_regathered = True
            return RETRY_IMMEDIATELY
        waiting = context.state.waiting_causes.get(cause)
        if waiting is None:  # with PBFT, a decision of the previous primary can still be committed
            return None
        if waiting.superseded >= context.limits.superseded:
            return await self._park(cause, f"superseded {waiting.superseded} times")
        try:
            decided = make_decision(cause, progress.inbound, gathered, context.state, context.now)
            # folded on a scratch branch first: what cannot be folded must not reach the log
            written_keys = evolve.predict_written_keys(context.state, decided) if decided else frozenset()
            proposal = context.payload_cache.encode(decided, cause, gathered.texts) if decided else None
        except Exception as error:  # noqa: BLE001 as above
            return await self._park(cause, describe_failure(error, DECIDING), error)
        if proposal is None:
            progress.answers = ResponseCache()  # what they say may be out of date
            return RETRY_IMMEDIATELY
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            return await self._retry_with_fewer_targets(progress, gathered, len(proposal.payload))
        with context.locks.lock_keys(written_keys):
            await context.commit(proposal)
        return None

    async def _handle_outage(self, progress: _CauseInProgress, reason: str) -> Duration | None:
        """Return the pause before a retry after GitHub did not answer. If the outage has lasted too long,
        park the cause.
        """
        source = get_inbound_source(progress.inbound)
        context = self._context
        unsuspended_at = context.state.get_installation_active_since(source.installation if source else None)
        if progress.failures == 0:
            progress.since = context.now
        outage_start = max(self._get_outage_start(progress.cause, progress.since, progress.failures), unsuspended_at)
        if context.now - outage_start >= context.limits.outage and not context.contact.is_offline:
            return await self._park(progress.cause, OUTAGE_REASON_PREFIX + reason)
        retry_at = context.postpone_work(progress.cause, reason, progress.failures)
        progress.failures += 1
        return Duration(retry_at - context.now)

    def _get_outage_start(self, cause: str, first: Instant, failures: int) -> Instant:
        """Return the time since which ``cause`` has been failing. ``first`` is the time of the first failure
        that this leader saw.
        """
        return max(first, self._context.active_since)

    def _handle_dispute(self, progress: _CauseInProgress, reason: str) -> Duration:
        """Prepare a retry after the other PBFT replicas got another result, and return the pause before it.

        Usually the other replicas know a newer entry.
        """
        context = self._context
        progress.answers = ResponseCache()
        progress.targets = MAX_TARGETS
        progress.disputes = progress.disputes + 1
        if progress.disputes <= MAX_QUICK_DISPUTE_RETRIES:
            return Duration(compute_backoff(DISPUTE_BACKOFF_BASE, progress.disputes))
        message = f"the other replicas refuse its decision: {reason}"
        return Duration(
            context.postpone_work(progress.cause, message, progress.disputes - MAX_QUICK_DISPUTE_RETRIES) - context.now
        )

    async def _retry_with_fewer_targets(
        self, progress: _CauseInProgress, gathered: GatheredInputs, size: int
    ) -> Duration | None:
        """Prepare to decide again with only as many named items as fit in one entry.

        Park the cause if its decision is too large even without them.
        """
        progress.targets = estimate_fitting_targets(progress.inbound, progress.targets, gathered, size)
        if progress.targets < MIN_ITEMS_LOOKED_UP:
            return await self._park(progress.cause, TOO_LARGE_REASON)
        return RETRY_IMMEDIATELY

    async def _park(self, cause: str, reason: str, bug: Exception | None = None) -> Duration | None:
        """Warn of ``cause`` and log it as parked, so that it waits for a person."""
        location = " (a bug in ecos)" if bug else ""
        self._context.warn(f"parked {cause}: {reason}{location}; see `ecos parked`")
        await self._context.propose(Parked(cause, reason), cause)
        return None


def choose_lane(inbound: Inbound, cause: str) -> Hashable:
    """Return the lane in which ``cause`` is decided: its item, or else its repository or installation.

    Each command on the terminal and each page of an import gets a lane of its own.
    """
    item = get_ordering_item(inbound)
    if item is not None:
        return item
    source = get_inbound_source(inbound)
    if source is None or isinstance(inbound, PageListed):
        return cause
    return source.repository.id if source.repository else ("installation", source.installation)


def estimate_fitting_targets(inbound: Inbound, targets: int, gathered: GatheredInputs, size: int) -> int:
    """Estimate how many named items fit in one entry, given that a decision with ``targets`` of them had
    ``size`` bytes.

    For a page of an import the result is 0, since it must not lose any: it is parked, and its import proposes
    each part alone.
    """
    if isinstance(inbound, PageListed):
        return 0
    return min(targets, len(gathered.wanted)) * MAX_ENTRY_BYTES * 9 // (size * 10)


def make_decision(cause: str, inbound: Inbound, gathered: GatheredInputs, state: State, now: Instant) -> Decided | None:
    """Run the rules on ``inbound``, and return the decision as it will be in the log.

    Return ``None`` if everything must be gathered again.
    """
    if state is not gathered.state and not gathered.wanted.issuperset(list_inbound_keys(inbound, state)):
        return None  # after a decision that was made meanwhile, it reads keys that were not gathered
    if state is not gathered.state and are_lookups_outdated(inbound, gathered.state, state):
        return None
    observed = gathered.to_observed(now)
    state_slice = build_slice(state, gathered.wanted)
    make = build_situation if state is gathered.state else build_situation_if_current
    situation = make(cause, inbound, observed, state_slice, gathered.looked)
    if situation is None:
        return None
    decision = decide(inbound, situation)
    return Decided(
        cause=cause,
        based_on=list_key_versions(state, gathered.wanted),
        observed=observed,
        policy=state.policy_hash,
        rules=RULES_VERSION,
        facts=decision.facts,
        actions=decision.actions,
    )
