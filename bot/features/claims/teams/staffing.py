"""Forms teams and assigns work for the terminal, and keeps the offers up to date."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, replace
from functools import partial
from hashlib import sha256

from bot.api.arguments import JsonObject
from bot.api.caller import Caller
from bot.api.staleness import StaleWork
from bot.errors import Outage, UserMistake
from bot.features.claims.teams.fit import MOST_SKILLS
from bot.features.claims.teams.model import Assignment, AssignTasks, FormTeam
from bot.features.claims.teams.offers import (
    ALL_WORK,
    OFFERS,
    ROUNDS,
    Offer,
    OfferSet,
    Round,
    RoundSet,
    StaffingChanged,
    ended,
)
from bot.features.claims.teams.planner import Planner
from bot.features.claims.teams.roster import Roster
from bot.features.claims.teams.team_input import TeamInput, overbooked
from bot.github import reader
from bot.messaging.events.formats import timestamp
from bot.record import codec
from bot.state.feature_tables.agents import build_roster, find_consenting_user, list_all_agents
from bot.state.model import State
from bot.text.skills import digest, skill_in
from bot.vocabulary import DAY, Instant, IssueId, IssueRef
from bot.work.status import build_work_for_readers

DURATION = DAY
FRESH = 60_000
"""Milliseconds in which the same request, sent again, writes nothing."""
CHUNK = 100
"""Offers in one entry of the log."""
NAMED = 10
"""So many skills that nobody has are looked up on GitHub."""
LOOK = 1
PAUSE = 30
"""Seconds between two looks at the offers, and after one that failed."""


class Staffing:
    def __init__(self, roster: Roster, planner: Planner) -> None:
        self.roster = roster
        self._planner = planner
        self._access = roster.access
        self._ports = roster.calls.ports
        self._offering = asyncio.Lock()
        self._freshness = roster.calls.replica.freshness
        self._stale = StaleWork(self._freshness)

    async def run(self, leading: Callable[[], bool]) -> None:
        """Until it is cancelled. It looks only at the state, so a new leader goes on where the last one stopped."""
        while True:
            await asyncio.sleep(LOOK)
            try:
                if leading():
                    async with self._offering, asyncio.timeout(4 * PAUSE):
                        await self.follow()
            except (Outage, UserMistake, TimeoutError) as error:
                why = str(error) or "no answer in time"
                warn = self.roster.calls.replica.contact.warn_of_failure
                warn(f"offers are not up to date: {why}; tried again in {PAUSE} s")
                await asyncio.sleep(PAUSE)

    async def follow(self) -> None:
        """End the offers that are over, and assign again if the roster has changed or somebody is overbooked."""
        await self._end()
        if not (rounds := sorted(ROUNDS.of(self._access.state()).items())):
            return
        staleness = self._freshness.find_staleness(self._access.state().repositories)
        if staleness and not staleness.is_lasting:
            return
        roster = _roster_digest(self._access.state())
        if any(one.roster != roster for _, one in rounds):
            await self._repeat({plan: replace(one, roster=roster) for plan, one in rounds})

    async def _repeat(self, rounds: Mapping[IssueId, Round]) -> None:
        """As one assignment, since they compete for the same capacity; one by one if that is too large."""
        given = await self._input(*rounds)
        newest = max(rounds.values(), key=lambda one: one.until)
        skills = {skill for one in given.tasks for skill in one.skills}
        if len(rounds) > 1 and (given.left_out or len(skills) > MOST_SKILLS):
            for plan, one in rounds.items():
                await self._repeat({plan: one})
            return
        found = await self._planner.assign(given.workers, given.tasks, newest.algorithm)
        await self._record(_changes(given, found, rounds), *map(RoundSet, rounds, rounds.values()))

    async def _end(self) -> None:
        state = self._access.state()
        now = self._ports.now()
        over = (RoundSet(plan, None) for plan, one in ROUNDS.of(state).items() if one.until <= now)
        await self._record(sorted(ended(state, now), key=lambda one: one.item), *over)

    async def _record(self, offers: Sequence[OfferSet], *rounds: RoundSet) -> None:
        """The rounds come last, so that after a crash they still show that offers have to follow."""
        for at in range(0, len(offers), CHUNK):
            await self.roster.calls.decide(StaffingChanged(tuple(offers[at : at + CHUNK])))
        if rounds:
            await self.roster.calls.decide(StaffingChanged(rounds=rounds))

    async def _input(self, *plans: IssueId) -> TeamInput:
        candidates = await self.roster.candidates()
        state = self._access.state()
        is_stale = partial(self._stale.is_stale, work=build_work_for_readers(state, None))
        return TeamInput(state, candidates, *plans, is_stale=is_stale)

    async def _find_plan(self, caller: Caller, words: str | None) -> IssueId:
        """Find the plan that is asked for. Raises Outage if ecos is still catching up with its work."""
        plan = None if words is None else caller.item(words)
        staleness = await self._stale.wait(partial(self._stale.check_plan, caller, plan))
        if staleness and not staleness.is_lasting:
            raise Outage(f"{staleness.message} Try again in a minute")
        return plan or ALL_WORK

    async def form(self, caller: Caller, asked: FormTeam) -> JsonObject:
        plan = await self._find_plan(caller, asked.issue)
        given = await self._input(plan)
        workers = given.workers_with(offered=())
        team = await self._planner.form_team(workers, given.tasks, given.distances(), asked.wanted)
        names = await self._names(given)
        members = [
            {"name": worker.name, "skills": dict(one.profile.skills), "free": worker.capacity}
            for one, worker in zip(given.candidates, workers, strict=True)
            if worker.name in team.members
        ]
        skills = {
            key: sorted(names[one] for one in getattr(team, key))
            for key in ("covered", "uncovered", "missing")
        }
        return _about(caller, plan, given) | asdict(team) | skills | {"members": members}

    async def assign(self, caller: Caller, asked: AssignTasks) -> JsonObject:
        plan = await self._find_plan(caller, asked.issue)
        async with self._offering:
            if asked.apply:
                await self._end()
            roster = _roster_digest(caller.state)
            until = Instant(self._ports.now() + DURATION)
            given = await self._input(plan)
            found = await self._planner.assign(given.workers, given.tasks, asked.algorithm)
            this = Round(asked.algorithm, until, roster)
            changes = _changes(given, found, {plan: this})
            renewed = [
                OfferSet(item, Offer(given.offers[item], until))
                for item in sorted(given.offers.keys() - {one.item for one in changes})
            ]
            last = ROUNDS.of(caller.state).get(plan)
            fresh = last and last.algorithm is asked.algorithm and until - last.until < FRESH
            if asked.apply and (changes or not fresh) and given.workers:
                await self._record([*changes, *renewed], RoundSet(plan, this))
        names = await self._names(given)
        tasks = {one.name: one for one in given.tasks}

        def row(task: str) -> JsonObject:
            item = given.items[task]
            known = caller.state.items.get(item)
            offer = OFFERS.of(caller.state).get(item)
            return {
                "item": task,
                "title": caller.words(known.title if known else None),
                "skills": sorted(names[one] for one in tasks[task].skills),
                "offered_to": offer and offer.worker,
                "offered_until": offer and timestamp(offer.until),
            }

        return _about(caller, plan, given) | {
            "algorithm": found.algorithm,
            "trouble": found.trouble,
            "assigned": [
                row(one.task) | {"worker": one.worker, "fit": one.fit} for one in found.matches
            ],
            "unassigned": [row(one.task) | {"reason": one.reason} for one in found.unassigned],
            "applied": asked.apply,
            "new_offers": sum(one.offer is not None for one in changes),
            "withdrawn_offers": sum(one.item in given.offers for one in changes),
        }

    async def _names(self, given: TeamInput) -> dict[str, str]:
        """The skills by their digests. Only GitHub has the names of those that nobody has."""
        needed = {skill: given.items[one.name] for one in given.tasks for skill in one.skills}
        names = {skill: f"(label {skill[:6]})" for skill in needed}
        for item in sorted({needed[one] for one in needed.keys() - given.names})[:NAMED]:
            home = self._access.state().repositories.get(item.repo)
            if home and home.installation:
                call = reader.item_call(
                    home.installation, IssueRef(home.snapshot.name, item.number)
                )
                with suppress(Outage):  # the digest stands in for the name
                    read = reader.read_item(await self._access.github.send(call))
                    names |= {
                        digest(one): one for one in map(skill_in, read.labels if read else ())
                    }
        return names | given.names


def _about(caller: Caller, plan: IssueId, given: TeamInput) -> JsonObject:
    return {
        "issue": None if plan == ALL_WORK else str(caller.name(plan)),
        "ready": len(given.tasks),
        "left_out": given.left_out,
        "roster": len(given.workers),
        "unavailable": {one.profile.name: one.trouble for one in given.candidates if one.trouble},
    }


def _changes(
    given: TeamInput, found: Assignment, rounds: Mapping[IssueId, Round]
) -> list[OfferSet]:
    def until(item: IssueId) -> Instant:
        return max(one.until for plan, one in rounds.items() if item in given.scopes[plan])

    wanted = {given.items[one.task]: one.worker for one in found.matches}
    return [
        OfferSet(item, Offer(wanted[item], until(item)) if item in wanted else None)
        for item in sorted({*wanted, *given.offers})
        if wanted.get(item) != given.offers.get(item)
    ]


def _roster_digest(state: State) -> str:
    agents = [(one, find_consenting_user(one, state)) for one in list_all_agents(state)]
    return sha256(codec.dump((build_roster(state), agents, overbooked(state)))).hexdigest()[:16]
