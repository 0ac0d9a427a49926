"""Lists the agents and people that work is assigned to, with their rights, and changes their skills for
``ecos team``.
"""

import asyncio
from collections import Counter

from msgspec import field

from bot.api.arguments import NameArguments
from bot.api.caller import Caller, build_caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Permission
from bot.config.profiles import parse_capacity, parse_skills, split_skill_and_level
from bot.config.values import quote_for_error
from bot.features.agents.claims.offers import OFFERS, ProfileSet, StaffingChanged
from bot.features.agents.teams.model import ProfileChange, RosterRow
from bot.features.agents.teams.team_input import RosterCandidate, count_worker_loads
from bot.messaging.access import RepositoryAccess
from bot.messaging.jsonrpc import Nothing
from bot.record.clients import ApiTokenGrant
from bot.record.policy import LOGIN_PATTERN, WorkerSkillProfile
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import PROFILES, build_roster
from bot.state.feature_tables.claims import find_issues_given_back


class WorkerRoster(Record):
    """The agents and people that work can be assigned to, and the handlers that list and change their profiles."""

    calls: Calls
    access: RepositoryAccess
    _users: dict[str, Actor] = field(default_factory=dict)

    async def list_candidates(self) -> list[RosterCandidate]:
        """Return each worker on the roster with the repositories that it may see and work in. Raises Outage."""
        return await asyncio.gather(*map(self._build_candidate, build_roster(self.access.state()).values()))

    async def _build_candidate(self, profile: WorkerSkillProfile) -> RosterCandidate:
        name = profile.name
        state = self.access.state()
        try:
            if not name.startswith("@"):
                agent = await build_caller(ApiTokenGrant(name, agent=True), self.access, self.calls.ports)
                given_back = find_issues_given_back(name, self.access.state())
                return RosterCandidate(profile, agent.sees, agent.works, given_back)
            user = await self._fetch_person(name[1:])
        except UserMistake as mistake:
            return RosterCandidate(profile, trouble=str(mistake))
        repositories = state.repositories.items()
        repos = [repo for repo, repository in repositories if not state.is_inaccessible(repository)]
        roles = await asyncio.gather(*(self.access.fetch_role(user, repo) for repo in repos))
        sees, works = (
            frozenset(repo for repo, role in zip(repos, roles, strict=True) if role.is_at_least(permission))
            for permission in (Permission.READ, Permission.TRIAGE)
        )
        trouble = None if works else "has triage access to no repository"
        return RosterCandidate(replace(profile, name=f"@{user.login}"), sees, works, trouble=trouble)

    async def _fetch_person(self, login: str) -> Actor:
        """Return the GitHub user with ``login``, from a cache if possible. Raises UserMistake if that is not
        a person.
        """
        if login not in self._users and LOGIN_PATTERN.fullmatch(login):
            self._users[login] = await self.access.fetch_user(login)
        if login not in self._users or self._users[login].bot:
            raise UserMistake(f"{quote_for_error(login)} is no person's login; `ecos agent add` adds bots")
        return self._users[login]

    def _parse_worker_name(self, text: str) -> str:
        name = text.strip().lower()
        if not name.startswith("@") and name not in build_roster(self.access.state()):
            raise UserMistake(
                f"there is no agent {quote_for_error(name)}: `ecos agent add` adds one; for a person, write @LOGIN"
            )
        return name

    async def set_profile(self, _: Caller, change: ProfileChange) -> WorkerSkillProfile:
        name = self._parse_worker_name(change.name)
        if name.startswith("@"):
            await self._fetch_person(name[1:])
        old_profile = build_roster(self.access.state()).get(name)
        profile = old_profile or WorkerSkillProfile(name)
        if change.skills is not None:
            profile = replace(profile, skills=parse_skills(map(split_skill_and_level, change.skills)))
        if change.capacity is not None:
            profile = replace(profile, capacity=parse_capacity(change.capacity))
        if profile != old_profile:
            await self.calls.submit_and_await_decision(StaffingChanged(profiles=(ProfileSet(name, profile),)))
        return profile

    async def reset_profile(self, _: Caller, named: NameArguments) -> str:
        """Remove the skills and capacity that were set on the terminal for a worker, and return a message about it."""
        name = named.name.strip().lower()
        if name not in PROFILES.of(self.access.state()):
            raise UserMistake(
                f"nothing was set on the terminal for {quote_for_error(self._parse_worker_name(name))}: "
                "see `ecos team list`"
            )
        await self.calls.submit_and_await_decision(StaffingChanged(profiles=(ProfileSet(name, None),)))
        stays_on_roster = name in build_roster(self.access.state())
        return f"{name} is reset." if stays_on_roster else f"{name} is removed. Their claims stay."

    async def list_rows(self, _: Caller, __: Nothing) -> list[RosterRow]:
        candidates = await self.list_candidates()
        state = self.access.state()
        load_by_worker = count_worker_loads(state, candidates)
        offers = Counter(offer.worker for offer in OFFERS.of(state).values())
        sources = {profile.name: "ecosystem.yml" for profile in state.policy.profiles}
        sources |= dict.fromkeys(PROFILES.of(state), "terminal")
        return [
            {
                "name": (name := candidate.profile.name),
                "skills": dict(candidate.profile.skills),
                "capacity": candidate.profile.capacity,
                "holds": load_by_worker[name],
                "offers": offers[name],
                "repositories": len(candidate.works),
                "source": sources.get(name.lower(), "default"),
                "trouble": candidate.trouble,
            }
            for candidate in candidates
        ]
