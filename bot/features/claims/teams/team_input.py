"""Turns the state into what ``bot/features/claims/teams`` computes with: workers, tasks and the graph of
repositories."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import groupby

from bot.features.claims.barriers import policy_barrier, required_skills, skill_names
from bot.features.claims.teams.fit import MOST_TASKS
from bot.features.claims.teams.model import Distances, Task, Worker
from bot.features.claims.teams.offers import ALL_WORK, OFFERS, offered_to
from bot.record.policy import MAX_SKILL_LEVEL, Profile
from bot.state.feature_tables.agents import build_roster
from bot.state.feature_tables.claims import CLAIMS, MARKS, find_closing_pull
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know
from bot.text.skills import digest
from bot.vocabulary import IssueId, RepoId
from bot.work.order import RankedItem, find_open_items, group_by_status
from bot.work.plan import find_remaining_items
from bot.work.reasons import Status
from bot.work.status import Work, build_work_for_readers, is_workable


@dataclass(frozen=True, slots=True)
class Candidate:
    """``released``: what it gave back. ``trouble``: why it may work nowhere."""

    profile: Profile
    sees: frozenset[RepoId] = frozenset()
    works: frozenset[RepoId] = frozenset()
    released: Collection[IssueId] = ()
    trouble: str | None = None


class TeamInput:
    """The ready work for ``plans``. Skills are digests; ``names`` has those that the roster names.

    ``offers``: those that an assignment replaces. ``left_out``: how many ready items are beyond the limit.
    """

    def __init__(
        self,
        state: State,
        candidates: Sequence[Candidate],
        *plans: IssueId,
        is_stale: Callable[[IssueId], bool] = lambda _: False,
    ) -> None:
        self._state = state
        self.candidates = candidates
        self._seen_by = cache(lambda sees: Work(state, sees.__contains__))
        self.names = skill_names(state)
        self.scopes = {plan: _scope(plan, state) for plan in plans}
        within = set[IssueId]().union(*self.scopes.values())
        ready = [one for one in _ready(state) if one.item in within and not is_stale(one.item)]
        self.left_out = len(ready[MOST_TASKS:])
        self.items = {str(get_issue_ref(state, one.item)): one.item for one in ready[:MOST_TASKS]}
        equals = groupby(ready[:MOST_TASKS], RankedItem.get_urgency_key)
        ranks = (rank for rank, (_, group) in enumerate(equals) for _ in group)
        self.tasks = [*map(self._task, self.items, ranks)]
        self.offers = {item: one.worker for item, one in OFFERS.of(state).items() if item in within}
        self.workers = self.workers_with([one for one in OFFERS.of(state) if one not in within])

    def workers_with(self, offered: Collection[IssueId]) -> list[Worker]:
        """The ``offered`` items count against capacity."""
        busy = loads(self._state, self.candidates, offered)
        return [_worker(one, busy[one.profile.name]) for one in self.candidates]

    def _task(self, name: str, rank: int) -> Task:
        state = self._state
        item = self.items[name]
        skills = required_skills(item, self.names, state)
        barred = frozenset(
            one.profile.name
            for one in self.candidates
            if item.repo in one.sees
            if item in one.released or self._seen_by(one.sees).get_status(item) is not Status.READY
        )
        if policy_barrier(item, state):
            barred |= {one.profile.name for one in self.candidates if one.profile.name[0] != "@"}
        return Task(
            name=name,
            repository=str(item.repo),
            skills=skills,
            rank=rank,
            offered=offered_to(item, state),
            barred=barred,
        )

    def distances(self) -> Distances:
        """Repositories with a confirmed link between their items are neighbours."""
        links = (link for link, record in self._state.links.items() if record.is_confirmed)
        pairs = {(link.source.repo, link.target.repo) for link in links}
        return {(str(one), str(other)): 1 for one, other in pairs if one != other}


def loads(
    state: State, candidates: Sequence[Candidate], offered: Collection[IssueId] = ()
) -> Mapping[str, int]:
    """Claims and assignments that are not in review, and the ``offered`` items, where each may work."""
    works = {one.profile.name: one.works for one in candidates}
    return Counter(name for name, item in _held(state, offered) if item.repo in works.get(name, ()))


def overbooked(state: State) -> list[tuple[str, IssueId]]:
    """The work and offers of those who have offers beyond their capacity. Rights are not checked."""
    held = _held(state, OFFERS.of(state))
    busy = Counter(name for name, _ in held)
    capacity = {one.name.lower(): one.capacity for one in build_roster(state).values()}
    offered = {one.worker for one in OFFERS.of(state).values()}
    full = {name for name in offered if busy[name] > capacity.get(name.lower(), 0)}
    return sorted((name, item) for name, item in held if name in full)


def _held(state: State, offered: Collection[IssueId]) -> list[tuple[str, IssueId]]:
    held = {
        (str(claim.holder), item) for item, claim in CLAIMS.of(state).items() if claim.expires_at
    }
    held |= {
        (f"@{login}", item)
        for item, one in MARKS.of(state).items()
        for login in one.manual_assignees
    }
    held |= {(OFFERS.of(state)[item].worker, item) for item in offered}
    return [
        (name, item)
        for name, item in held
        if is_workable(item, state) and find_closing_pull(item, state) is None
    ]


def _scope(plan: IssueId, state: State) -> Collection[IssueId]:
    if plan == ALL_WORK:
        return state.items
    return {plan, *find_remaining_items(plan, build_work_for_readers(state, None))}


def _worker(candidate: Candidate, load: int) -> Worker:
    profile = candidate.profile
    skills = {digest(skill): level / MAX_SKILL_LEVEL for skill, level in profile.skills}
    free = max(0, profile.capacity - load)
    return Worker(profile.name, skills, free, frozenset(map(str, candidate.works)), load)


def _ready(state: State) -> list[RankedItem]:
    """The best first. Each is ranked as its readers see it, since they see its offer."""
    views = defaultdict[frozenset[RepoId], set[RepoId]](set)
    for repo in state.repositories:
        views[
            frozenset(one for one in state.repositories if may_readers_know(state, one, repo))
        ].add(repo)
    found = list[RankedItem]()
    for seen, repos in views.items():
        work = Work(state, seen.__contains__)
        found += group_by_status(
            (one for one in find_open_items(work) if one.repo in repos), work
        ).ready
    return sorted(found, key=RankedItem.get_sort_key)
