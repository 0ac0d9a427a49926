"""What one log entry changes in the model of work, for the features that publish events."""

from collections.abc import Iterator
from functools import partial

from bot.frozen import dataclass
from bot.record.link import Link
from bot.state.events import Transition
from bot.vocabulary import IssueId, RepoId
from bot.work.changes import affected, changed, shape, touched
from bot.work.status import Dependency, Work, for_readers

Path = tuple[IssueId, Link]
"""A blocker, and the link by which an item or its ancestor depends on it."""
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

    def unless_all(self, *, same_blocker: bool = False) -> tuple[Repos, ...] | None:
        """For ``Change``: who sees another path gets no event. ``None`` if that leaves nobody."""
        groups = {repos for to, repos in self.others if to == self.blocker or not same_blocker}
        return tuple(sorted(groups, key=sorted)) if all(groups) else None


@dataclass(frozen=True, slots=True)
class WorkStep:
    """The model before and after, for a viewer who sees everything. ``items``: from :func:`affected`, sorted."""

    before: Work
    after: Work
    items: dict[IssueId, bool]

    def blockings(self) -> Iterator[Blocking]:
        """Closing an item does not unblock it. New paths come first, so an item that exchanges one is never free."""
        items = self.after.state.items
        for item in (item for item, reshaped in self.items.items() if reshaped and item in items):
            before = _paths(item, self.before, self.after)
            after = _paths(item, self.after, self.before)
            repos, present = before | after, {*before}
            for path in (*sorted(after.keys() - before), *sorted(before.keys() - after)):
                others = tuple((other[0], repos[other] - repos[path]) for other in present - {path})
                yield Blocking(item, path[0], path in after, repos[path], others)
                present ^= {path}


_LAST: list[tuple[Transition, WorkStep]] = []


def work_step(step: Transition) -> WorkStep:
    """The last result is cached, since several features ask about the same entry in a row."""
    if not _LAST or _LAST[0][0] is not step:
        before, after = for_readers(step.before, None), for_readers(step.after, None)
        seeds = changed(touched(step.before, step.payload), step.before, step.after)
        items = dict(sorted(affected(seeds, partial(shape, work=before), after).items()))
        _LAST[:] = [(step, WorkStep(before, after, items))]
    return _LAST[0][1]


def _paths(item: IssueId, work: Work, other: Work) -> dict[Path, Repos]:
    """Each with the repositories that a viewer must see to know that it blocks ``item``."""
    return {
        (path.item, path.link): frozenset((*_way(item, path, work), *_exemption(item, path, other)))
        for path in work.paths_to_dependencies(item)
        if work.holds_up(item, path)
    }


def _exemption(item: IssueId, dependency: Dependency, work: Work) -> Iterator[RepoId]:
    """If ``dependency`` does not block because one end is part of the other: the repositories between the two."""
    pairs = [(item, dependency.item), (dependency.of, dependency.item)]
    pairs += [(dependency.item, dependency.of)] if dependency.of != item else []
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
