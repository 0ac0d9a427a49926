"""Forms teams and assigns work for the terminal, and keeps the offers up to date."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from copy import replace
from functools import partial
from hashlib import sha256

from msgspec.structs import asdict

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.staleness import StalenessChecker
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import DAY, Instant, IssueId, IssueRef
from bot.features.agents.claims.offers import (
    ALL_WORK,
    APPLIED_ASSIGNMENTS,
    OFFERS,
    AppliedAssignment,
    AssignmentSet,
    Offer,
    OfferSet,
    StaffingChanged,
    list_ended_offers,
)
from bot.features.agents.teams.fit import MAX_SKILLS
from bot.features.agents.teams.model import AssignmentResult, AssignTasks, FormTeam
from bot.features.agents.teams.planner import TeamPlanner
from bot.features.agents.teams.roster import WorkerRoster
from bot.features.agents.teams.team_input import TeamInput, list_overbooked_work
from bot.github import reader
from bot.messaging.events.formats import format_timestamp
from bot.record import codec
from bot.state.feature_tables.agents import build_roster, find_consenting_user, list_all_agents
from bot.state.model import State
from bot.text.skills import hash_skill, normalize_skill_name
from bot.work.status import build_work_for_readers

OFFER_DURATION = DAY
REPEAT_WINDOW_MS = 60_000
"""The time within which the same request, sent again, writes nothing to the log."""
OFFERS_PER_LOG_ENTRY = 100
"""The maximum number of offers in one entry of the log."""
MAX_SKILL_NAME_LOOKUPS = 10
"""The maximum number of issues that are fetched from GitHub to learn the names of skills that no worker has."""
OFFER_CHECK_INTERVAL_SECONDS = 1
"""The time between two checks of the offers."""
RETRY_DELAY_SECONDS = 30
"""The time to wait after a check of the offers has failed."""


class StaffingService:
    """The service that forms teams, assigns ready issues to workers as offers, and keeps these offers up to date."""

    def __init__(self, roster: WorkerRoster, planner: TeamPlanner) -> None:
        self.roster = roster
        self._planner = planner
        self._access = roster.access
        self._ports = roster.calls.ports
        self._offers_lock = asyncio.Lock()
        self._freshness = roster.calls.replica.freshness
        self._stale_work = StalenessChecker(self._freshness)

    async def run(self, is_leader: Callable[[], bool]) -> None:
        """Keep the offers up to date while this replica leads, until the task is cancelled.

        The loop depends only on the state, so a new leader goes on where the last one stopped.
        """
        while True:
            await asyncio.sleep(OFFER_CHECK_INTERVAL_SECONDS)
            try:
                if is_leader():
                    async with self._offers_lock, asyncio.timeout(4 * RETRY_DELAY_SECONDS):
                        await self.update_offers()
            except (Outage, UserMistake, TimeoutError) as error:
                reason = str(error) or "no answer in time"
                warn = self.roster.calls.replica.contact.warn_of_failure
                warn(f"offers are not up to date: {reason}; tried again in {RETRY_DELAY_SECONDS} s")
                await asyncio.sleep(RETRY_DELAY_SECONDS)

    async def update_offers(self) -> None:
        """End the offers that are over, and assign again if the roster has changed or somebody is overbooked."""
        await self._end_outdated_offers()
        if not (assignments := sorted(APPLIED_ASSIGNMENTS.of(self._access.state()).items())):
            return
        staleness = self._freshness.find_staleness(self._access.state().repositories)
        if staleness and not staleness.is_lasting:
            return
        roster_digest = _hash_roster(self._access.state())
        if any(applied.roster != roster_digest for _, applied in assignments):
            await self._recompute_assignments(
                {plan: replace(applied, roster=roster_digest) for plan, applied in assignments}
            )

    async def _recompute_assignments(self, assignments: Mapping[IssueId, AppliedAssignment]) -> None:
        """Compute ``assignments`` again, and record the offers that change.

        They are computed as one, since they compete for the same capacity. If that is too
        large, they are computed one by one.
        """
        team_input = await self._build_team_input(*assignments)
        newest_applied = max(assignments.values(), key=lambda applied: applied.until)
        skills = {skill for task in team_input.tasks for skill in task.skills}
        if len(assignments) > 1 and (team_input.left_out_count or len(skills) > MAX_SKILLS):
            for plan, applied in assignments.items():
                await self._recompute_assignments({plan: applied})
            return
        assignment = await self._planner.assign_tasks(team_input.workers, team_input.tasks, newest_applied.algorithm)
        await self._record_changes(
            _list_offer_changes(team_input, assignment, assignments),
            *map(AssignmentSet, assignments, assignments.values(), strict=True),
        )

    async def _end_outdated_offers(self) -> None:
        """Remove the offers that have expired or whose item is no longer ready, and the assignments that
        have expired.
        """
        state = self._access.state()
        now = self._ports.now()
        expired_assignments = (
            AssignmentSet(plan, None) for plan, applied in APPLIED_ASSIGNMENTS.of(state).items() if applied.until <= now
        )
        await self._record_changes(
            sorted(list_ended_offers(state, now), key=lambda fact: fact.item), *expired_assignments
        )

    async def _record_changes(self, offers: Sequence[OfferSet], *assignments: AssignmentSet) -> None:
        """Write the changed offers to the log in batches, and then the changed assignments.

        The assignments come last, so that after a crash they still show that the offers must be updated.
        """
        for start in range(0, len(offers), OFFERS_PER_LOG_ENTRY):
            await self.roster.calls.submit_and_await_decision(
                StaffingChanged(tuple(offers[start : start + OFFERS_PER_LOG_ENTRY]))
            )
        if assignments:
            await self.roster.calls.submit_and_await_decision(StaffingChanged(rounds=assignments))

    async def _build_team_input(self, *plans: IssueId) -> TeamInput:
        candidates = await self.roster.list_candidates()
        state = self._access.state()
        is_stale = partial(self._stale_work.is_stale, work=build_work_for_readers(state, None))
        return TeamInput(state, candidates, *plans, is_stale=is_stale)

    async def _find_plan(self, caller: Caller, reference: str | None) -> IssueId:
        """Return the plan that ``reference`` names, or ``ALL_WORK`` if it is None.

        Raises Outage if ecos is still catching up with that work.
        """
        plan = None if reference is None else caller.resolve_item(reference)
        staleness = await self._stale_work.wait_until_fresh(partial(self._stale_work.check_plan, caller, plan))
        if staleness and not staleness.is_lasting:
            raise Outage(f"{staleness.message} Try again in a minute")
        return plan or ALL_WORK

    async def form_team(self, caller: Caller, params: FormTeam) -> JsonObject:
        """Handle ``team.form``: return the best team for the ready issues of a plan, or of all work."""
        plan = await self._find_plan(caller, params.issue)
        team_input = await self._build_team_input(plan)
        workers = team_input.build_workers(offered=())
        team = await self._planner.form_team(workers, team_input.tasks, team_input.compute_distances(), params.wanted)
        skill_names = await self._fetch_skill_names(team_input)
        members = [
            {"name": worker.name, "skills": dict(candidate.profile.skills), "free": worker.capacity}
            for candidate, worker in zip(team_input.candidates, workers, strict=True)
            if worker.name in team.members
        ]
        skills = {
            key: sorted(skill_names[skill] for skill in getattr(team, key))
            for key in ("covered", "uncovered", "missing")
        }
        return _summarise_input(caller, plan, team_input) | asdict(team) | skills | {"members": members}

    async def assign_tasks(self, caller: Caller, params: AssignTasks) -> JsonObject:
        """Handle ``team.assign``: assign the ready issues to workers, and store the result as offers if
        ``apply`` is set.
        """
        plan = await self._find_plan(caller, params.issue)
        async with self._offers_lock:
            if params.apply:
                await self._end_outdated_offers()
            roster_digest = _hash_roster(caller.state)
            until = Instant(self._ports.now() + OFFER_DURATION)
            team_input = await self._build_team_input(plan)
            assignment = await self._planner.assign_tasks(team_input.workers, team_input.tasks, params.algorithm)
            new_applied = AppliedAssignment(params.algorithm, until, roster_digest)
            changes = _list_offer_changes(team_input, assignment, {plan: new_applied})
            renewed = [
                OfferSet(item, Offer(team_input.offers[item], until))
                for item in sorted(team_input.offers.keys() - {change.item for change in changes})
            ]
            last_applied = APPLIED_ASSIGNMENTS.of(caller.state).get(plan)
            is_repeated_request = (
                last_applied
                and last_applied.algorithm is params.algorithm
                and until - last_applied.until < REPEAT_WINDOW_MS
            )
            if params.apply and (changes or not is_repeated_request) and team_input.workers:
                await self._record_changes([*changes, *renewed], AssignmentSet(plan, new_applied))
        skill_names = await self._fetch_skill_names(team_input)
        tasks = {task.name: task for task in team_input.tasks}

        def build_task_row(task: str) -> JsonObject:
            item = team_input.item_by_task_name[task]
            snapshot = caller.state.items.get(item)
            offer = OFFERS.of(caller.state).get(item)
            return {
                "item": task,
                "title": caller.get_stored_text(snapshot.title if snapshot else None),
                "skills": sorted(skill_names[skill] for skill in tasks[task].skills),
                "offered_to": offer and offer.worker,
                "offered_until": offer and format_timestamp(offer.until),
            }

        return _summarise_input(caller, plan, team_input) | {
            "algorithm": assignment.algorithm,
            "trouble": assignment.trouble,
            "assigned": [
                build_task_row(match.task) | {"worker": match.worker, "fit": match.fit} for match in assignment.matches
            ],
            "unassigned": [
                build_task_row(unassigned.task) | {"reason": unassigned.reason} for unassigned in assignment.unassigned
            ],
            "applied": params.apply,
            "new_offers": sum(change.offer is not None for change in changes),
            "withdrawn_offers": sum(change.item in team_input.offers for change in changes),
        }

    async def _fetch_skill_names(self, team_input: TeamInput) -> dict[str, str]:
        """Return the name of each skill by its digest. The names of skills that no worker has must be fetched
        from GitHub.
        """
        item_by_skill = {
            skill: team_input.item_by_task_name[task.name] for task in team_input.tasks for skill in task.skills
        }
        names = {skill: f"(label {skill[:6]})" for skill in item_by_skill}
        for item in sorted({item_by_skill[skill] for skill in item_by_skill.keys() - team_input.skill_names})[
            :MAX_SKILL_NAME_LOOKUPS
        ]:
            repository = self._access.state().repositories.get(item.repo)
            if repository and repository.installation:
                call = reader.build_item_call(repository.installation, IssueRef(repository.snapshot.name, item.number))
                with suppress(Outage):  # the digest stands in for the name
                    issue = reader.read_item(await self._access.github.send(call))
                    names |= {
                        hash_skill(skill_name): skill_name
                        for skill_name in map(normalize_skill_name, issue.labels if issue else ())
                    }
        return names | team_input.skill_names


def _summarise_input(caller: Caller, plan: IssueId, team_input: TeamInput) -> JsonObject:
    """Return the fields that the answers of ``team.form`` and ``team.assign`` share: counts of issues and workers."""
    return {
        "issue": None if plan == ALL_WORK else str(caller.format_item_name(plan)),
        "ready": len(team_input.tasks),
        "left_out": team_input.left_out_count,
        "roster": len(team_input.workers),
        "unavailable": {
            candidate.profile.name: candidate.trouble for candidate in team_input.candidates if candidate.trouble
        },
    }


def _list_offer_changes(
    team_input: TeamInput, assignment: AssignmentResult, assignments: Mapping[IssueId, AppliedAssignment]
) -> list[OfferSet]:
    """Return the facts that turn the existing offers into those of ``assignment``."""

    def find_offer_expiry(item: IssueId) -> Instant:
        return max(applied.until for plan, applied in assignments.items() if item in team_input.items_by_plan[plan])

    worker_by_item = {team_input.item_by_task_name[match.task]: match.worker for match in assignment.matches}
    return [
        OfferSet(item, Offer(worker_by_item[item], find_offer_expiry(item)) if item in worker_by_item else None)
        for item in sorted({*worker_by_item, *team_input.offers})
        if worker_by_item.get(item) != team_input.offers.get(item)
    ]


def _hash_roster(state: State) -> str:
    """Return a digest that changes when the profiles, the agents or the overbooked workers change."""
    agents = [(agent, find_consenting_user(agent, state)) for agent in list_all_agents(state)]
    return sha256(codec.encode_document((build_roster(state), agents, list_overbooked_work(state)))).hexdigest()[:16]
