"""Which repositories the holder of a token may see now. GitHub is asked for the roles of users."""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Iterable

from bot.config.values import quote_for_error
from bot.errors import Outage, UserMistake
from bot.frozen import dataclass
from bot.github import reader
from bot.github.port import GitHub
from bot.messaging.label_names import LabelNames
from bot.record.clients import Grant
from bot.record.policy import Agent
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import (
    find_agent_by_name,
    find_agent_repositories,
    find_consenting_user,
)
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import Duration, Instant, Permission, RepoId, UserId, Visibility

TRUSTED = Duration(60_000)
"""How long GitHub's answer about a role is used."""
AT_ONCE = 12
"""Requests to GitHub."""
PAUSE = Duration(15_000)
"""How long GitHub is not asked again after it gave none."""


@dataclass(frozen=True, slots=True)
class _Role:
    """Not ``sure``: GitHub did not answer ``at`` this time, and ``permission`` is the last one known, if any."""

    permission: Permission | None
    at: Instant
    sure: bool = True


class Access:
    """Its methods raise Outage if GitHub cannot say: then nothing is shown, and nothing is skipped."""

    def __init__(
        self,
        state: Callable[[], State],
        github: GitHub,
        now: Callable[[], Instant],
        trusted: Duration | None = None,
    ) -> None:
        self.state = state
        self.github = github
        self.labels = LabelNames(state, github, now)
        self._now = now
        self._trusted = trusted or TRUSTED
        self._room = asyncio.Semaphore(AT_ONCE)
        self._roles: dict[tuple[UserId, RepoId], _Role] = {}
        self._asking: defaultdict[tuple[UserId, RepoId], asyncio.Lock] = defaultdict(asyncio.Lock)

    async def visible(self, grant: Grant, repos: Iterable[RepoId]) -> frozenset[RepoId]:
        if grant.agent:
            roles = await self.roles(grant, repos)
            return frozenset(repo for repo, role in roles.items() if role is not Permission.NONE)
        return frozenset([repo for repo in repos if await self._sees(grant, repo)])

    def agent(self, grant: Grant) -> tuple[Agent, Actor | None]:
        """The agent with this token, and its user. Raises UserMistake if it may do nothing."""
        name = grant.name
        state = self.state()
        agent = find_agent_by_name(name, state)
        if agent is None:
            raise UserMistake(f"the agent {name} is not registered any more: see `ecos agent list`")
        user = find_consenting_user(agent, state)
        if agent.user and user is None:
            raise UserMistake(
                f"{agent.user} has to comment `/ecos agent {name}` on any issue first"
            )
        return agent, user

    async def roles(self, grant: Grant, repos: Iterable[RepoId]) -> dict[RepoId, Permission]:
        """An agent's roles: in its own repositories its user's, or triage without one. It reads all public ones."""
        (agent, user) = self.agent(grant)
        state = self.state()
        homes = {repo: home for repo in repos if (home := state.repositories.get(repo))}
        homes = {repo: home for repo, home in homes.items() if not home.is_out_of_reach}
        if grant.only:  # What the agent reads may end up in a pull request for its issue.
            homes = {
                repo: homes[repo]
                for repo in homes
                if may_readers_know(state, repo, grant.only.repo)
            }
        own = [*find_agent_repositories(agent, state).intersection(homes)]
        roles = dict.fromkeys(own, Permission.TRIAGE)
        if user is not None:
            await asyncio.gather(
                *(self.role(user, one) for one in own if not self._known(user, one))
            )
            roles = {repo: await self.role(user, repo) for repo in own}
        for repo, home in homes.items():
            public = home.snapshot.visibility is Visibility.PUBLIC
            if public and roles.get(repo, Permission.NONE) is Permission.NONE:
                roles[repo] = Permission.READ
        return roles

    async def repository(self, grant: Grant, name: str) -> RepoId:
        """The one called ``owner/name`` or ``name``. Raises UserMistake, the same for hidden and unknown ones."""
        # All are looked at, so that an outage does not show which names exist.
        visible = await self.visible(grant, self.state().repositories)
        wanted = name.casefold()
        current, former = (
            visible & {repo for known, repo in table.items() if wanted in (str(known), known.name)}
            for table in (self.state().names, self.state().former)
        )
        found = current or former
        if len(found) != 1:
            what = "several repositories" if found else "no repository"
            raise UserMistake(
                f"ecos knows {what} {quote_for_error(name)}: write OWNER/NAME as on GitHub"
            )
        return min(found)

    async def user(self, login: str) -> Actor:
        """Raises UserMistake if GitHub has none of this name."""
        state = self.state()
        installation = next(
            (one for one in state.installations if not state.is_suspended(one)), None
        )
        if installation is None:
            raise UserMistake("ecos cannot look up users before the App is installed")
        user = reader.read_user(await self.github.send(reader.build_user_call(installation, login)))
        if user is None:
            raise UserMistake(f"GitHub has no user {quote_for_error(login)}")
        return user

    async def role(self, user: Actor, repo: RepoId) -> Permission:
        """Concurrent callers share one request. What was hidden stays so during an outage, and causes no error."""
        key = (user.id, repo)
        known = self._known(user, repo)
        if known is None:
            async with self._asking[key], self._room:
                last = self._roles[key].permission if key in self._roles else None
                known = self._known(user, repo) or await self._ask(user, repo, last)
                self._roles[key] = known
        if known.permission is None or not (known.sure or known.permission is Permission.NONE):
            raise Outage(f"GitHub does not say at present what {user.login} may see")
        return known.permission

    def _known(self, user: Actor, repo: RepoId) -> _Role | None:
        known = self._roles.get((user.id, repo))
        fresh = known and 0 <= self._now() - known.at < (self._trusted if known.sure else PAUSE)
        return known if fresh else None

    async def _sees(self, grant: Grant, repo: RepoId) -> bool:
        state = self.state()
        known = state.repositories.get(repo)
        if known is None or known.is_out_of_reach:
            return False
        if grant.everything:
            return True
        if grant.repository is not None:
            return may_readers_know(state, repo, grant.repository)
        if known.snapshot.visibility is Visibility.PUBLIC:
            return True
        return grant.user is not None and await self.role(grant.user, repo) is not Permission.NONE

    async def _ask(self, user: Actor, repo: RepoId, last: Permission | None) -> _Role:
        known = self.state().repositories.get(repo)
        now = self._now()
        if known is None or known.installation is None or known.is_out_of_reach:
            return _Role(Permission.NONE, now)
        call = reader.build_permission_call(known.installation, known.snapshot.name, user.login)
        try:
            return _Role(reader.read_permission(await self.github.send(call), user.id), now)
        except reader.NotOffered:  # as in a suspended installation, which must not stop all readers
            return _Role(last or Permission.NONE, now, sure=False)
        except Outage:
            return _Role(last, now, sure=False)
