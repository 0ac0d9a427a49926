"""Folds the log, and reports after each entry which statuses changed. It checks only what the entry wrote."""

from collections.abc import Iterator
from typing import Any, Self

from bot.frozen import dataclass
from bot.record.entry import CommittedEntry
from bot.record.link import Link
from bot.record.payload import Payload
from bot.state import keys
from bot.state.feature_tables.claims import CLAIMS, ClaimStage, find_taken_reason, get_stored_marks
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.table import Transient
from bot.vocabulary import IssueId
from bot.work.changes import WORK_MODEL_TABLES, compute_graph_fingerprint, find_affected_items
from bot.work.endings import is_done
from bot.work.order import is_in_backlog
from bot.work.status import Work, build_work_for_readers


@dataclass(frozen=True, slots=True)
class Status:
    """``holders``: by a claim or an assignment. ``working``: it is held, and neither done nor in review."""

    ready: bool = False
    holders: tuple[str, ...] = ()
    working: bool = False
    blocked: bool = False
    finished: bool = False


NO_WORK = Status()
FINISHED = Status(finished=True)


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
        state = State().to_transient()
        self.state = state
        self.status: dict[IssueId, Status] = {}
        self.link_changes = 0
        self._items = set[IssueId]()
        self._links = set[Link]()
        state.items = _Watched(self._items)
        state.links = _Watched(self._links)
        state.tables = state.tables.update(
            {one.name: _Watched(self._items) for one in WORK_MODEL_TABLES}
        )
        self._shapes: dict[IssueId, object] = {}
        self._work = build_work_for_readers(state, None)
        self._setting: object = None

    def fold(
        self, committed: CommittedEntry, payload: Payload | None
    ) -> Iterator[tuple[IssueId, Status, Status]]:
        """Each item that the entry changed, with its status before and after."""
        state = evolve.fold_decoded_entry(self.state, committed, payload)
        self.state = state
        if state.applied in (state.get_version(keys.POLICY), state.get_version(keys.REPOSITORIES)):
            self._check_setting()
        self.link_changes += len(self._links)
        self._items.update(end for link in self._links for end in (link.source, link.target))
        if not self._items:
            return
        earlier = self._work
        self._work = build_work_for_readers(state, None)
        self._work.reuse_cache(earlier, self._items)
        found = find_affected_items(dict.fromkeys(self._items, True), self._shapes.get, self._work)
        for item in {*found, *self._items}:
            self._shapes[item] = (
                compute_graph_fingerprint(item, self._work) if item in state.links_of else None
            )
            before = self.status.get(item, NO_WORK)
            after = _status(item, self._work)
            if before != after:
                self.status[item] = after
                yield item, before, after
        self._items.clear()
        self._links.clear()

    def _check_setting(self) -> None:
        """A change of the policy or of a repository may concern any item."""
        state = self.state
        repos = {
            (repo, one.installation, one.snapshot.archived, one.snapshot.visibility, one.readers)
            for repo, one in state.repositories.items()
        }
        if (setting := (state.policy_hash, find_master_issues(state), repos)) != self._setting:
            self._setting = setting
            self._items.update(state.items)


def _status(item: IssueId, work: Work) -> Status:
    state = work.state
    if not is_in_backlog(item, work):
        return FINISHED if is_done(item, state) else NO_WORK
    known = find_taken_reason(item, state)
    blocked = bool(work.find_reasons_against_closing(item))
    if known is None:
        return Status(ready=not work.explain_status(item).reasons, blocked=blocked)
    if known.stage is ClaimStage.MERGED:
        return FINISHED
    claim = CLAIMS.of(state).get(item)
    assigned = get_stored_marks(item, state).manual_assignees
    holders = (str(claim.holder),) if claim else tuple(f"@{one}" for one in assigned)
    return Status(False, holders, known.stage in (ClaimStage.CLAIMED, ClaimStage.ASSIGNED), blocked)
