"""What one log entry changes in the model of work, for the features that publish events."""

from collections.abc import Iterator
from functools import partial

from bot.frozen import dataclass
from bot.record.link import Link
from bot.state.events import Transition
from bot.state.feature_tables.claims import taken
from bot.vocabulary import IssueId, Relation, RepoId
from bot.work.changes import affected, changed, shape, touched
from bot.work.dependencies import Dependency
from bot.work.order import is_backlog
from bot.work.reasons import STATUS_OF, Status, Why
from bot.work.references import BlockerReference, is_text_waived
from bot.work.status import Work, for_readers
from bot.work.viewers import Viewers, group_viewers

Path = tuple[IssueId, Link]
"""A blocker, and the link by which an item or its ancestor depends on it.

For unresolved references, the item whose texts have them stands in for the blocker.
"""
Repos = frozenset[RepoId]


@dataclass(frozen=True, slots=True)
class Blocking:
    """One path from ``item`` to ``blocker`` begins or ends, for viewers who see all of ``repos``.

    ``others``: the item's other paths, each with its blocker and the further repositories that a viewer must see.
    """

    item: IssueId
    blocker: IssueId
    begins: bool
    repos: Repos
    others: tuple[tuple[IssueId, Repos], ...]
    viewers: Viewers

    def unless_all(self, *, same_blocker: bool = False) -> tuple[Repos, ...] | None:
        """For ``Change``: who sees another path gets no event. ``None`` if that leaves nobody."""
        groups = {repos for to, repos in self.others if to == self.blocker or not same_blocker}
        groups.update(self.viewers.exclusions)
        return tuple(sorted(groups, key=sorted)) if all(groups) else None


@dataclass(frozen=True, slots=True)
class Opening:
    """``item`` becomes ready for viewers who see all of ``repos``, and no whole group of ``unless_all``.

    ``other``: the blocker, part, pull request or parent that stood in its way, if any.
    """

    item: IssueId
    other: IssueId | None
    repos: Repos
    unless_all: tuple[Repos, ...]


@dataclass(frozen=True, slots=True)
class WorkStep:
    """The model before and after, for a viewer who sees everything. ``items``: from :func:`affected`, sorted."""

    before: Work
    after: Work
    items: dict[IssueId, bool]

    def blockings(self) -> Iterator[Blocking]:
        """Closing an item does not unblock it. New paths come first, so an item that exchanges one is never free."""
        items = self.after.state.items
        for item, fingerprint_differs in self.items.items():
            if not fingerprint_differs or item not in items:
                continue
            for viewers in self._group_viewers(item):
                yield from self._compare_paths(item, viewers)

    def _compare_paths(self, item: IssueId, viewers: Viewers) -> Iterator[Blocking]:
        before = _paths(item, self.before, self.after, viewers)
        after = _paths(item, self.after, self.before, viewers)
        repos = before | after
        present = {*before}
        for changes in (after.keys() - before, before.keys() - after):
            for path in sorted(changes):
                needed = repos[path] | viewers.seen
                others = tuple((other[0], repos[other] - needed) for other in present - {path})
                yield Blocking(
                    item=item,
                    blocker=path[0],
                    begins=path in after,
                    repos=needed,
                    others=others,
                    viewers=viewers,
                )
                present ^= {path}

    def openings(self) -> Iterator[Opening]:
        """At most one of those for an item is for each viewer."""
        for item in self.items:
            for viewers, groups in self._find_ready_viewers(item):
                for other, repos in _obstacles(item, self.before, self.after, viewers):
                    if not any(group <= repos for group in groups):
                        yield Opening(
                            item, other, repos | viewers.seen, tuple(sorted(groups, key=sorted))
                        )
                        groups.add(repos)

    def announce_ready(self, item: IssueId) -> Iterator[Opening]:
        """Yield an opening for all to whom ``item`` is ready afterwards, whether or not it was before."""
        for viewers, groups in self._find_ready_viewers(item):
            yield Opening(item, None, viewers.seen, tuple(sorted(groups, key=sorted)))

    def _find_ready_viewers(self, item: IssueId) -> Iterator[tuple[Viewers, set[Repos]]]:
        """Yield the viewers to whom ``item`` is ready afterwards, unless they see a whole group of repositories."""
        if not is_backlog(item, self.after) or taken(item, self.after.state):
            return
        for viewers in self._group_viewers(item):
            groups = {repos for _, repos in _obstacles(item, self.after, self.before, viewers)}
            if all(groups):
                yield viewers, groups.union(viewers.exclusions)

    def _group_viewers(self, item: IssueId) -> list[Viewers]:
        return group_viewers(
            _list_references(item, self.before), _list_references(item, self.after)
        )


_LAST: list[tuple[Transition, WorkStep]] = []


def work_step(step: Transition) -> WorkStep:
    """The last result is cached, since several features ask about the same entry in a row."""
    if not _LAST or _LAST[0][0] is not step:
        before = for_readers(step.before, None)
        after = for_readers(step.after, None)
        seeds = changed(touched(step.before, step.payload), step.before, step.after)
        items = dict(sorted(affected(seeds, partial(shape, work=before), after).items()))
        _LAST[:] = [(step, WorkStep(before, after, items))]
    return _LAST[0][1]


def _obstacles(
    item: IssueId, work: Work, other: Work, viewers: Viewers
) -> list[tuple[IssueId | None, Repos]]:
    """Why ``item`` is not ready, each with the further repositories that a viewer must see to know of it."""
    if not is_backlog(item, work):
        return [(None, frozenset())]
    obstacles: list[tuple[IssueId, Repos]] = []
    for reason in work.standing(item).reasons:
        if reason.taken or not (reason.items or reason.why is Why.UNRESOLVED):
            return [(None, frozenset())]
        if reason.why is Why.PARENT_DROPPED:
            obstacles += ((up, frozenset(_between(item, up, work))) for up in reason.items)
        elif STATUS_OF[reason.why] is not Status.BLOCKED:
            obstacles += ((named, frozenset({named.repo})) for named in reason.items)
    obstacles += (
        (blocker, repos) for (blocker, _), repos in _paths(item, work, other, viewers).items()
    )
    obstacles.sort(key=lambda pair: (pair[0], sorted(pair[1])))
    return [
        (None if named == item else named, repos - {item.repo} - viewers.seen)
        for named, repos in obstacles
    ]


def _paths(item: IssueId, work: Work, other: Work, viewers: Viewers) -> dict[Path, Repos]:
    """Each with the repositories that a viewer must see to know that it blocks ``item``."""
    paths = {
        (path.item, path.link): frozenset((*_way(item, path, work), *_exemption(item, path, other)))
        for path in work.paths_to_dependencies(item)
        if work.holds_up(item, path)
    }
    for holder, written_in in viewers.find_blocked(_list_references(item, work)):
        repos = frozenset((item.repo, written_in.repo, *_between(item, holder, work)))
        paths[written_in, Link(holder, Relation.RELATES, written_in)] = repos
    return {path: repos for path, repos in paths.items() if repos.isdisjoint(viewers.unseen)}


def _list_references(item: IssueId, work: Work) -> list[BlockerReference]:
    references = work.references(item)
    return [found for found in references if not is_text_waived(item, found.origin, work.state)]


def _exemption(item: IssueId, dependency: Dependency, work: Work) -> Iterator[RepoId]:
    """If ``dependency`` does not block because one end is part of the other: the repositories between the two."""
    pairs = [(item, dependency.item), (dependency.of, dependency.item)]
    if dependency.of != item:
        pairs.append((dependency.item, dependency.of))
    for part, whole in pairs:
        if whole in work.ancestors(part):
            yield from _between(part, whole, work)
            return


def _between(part: IssueId, whole: IssueId, work: Work) -> Iterator[RepoId]:
    while whole != part:
        yield whole.repo
        whole = work.ancestors(part)[whole]


def _way(item: IssueId, dependency: Dependency, work: Work) -> Iterator[RepoId]:
    link = dependency.link
    yield from (one.repo for one in (item, dependency.item, link.source, link.target))
    yield from _between(item, dependency.of, work)
