"""Selects the next action of the outbox to run.

Only the first action of each target may run. Once due, it queues with the actions of the same kind and installation.
Only a few of these run at once, the pacer holds them back together, and none runs while the installation is suspended.
One that touches a repository which is out of reach is set aside.
No operation scans the outbox, except for a mute and its end. This module must not render any text.
"""

from collections import deque
from collections.abc import Callable, Iterator
from heapq import heappop, heappush
from operator import itemgetter

from bot.frozen import dataclass, field
from bot.orchestrator.act.write_kind import Urgency
from bot.orchestrator.act.write_table import row_of, writes
from bot.record.action import (
    ActionId,
    ActionKind,
    DesiredAction,
    get_action_kind,
)
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.vocabulary import Index, InstallationId, Instant, IssueId, RepoId

Held = Callable[[RepoId], bool]
Place = tuple[InstallationId | None, ActionKind]


Turn = tuple[Urgency, tuple[Index, int], ActionId]
"""Sorted by urgency, then by the order of the log."""


@dataclass(slots=True)
class _Like:
    """The actions of one kind in one installation. ``ready``: a heap for each repository that has any.

    ``shut``: the pacer allows none before this time; 0 if it is not holding them back.
    """

    ready: dict[RepoId, list[Turn]] = field(default_factory=dict)
    in_hand: int = 0
    shut: Instant = Instant(0)


class ActionQueue:
    """The outbox by target, due time and urgency. At most ``most`` actions of one kind and installation run at once.

    ``held``: whether a repository is changing a lot, so that its refreshes should wait. An action that has left the
    outbox is skipped lazily.
    """

    def __init__(self, state: Callable[[], State], most: int, held: Held = lambda _: False) -> None:
        self._held = held
        self._state = state
        self._most = most
        self._targets: dict[str, deque[ActionId]] = {}
        self._target_of: dict[ActionId, str] = {}
        self._later: list[tuple[Instant, ActionId]] = []
        self._likes: dict[Place, _Like] = {}
        self._in_hand: dict[ActionId, _Like] = {}
        self._aside: set[ActionId] = set()
        self._now = Instant(0)

    def fill(self) -> None:
        """Rebuild the queue from the outbox, with nothing running."""
        for table in (self._targets, self._target_of, self._likes, self._in_hand, self._aside):
            table.clear()
        self._later.clear()
        self._now = Instant(0)
        outbox = self._state().outbox
        for action in sorted(outbox, key=lambda action: outbox[action].place):
            self.add(action)

    def add(self, action: ActionId) -> None:
        """Add ``action``, which a decision put into the outbox, behind all others of its target."""
        outbox = self._state().outbox
        if action in self._target_of or action not in outbox:
            return
        target = _target(outbox[action])
        queue = self._targets.setdefault(target, deque())
        while queue and queue[-1] not in outbox:
            del self._target_of[queue.pop()]  # the refresh that this one replaces
        queue.append(action)
        self._target_of[action] = target
        if queue[0] == action or queue[0] not in outbox:  # it may replace one that others wait for
            self._advance(target)

    def settled(self, action: ActionId) -> None:
        """The result of ``action`` is in the log, so the next action of its target can run when it is due."""
        self.drop(action)
        target = self._target_of.get(action)
        if target is not None:
            self._advance(target)

    def _advance(self, target: str) -> None:
        """Offer the first action of ``target`` that is still to be done."""
        queue = self._targets[target]
        outbox = self._state().outbox
        while queue and queue[0] not in outbox:
            del self._target_of[queue.popleft()]
        if queue:
            self._offer(queue[0])
        else:
            del self._targets[target]

    def take(self, now: Instant) -> ActionId | None:
        """The most urgent action that is due and allowed. It counts as running until it is settled or dropped."""
        self._now = now
        self._bring(now)
        turns = [
            (turn, like, repo)
            for like, repo in self._open()
            if like.shut <= now and (turn := self._first(like, repo)) is not None
        ]
        if not turns:
            return None
        (_, _, action), like, repo = min(turns, key=itemgetter(0))
        _pop(like, repo)
        like.in_hand += 1
        self._in_hand[action] = like
        return action

    def drop(self, action: ActionId) -> None:
        """Mark ``action`` as no longer running, without queuing it again."""
        like = self._in_hand.pop(action, None)
        if like is not None:
            like.in_hand -= 1

    def postpone(self, action: ActionId, until: Instant) -> None:
        """Queue ``action`` again, since it was taken before it was due."""
        self.drop(action)
        heappush(self._later, (until, action))

    def set_aside(self, action: ActionId) -> None:
        """Keep ``action``, and so all others of its target, from running until :meth:`take_up`."""
        self.drop(action)
        self._aside.add(action)

    def take_up(self) -> None:
        """Queue again all that was set aside."""
        for action in filter(self._is_first, sorted(self._aside)):
            self._offer(action)
        self._aside.clear()

    def reconsider(self, item: IssueId) -> None:
        """Queue the actions in the thread of ``item`` again, since its mute changed.

        A mute may be permanent, and a held action may have nothing left to do, so nothing else would run it.
        """
        for action, pending in self._state().outbox.items():
            if item in pending.action.threads and self._is_first(action):
                self._offer(action)

    def shut(self, action: ActionId, until: Instant) -> None:
        """The pacer holds back ``action`` and all others of its kind and installation until then; it keeps its turn."""
        like = self._in_hand[action]
        self.drop(action)
        like.shut = until
        _push(like, action, self._state().outbox[action])

    def wakes(self) -> Iterator[Instant]:
        """The times at which to call :meth:`take` again, if nothing happens earlier."""
        if self._later:
            yield self._later[0][0]
        for like, _ in self._open():
            yield like.shut

    def _open(self) -> Iterator[tuple[_Like, RepoId]]:
        """The queues in which another action may start. Refreshes wait while their repository is held and, unless
        merging depends on them, until all checks of the installation are written.

        While the pacer holds a queue back, its actions run one at a time: each reads first, and only one could write.
        """
        suspended = self._state().is_suspended
        gates = {place[0] for place, like in self._likes.items() if self._gates(place, like)}
        for place, like in self._likes.items():
            installation, kind = place
            most = 1 if like.shut or writes()[kind].serial else self._most
            behind = installation in gates and writes()[kind].urgency is Urgency.KEPT
            if like.in_hand < most and not behind and not suspended(installation):
                for repo in [*like.ready]:
                    if not (issubclass(kind[0], DesiredAction) and self._held(repo)):
                        yield like, repo

    def _gates(self, place: Place, like: _Like) -> bool:
        """Whether ``like`` has checks that are ready to be written."""
        gate = writes()[place[1]].urgency is Urgency.GATE
        return gate and not all(map(self._held, like.ready))

    def _offer(self, action: ActionId) -> None:
        """Queue ``action``, the first of its target, until it is due."""
        pending = self._state().outbox[action]
        heappush(self._later, (pending.get_due_time(self._now), action))

    def _bring(self, now: Instant) -> None:
        """Move all actions that are due to the queues of their kind."""
        while self._later and self._later[0][0] <= now:
            _, action = heappop(self._later)
            if self._is_first(action):
                pending = self._state().outbox[action]
                _push(self._like(pending), action, pending)

    def _like(self, pending: PendingAction) -> _Like:
        repository = self._state().repositories.get(pending.action.item.repo)
        installation = repository.installation if repository is not None else None
        return self._likes.setdefault((installation, get_action_kind(pending.action)), _Like())

    def _first(self, like: _Like, repo: RepoId) -> Turn | None:
        while repo in like.ready:
            turn = like.ready[repo][0]
            if self._is_first(turn[-1]):
                return turn
            _pop(like, repo)
        return None

    def _is_first(self, action: ActionId) -> bool:
        """Whether ``action`` is still to be done, not running, and the first of its target."""
        target = self._target_of.get(action)
        waits = action in self._state().outbox and action not in self._in_hand
        return waits and target is not None and self._targets[target][0] == action


def _push(like: _Like, action: ActionId, pending: PendingAction) -> None:
    turn = row_of(pending.action).urgency, pending.place, action
    heappush(like.ready.setdefault(pending.action.item.repo, []), turn)


def _pop(like: _Like, repo: RepoId) -> None:
    heappop(like.ready[repo])
    if not like.ready[repo]:
        del like.ready[repo]
    if not like.ready:
        like.shut = Instant(0)


def _target(pending: PendingAction) -> str:
    return row_of(pending.action).target(pending.action)
