"""Replays the log, and reports after each entry which issues changed their status.

Only the items that an entry wrote, and those that they affect, are checked.
"""

from collections.abc import Iterator
from typing import Any, Self

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemKind
from bot.record.entry import CommittedEntry
from bot.record.link import Link
from bot.record.payload import Payload
from bot.state import keys
from bot.state.feature_tables.claims import CLAIMS, EXPIRED_CLAIM_COUNTS, ClaimStage, get_stored_marks
from bot.state.feature_tables.plans import PASSAGE_WORK
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.state.table import TransientTable
from bot.work.changes import WORK_MODEL_TABLES, compute_graph_fingerprint, find_affected_items
from bot.work.endings import is_done
from bot.work.ranking import is_in_backlog
from bot.work.status import WorkModel, build_work_for_readers


class MeasuredStatus(Record):
    """The status of an issue, reduced to what the performance metrics need."""

    ready: bool = False
    holders: tuple[str, ...] = ()
    """The workers who hold the issue, by a claim or by an assignment."""
    working: bool = False
    """Whether the issue is held, and neither done nor in review."""
    blocked: bool = False
    finished: bool = False


NO_WORK_STATUS = MeasuredStatus()
"""The status of an item that is neither open work nor finished."""
FINISHED_STATUS = MeasuredStatus(finished=True)


class _WriteTrackingTable(TransientTable[Any, Any]):
    """A mutable table that adds each key which is set or deleted to the set ``written``."""

    __slots__ = ("_written",)

    def __init__(self, written: set[Any]) -> None:
        self._written = written

    def set(self, key: Any, value: Any) -> Self:
        self._written.add(key)
        return super().set(key, value)

    def delete(self, key: Any) -> Self:
        self._written.add(key)
        return super().delete(key)


class StatusTracker:
    """Folds log entries into a state of its own, and tracks the status of each issue."""

    def __init__(self) -> None:
        state = State().to_transient()
        self.state = state
        self.status: dict[IssueId, MeasuredStatus] = {}
        self.link_changes = 0
        self._changed_items = set[IssueId]()
        self._claimed_items = set[IssueId]()
        """The items whose claim has changed, which affects no other item."""
        self._changed_links = set[Link]()
        state.items = _WriteTrackingTable(self._changed_items)
        state.links = _WriteTrackingTable(self._changed_links)
        state.tables = state.tables.update(
            {table.name: _WriteTrackingTable(self._changed_items) for table in WORK_MODEL_TABLES}
            | {table.name: _WriteTrackingTable(self._claimed_items) for table in (CLAIMS, EXPIRED_CLAIM_COUNTS)}
        )
        self._shapes: dict[IssueId, object] = {}
        self._work = build_work_for_readers(state, None)
        self._settings_key: object = None

    def fold_entry(
        self, committed: CommittedEntry, payload: Payload | None
    ) -> Iterator[tuple[IssueId, MeasuredStatus, MeasuredStatus]]:
        """Apply one log entry, and yield each item whose status it changed, with the status before and after."""
        state = evolve.fold_decoded_entry(self.state, committed, payload)
        self.state = state
        if state.applied_index in (state.get_version(keys.POLICY), state.get_version(keys.REPOSITORIES)):
            self._invalidate_all_if_settings_changed()
        self.link_changes += len(self._changed_links)
        self._changed_items.update(end for link in self._changed_links for end in (link.source, link.target))
        if not (self._changed_items or self._claimed_items):
            return
        earlier_work = self._work
        self._work = build_work_for_readers(state, None)
        self._work.take_over_neighbour_cache(earlier_work, self._changed_items)
        changed_items = {item: self._may_affect_others(item) for item in self._changed_items}
        affected_items = find_affected_items(changed_items, self._shapes.get, self._work)
        for item in {*affected_items, *self._changed_items}:
            if affected_items.get(item, True) or item not in state.links_of:
                self._shapes[item] = compute_graph_fingerprint(item, self._work) if item in state.links_of else None
        for item in sorted({*affected_items, *self._changed_items, *self._claimed_items}):
            before = self.status.get(item, NO_WORK_STATUS)
            after = _compute_status(item, self._work)
            if before != after:
                self.status[item] = after
                yield item, before, after
        self._changed_items.clear()
        self._claimed_items.clear()
        self._changed_links.clear()

    def _may_affect_others(self, item: IssueId) -> bool:
        """Return False for an issue that is tied to no other item, and was not before. Most issues are like that."""
        state = self.state
        snapshot = state.items.get(item)
        if snapshot is None or snapshot.kind is not ItemKind.ISSUE:
            return True
        has_links = item in state.links_of or self._shapes.get(item) is not None
        return has_links or item in SHARED_RUN_MEMBERS.of(state) or item in PASSAGE_WORK.of(state)

    def _invalidate_all_if_settings_changed(self) -> None:
        """Mark all items as changed if the policy or a repository has changed, since that may affect any item."""
        state = self.state
        repos = {
            (
                repo,
                repository.installation,
                repository.snapshot.archived,
                repository.snapshot.visibility,
                repository.readers,
            )
            for repo, repository in state.repositories.items()
        }
        if (settings_key := (state.policy_hash, find_master_issues(state), repos)) != self._settings_key:
            self._settings_key = settings_key
            self._changed_items.update(state.items)


def _compute_status(item: IssueId, work: WorkModel) -> MeasuredStatus:
    state = work.state
    if not is_in_backlog(item, work):
        return FINISHED_STATUS if is_done(item, state) else NO_WORK_STATUS
    occupancy = find_taken_reason(item, state)
    blocked = bool(work.find_reasons_against_closing(item))
    if occupancy is None:
        return MeasuredStatus(ready=not work.explain_status(item).reasons, blocked=blocked)
    if occupancy.stage is ClaimStage.MERGED:
        return FINISHED_STATUS
    claim = CLAIMS.of(state).get(item)
    assigned = get_stored_marks(item, state).manual_assignees
    holders = (str(claim.holder),) if claim else tuple(f"@{login}" for login in assigned)
    return MeasuredStatus(False, holders, occupancy.stage in (ClaimStage.CLAIMED, ClaimStage.ASSIGNED), blocked)
