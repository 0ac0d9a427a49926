"""Follows the slots of runners through the log: when they ran an attempt, and when work was ready for them.

Slot time is the time of each attempt, plus the time in which a slot was free while a ready issue was left for
it.
"""

from collections.abc import Collection, Iterable, Iterator
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import Index, Instant, IssueId, ItemState, RepoId, UserId
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.eligibility import Eligibility
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.oversight.performance.progress import NO_WORK_STATUS, StatusTracker
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.state.feature_tables.accounts import PROFILE_ACCOUNTS, ProfileAccount
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.approvals import find_current_approval
from bot.state.feature_tables.attempts import AGENT_RUNS, AgentAttempt, find_attempt
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.model import State
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers

RUNNER_OFFLINE_AFTER_MS = 300_000
"""A runner that has had no attempt for longer than this is assumed to have been off since its last attempt."""
MIN_RESCAN_INTERVAL_MS = 10_000
"""The minimum time between two scans of a runner's plan for ready issues."""

SlotMeasurement = tuple[IssueId, str, str, int]
"""One measurement about a runner: the issue, the profile, the name of what was measured, and the value."""
RunnerScope = tuple[IssueId | None, Collection[str]]
"""The issues that a runner works on: its plan, and the digests of its skills.

A runner without skills takes any issue.
"""


@dataclass(slots=True)
class _TrackedRunner:
    """What the log shows about one runner process: its slots, and the issues that it could take."""

    profile: str
    slots: int = 0
    busy: int = 0
    """The number of slots that are running an attempt."""
    seen: Instant = Instant(0)
    """The time at which the runner's last attempt ended."""
    aim: RunnerScope = (None, ())
    """The plan and the skills with which the runner began its last attempt."""
    scanned: tuple[Instant, object] | None = None
    """The time of the last scan for ready issues, and the key of the settings at that time."""
    planned: set[IssueId] | None = None
    """The work of the runner's plan, or ``None`` if the runner has no plan."""
    ready: dict[IssueId, None] = field(default_factory=dict)
    """The issues that the runner could take, as an ordered set."""
    unsure: list[SlotMeasurement] = field(default_factory=list)
    """The time of free slots that counts only if the runner starts another attempt."""


def list_work_of_plan(plan: IssueId, state: State) -> tuple[IssueId, ...]:
    """Return ``plan`` and all items that it waits or waited for, directly or indirectly."""
    work = build_work_for_readers(state, None)
    return plan, *find_reachable(
        plan, lambda item: (*work.find_child_work_items(item), *work.find_stated_dependencies(item))
    )


class SlotTracker:
    """Measures the slot time, the attempts and the cost of runners while the log is replayed.

    The log lacks the permissions of authors. So an issue counts as available to runners if it is approved, or
    if a runner took an unapproved issue of the same author in that repository.
    """

    def __init__(self, status_tracker: StatusTracker, since: Instant) -> None:
        self._status_tracker = status_tracker
        self._since = since
        self._now = since
        self._measurements: list[SlotMeasurement] = []
        self._ended_attempts: list[tuple[IssueId, AgentAttempt]] = []
        self._runners: dict[tuple[str, str], _TrackedRunner] = {}
        self._accounts: dict[str, ProfileAccount] = {}
        self._running_attempts: dict[Index, tuple[AttemptBooking, AgentAttempt]] = {}
        self._scopes_by_item: dict[IssueId, RunnerScope] = {}
        self._trusted_authors: set[tuple[RepoId, UserId]] = set()

    def set_attempt_scope(self, item: IssueId, scope: RunnerScope) -> None:
        """Remember the runner's plan and skills for an attempt at ``item``.

        Call this before folding the entry with which the attempt begins.
        """
        self._scopes_by_item[item] = scope

    def count_idle_time(self, now: Instant) -> None:
        """Count the time up to ``now`` in which slots were free although an issue was ready for them.

        Each ready issue counts for only one free slot.
        """
        elapsed_ms = now - max(self._now, self._since)
        self._now = now
        assigned_items = set[IssueId]()
        for key, runner in [*self._runners.items()]:
            if not runner.busy and now - runner.seen > RUNNER_OFFLINE_AFTER_MS:
                del self._runners[key]
                continue
            scanned_at, settings_key = runner.scanned or (0, None)
            if now - scanned_at > MIN_RESCAN_INTERVAL_MS and settings_key != self._build_settings_key(runner):
                self._scan_ready_issues(runner)
            account = self._accounts.get(runner.profile, ProfileAccount())
            is_paused = account.pause and now <= (account.pause.until or now)
            slots = 0 if is_paused else dict(account.chosen).get("slots", runner.slots)
            free_slots = range(slots - runner.busy if elapsed_ms > 0 else 0)
            unassigned_items = (item for item in runner.ready if item not in assigned_items)
            for _, item in zip(free_slots, unassigned_items, strict=False):
                assigned_items.add(item)
                measurements = self._measurements if runner.busy else runner.unsure
                measurements.append((item, runner.profile, "slot-time", elapsed_ms))

    def update_after_entry(self, items: Iterable[IssueId]) -> None:
        """Update the running attempts and each runner's ready issues, after a log entry that may have changed
        ``items``.
        """
        for profile, account in PROFILE_ACCOUNTS.of(self._status_tracker.state).items():
            before = self._accounts.get(profile, ProfileAccount())
            if account is not before:
                self._accounts[profile] = account
                self._sync_running_attempts(profile, before.running, account.running)
        if not self._runners:
            return
        for item in items:
            for runner in self._runners.values():
                if self._can_runner_take(runner, item):
                    runner.ready[item] = None
                else:
                    runner.ready.pop(item, None)

    def finish_measurements(self) -> Iterator[SlotMeasurement]:
        """Yield all measurements. Call this once, at the end of the log.

        An attempt that is still running counts up to its last report.
        """
        for booking, attempt in self._running_attempts.values():
            self._record_attempt_time(booking.item, attempt, booking.seen, booking.time)
        yield from self._measurements
        state = self._status_tracker.state
        issue_numbers = dict[IssueId, int]()
        for item, attempt in self._ended_attempts:
            current_id = state.transferred_to.get(item, item)
            stored = _find_attempt(current_id, attempt.profile, attempt.token, state)
            cost = (stored or attempt).cost  # The cost may have been reported after the end.
            values = {} if cost is None else {"cost": cost}
            if attempt.ending not in NOT_STARTED_ENDINGS:
                values |= {"attempts": 1, "issues": issue_numbers.setdefault(current_id, len(issue_numbers))}
            if attempt.ending is AgentAttemptEnding.PULL_REQUEST and _has_merged_pull(current_id, state):
                values["merged"] = issue_numbers[current_id]
            yield from ((item, attempt.profile, *value) for value in values.items())

    def _sync_running_attempts(
        self, profile: str, before: Collection[AttemptBooking], after: Collection[AttemptBooking]
    ) -> None:
        """End the attempts of ``profile`` that are no longer booked, and begin those that are newly booked."""
        tokens = {booking.token for booking in after}
        for booking in before:
            if booking.token not in tokens and booking.token in self._running_attempts:
                self._end_attempt(profile, booking)
        for booking in after:
            if running := self._running_attempts.get(booking.token):
                self._running_attempts[booking.token] = booking, running[1]
            elif attempt := _find_attempt(booking.item, profile, booking.token, self._status_tracker.state):
                self._begin_attempt(booking, attempt)

    def _begin_attempt(self, booking: AttemptBooking, attempt: AgentAttempt) -> None:
        state = self._status_tracker.state
        item = booking.item
        self._running_attempts[booking.token] = booking, attempt
        runner = self._runners.setdefault((attempt.profile, booking.runner), _TrackedRunner(attempt.profile))
        runner.slots = attempt.slots
        runner.busy = runner.busy + 1
        self._measurements += runner.unsure
        runner.unsure.clear()
        author = item.repo, state.items[item].author.id
        is_new_author = author not in self._trusted_authors and not find_current_approval(item, state)
        if is_new_author:
            self._trusted_authors.add(author)
        scope = self._scopes_by_item.pop(item)
        if is_new_author or scope != runner.aim or runner.scanned is None:
            runner.aim = scope
            self._scan_ready_issues(runner)

    def _build_settings_key(self, runner: _TrackedRunner) -> object:
        """Return a value that changes whenever any issue may have become available to ``runner``."""
        state = self._status_tracker.state
        link_version = runner.aim[0] and self._status_tracker.link_changes
        return link_version, state.policy_hash, find_agent_by_name(runner.profile, state)

    def _scan_ready_issues(self, runner: _TrackedRunner) -> None:
        """Find all issues anew that ``runner`` could take."""
        plan = runner.aim[0]
        runner.scanned = (self._now, self._build_settings_key(runner))
        runner.planned = None if plan is None else {*list_work_of_plan(plan, self._status_tracker.state)}
        items = sorted(runner.planned or ()) or self._status_tracker.status
        runner.ready = {item: None for item in items if self._can_runner_take(runner, item)}

    def _end_attempt(self, profile: str, booking: AttemptBooking) -> None:
        _, begun = self._running_attempts.pop(booking.token)
        runner = self._runners[profile, booking.runner]
        runner.busy = runner.busy - 1
        runner.seen = self._now
        attempt = _find_attempt(booking.item, profile, booking.token, self._status_tracker.state)
        if attempt is None or attempt.ending is None:  # its issue was deleted
            attempt = replace(begun, ending=AgentAttemptEnding.STOPPED, time=booking.time, cost=booking.cost)
        self._record_attempt_time(booking.item, attempt, self._now, attempt.time)
        if self._now >= self._since:
            self._ended_attempts.append((booking.item, attempt))

    def _record_attempt_time(self, item: IssueId, attempt: AgentAttempt, until: Instant, live_ms: int) -> None:
        """Record the slot time of ``attempt``, and the part of it with a live agent, within the reported period."""
        total_ms = until - attempt.began
        counted_ms = until - max(attempt.began, self._since)
        if counted_ms > 0:
            self._measurements.append((item, attempt.profile, "slot-time", counted_ms))
            self._measurements.append((item, attempt.profile, "live", min(live_ms, total_ms) * counted_ms // total_ms))

    def _can_runner_take(self, runner: _TrackedRunner, item: IssueId) -> bool:
        state = self._status_tracker.state
        if not self._status_tracker.status.get(item, NO_WORK_STATUS).ready:
            return False
        if runner.planned is not None and item not in runner.planned:
            return False
        agent = find_agent_by_name(runner.profile, state)
        if agent is None or (agent.repositories and item.repo not in find_agent_repositories(agent, state)):
            return False
        described = Runner(runner.profile, skills=tuple(runner.aim[1]))
        return not Eligibility(state, described, self._guess_text_obstacle).find_obstacle(item)

    def _guess_text_obstacle(self, item: IssueId) -> TurnCause | None:
        state = self._status_tracker.state
        is_author_trusted = (item.repo, state.items[item].author.id) in self._trusted_authors
        is_trusted = is_author_trusted or find_current_approval(item, state)
        return None if is_trusted else TurnCause.UNVOUCHED


def _find_attempt(item: IssueId, profile: str, token: Index, state: State) -> AgentAttempt | None:
    return find_attempt(AGENT_RUNS.of(state).get(item), profile, token)


def _has_merged_pull(item: IssueId, state: State) -> bool:
    agent_run = AGENT_RUNS.of(state).get(item)
    pull = state.items.get(agent_run.pull) if agent_run and agent_run.pull else None
    return pull is not None and pull.state is ItemState.MERGED
