"""Converts the state into the input of team formation and assignment: workers, tasks and the repository graph."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache
from itertools import groupby

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.claims.barriers import collect_required_skills, collect_roster_skills, find_policy_barrier
from bot.features.agents.claims.offers import ALL_WORK, OFFERS, get_offered_worker
from bot.features.agents.teams.fit import MAX_TASKS
from bot.features.agents.teams.model import AssignableTask, AssignableWorker, Distances
from bot.record.policy import MAX_SKILL_LEVEL, WorkerSkillProfile
from bot.state.feature_tables.agents import build_roster
from bot.state.feature_tables.claims import CLAIMS, MARKS, find_closing_pull
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.state.visibility import may_readers_know
from bot.text.skills import hash_skill
from bot.work.plan import find_remaining_items
from bot.work.ranking import RankedItem, find_open_items, group_by_status
from bot.work.reasons import WorkStatus
from bot.work.status import WorkModel, build_work_for_readers, is_open_issue_in_served_repo


class RosterCandidate(Record):
    """A worker on the roster, with the repositories that it may see and work in."""

    profile: WorkerSkillProfile
    sees: frozenset[RepoId] = frozenset()
    works: frozenset[RepoId] = frozenset()
    released: Collection[IssueId] = ()
    """The issues that the worker has given back."""
    trouble: str | None = None
    """Why the worker may not work anywhere, or None."""


class TeamInput:
    """The ready issues of some plans as tasks, and the roster as workers. Skills are represented by their digests."""

    def __init__(
        self,
        state: State,
        candidates: Sequence[RosterCandidate],
        *plans: IssueId,
        is_stale: Callable[[IssueId], bool] = lambda _: False,
    ) -> None:
        self._state = state
        self.candidates = candidates
        self._get_work_seen_by = cache(lambda sees: WorkModel(state, sees.__contains__))
        self.skill_names = collect_roster_skills(state)
        """The names of the skills that the roster mentions, by their digests."""
        self.items_by_plan = {plan: _list_plan_items(plan, state) for plan in plans}
        items_in_scope = set[IssueId]().union(*self.items_by_plan.values())
        ready = [
            ranked for ranked in _rank_ready_items(state) if ranked.item in items_in_scope and not is_stale(ranked.item)
        ]
        self.left_out_count = len(ready[MAX_TASKS:])
        """How many ready items exceed the limit on tasks, and are left out."""
        self.item_by_task_name = {str(get_issue_ref(state, ranked.item)): ranked.item for ranked in ready[:MAX_TASKS]}
        urgency_groups = groupby(ready[:MAX_TASKS], RankedItem.get_urgency_key)
        ranks = (rank for rank, (_, group) in enumerate(urgency_groups) for _ in group)
        self.tasks = [*map(self._build_task, self.item_by_task_name, ranks, strict=False)]
        self.offers = {item: offer.worker for item, offer in OFFERS.of(state).items() if item in items_in_scope}
        """The existing offers that a new assignment replaces, as the worker's name for each item."""
        self.workers = self.build_workers([item for item in OFFERS.of(state) if item not in items_in_scope])

    def build_workers(self, offered: Collection[IssueId]) -> list[AssignableWorker]:
        """Return the workers with their free capacity. The ``offered`` items count against that capacity."""
        load_by_worker = count_worker_loads(self._state, self.candidates, offered)
        return [_build_worker(candidate, load_by_worker[candidate.profile.name]) for candidate in self.candidates]

    def _build_task(self, name: str, rank: int) -> AssignableTask:
        state = self._state
        item = self.item_by_task_name[name]
        skills = collect_required_skills(item, self.skill_names, state)
        barred = frozenset(
            candidate.profile.name
            for candidate in self.candidates
            if item.repo in candidate.sees
            if item in candidate.released
            or self._get_work_seen_by(candidate.sees).get_status(item) is not WorkStatus.READY
        )
        if find_policy_barrier(item, state):
            barred |= {candidate.profile.name for candidate in self.candidates if candidate.profile.name[0] != "@"}
        return AssignableTask(
            name=name,
            repository=str(item.repo),
            skills=skills,
            rank=rank,
            offered=get_offered_worker(item, state),
            barred=barred,
        )

    def compute_distances(self) -> Distances:
        """Return a distance of 1 for each pair of repositories that have a confirmed link between their items."""
        links = (link for link, record in self._state.links.items() if record.is_confirmed)
        pairs = {(link.source.repo, link.target.repo) for link in links}
        return {(str(source), str(target)): 1 for source, target in pairs if source != target}


def count_worker_loads(
    state: State, candidates: Sequence[RosterCandidate], offered: Collection[IssueId] = ()
) -> Mapping[str, int]:
    """Return how many issues each worker has, in the repositories where that worker may work.

    This counts the claims and assignments that are not in review, and the ``offered`` items.
    """
    repos_by_worker = {candidate.profile.name: candidate.works for candidate in candidates}
    return Counter(
        name for name, item in _list_held_items(state, offered) if item.repo in repos_by_worker.get(name, ())
    )


def list_overbooked_work(state: State) -> list[tuple[str, IssueId]]:
    """Return the work and offers of each worker who has offers beyond its capacity, as pairs of name and item.

    The workers' rights are not checked.
    """
    held_items = _list_held_items(state, OFFERS.of(state))
    load_by_worker = Counter(name for name, _ in held_items)
    capacity = {profile.name.lower(): profile.capacity for profile in build_roster(state).values()}
    workers_with_offers = {offer.worker for offer in OFFERS.of(state).values()}
    overbooked_workers = {name for name in workers_with_offers if load_by_worker[name] > capacity.get(name.lower(), 0)}
    return sorted((name, item) for name, item in held_items if name in overbooked_workers)


def _list_held_items(state: State, offered: Collection[IssueId]) -> list[tuple[str, IssueId]]:
    """Return the worker's name and the item for each claim, assignment and ``offered`` item that is open and
    not in review.
    """
    pairs = {(str(claim.holder), item) for item, claim in CLAIMS.of(state).items() if claim.expires_at}
    pairs |= {
        (f"@{login}", item) for item, item_marks in MARKS.of(state).items() for login in item_marks.manual_assignees
    }
    pairs |= {(OFFERS.of(state)[item].worker, item) for item in offered}
    return [
        (name, item)
        for name, item in pairs
        if is_open_issue_in_served_repo(item, state) and find_closing_pull(item, state) is None
    ]


def _list_plan_items(plan: IssueId, state: State) -> Collection[IssueId]:
    if plan == ALL_WORK:
        return state.items
    return {plan, *find_remaining_items(plan, build_work_for_readers(state, None))}


def _build_worker(candidate: RosterCandidate, load: int) -> AssignableWorker:
    profile = candidate.profile
    skills = {hash_skill(skill): level / MAX_SKILL_LEVEL for skill, level in profile.skills}
    free_capacity = max(0, profile.capacity - load)
    return AssignableWorker(profile.name, skills, free_capacity, frozenset(map(str, candidate.works)), load)


def _rank_ready_items(state: State) -> list[RankedItem]:
    """Return all ready items, the best first. Each is ranked as its readers see it, since they also see its offer."""
    repos_by_view = defaultdict[frozenset[RepoId], set[RepoId]](set)
    for repo in state.repositories:
        repos_by_view[
            frozenset(other_repo for other_repo in state.repositories if may_readers_know(state, other_repo, repo))
        ].add(repo)
    ready_items = list[RankedItem]()
    for visible_repos, repos in repos_by_view.items():
        work = WorkModel(state, visible_repos.__contains__)
        ready_items += group_by_status((item for item in find_open_items(work) if item.repo in repos), work).ready
    return sorted(ready_items, key=RankedItem.get_sort_key)
