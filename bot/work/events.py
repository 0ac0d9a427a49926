"""Computes what one log entry changes in the model of work, for the features that publish events."""

from collections.abc import Iterator
from functools import partial

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.record.link import Link
from bot.state.events import StateTransition
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.taken import find_taken_reason
from bot.work.changes import (
    compute_graph_fingerprint,
    find_affected_items,
    find_changed_items,
    find_items_touched_by_log_entry,
)
from bot.work.dependencies import Dependency
from bot.work.ranking import is_in_backlog
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.references import BlockerReference, are_unresolved_references_in_text_waived
from bot.work.status import WorkModel, build_work_for_readers
from bot.work.viewers import ViewerGroup, group_viewers

BlockerPath = tuple[IssueId, Link]
"""A blocker, and the link by which an item or its ancestor depends on it.

For unresolved references, the item whose texts have them stands in for the blocker.
"""
RepoSet = frozenset[RepoId]


class BlockingChange(Record):
    """The beginning or end of one way in which ``blocker`` blocks ``item``, for viewers who see all of ``repos``."""

    item: IssueId
    blocker: IssueId
    begins: bool
    """True if this path to the blocker has appeared, and False if it has disappeared."""
    repos: RepoSet
    others: tuple[tuple[IssueId, RepoSet], ...]
    """The item's other paths to blockers, each as its blocker and the further repositories that a viewer must see."""
    viewers: ViewerGroup

    def compute_repo_groups_that_suppress_event(self, *, same_blocker: bool = False) -> tuple[RepoSet, ...] | None:
        """Return the groups of repositories for an event's ``unless_all``, or None if no viewer would get the event.

        A viewer who sees another path to a blocker gets no event. With ``same_blocker``, only other paths to
        the same blocker count.
        """
        groups = {repos for blocker, repos in self.others if blocker == self.blocker or not same_blocker}
        groups.update(self.viewers.unseen_repos_as_single_groups)
        return tuple(sorted(groups, key=sorted)) if all(groups) else None


class BecameReady(Record):
    """The change that makes ``item`` ready, for viewers who see all of ``repos`` and no whole group of
    ``unless_all``.
    """

    item: IssueId
    other: IssueId | None
    """The blocker, part, pull request or parent that kept the item from being ready, if any."""
    repos: RepoSet
    unless_all: tuple[RepoSet, ...]


class WorkTransition(Record):
    """The model of work before and after one log entry, for a viewer who sees everything."""

    before: WorkModel
    after: WorkModel
    items: dict[IssueId, bool]
    """The items that the entry may affect, as :func:`find_affected_items` returns them, sorted."""

    def find_blocking_changes(self) -> Iterator[BlockingChange]:
        """Yield each path from an item to a blocker that the log entry has added or removed.

        Closing an item does not unblock that item. New paths come first, so an item that exchanges one path
        for another never appears to be unblocked.
        """
        known_items = self.after.state.items
        for item, fingerprint_differs in self.items.items():
            if item not in known_items or not (fingerprint_differs or _find_cancelling_repos(item, self.after)):
                continue
            for viewers in self._group_viewers(item):
                yield from self._compare_blocker_paths(item, viewers)

    def _compare_blocker_paths(self, item: IssueId, viewers: ViewerGroup) -> Iterator[BlockingChange]:
        """Yield the paths from ``item`` to its blockers that were added, and then those that were removed,
        for ``viewers``.
        """
        before = _find_blocker_paths(item, self.before, viewers)
        after = _find_blocker_paths(item, self.after, viewers)
        repos_by_path = before | after
        current_paths = {*before}
        for changed_paths in (after.keys() - before, before.keys() - after):
            for path in sorted(changed_paths):
                required_repos = repos_by_path[path] | viewers.seen
                others = tuple((other[0], repos_by_path[other] - required_repos) for other in current_paths - {path})
                yield BlockingChange(
                    item=item,
                    blocker=path[0],
                    begins=path in after,
                    repos=required_repos,
                    others=others,
                    viewers=viewers,
                )
                current_paths ^= {path}

    def find_newly_ready_items(self) -> Iterator[BecameReady]:
        """Yield the changes by which items have become ready. For each item, at most one of them applies to
        each viewer.
        """
        for item in self.items:
            for viewers, excluding_groups in self._find_viewers_for_whom_item_is_ready(item):
                for obstacle, repos in _list_obstacles_to_readiness(item, self.before, viewers):
                    if not any(group <= repos for group in excluding_groups):
                        yield BecameReady(
                            item, obstacle, repos | viewers.seen, tuple(sorted(excluding_groups, key=sorted))
                        )
                        excluding_groups.add(repos)

    def announce_ready(self, item: IssueId) -> Iterator[BecameReady]:
        """Yield an ``BecameReady`` for all viewers to whom ``item`` is ready after the entry, even if it was
        ready before.
        """
        for viewers, excluding_groups in self._find_viewers_for_whom_item_is_ready(item):
            yield BecameReady(item, None, viewers.seen, tuple(sorted(excluding_groups, key=sorted)))

    def _find_viewers_for_whom_item_is_ready(self, item: IssueId) -> Iterator[tuple[ViewerGroup, set[RepoSet]]]:
        """Yield each group of viewers to whom ``item`` is ready after the entry, with the exceptions.

        The exceptions are groups of repositories. The item is not ready for a viewer who sees a whole such
        group.
        """
        if not is_in_backlog(item, self.after) or find_taken_reason(item, self.after.state):
            return
        for viewers in self._group_viewers(item):
            excluding_groups = {repos for _, repos in _list_obstacles_to_readiness(item, self.after, viewers)}
            if all(excluding_groups):
                yield viewers, excluding_groups.union(viewers.unseen_repos_as_single_groups)

    def _group_viewers(self, item: IssueId) -> list[ViewerGroup]:
        """Group the viewers by which blocker references of ``item`` they can resolve, and which of its dependencies
        are cancelled for them, before and after the entry.
        """
        models = self.before, self.after

        def find_cancelling_repos(viewers: ViewerGroup) -> set[RepoId]:
            return {repo for work in models for repo in _find_cancelling_repos(item, _narrow_work(item, work, viewers))}

        references = (_list_unwaived_references(item, work) for work in models)
        return group_viewers(*references, find_further_repos=find_cancelling_repos)


_LAST_TRANSITION_CACHE: list[tuple[StateTransition, WorkTransition]] = []


def compute_work_transition(step: StateTransition) -> WorkTransition:
    """Return the model of work before and after the log entry of ``step``, with the items that the entry affects.

    The last result is cached, since several features ask about the same entry in a row.
    """
    if not _LAST_TRANSITION_CACHE or _LAST_TRANSITION_CACHE[0][0] is not step:
        before = build_work_for_readers(step.before, None)
        after = build_work_for_readers(step.after, None)
        changed_items = find_changed_items(
            find_items_touched_by_log_entry(step.before, step.payload), step.before, step.after
        )
        items = dict(
            sorted(find_affected_items(changed_items, partial(compute_graph_fingerprint, work=before), after).items())
        )
        _LAST_TRANSITION_CACHE[:] = [(step, WorkTransition(before, after, items))]
    return _LAST_TRANSITION_CACHE[0][1]


def _list_obstacles_to_readiness(
    item: IssueId, work: WorkModel, viewers: ViewerGroup
) -> list[tuple[IssueId | None, RepoSet]]:
    """List the items that keep ``item`` from being ready, each with the further repositories needed to know of that.

    None stands in for an obstacle that is not another item.
    """
    if not is_in_backlog(item, work) or item in CLAIMS.of(work.state):
        return [(None, frozenset())]
    obstacles: list[tuple[IssueId, RepoSet]] = []
    for reason in work.explain_status(item).reasons:
        if reason.taken or not (reason.items or reason.why is ReasonKind.UNRESOLVED):
            return [(None, frozenset())]
        if reason.why is ReasonKind.PARENT_DROPPED:
            obstacles += (
                (ancestor, frozenset(_find_repos_up_to_ancestor(item, ancestor, work))) for ancestor in reason.items
            )
        elif STATUS_BY_REASON[reason.why] is not WorkStatus.BLOCKED:
            obstacles += ((named, frozenset({named.repo})) for named in reason.items)
    obstacles += ((blocker, repos) for (blocker, _), repos in _find_blocker_paths(item, work, viewers).items())
    obstacles.sort(key=lambda pair: (pair[0], sorted(pair[1])))
    return [(None if named == item else named, repos - {item.repo} - viewers.seen) for named, repos in obstacles]


def _find_blocker_paths(item: IssueId, work: WorkModel, viewers: ViewerGroup) -> dict[BlockerPath, RepoSet]:
    """Map each path from ``item`` to a blocker to the repositories that a viewer must see to know that it blocks."""
    seen_work = _narrow_work(item, work, viewers)
    paths = {
        (path.item, path.link): frozenset(_find_repos_on_dependency_path(item, path, seen_work))
        for path in seen_work.find_own_and_inherited_dependencies(item)
        if seen_work.is_blocked_by(item, path)
    }
    for dependent, written_in in viewers.find_blocked_items(_list_unwaived_references(item, work)):
        repos = frozenset((item.repo, written_in.repo, *_find_repos_up_to_ancestor(item, dependent, work)))
        paths[written_in, Link(dependent, Relation.RELATES, written_in)] = repos
    return {path: repos for path, repos in paths.items() if repos.isdisjoint(viewers.unseen)}


def _list_unwaived_references(item: IssueId, work: WorkModel) -> list[BlockerReference]:
    references = work.find_possibly_unresolved_blocker_references(item)
    return [
        reference
        for reference in references
        if not are_unresolved_references_in_text_waived(item, reference.origin, work.state)
    ]


def _find_cancelling_repos(item: IssueId, work: WorkModel) -> set[RepoId]:
    """Find the other repositories through which one end of a dependency of ``item`` is part of the other.

    Such a dependency blocks only for viewers who do not see them all.
    """
    repos = set[RepoId]()
    for dependent in (item, *work.find_ancestors(item)):
        for blocker in map(work.resolve_duplicate, work.find_stated_dependencies(dependent)):
            pairs = [(item, blocker)] if dependent == item else [(item, blocker), (blocker, dependent)]
            for part, ancestor in pairs:
                if ancestor in work.find_ancestors(part):
                    chain = {*_find_repos_up_to_ancestor(part, ancestor, work)}
                    repos |= chain - {item.repo, dependent.repo, blocker.repo}
    return repos


def _narrow_work(item: IssueId, work: WorkModel, viewers: ViewerGroup) -> WorkModel:
    """Return ``work`` without what ``viewers`` do not see, if that cancels a dependency of ``item``."""
    if viewers.unseen and viewers.unseen & _find_cancelling_repos(item, work):
        return WorkModel(work.state, lambda repo: work.sees(repo) and repo not in viewers.unseen, None)
    return work


def _find_repos_up_to_ancestor(part: IssueId, ancestor: IssueId, work: WorkModel) -> Iterator[RepoId]:
    """Yield the repository of each ancestor on the chain from ``ancestor`` down to ``part``, excluding
    ``part`` itself.
    """
    while ancestor != part:
        yield ancestor.repo
        ancestor = work.find_ancestors(part)[ancestor]


def _find_repos_on_dependency_path(item: IssueId, dependency: Dependency, work: WorkModel) -> Iterator[RepoId]:
    """Yield the repositories of all items through which ``item`` has ``dependency``."""
    link = dependency.link
    yield from (end.repo for end in (item, dependency.item, link.source, link.target))
    yield from _find_repos_up_to_ancestor(item, dependency.of, work)
