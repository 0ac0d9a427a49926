"""Selects the next action of the outbox to run.

Only the first action of each target may run. Once it is due, it joins the group of actions of the same kind
and installation. Only a few actions of a group run at once, the pacer holds them back together, and none runs
while the installation is suspended. An action that touches a repository which is out of reach is set aside.

No operation scans the outbox, except when a mute begins or ends. This module must not render any text.
"""

from collections import deque
from collections.abc import Callable, Iterator
from heapq import heappop, heappush
from operator import itemgetter

from msgspec import Struct, field

from bot.basics.vocabulary import Index, InstallationId, Instant, IssueId, RepoId
from bot.orchestrator.act.write_kind import WritePriority
from bot.orchestrator.act.write_table import get_write_kind, index_write_kinds
from bot.record.action import ActionId, ActionKind, DesiredStateAction, get_action_kind
from bot.state.model import State
from bot.state.pending import PendingAction

IsHeld = Callable[[RepoId], bool]
GroupKey = tuple[InstallationId | None, ActionKind]


QueueEntry = tuple[WritePriority, tuple[Index, int], ActionId]
"""An action in the heap of its group. Entries sort by priority, then by the order of the log."""


class _ActionGroup(Struct):
    """The due and running actions of one kind in one installation."""

    ready: dict[RepoId, list[QueueEntry]] = field(default_factory=dict)
    """A heap of due actions for each repository that has any."""
    in_hand: int = 0
    """The number of the group's actions that are running."""
    shut: Instant = Instant(0)
    """The time before which the pacer allows none of the actions; 0 if it is not holding them back."""


class ActionQueue:
    """Orders the actions of the outbox by target, due time and priority.

    At most ``max_running`` actions of one kind and installation run at once. ``is_held`` returns whether a
    repository is changing a lot, so that its refreshes should wait. An action that has left the outbox is
    skipped lazily.
    """

    def __init__(self, state: Callable[[], State], max_running: int, is_held: IsHeld = lambda _: False) -> None:
        self._is_held = is_held
        self._state = state
        self._max_running = max_running
        self._actions_by_target: dict[str, deque[ActionId]] = {}
        self._target_of: dict[ActionId, str] = {}
        self._scheduled: list[tuple[Instant, ActionId]] = []
        self._groups: dict[GroupKey, _ActionGroup] = {}
        self._running: dict[ActionId, _ActionGroup] = {}
        self._set_aside_actions: set[ActionId] = set()
        self._now = Instant(0)

    def rebuild(self) -> None:
        """Rebuild the queue from the outbox, with nothing running."""
        for table in (self._actions_by_target, self._target_of, self._groups, self._running, self._set_aside_actions):
            table.clear()
        self._scheduled.clear()
        self._now = Instant(0)
        outbox = self._state().outbox
        for action in sorted(outbox, key=lambda action: outbox[action].place):
            self.add(action)

    def add(self, action: ActionId) -> None:
        """Add ``action``, which a decision put into the outbox, behind all others of its target."""
        outbox = self._state().outbox
        if action in self._target_of or action not in outbox:
            return
        target = _get_target(outbox[action])
        queue = self._actions_by_target.setdefault(target, deque())
        while queue and queue[-1] not in outbox:
            del self._target_of[queue.pop()]  # the refresh that this one replaces
        queue.append(action)
        self._target_of[action] = target
        if queue[0] == action or queue[0] not in outbox:  # it may replace one that others wait for
            self._advance_target(target)

    def finish_action(self, action: ActionId) -> None:
        """Note that the result of ``action`` is in the log, so that the next action of its target can run
        when it is due.
        """
        self.release(action)
        target = self._target_of.get(action)
        if target is not None:
            self._advance_target(target)

    def _advance_target(self, target: str) -> None:
        """Schedule the first action of ``target`` that is still in the outbox, and forget those before it."""
        queue = self._actions_by_target[target]
        outbox = self._state().outbox
        while queue and queue[0] not in outbox:
            del self._target_of[queue.popleft()]
        if queue:
            self._schedule(queue[0])
        else:
            del self._actions_by_target[target]

    def take(self, now: Instant) -> ActionId | None:
        """Return the most urgent action that is due and allowed to run, or ``None``.

        The action counts as running until it is finished or released.
        """
        self._now = now
        self._move_due_actions(now)
        candidates = [
            (entry, group, repo)
            for group, repo in self._list_runnable_queues()
            if group.shut <= now and (entry := self._peek_next_entry(group, repo)) is not None
        ]
        if not candidates:
            return None
        (_, _, action), group, repo = min(candidates, key=itemgetter(0))
        _pop_ready(group, repo)
        group.in_hand += 1
        self._running[action] = group
        return action

    def release(self, action: ActionId) -> None:
        """Mark ``action`` as no longer running, without queuing it again."""
        group = self._running.pop(action, None)
        if group is not None:
            group.in_hand -= 1

    def postpone(self, action: ActionId, until: Instant) -> None:
        """Queue ``action`` again for the time ``until``, since it was taken before it was due."""
        self.release(action)
        heappush(self._scheduled, (until, action))

    def set_aside(self, action: ActionId) -> None:
        """Keep ``action``, and so all others of its target, from running until :meth:`resume_set_aside` is called."""
        self.release(action)
        self._set_aside_actions.add(action)

    def resume_set_aside(self) -> None:
        """Queue all actions again that were set aside."""
        for action in filter(self._is_next_for_target, sorted(self._set_aside_actions)):
            self._schedule(action)
        self._set_aside_actions.clear()

    def reschedule_thread(self, item: IssueId) -> None:
        """Queue the actions in the thread of ``item`` again, since its mute changed.

        A mute may be permanent, and a held action may have nothing left to do, so nothing else would run it.
        """
        for action, pending in self._state().outbox.items():
            if item in pending.action.affected_threads and self._is_next_for_target(action):
                self._schedule(action)

    def throttle_group(self, action: ActionId, until: Instant) -> None:
        """Hold back ``action`` and all others of its kind and installation until the pacer allows them, at ``until``.

        The action keeps its position in the queue.
        """
        group = self._running[action]
        self.release(action)
        group.shut = until
        _push_ready(group, action, self._state().outbox[action])

    def list_wake_times(self) -> Iterator[Instant]:
        """Yield the times at which to call :meth:`take` again, if nothing happens earlier."""
        if self._scheduled:
            yield self._scheduled[0][0]
        for group, _ in self._list_runnable_queues():
            yield group.shut

    def _list_runnable_queues(self) -> Iterator[tuple[_ActionGroup, RepoId]]:
        """Yield each group and repository in which another action may start.

        Refreshes wait while their repository is held and, unless merging depends on them, until all checks of
        the installation are written. While the pacer holds a group back, its actions run one at a time: each
        reads first, and only one could write.
        """
        is_suspended = self._state().is_suspended
        installations_with_checks = {
            key[0] for key, group in self._groups.items() if self._has_ready_checks(key, group)
        }
        for key, group in self._groups.items():
            installation, kind = key
            max_running = 1 if group.shut or index_write_kinds()[kind].is_serial else self._max_running
            waits_for_checks = (
                installation in installations_with_checks and index_write_kinds()[kind].priority is WritePriority.KEPT
            )
            if group.in_hand < max_running and not waits_for_checks and not is_suspended(installation):
                for repo in [*group.ready]:
                    if not (issubclass(kind[0], DesiredStateAction) and self._is_held(repo)):
                        yield group, repo

    def _has_ready_checks(self, key: GroupKey, group: _ActionGroup) -> bool:
        """Return whether ``group`` has checks that are ready to be written."""
        is_check = index_write_kinds()[key[1]].priority is WritePriority.GATE
        return is_check and not all(map(self._is_held, group.ready))

    def _schedule(self, action: ActionId) -> None:
        """Schedule ``action``, the first of its target, for the time at which it is due."""
        pending = self._state().outbox[action]
        heappush(self._scheduled, (pending.get_due_time(self._now), action))

    def _move_due_actions(self, now: Instant) -> None:
        """Move all scheduled actions that are due into their groups."""
        while self._scheduled and self._scheduled[0][0] <= now:
            _, action = heappop(self._scheduled)
            if self._is_next_for_target(action):
                pending = self._state().outbox[action]
                _push_ready(self._get_or_create_group(pending), action, pending)

    def _get_or_create_group(self, pending: PendingAction) -> _ActionGroup:
        repository = self._state().repositories.get(pending.action.item.repo)
        installation = repository.installation if repository is not None else None
        return self._groups.setdefault((installation, get_action_kind(pending.action)), _ActionGroup())

    def _peek_next_entry(self, group: _ActionGroup, repo: RepoId) -> QueueEntry | None:
        """Return the group's most urgent entry for ``repo``, after discarding those that can no longer run."""
        while repo in group.ready:
            entry = group.ready[repo][0]
            if self._is_next_for_target(entry[-1]):
                return entry
            _pop_ready(group, repo)
        return None

    def _is_next_for_target(self, action: ActionId) -> bool:
        """Return whether ``action`` is still in the outbox, is not running, and is the first of its target."""
        target = self._target_of.get(action)
        waits = action in self._state().outbox and action not in self._running
        return waits and target is not None and self._actions_by_target[target][0] == action


def _push_ready(group: _ActionGroup, action: ActionId, pending: PendingAction) -> None:
    """Add a due action to its group's heap for its repository."""
    entry = get_write_kind(pending.action).priority, pending.place, action
    heappush(group.ready.setdefault(pending.action.item.repo, []), entry)


def _pop_ready(group: _ActionGroup, repo: RepoId) -> None:
    """Remove the first entry from the group's heap for ``repo``. A group that becomes empty is no longer throttled."""
    heappop(group.ready[repo])
    if not group.ready[repo]:
        del group.ready[repo]
    if not group.ready:
        group.shut = Instant(0)


def _get_target(pending: PendingAction) -> str:
    """Return the name of what the action writes to. Actions with the same target run one at a time."""
    return get_write_kind(pending.action).target(pending.action)
