"""Answers the queries about open work that the awareness rules need beyond the work model.

They concern times, chains of dependencies, and how long items usually take.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property

from bot.basics.record import Record
from bot.basics.vocabulary import DAY, Instant, IssueId, ItemKind, ItemState, RepoId
from bot.features.agents.runs.faults import FaultOccurrence, find_runner_faults
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.state.cycles import find_strongly_connected_components
from bot.state.feature_tables.activity import FREEING_TIMES, get_last_activity_time
from bot.state.feature_tables.claims import CLAIMS, get_stored_marks
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.model import State
from bot.work.endings import is_done
from bot.work.plan import compute_progress

CLOSING_HISTORY_DAYS = 365
"""The usual time to close an item is computed from the items that were closed in this many past days."""
MIN_CLOSED_ITEMS = 10
"""With fewer closed items than this, a repository has no usual time to close one."""
CLOSING_TIME_PERCENTILE = 85
UsualClosingDays = Mapping[tuple[RepoId, ItemKind], int]
"""The days within which most items are closed, by repository and kind of item."""


class RelatedItems(Record):
    """The items that are directly related to one item, by the kind of relation."""

    blockers: tuple[IssueId, ...] = ()
    dependents: tuple[IssueId, ...] = ()
    """The open items that wait for the item."""
    ended: tuple[IssueId, ...] = ()
    """The item's dependencies that are done."""
    parts: tuple[IssueId, ...] = ()
    """The item's open parts, including what implements or closes it."""
    closed_parts: tuple[IssueId, ...] = ()
    parents: tuple[IssueId, ...] = ()
    """The items that the item is part of, whether they are open or not."""


class OpenWork:
    """A view of the open work that one audience can see, with cached queries for the awareness rules."""

    def __init__(self, audience: Audience, usual_closing_days: UsualClosingDays | None = None) -> None:
        self.audience = audience
        self.state = audience.state
        self.model = audience.work
        self.now = audience.now or self.state.recorded_at
        self.visible_repositories = {repo for repo in self.state.repositories if audience.can_name_repo(repo)}
        """The repositories that may be named to the audience."""
        self.watched_repositories = {
            repo
            for repo, repository in self.state.repositories.items()
            if repo in self.visible_repositories
            and repository.installation is not None
            and not repository.snapshot.archived
        }
        """The visible repositories that send webhooks to ecos, and in which people can work."""
        self.masters = self.model.masters
        self._neighbors_cache: dict[IssueId, RelatedItems] = {}
        self._plan_items_cache: dict[IssueId, set[IssueId]] = {}
        self._longest_chains: dict[IssueId, tuple[int, int, IssueId]] = {}
        self._component_search_numbers: dict[IssueId, int] = {}
        """The state of the search for cycles, which is kept so that no item is visited twice."""
        self._usual_closing_days = usual_closing_days

    @cached_property
    def runner_faults(self) -> dict[IssueId, FaultOccurrence]:
        """The runners' current faults, by the item at which each is reported."""
        return find_runner_faults(self.model, self.visible_repositories & self.watched_repositories, self.now)

    def get_neighbors(self, item: IssueId) -> RelatedItems:
        if (neighbors := self._neighbors_cache.get(item)) is None:
            model = self.model
            known_items = self.state.items
            closers = [*filter(known_items.__contains__, model.get_neighbours(item).closing_or_implementing_items)]
            all_parts = (part for part in (*model.find_child_work_items(item), *closers) if part in known_items)
            dependencies = (dependency.item for dependency in model.find_direct_dependencies(item))
            neighbors = self._neighbors_cache[item] = RelatedItems(
                blockers=tuple(blocker.item for blocker in model.find_blockers(item)),
                dependents=tuple(model.list_items_blocked_by(item)),
                ended=tuple(dependency for dependency in dependencies if is_done(dependency, self.state)),
                parts=(*model.find_open_child_work_items(item), *filter(model.is_open, closers)),
                closed_parts=tuple(part for part in all_parts if not model.is_open(part)),
                parents=tuple(filter(known_items.__contains__, model.find_parents(item))),
            )
        return neighbors

    def get_plan_items(self, master: IssueId) -> set[IssueId]:
        """Return the items that the roll-up counts as the work of ``master``, whether they are open or not."""
        if master not in self._plan_items_cache:
            self._plan_items_cache[master] = compute_progress(master, self.model).items
        return self._plan_items_cache[master]

    def list_awaited(self, item: IssueId) -> list[IssueId]:
        """List the open blockers and parts of ``item``, without master issues, which have signals of their own."""
        neighbors = self.get_neighbors(item)
        open_items = dict.fromkeys(filter(self.model.is_open, neighbors.blockers + neighbors.parts))
        return [open_item for open_item in open_items if open_item not in self.masters]

    def collect_with_awaited(self, plans: Iterable[IssueId]) -> set[IssueId]:
        """Return ``plans`` together with all items that they wait for, directly or indirectly."""
        collected = {*plans}
        pending = [*collected]
        while pending:
            newly_found = {*self.list_awaited(pending.pop())} - collected
            collected |= newly_found
            pending += newly_found
        return collected

    def find_critical_path(self, master: IssueId) -> tuple[IssueId, ...]:
        """Return the longest chain of open work below ``master``, earliest item first; empty if it has no dependency.

        The chain with the most dependencies wins, and then the one with the most items. Links within a cycle
        do not count.
        """
        chains = self._longest_chains
        top_items = self.list_awaited(master)
        for group in find_strongly_connected_components(top_items, self.list_awaited, self._component_search_numbers):
            chains.update({item: self._measure_longest_chain(item) for item in group})
        path = sorted(top_items, key=lambda top_item: (chains[top_item][:2], top_item))[:1]
        if not path or not chains[path[0]][0]:
            return ()
        while (step := chains[path[-1]][2]) != path[-1]:
            path.append(step)
        return tuple(reversed(path))

    def _measure_longest_chain(self, item: IssueId) -> tuple[int, int, IssueId]:
        """Measure the longest chain of open work below ``item``.

        Return its number of dependencies and its number of steps, both negated so that the longest sorts
        first, and its first step.
        """
        chains = self._longest_chains
        blockers = {*self.get_neighbors(item).blockers}
        next_items = (next_item for next_item in self.list_awaited(item) if next_item in chains)
        candidates = (
            (chains[next_item][0] - (next_item in blockers), chains[next_item][1] - 1, next_item)
            for next_item in next_items
        )
        return min(candidates, default=(0, 0, item))

    def get_state_since(self, item: IssueId) -> Instant:
        """Return the time since which ``item`` has had its current state, or its last update if that is not known."""
        return self.state.in_state_since.get(item) or self.state.items[item].updated_at

    def find_waiting_link(self, item: IssueId, awaited: IssueId) -> Link:
        """Return the link because of which ``item`` waits, or waited, for ``awaited``."""
        model = self.model
        dependencies = (*model.find_blockers(item), *model.find_direct_dependencies(item))
        links = {dependency.item: dependency.link for dependency in reversed(dependencies)}
        part_links = {**model.get_neighbours(item).closing_or_implementing_items, **model.find_child_work_items(item)}
        matching_links = (part_links[part] for part in model.list_item_and_duplicates(awaited) if part in part_links)
        return links.get(awaited) or next(matching_links)

    def get_linked_since(self, item: IssueId, awaited: IssueId) -> Instant:
        """Return the time since which the link has existed that makes ``item`` wait for ``awaited``."""
        return self.state.links[self.find_waiting_link(item, awaited)].began_at

    def get_ready_since(self, item: IssueId) -> Instant:
        """Return the time since which ``item``, which must have no blockers, has been ready to start."""
        dependencies = self.model.find_own_and_inherited_dependencies(item)
        ended = [dependency.item for dependency in dependencies if is_done(dependency.item, self.state)]
        ended += self.get_neighbors(item).closed_parts
        return max([self.get_free_since(item), *map(self.get_state_since, ended)])

    def get_free_since(self, item: IssueId) -> Instant:
        """Return when ``item`` was opened, or last lost a worker, a hold or the link to a blocker."""
        questions = QUESTIONS.of(self.state).get(item, ())
        answer_times = [question.answer.at for question in questions if question.answer]
        freed_at = FREEING_TIMES.of(self.state).get(item, Instant(0))
        return max(self.get_state_since(item), freed_at, *answer_times)

    def get_last_activity(self, item: IssueId) -> Instant:
        """Return the time of the last update of ``item`` or of a part, or of the last sign of life of its
        claim's holder.
        """
        neighbors = self.get_neighbors(item)
        claim = CLAIMS.of(self.state).get(item)
        parts = self.get_plan_items(item) if item in self.masters else neighbors.parts + neighbors.closed_parts
        last_update = max(get_last_activity_time(self.state.items[member], self.state) for member in (item, *parts))
        return max(last_update, claim.seen) if claim else last_update

    def has_worker(self, item: IssueId) -> bool:
        """Return whether ``item`` is claimed or assigned. The author of an open pull request counts as its worker."""
        state = self.state
        is_pull = state.items[item].is_open_pull
        return is_pull or item in CLAIMS.of(state) or bool(get_stored_marks(item, state).marks.assignees)

    def get_usual_closing_days(self, item: IssueId) -> int | None:
        """Return the days within which the repository of ``item`` closes most items of its kind.

        The result is ``None`` if the repository has closed too few of them.
        """
        if self._usual_closing_days is None:
            self._usual_closing_days = compute_usual_closing_days(self.state, self.now)
        return self._usual_closing_days.get((item.repo, self.state.items[item].kind))


def compute_usual_closing_days(state: State, now: Instant) -> UsualClosingDays:
    """Compute the days within which most items are closed, for each repository and kind of item.

    This reads all items. Each figure depends only on the items of its own repository.
    """
    days_to_close = defaultdict[tuple[RepoId, ItemKind], list[int]](list)
    since = state.in_state_since
    window_start = now - CLOSING_HISTORY_DAYS * DAY
    for item in state.items.values():
        if item.state is not ItemState.OPEN and (closed_at := since.get(item.id, window_start)) > window_start:
            days_to_close[item.id.repo, item.kind].append((closed_at - item.created_at) // DAY + 1)
    return {
        key: sorted(days)[len(days) * CLOSING_TIME_PERCENTILE // 100]
        for key, days in days_to_close.items()
        if len(days) >= MIN_CLOSED_ITEMS
    }
