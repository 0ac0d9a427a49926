"""Takes each received cause to its decision in the log: gather, decide, agree.

Causes that concern one item are decided in the order of the log; others do not wait for them. So are the late
commands of one repository. An exception while gathering, in a rule, or when the decision is folded on trial parks its
cause: only an entry that is in the log may stop the replica.
"""

from collections import deque
from collections.abc import Callable, Hashable
from typing import Protocol, TypeGuard

from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github.limits import is_limit
from bot.github.port import Answer, Call, Outcome
from bot.log.outcome import Disputed
from bot.orchestrator.decide.cause_queue import CauseQueue
from bot.orchestrator.decide.gather import GatherDependencies, Gathered, gather
from bot.orchestrator.decide.github_lookups import TARGET_LIMIT
from bot.orchestrator.decide.repository_recheck import is_outdated
from bot.orchestrator.inputs.incoming_text import is_imported, lane_of, source_of
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest, freeze, situation_of
from bot.orchestrator.inputs.state_keys import keys_read
from bot.orchestrator.inputs.text_limits import FEWEST_TARGETS
from bot.orchestrator.rules.ruleset import RULES_VERSION, decide
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import broken, raised_at
from bot.orchestrator.runtime.scheduler import Signal
from bot.record.entry import MAX_ENTRY_BYTES
from bot.record.inbound import CommentWritten, Inbound
from bot.record.listed import PageListed
from bot.record.observed import LATE_COMMAND_AGE
from bot.record.payload import Decided, Parked
from bot.state.feature_tables.standing_back import find_take_over
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.pending import MAX_CLOCK_SKEW, WaitingCause
from bot.state.slice import build_slice, list_key_versions
from bot.vocabulary import Duration, InstallationId, Instant, RepoId

FRESH = Duration(60_000)


@dataclass(slots=True)
class ResponseCache:
    """GitHub's answers for one cause, cached for :data:`FRESH`, so that a retry repeats only the failed calls.

    Without it, a text that names a hundred items would never be read while one call in ten fails.
    """

    _kept: dict[Call, tuple[Answer, Instant]] = field(default_factory=dict)

    def keep(self, call: Call, outcome: Outcome, now: Instant) -> None:
        """Keep ``outcome``, unless it is a failure."""
        if isinstance(outcome, Answer) and outcome.status < 500 and not is_limit(outcome):
            self._kept[call] = outcome, now

    def of(self, call: Call, now: Instant) -> Answer | None:
        answer, at = self._kept.get(call, (None, now))
        return answer if now - at < FRESH else None


AT_ONCE = Duration(0)
TOO_LARGE = "its decision is too large for one entry"
GATHERING = "gathering"
DECIDING = "deciding"
QUICK_DISPUTES = 6
DISPUTE_PAUSE = Duration(4)
"""Number and base pause of the quick retries of a disputed cause. The pause doubles, and no warning is logged."""
OUT_OF_REACH_PAUSE = Duration(60_000)
"""How often a cause looks whether its repository is back. Until then GitHub would deny all rights there."""
OUTAGE = "outage: "
"""The prefix of the reason for a cause that was parked because GitHub did not answer."""


class Surveying(Protocol):
    """Says which causes wait for a survey, and calls ``opened`` when they may continue."""

    opened: Callable[[], None]

    def blocks(self, installation: InstallationId | None) -> bool: ...


@dataclass(slots=True)
class _Work:
    """One cause in progress. ``failures``: how often GitHub could not answer since ``since``; ``answers``: the
    responses that did arrive. ``targets``: how many of the items that its texts name are looked up.
    ``is_regathered``: gathering took so long that it was done again.
    """

    context: Context
    cause: str
    inbound: Inbound
    since: Instant = Instant(0)
    answers: ResponseCache = field(default_factory=ResponseCache)
    failures: int = 0
    disputes: int = 0
    targets: int = TARGET_LIMIT
    is_regathered: bool = False

    async def ask(self, calls: tuple[Call, ...]) -> tuple[Outcome, ...]:
        """Send the ``calls`` that have no cached answer."""
        return await self.context.scheduler.together([self._answer(call) for call in calls])

    async def look(self, look: TextRequest) -> ParsedTexts:
        return await self.context.read(look)

    async def _answer(self, call: Call) -> Outcome:
        known = self.answers.of(call, self.context.now)
        if known is not None:
            return known
        outcome = await self.context.send(call, background=is_imported(self.inbound))
        self.answers.keep(call, outcome, self.context.now)
        return outcome


class DecisionWorker:
    """The undecided causes, in a lane for each item or repository. Only the first of each lane is handled."""

    def __init__(self, context: Context, around: GatherDependencies, surveying: Surveying) -> None:
        self._context = context
        self._around = around
        self._turns = CauseQueue(context.scheduler, context.limits.gathering, surveying.blocks)
        self._lanes: dict[Hashable, deque[str]] = {}
        self._joined: set[str] = set()
        self._last_late: dict[RepoId, Signal] = {}
        self._late_turns: dict[str, tuple[Signal | None, Signal]] = {}
        """The cause of a late command → the end of the turn before it in its repository, and the end of its own."""
        surveying.opened = self._turns.look
        waiting = context.state.waiting
        for cause in sorted(waiting, key=lambda cause: waiting[cause].received):
            self.join(cause)

    async def run(self) -> None:
        opened = self._context.watch(lambda state: state.installations)
        while True:
            await opened.wait()
            self._turns.look()

    def join(self, cause: str) -> None:
        """Queue ``cause`` behind those of its lane."""
        if cause in self._joined or not self._waits(cause):
            return
        self._joined.add(cause)
        self._order_late_command(cause)
        lane = lane_for(self._context.inbounds[cause], cause)
        if lane in self._lanes:
            self._lanes[lane].append(cause)
        else:
            self._lanes[lane] = deque((cause,))
            self._context.scheduler.start(self._in_order(lane))

    def _has_commands(self, inbound: Inbound) -> TypeGuard[CommentWritten]:
        """Tell without parsing whether ``inbound`` is a comment that may have commands."""
        if not isinstance(inbound, CommentWritten) or inbound.comment.body is None:
            return False
        words = self._context.words(inbound.comment.body) or ""
        return not inbound.imported and "/ecos" in words.casefold()

    def _compute_rivals_time(self, inbound: Inbound) -> Duration:
        """Return how long the other installation may still answer a command from just before a take-over."""
        context = self._context
        took_over = find_take_over(context.state).at
        if not (took_over and self._has_commands(inbound)):
            return Duration(0)
        written = inbound.comment.updated_at
        left = (
            written + LATE_COMMAND_AGE + MAX_CLOCK_SKEW - context.now if written < took_over else 0
        )
        return Duration(left)

    def _order_late_command(self, cause: str) -> None:
        """A command may build on one in another thread. In a backlog, no time lies between them."""
        context = self._context
        inbound = self._context.inbounds[cause]
        if (
            not self._has_commands(inbound)
            or context.now - inbound.comment.updated_at < LATE_COMMAND_AGE
        ):
            return
        repo = inbound.item.id.repo
        ended = Signal(context.scheduler)
        self._late_turns[cause] = self._last_late.get(repo), ended
        self._last_late[repo] = ended

    async def _in_order(self, lane: Hashable) -> None:
        context = self._context
        causes = self._lanes[lane]
        while causes:
            cause = causes[0]
            previous_ended, ended = self._late_turns.pop(cause, (None, None))
            if previous_ended is not None:
                await previous_ended.wait()
            while before := self._waits(cause):
                await self._decide(cause)
                if context.state.waiting.get(cause) is before:  # nothing about it was logged
                    await self._sleep(context.limits.first_retry)
            self._joined.remove(causes.popleft())
            if ended is not None:
                ended.set()
        del self._lanes[lane]

    def _waits(self, cause: str) -> WaitingCause | None:
        waiting = self._context.state.waiting.get(cause)
        return waiting if waiting is not None and waiting.parked is None else None

    async def _sleep(self, pause: Duration) -> None:
        await self._context.rest(Instant(self._context.now + pause))

    async def _decide(self, cause: str) -> None:
        """Retry until the log shows ``cause`` as decided, parked or superseded."""
        work = _Work(self._context, cause, self._context.inbounds[cause])
        while True:
            pause: Duration | None = AT_ONCE
            counted = await self._turns.enter(work.inbound)
            try:
                while pause is AT_ONCE and self._waits(cause):
                    pause = await self._try(work)
            except Disputed as dispute:
                pause = self._disputed(work, str(dispute))
            finally:
                if counted:
                    self._turns.leave()
            if pause is None or not self._waits(cause):
                return
            await self._sleep(pause)

    async def _try(self, work: _Work) -> Duration | None:
        """Gather, decide, agree. Returns how long to wait before the next try, ``None`` once the outcome is logged."""
        context = self._context
        cause = work.cause
        source = source_of(work.inbound)
        if source and source.repository and context.state.is_out_of_reach(source.repository.id):
            return OUT_OF_REACH_PAUSE
        if (pause := self._compute_rivals_time(work.inbound)) > 0:
            return pause
        began = context.now
        try:
            gathered = await gather(cause, work.inbound, self._around, work, work.targets)
        except Outage as outage:
            return await self._postponed(work, str(outage))
        except Exception as error:  # noqa: BLE001 whatever it is, the cause is parked and its lane goes on
            return await self._park(cause, broken(error, GATHERING), error)
        await context.locks.free(gathered.wanted)
        if context.now - began >= LATE_COMMAND_AGE and not (
            work.is_regathered or is_imported(work.inbound)
        ):
            # The machine may have slept meanwhile, and then a command is late by now.
            work.answers = ResponseCache()
            work.is_regathered = True
            return AT_ONCE
        waiting = context.state.waiting.get(cause)
        if waiting is None:  # with PBFT, a decision of the previous primary can still be committed
            return None
        if waiting.superseded >= context.limits.superseded:
            return await self._park(cause, f"superseded {waiting.superseded} times")
        try:
            decided = decision_on(cause, work.inbound, gathered, context.state, context.now)
            # folded on trial first: what cannot be folded must not reach the log
            writes = evolve.predict_written_keys(context.state, decided) if decided else frozenset()
            proposal = context.own.encode(decided, cause, gathered.texts) if decided else None
        except Exception as error:  # noqa: BLE001 as above
            return await self._park(cause, broken(error, DECIDING), error)
        if proposal is None:
            work.answers = ResponseCache()  # what they say may be out of date
            return AT_ONCE
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            return await self._take_less(work, gathered, len(proposal.payload))
        with context.locks.held(writes):
            await context.commit(proposal)
        return None

    async def _postponed(self, work: _Work, reason: str) -> Duration | None:
        source = source_of(work.inbound)
        context = self._context
        let_in = context.state.get_access_start_time(source.installation if source else None)
        if work.failures == 0:
            work.since = context.now
        since = max(self._failing_since(work.cause, work.since, work.failures), let_in)
        if context.now - since >= context.limits.outage and not context.contact.offline:
            return await self._park(work.cause, OUTAGE + reason)
        again = context.put_off(work.cause, reason, work.failures)
        work.failures += 1
        return Duration(again - context.now)

    def _failing_since(self, cause: str, first: Instant, failures: int) -> Instant:
        """Since when ``cause`` has been failing. ``first``: the first of the ``failures`` that this leader saw."""
        return max(first, self._context.since)

    def _disputed(self, work: _Work, reason: str) -> Duration:
        """The pause after the other PBFT replicas got another result. Usually they know a newer entry."""
        context = self._context
        work.answers = ResponseCache()
        work.targets = TARGET_LIMIT
        work.disputes = work.disputes + 1
        if work.disputes <= QUICK_DISPUTES:
            return Duration(DISPUTE_PAUSE << work.disputes)
        why = f"the other replicas refuse its decision: {reason}"
        return Duration(
            context.put_off(work.cause, why, work.disputes - QUICK_DISPUTES) - context.now
        )

    async def _take_less(self, work: _Work, gathered: Gathered, size: int) -> Duration | None:
        """Decide again with as many named items as fit in one entry; park the cause if it is large without them."""
        work.targets = fewer_targets(work.inbound, work.targets, gathered, size)
        if work.targets < FEWEST_TARGETS:
            return await self._park(work.cause, TOO_LARGE)
        return AT_ONCE

    async def _park(self, cause: str, reason: str, bug: Exception | None = None) -> Duration | None:
        where = f" ({raised_at(bug)})" if bug else ""
        self._context.warn(f"parked {cause}: {reason}{where}; see `ecos parked`")
        await self._context.propose(Parked(cause, reason), cause)
        return None


def lane_for(inbound: Inbound, cause: str) -> Hashable:
    """The lane: the item, else the repository or installation. Terminal commands and pages get their own."""
    item = lane_of(inbound)
    if item is not None:
        return item
    source = source_of(inbound)
    if source is None or isinstance(inbound, PageListed):
        return cause
    return source.repository.id if source.repository else ("installation", source.installation)


def fewer_targets(inbound: Inbound, targets: int, gathered: Gathered, size: int) -> int:
    """How many named items fit in one entry, if a decision with ``targets`` had ``size`` bytes.

    A listed page loses none: it is parked, and its import proposes each part alone.
    """
    if isinstance(inbound, PageListed):
        return 0
    return min(targets, len(gathered.wanted)) * MAX_ENTRY_BYTES * 9 // (size * 10)


def decision_on(
    cause: str, inbound: Inbound, gathered: Gathered, state: State, now: Instant
) -> Decided | None:
    """The decision as it will be in the log; ``None`` if everything must be gathered again."""
    if state is not gathered.state and not gathered.wanted.issuperset(keys_read(inbound, state)):
        return (
            None  # after a decision that was made meanwhile, it reads keys that were not gathered
        )
    if state is not gathered.state and is_outdated(inbound, gathered.state, state):
        return None
    observed = gathered.observed(now)
    known = build_slice(state, gathered.wanted)
    make = situation_of if state is gathered.state else freeze
    situation = make(cause, inbound, observed, known, gathered.looked)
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
