"""Follows the slots of runners through the log: when they held an attempt, and when work was ready for them.

Slot time is the time of each attempt, and the time in which a slot was free while a ready issue was left for it.
"""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field, replace

from bot.features.claims.barriers import policy_barrier, required_skills, skill_names
from bot.features.claims.performance.progress import NO_WORK, Progress
from bot.record.clients import NOT_STARTED_ENDINGS, AttemptEnding
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    PROFILE_ACCOUNTS,
    AgentAttempt,
    Booking,
    ProfileAccount,
    find_attempt,
    find_intervention_reason,
)
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId, ItemState, RepoId, UserId
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers

GONE = 300_000
"""A runner that has no attempt for longer is taken to have been off, since its last one."""
RESCAN = 10_000
"""The least time between two walks through a runner's plan."""

Measured = tuple[IssueId, str, str, int]
"""The issue, the profile, what was measured, and the value."""
Aim = tuple[IssueId | None, Collection[str]]
"""A runner's plan, and the digests of its skills. Without skills, it takes any issue."""


@dataclass(slots=True)
class _Runner:
    """``ready``: the issues that it could take. ``unsure``: free slot time that counts if it starts another attempt."""

    profile: str
    slots: int = 0
    busy: int = 0
    seen: Instant = Instant(0)
    aim: Aim = (None, ())
    scanned: tuple[Instant, object] | None = None
    planned: set[IssueId] | None = None
    ready: dict[IssueId, None] = field(default_factory=dict)
    unsure: list[Measured] = field(default_factory=list)


def plan_work(plan: IssueId, state: State) -> tuple[IssueId, ...]:
    """``plan``, and what it waits or waited for."""
    work = build_work_for_readers(state, None)
    return plan, *find_reachable(
        plan, lambda item: (*work.find_work_items(item), *work.find_stated_dependencies(item))
    )


class Slots:
    """The log lacks the rights of authors. So an issue is for runners if it is approved, or its author's was taken."""

    def __init__(self, progress: Progress, since: Instant) -> None:
        self._progress = progress
        self._since = since
        self._now = since
        self._found: list[Measured] = []
        self._ended: list[tuple[IssueId, AgentAttempt]] = []
        self._runners: dict[tuple[str, str], _Runner] = {}
        self._accounts: dict[str, ProfileAccount] = {}
        self._running: dict[Index, tuple[Booking, AgentAttempt]] = {}
        self._aims: dict[IssueId, Aim] = {}
        self._trusted: set[tuple[RepoId, UserId]] = set()

    def aim(self, item: IssueId, aim: Aim) -> None:
        """Before the entry with which an attempt at ``item`` begins."""
        self._aims[item] = aim

    def wait(self, now: Instant) -> None:
        """Count the free slots up to ``now``. A ready issue keeps only one slot waiting."""
        spent = now - max(self._now, self._since)
        self._now = now
        given = set[IssueId]()
        for key, runner in [*self._runners.items()]:
            if not runner.busy and now - runner.seen > GONE:
                del self._runners[key]
                continue
            at, setting = runner.scanned or (0, None)
            if now - at > RESCAN and setting != self._setting(runner):
                self._scan(runner)
            account = self._accounts.get(runner.profile, ProfileAccount())
            paused = account.pause and now <= (account.pause.until or now)
            slots = 0 if paused else dict(account.chosen).get("slots", runner.slots)
            free = range(slots - runner.busy if spent > 0 else 0)
            left = (item for item in runner.ready if item not in given)
            for _, item in zip(free, left, strict=False):
                given.add(item)
                found = self._found if runner.busy else runner.unsure
                found.append((item, runner.profile, "slot-time", spent))

    def folded(self, items: Iterable[IssueId]) -> None:
        """After an entry that may have changed ``items``."""
        for profile, account in PROFILE_ACCOUNTS.of(self._progress.state).items():
            before = self._accounts.get(profile, ProfileAccount())
            if account is not before:
                self._accounts[profile] = account
                self._follow(profile, before.running, account.running)
        if not self._runners:
            return
        for item in items:
            for runner in self._runners.values():
                if self._is_for(runner, item):
                    runner.ready[item] = None
                else:
                    runner.ready.pop(item, None)

    def measured(self) -> Iterator[Measured]:
        """At the end of the log. An attempt that still runs counts up to its last report."""
        for booking, attempt in self._running.values():
            self._time(booking.item, attempt, booking.seen, booking.time)
        yield from self._found
        state = self._progress.state
        numbers = dict[IssueId, int]()
        for item, attempt in self._ended:
            now = state.moved.get(item, item)
            stored = _attempt(now, attempt.profile, attempt.token, state)
            cost = (stored or attempt).cost  # The cost may have been reported after the end.
            values = {} if cost is None else {"cost": cost}
            if attempt.ending not in NOT_STARTED_ENDINGS:
                values |= {"attempts": 1, "issues": numbers.setdefault(now, len(numbers))}
            if attempt.ending is AttemptEnding.PULL_REQUEST and _is_merged(now, state):
                values["merged"] = numbers[now]
            yield from ((item, attempt.profile, *value) for value in values.items())

    def _follow(self, profile: str, before: Collection[Booking], now: Collection[Booking]) -> None:
        tokens = {booking.token for booking in now}
        for booking in before:
            if booking.token not in tokens and booking.token in self._running:
                self._end(profile, booking)
        for booking in now:
            if known := self._running.get(booking.token):
                self._running[booking.token] = booking, known[1]
            elif attempt := _attempt(booking.item, profile, booking.token, self._progress.state):
                self._begin(booking, attempt)

    def _begin(self, booking: Booking, attempt: AgentAttempt) -> None:
        state = self._progress.state
        item = booking.item
        self._running[booking.token] = booking, attempt
        runner = self._runners.setdefault(
            (attempt.profile, booking.runner), _Runner(attempt.profile)
        )
        runner.slots = attempt.slots
        runner.busy = runner.busy + 1
        self._found += runner.unsure
        runner.unsure.clear()
        author = item.repo, state.items[item].author.id
        new = author not in self._trusted and not find_current_approval(item, state)
        if new:
            self._trusted.add(author)
        aim = self._aims.pop(item)
        if new or aim != runner.aim or runner.scanned is None:
            runner.aim = aim
            self._scan(runner)

    def _setting(self, runner: _Runner) -> object:
        """If this changes, any issue may have become one for ``runner``."""
        state = self._progress.state
        plan = runner.aim[0] and self._progress.link_changes
        return plan, state.policy_hash, find_agent_by_name(runner.profile, state)

    def _scan(self, runner: _Runner) -> None:
        plan = runner.aim[0]
        runner.scanned = (self._now, self._setting(runner))
        runner.planned = None if plan is None else {*plan_work(plan, self._progress.state)}
        items = sorted(runner.planned or ()) or self._progress.status
        runner.ready = {item: None for item in items if self._is_for(runner, item)}

    def _end(self, profile: str, booking: Booking) -> None:
        _, begun = self._running.pop(booking.token)
        runner = self._runners[profile, booking.runner]
        runner.busy = runner.busy - 1
        runner.seen = self._now
        attempt = _attempt(booking.item, profile, booking.token, self._progress.state)
        if attempt is None or attempt.ending is None:  # its issue was deleted
            attempt = replace(
                begun, ending=AttemptEnding.STOPPED, time=booking.time, cost=booking.cost
            )
        self._time(booking.item, attempt, self._now, attempt.time)
        if self._now >= self._since:
            self._ended.append((booking.item, attempt))

    def _time(self, item: IssueId, attempt: AgentAttempt, until: Instant, live: int) -> None:
        held = until - attempt.began
        counted = until - max(attempt.began, self._since)
        if counted > 0:
            self._found.append((item, attempt.profile, "slot-time", counted))
            self._found.append((item, attempt.profile, "live", min(live, held) * counted // held))

    def _is_for(self, runner: _Runner, item: IssueId) -> bool:
        state = self._progress.state
        skills = runner.aim[1]
        if not self._progress.status.get(item, NO_WORK).ready:
            return False
        if runner.planned is not None and item not in runner.planned:
            return False
        vouched = (item.repo, state.items[item].author.id) in self._trusted
        if not (vouched or find_current_approval(item, state)):
            return False
        if policy_barrier(item, state) or find_intervention_reason(item, state):
            return False
        agent = find_agent_by_name(runner.profile, state)
        if agent is None or (
            agent.repositories and item.repo not in find_agent_repositories(agent, state)
        ):
            return False
        required = skills and required_skills(item, {*skill_names(state), *skills}, state)
        return not required or not {*required}.isdisjoint(skills)


def _attempt(item: IssueId, profile: str, token: Index, state: State) -> AgentAttempt | None:
    return find_attempt(AGENT_RUNS.of(state).get(item), profile, token)


def _is_merged(item: IssueId, state: State) -> bool:
    run = AGENT_RUNS.of(state).get(item)
    pull = state.items.get(run.pull) if run and run.pull else None
    return pull is not None and pull.state is ItemState.MERGED
