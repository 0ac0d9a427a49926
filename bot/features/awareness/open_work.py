"""Queries about open work that the awareness rules need besides the model: times, chains and usual durations."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property

from bot.features.awareness.runner_faults import Sighting, find_runner_faults
from bot.frozen import dataclass
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.state.cycles import find_strongly_connected_components
from bot.state.feature_tables.activity import get_last_activity_time
from bot.state.feature_tables.claims import CLAIMS, get_stored_marks
from bot.state.model import State
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, RepoId
from bot.work.endings import is_done
from bot.work.plan import compute_progress

HABIT_DAYS = 365
HABIT_ITEMS = 10
HABIT_SHARE = 85
Habits = Mapping[tuple[RepoId, ItemKind], int]
"""See :meth:`OpenWork.habit`."""


@dataclass(frozen=True, slots=True)
class Neighbors:
    """The neighbours of an item. ``dependents`` and ``parts`` are open; ``ended``: its dependencies that are done.

    ``parents``: what it is part of, open or not. ``parts`` includes what implements or closes it.
    """

    blockers: tuple[IssueId, ...] = ()
    dependents: tuple[IssueId, ...] = ()
    ended: tuple[IssueId, ...] = ()
    parts: tuple[IssueId, ...] = ()
    closed_parts: tuple[IssueId, ...] = ()
    parents: tuple[IssueId, ...] = ()


class OpenWork:
    """``watched``: the repositories that send webhooks to ecos, and in which people can work."""

    def __init__(self, audience: Audience, known: Habits | None = None) -> None:
        self.audience = audience
        self.state = audience.state
        self.model = audience.work
        self.now = audience.now or self.state.recorded_at
        self.seen = {repo for repo in self.state.repositories if audience.can_name_repo(repo)}
        self.watched = {
            repo
            for repo, known in self.state.repositories.items()
            if repo in self.seen and known.installation is not None and not known.snapshot.archived
        }
        self.masters = self.model.masters
        self._around: dict[IssueId, Neighbors] = {}
        self._work: dict[IssueId, set[IssueId]] = {}
        self._chains: dict[IssueId, tuple[int, int, IssueId]] = {}
        self._numbered: dict[IssueId, int] = {}
        self._habits = known

    @cached_property
    def runner_faults(self) -> dict[IssueId, Sighting]:
        return find_runner_faults(self.model, self.seen & self.watched, self.now)

    def around(self, item: IssueId) -> Neighbors:
        if (known := self._around.get(item)) is None:
            model = self.model
            known_items = self.state.items
            closers = [*filter(known_items.__contains__, model.get_neighbours(item).solving_items)]
            below = (one for one in (*model.find_work_items(item), *closers) if one in known_items)
            needed = (one.item for one in model.find_direct_dependencies(item))
            known = self._around[item] = Neighbors(
                blockers=tuple(one.item for one in model.find_blockers(item)),
                dependents=tuple(model.list_blocked_items(item)),
                ended=tuple(one for one in needed if is_done(one, self.state)),
                parts=(*model.find_open_work(item), *filter(model.is_open, closers)),
                closed_parts=tuple(one for one in below if not model.is_open(one)),
                parents=tuple(filter(known_items.__contains__, model.find_parents(item))),
            )
        return known

    def of_master(self, master: IssueId) -> set[IssueId]:
        """The work of ``master`` as the roll-up counts it, open or not."""
        if master not in self._work:
            self._work[master] = compute_progress(master, self.model).items
        return self._work[master]

    def awaited(self, item: IssueId) -> list[IssueId]:
        """The open blockers and parts of ``item``, without master issues, which have signals of their own."""
        around = self.around(item)
        found = dict.fromkeys(filter(self.model.is_open, around.blockers + around.parts))
        return [one for one in found if one not in self.masters]

    def under(self, plans: Iterable[IssueId]) -> set[IssueId]:
        """``plans`` and all that they wait for."""
        found = {*plans}
        ahead = [*found]
        while ahead:
            new = {*self.awaited(ahead.pop())} - found
            found |= new
            ahead += new
        return found

    def critical_path(self, master: IssueId) -> tuple[IssueId, ...]:
        """The chain with the most dependencies, then the most items. Links within a cycle do not count."""
        chains = self._chains
        tops = self.awaited(master)
        for group in find_strongly_connected_components(tops, self.awaited, self._numbered):
            chains.update({item: self._chain(item) for item in group})
        path = sorted(tops, key=lambda one: (chains[one][:2], one))[:1]
        if not path or not chains[path[0]][0]:
            return ()
        while (step := chains[path[-1]][2]) != path[-1]:
            path.append(step)
        return tuple(reversed(path))

    def _chain(self, item: IssueId) -> tuple[int, int, IssueId]:
        """Dependencies and steps of the longest chain below ``item``, both negated, and its first step."""
        chains = self._chains
        blockers = {*self.around(item).blockers}
        below = (one for one in self.awaited(item) if one in chains)
        ways = ((chains[one][0] - (one in blockers), chains[one][1] - 1, one) for one in below)
        return min(ways, default=(0, 0, item))

    def since(self, item: IssueId) -> Instant:
        """Since when ``item`` has its state, or else its last update."""
        return self.state.since.get(item) or self.state.items[item].updated_at

    def link(self, item: IssueId, awaited: IssueId) -> Link:
        """The link because of which ``item`` waits, or waited, for ``awaited``."""
        model = self.model
        needed = (*model.find_blockers(item), *model.find_direct_dependencies(item))
        links = {one.item: one.link for one in reversed(needed)}
        below = {**model.get_neighbours(item).solving_items, **model.find_work_items(item)}
        same = (below[one] for one in model.list_item_and_duplicates(awaited) if one in below)
        return links.get(awaited) or next(same)

    def linked(self, item: IssueId, awaited: IssueId) -> Instant:
        return self.state.links[self.link(item, awaited)].began_at

    def ready(self, item: IssueId) -> Instant:
        """Since when an item without blockers can start."""
        return max(map(self.since, (item, *self.around(item).ended)))

    def moved(self, item: IssueId) -> Instant:
        """The last update of ``item`` or of a part, or the last sign of life of its holder."""
        around = self.around(item)
        claim = CLAIMS.of(self.state).get(item)
        parts = self.of_master(item) if item in self.masters else around.parts + around.closed_parts
        updated = max(
            get_last_activity_time(self.state.items[one], self.state) for one in (item, *parts)
        )
        return max(updated, claim.seen) if claim else updated

    def has_worker(self, item: IssueId) -> bool:
        """Whether ``item`` is claimed or assigned. For a pull request, its author counts."""
        state = self.state
        is_pull = state.items[item].is_open_pull
        return (
            is_pull
            or item in CLAIMS.of(state)
            or bool(get_stored_marks(item, state).marks.assignees)
        )

    def habit(self, item: IssueId) -> int | None:
        """The days within which the repository closes most items of this kind; ``None`` if there are too few."""
        if self._habits is None:
            self._habits = habits(self.state, self.now)
        return self._habits.get((item.repo, self.state.items[item].kind))


def habits(state: State, now: Instant) -> Habits:
    """It reads all items. Each figure depends on those of its own repository alone."""
    took = defaultdict[tuple[RepoId, ItemKind], list[int]](list)
    since = state.since
    start = now - HABIT_DAYS * DAY
    for one in state.items.values():
        if one.state is not ItemState.OPEN and (end := since.get(one.id, start)) > start:
            took[one.id.repo, one.kind].append((end - one.created_at) // DAY + 1)
    return {
        key: sorted(days)[len(days) * HABIT_SHARE // 100]
        for key, days in took.items()
        if len(days) >= HABIT_ITEMS
    }
