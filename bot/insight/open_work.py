"""The open work that an audience may see, as a graph. Only what is asked for is read, and each item once."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator

from bot.frozen import dataclass
from bot.orchestrator.audience import Audience, other_end
from bot.orchestrator.plan_work import is_work, plan_work
from bot.record.link import Link
from bot.state.claims import CLAIMS, marked, not_planned
from bot.state.repo_settings import masters
from bot.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, Relation, RepoId

Steps = Callable[[IssueId], Iterable[IssueId]]
HABIT_DAYS, HABIT_ITEMS, HABIT_SHARE = 365, 10, 85
_FROM_WAITER = {Relation.DEPENDS_ON: True, Relation.COORDINATES: True, Relation.PART_OF: False}
"""The relations that order work, and whether their source is the item that waits."""


@dataclass(frozen=True, slots=True)
class Around:
    """The neighbours of an item. ``blockers``, ``dependents`` and ``parts`` are open; ``ended``: closed dependencies.

    ``parents``: what it is part of, open or not. ``parts`` includes what implements or closes it.
    """

    blockers: tuple[IssueId, ...] = ()
    dependents: tuple[IssueId, ...] = ()
    ended: tuple[IssueId, ...] = ()
    parts: tuple[IssueId, ...] = ()
    closed_parts: tuple[IssueId, ...] = ()
    parents: tuple[IssueId, ...] = ()


class OpenWork:
    """``watched``: the repositories of which ecos hears, and in which people can work."""

    def __init__(self, audience: Audience) -> None:
        self.audience, self.state = audience, audience.state
        self.now = audience.now or self.state.recorded_at
        self.seen = {repo for repo in self.state.repositories if audience.may_name(repo)}
        self.watched = {
            repo
            for repo, known in self.state.repositories.items()
            if repo in self.seen and known.installation is not None and not known.snapshot.archived
        }
        self.masters = {one for one in masters(self.state) if one.repo in self.seen}
        self._around: dict[IssueId, Around] = {}
        self._work: dict[IssueId, set[IssueId]] = {}
        self._chains: dict[IssueId, tuple[int, int, IssueId]] = {}
        self._numbered: dict[IssueId, int] = {}
        self._habits: dict[tuple[RepoId, ItemKind], int] | None = None

    def around(self, item: IssueId) -> Around:
        if (known := self._around.get(item)) is not None:
            return known
        state, found = self.state, defaultdict[str, list[IssueId]](list)
        for link in state.links_of.get(item, ()):
            other = state.items.get(other_end(link, item))
            if other is None or other.id.repo not in self.seen:
                continue
            role = _role(link, item, other.state is ItemState.OPEN)
            if role and state.links[link].confirmed:
                found[role].append(other.id)
        known = self._around[item] = Around(**{role: tuple(found[role]) for role in found})
        return known

    def of_master(self, master: IssueId) -> set[IssueId]:
        """Its work as the roll-up counts it, open or not."""
        if master not in self._work:
            self._work[master] = plan_work(master, self.audience)[0]
        return self._work[master]

    def awaited(self, item: IssueId) -> list[IssueId]:
        """Its open blockers and parts, without master issues: each has signals of its own."""
        if item in self.masters:
            return [*filter(self.audience.open, self.of_master(item) - self.masters)]
        around = self.around(item)
        return [one for one in around.blockers + around.parts if one not in self.masters]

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
        """The chain with the most dependencies, then the most items. Links within a circle do not count."""
        chains, tops = self._chains, self.awaited(master)
        for group in components(tops, self.awaited, self._numbered):
            chains.update({item: self._chain(item) for item in group})
        path = sorted(tops, key=lambda one: (chains[one][:2], one))[:1]
        if not path or not chains[path[0]][0]:
            return ()
        while (step := chains[path[-1]][2]) != path[-1]:
            path.append(step)
        return tuple(reversed(path))

    def _chain(self, item: IssueId) -> tuple[int, int, IssueId]:
        """Dependencies and steps of the longest chain below ``item``, both negated, and its first step."""
        chains, blockers = self._chains, {*self.around(item).blockers}
        below = (one for one in self.awaited(item) if one in chains)
        ways = ((chains[one][0] - (one in blockers), chains[one][1] - 1, one) for one in below)
        return min(ways, default=(0, 0, item))

    def since(self, item: IssueId) -> Instant:
        """Since when it has its state, or else its last update."""
        return self.state.since.get(item) or self.state.items[item].updated_at

    def linked(self, source: IssueId, relation: Relation, target: IssueId) -> Instant:
        return self.state.links[Link(source, relation, target)].since

    def ready(self, item: IssueId) -> Instant:
        """Since when an item without blockers can start."""
        return max(map(self.since, (item, *self.around(item).ended)))

    def moved(self, item: IssueId) -> Instant:
        """The last update of it or of a part, or the last sign of life of who claimed it."""
        around, claim = self.around(item), CLAIMS.of(self.state).get(item)
        parts = self.of_master(item) if item in self.masters else around.parts + around.closed_parts
        updated = max(self.state.items[one].updated_at for one in (item, *parts))
        return max(updated, claim.seen) if claim else updated

    def has_worker(self, item: IssueId) -> bool:
        """A pull request has its author."""
        state = self.state
        is_pull = state.items[item].is_open_pull
        return is_pull or item in CLAIMS.of(state) or bool(marked(item, state).marks.assignees)

    def is_finished(self, item: IssueId) -> bool:
        known = self.state.items[item]
        done = ItemState.CLOSED if known.kind is ItemKind.ISSUE else ItemState.MERGED
        return known.state is done and not not_planned(item, self.state)

    def habit(self, item: IssueId) -> int | None:
        """Within how many days its repository closes most items of its kind; ``None`` with too few of them."""
        if self._habits is None:
            took = defaultdict[tuple[RepoId, ItemKind], list[int]](list)
            since, start = self.state.since, self.now - HABIT_DAYS * DAY
            for one in self.state.items.values():
                if one.state is not ItemState.OPEN and (end := since.get(one.id, start)) > start:
                    took[one.id.repo, one.kind].append((end - one.created_at) // DAY + 1)
            self._habits = {
                key: sorted(days)[len(days) * HABIT_SHARE // 100]
                for key, days in took.items()
                if len(days) >= HABIT_ITEMS
            }
        return self._habits.get((item.repo, self.state.items[item].kind))


def prerequisites(
    item: IssueId, audience: Audience, plans: Collection[IssueId]
) -> Iterator[tuple[IssueId, Link]]:
    """Its visible blockers and parts as `ecos ready` counts them, open or not. ``plans`` may coordinate each other."""
    state = audience.state
    for link in state.links_of.get(item, ()):
        if _FROM_WAITER.get(link.relation) is not (link.source == item):
            continue
        other = other_end(link, item)
        if link.relation is Relation.COORDINATES and item in plans and other in plans:
            continue
        if other in state.items and audience.readable(other) and state.links[link].confirmed:
            yield other, link


def _role(link: Link, item: IssueId, is_open: bool) -> str | None:
    """The field of ``Around`` for the other end."""
    if link.relation is Relation.DEPENDS_ON:
        if link.source == item:
            return "blockers" if is_open else "ended"
        return "dependents" if is_open else None
    if is_work(link, item):
        return "parts" if is_open else "closed_parts"
    return "parents" if link.relation is Relation.PART_OF else None


def components(
    starts: Iterable[IssueId], steps: Steps, low: dict[IssueId, int]
) -> Iterator[list[IssueId]]:
    """Tarjan's strongly connected components, each after those that it leads to. Skips and adds to those in ``low``."""
    done = 2**62
    for start in starts:
        if start in low:
            continue
        low[start], stack = 0, [start]
        path = [(start, 0, iter(steps(start)))]
        while path:
            item, place, onward = path[-1]
            for one in onward:
                if one not in low:
                    low[one] = len(stack)
                    path.append((one, len(stack), iter(steps(one))))
                    stack.append(one)
                    break
                low[item] = min(low[item], low[one])
            else:
                path.pop()
                if low[item] < place:
                    low[path[-1][0]] = min(low[path[-1][0]], low[item])
                    continue
                group, stack[place:] = stack[place:], []
                low.update(dict.fromkeys(group, done))
                yield group
