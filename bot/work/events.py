"""What one log entry changes in the model of work, for the features that publish events."""

from collections.abc import Iterator
from functools import partial

from bot.frozen import dataclass
from bot.state.events import Transition
from bot.vocabulary import IssueId, RepoId
from bot.work.changes import affected, changed, shape, touched
from bot.work.status import Dependency, Work, for_readers

Blockers = dict[IssueId, frozenset[RepoId]]
"""Each blocker, with the repositories that a viewer must see to know that it blocks the item."""


@dataclass(frozen=True, slots=True)
class WorkStep:
    """The model before and after, for a viewer who sees everything. ``items``: from :func:`affected`, sorted."""

    before: Work
    after: Work
    items: dict[IssueId, bool]

    def reblocked(self) -> Iterator[tuple[IssueId, Blockers, Blockers]]:
        """The items whose blockers changed, with the old and new blockers. Closing an item does not unblock it."""
        known = self.after.state.items
        for item in (one for one, reshaped in self.items.items() if reshaped and one in known):
            before = _blockers(item, self.before, self.after)
            after = _blockers(item, self.after, self.before)
            if before.keys() != after.keys():
                yield item, before, after


_LAST: list[tuple[Transition, WorkStep]] = []


def work_step(step: Transition) -> WorkStep:
    """The last result is cached, since several features ask about the same entry in a row."""
    if not _LAST or _LAST[0][0] is not step:
        before, after = for_readers(step.before, None), for_readers(step.after, None)
        seeds = changed(touched(step.before, step.payload), step.before, step.after)
        items = dict(sorted(affected(seeds, partial(shape, work=before), after).items()))
        _LAST[:] = [(step, WorkStep(before, after, items))]
    return _LAST[0][1]


def _blockers(item: IssueId, work: Work, other: Work) -> Blockers:
    return {
        one.item: frozenset((*_way(item, one, work), *_exemption(item, one, other)))
        for one in work.unmet(item)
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
