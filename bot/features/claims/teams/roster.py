"""The agents and people that work is assigned to, with their rights; and ``ecos team``, which changes their skills."""

import asyncio
from collections import Counter
from collections.abc import Callable, Collection
from dataclasses import dataclass, field

from bot.api.arguments import Named
from bot.api.caller import Caller, caller_of
from bot.api.calls import Calls
from bot.config.profiles import capacity_of, skills_of, with_level
from bot.config.values import quoted
from bot.errors import UserMistake
from bot.features.claims.teams.model import ProfileChange, RosterRow
from bot.features.claims.teams.offers import OFFERS, ProfileSet, StaffingChanged
from bot.features.claims.teams.team_input import Candidate, loads
from bot.frozen import replace
from bot.messaging.access import Access
from bot.messaging.jsonrpc import Nothing
from bot.record.clients import Grant
from bot.record.policy import LOGIN_PATTERN, Profile
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import PROFILES, build_roster
from bot.vocabulary import IssueId, Permission


@dataclass(frozen=True, slots=True)
class Roster:
    calls: Calls
    access: Access
    released: Callable[[str], Collection[IssueId]]
    _users: dict[str, Actor] = field(default_factory=dict)

    async def candidates(self) -> list[Candidate]:
        """Raises Outage."""
        return await asyncio.gather(
            *map(self._candidate, build_roster(self.access.state()).values())
        )

    async def _candidate(self, profile: Profile) -> Candidate:
        name = profile.name
        state = self.access.state()
        try:
            if not name.startswith("@"):
                agent = await caller_of(Grant(name, agent=True), self.access, self.calls.ports)
                return Candidate(profile, agent.sees, agent.works, {*self.released(name)})
            user = await self._user(name[1:])
        except UserMistake as mistake:
            return Candidate(profile, trouble=str(mistake))
        homes = state.repositories.items()
        repos = [repo for repo, one in homes if not state.is_inaccessible(one)]
        roles = await asyncio.gather(*(self.access.role(user, repo) for repo in repos))
        sees, works = (
            frozenset(
                repo for repo, role in zip(repos, roles, strict=True) if role.is_at_least(needed)
            )
            for needed in (Permission.READ, Permission.TRIAGE)
        )
        trouble = None if works else "has triage rights in no repository"
        return Candidate(replace(profile, name=f"@{user.login}"), sees, works, trouble=trouble)

    async def _user(self, login: str) -> Actor:
        if login not in self._users and LOGIN_PATTERN.fullmatch(login):
            self._users[login] = await self.access.user(login)
        if login not in self._users or self._users[login].bot:
            raise UserMistake(f"{quoted(login)} is no person's login; `ecos agent add` adds bots")
        return self._users[login]

    def _name(self, words: str) -> str:
        name = words.strip().lower()
        if not name.startswith("@") and name not in build_roster(self.access.state()):
            raise UserMistake(
                f"there is no agent {quoted(name)}: `ecos agent add` adds one; for a person, write @LOGIN"
            )
        return name

    async def set(self, _: Caller, change: ProfileChange) -> Profile:
        name = self._name(change.name)
        if name.startswith("@"):
            await self._user(name[1:])
        known = build_roster(self.access.state()).get(name)
        profile = known or Profile(name)
        if change.skills is not None:
            profile = replace(profile, skills=skills_of(map(with_level, change.skills)))
        if change.capacity is not None:
            profile = replace(profile, capacity=capacity_of(change.capacity))
        if profile != known:
            await self.calls.decide(StaffingChanged(profiles=(ProfileSet(name, profile),)))
        return profile

    async def reset(self, _: Caller, named: Named) -> str:
        name = named.name.strip().lower()
        if name not in PROFILES.of(self.access.state()):
            raise UserMistake(
                f"nothing was set on the terminal for {quoted(self._name(name))}: see `ecos team list`"
            )
        await self.calls.decide(StaffingChanged(profiles=(ProfileSet(name, None),)))
        stays = name in build_roster(self.access.state())
        return f"{name} is reset." if stays else f"{name} is removed. Their claims stay."

    async def rows(self, _: Caller, __: Nothing) -> list[RosterRow]:
        candidates = await self.candidates()
        state = self.access.state()
        held = loads(state, candidates)
        offers = Counter(one.worker for one in OFFERS.of(state).values())
        sources = {one.name: "ecosystem.yml" for one in state.policy.profiles}
        sources |= dict.fromkeys(PROFILES.of(state), "terminal")
        return [
            {
                "name": (name := one.profile.name),
                "skills": dict(one.profile.skills),
                "capacity": one.profile.capacity,
                "holds": held[name],
                "offers": offers[name],
                "repositories": len(one.works),
                "source": sources.get(name.lower(), "default"),
                "trouble": one.trouble,
            }
            for one in candidates
        ]
