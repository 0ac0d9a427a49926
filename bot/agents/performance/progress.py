"""Folds the log, and says after each entry whose status changed. It looks only at what the entry wrote."""

from collections import defaultdict
from collections.abc import Iterator
from typing import Any, Self

from bot.features.claims.ranking import ends, is_work
from bot.frozen import dataclass
from bot.record.entry import Committed
from bot.record.link import Link
from bot.record.payload import Payload
from bot.state import evolve, keys
from bot.state.claims import CLAIMS, HOLDING, Stage, marked, not_planned, taken
from bot.state.events import confirmed, state_of
from bot.state.model import State
from bot.state.repo_settings import masters
from bot.state.table import Transient
from bot.vocabulary import IssueId, ItemState, Relation


@dataclass(frozen=True, slots=True)
class Status:
    """``holders``: by a claim or an assignment. ``working``: it is held, and neither done nor in review."""

    ready: bool = False
    holders: tuple[str, ...] = ()
    working: bool = False
    blocked: bool = False
    finished: bool = False


NO_WORK, FINISHED = Status(), Status(finished=True)


class _Watched(Transient[Any, Any]):
    """Adds each key that is written to ``written``."""

    __slots__ = ("_written",)

    def __init__(self, written: set[Any]) -> None:
        self._written = written

    def set(self, key: Any, value: Any) -> Self:
        self._written.add(key)
        return super().set(key, value)

    def delete(self, key: Any) -> Self:
        self._written.add(key)
        return super().delete(key)


class Progress:
    def __init__(self) -> None:
        self.state = state = State().transient()
        self.status: dict[IssueId, Status] = {}
        self._items, self._links = set[IssueId](), set[Link]()
        state.items, state.links = _Watched(self._items), _Watched(self._links)
        state.tables = state.tables.update({one.name: _Watched(self._items) for one in HOLDING})
        self._states: dict[IssueId, ItemState | None] = {}
        self._blockers = defaultdict[IssueId, set[Link]](set)
        self._masters = frozenset[IssueId]()
        self._setting: object = None

    def fold(
        self, committed: Committed, payload: Payload | None
    ) -> Iterator[tuple[IssueId, Status, Status]]:
        """Each item that the entry changed, with its status before and after."""
        self.state = state = evolve.fold(self.state, committed, payload)
        if state.applied in (state.version(keys.POLICY), state.version(keys.REPOSITORIES)):
            self._check_setting()
        for item in self._items:
            if (known := state_of(state, item)) is not self._states.get(item):
                self._states[item] = known
                self._links.update(state.links_of.get(item, ()))
        for link in self._links:
            self._check_link(link)
        for item in self._items:
            before, after = self.status.get(item, NO_WORK), self._status(item)
            if before != after:
                self.status[item] = after
                yield item, before, after
        self._items.clear()
        self._links.clear()

    def _check_setting(self) -> None:
        """A change of the policy or of a repository may concern any item."""
        state, self._masters = self.state, masters(self.state)
        repos = {
            (repo, one.installation, one.snapshot.archived, one.snapshot.visibility)
            for repo, one in state.repositories.items()
        }
        if (setting := (state.policy_hash, self._masters, repos)) != self._setting:
            self._setting = setting
            self._items.update(state.items)

    def _check_link(self, link: Link) -> None:
        if link.relation is Relation.CLOSES:
            self._items.add(link.target)
        elif edge := ends(link):
            blockers, state = self._blockers[edge[1]], self.state
            blocked = bool(blockers)
            if confirmed(state, link) and state_of(state, edge[0]) is ItemState.OPEN:
                blockers.add(link)
            else:
                blockers.discard(link)
            if blocked != bool(blockers):
                self._items.add(edge[1])

    def _status(self, item: IssueId) -> Status:
        state = self.state
        if item in self._masters or not is_work(item, state):
            closed = state_of(state, item) not in (None, ItemState.OPEN)
            return FINISHED if closed and not not_planned(item, state) else NO_WORK
        known, blocked = taken(item, state), bool(self._blockers.get(item))
        if known is None:
            return Status(ready=not blocked, blocked=blocked)
        if known.stage is Stage.MERGED:
            return FINISHED
        claim, assigned = CLAIMS.of(state).get(item), marked(item, state).theirs
        holders = (str(claim.holder),) if claim else tuple(f"@{one}" for one in assigned)
        return Status(False, holders, known.stage in (Stage.CLAIMED, Stage.ASSIGNED), blocked)
