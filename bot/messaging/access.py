"""Decides which repositories the holder of a token may see now. It asks GitHub for the roles of users."""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Iterable

from bot.basics.errors import Outage, UserMistake
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Instant, Permission, RepoId, UserId, Visibility
from bot.config.values import quote_for_error
from bot.github import reader
from bot.github.port import GitHub
from bot.messaging.label_names import LabelNameCache
from bot.record.clients import ApiTokenGrant
from bot.record.policy import Agent
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import find_agent_by_name, find_agent_repositories, find_consenting_user
from bot.state.model import State
from bot.state.visibility import may_readers_know

ROLE_CACHE_TTL_MS = Duration(60_000)
"""How long GitHub's answer about a role stays in the cache."""
MAX_CONCURRENT_REQUESTS = 12
"""The number of requests for roles that may be sent to GitHub at the same time."""
RETRY_DELAY_MS = Duration(15_000)
"""How long GitHub is not asked for a role again after it gave no answer."""


class _CachedRole(Record):
    """The cached result of asking GitHub for a user's role in one repository."""

    permission: Permission | None
    """The user's permission. If GitHub did not answer, it is the last one known, if any."""
    at: Instant
    """When GitHub was asked."""
    sure: bool = True
    """Whether GitHub answered that request."""


class RepositoryAccess:
    """Determines which repositories a token may see, with a cache of users' roles on GitHub.

    Its methods raise Outage if GitHub cannot say. Then nothing is shown, and nothing is skipped.
    """

    def __init__(
        self, state: Callable[[], State], github: GitHub, now: Callable[[], Instant], cache_ttl: Duration | None = None
    ) -> None:
        self.state = state
        self.github = github
        self.labels = LabelNameCache(state, github, now)
        self._now = now
        self._cache_ttl = cache_ttl or ROLE_CACHE_TTL_MS
        self._request_semaphore = asyncio.Semaphore(MAX_CONCURRENT_REQUESTS)
        self._role_cache: dict[tuple[UserId, RepoId], _CachedRole] = {}
        self._request_locks: defaultdict[tuple[UserId, RepoId], asyncio.Lock] = defaultdict(asyncio.Lock)

    async def filter_visible(self, grant: ApiTokenGrant, repos: Iterable[RepoId]) -> frozenset[RepoId]:
        """Return those of ``repos`` that the holder of ``grant`` may see."""
        if grant.agent:
            roles = await self.fetch_agent_roles(grant, repos)
            return frozenset(repo for repo, role in roles.items() if role is not Permission.NONE)
        return frozenset([repo for repo in repos if await self._can_see(grant, repo)])

    def get_agent_and_user(self, grant: ApiTokenGrant) -> tuple[Agent, Actor | None]:
        """Return the agent that ``grant`` belongs to, and the user that it acts for, if any.

        Raises UserMistake if the agent may do nothing: it is no longer registered, or its user has not
        confirmed it.
        """
        name = grant.name
        state = self.state()
        agent = find_agent_by_name(name, state)
        if agent is None:
            raise UserMistake(f"the agent {name} is not registered any more: see `ecos agent list`")
        user = find_consenting_user(agent, state)
        if agent.user and user is None:
            raise UserMistake(f"{agent.user} has to comment `/ecos agent {name}` on any issue first")
        return agent, user

    async def fetch_agent_roles(self, grant: ApiTokenGrant, repos: Iterable[RepoId]) -> dict[RepoId, Permission]:
        """Return the permission that an agent has in each of ``repos``.

        In its own repositories the agent has its user's role, or triage if it has no user. It may read all
        public repositories.
        """
        (agent, user) = self.get_agent_and_user(grant)
        state = self.state()
        repositories = {repo: repository for repo in repos if (repository := state.repositories.get(repo))}
        repositories = {repo: repository for repo, repository in repositories.items() if not repository.is_out_of_reach}
        if grant.only:  # What the agent reads may end up in a pull request for its issue.
            repositories = {
                repo: repositories[repo] for repo in repositories if may_readers_know(state, repo, grant.only.repo)
            }
        own_repos = [*find_agent_repositories(agent, state).intersection(repositories)]
        roles = dict.fromkeys(own_repos, Permission.TRIAGE)
        if user is not None:
            await asyncio.gather(
                *(self.fetch_role(user, repo) for repo in own_repos if not self._get_cached_role(user, repo))
            )
            roles = {repo: await self.fetch_role(user, repo) for repo in own_repos}
        for repo, repository in repositories.items():
            is_public = repository.snapshot.visibility is Visibility.PUBLIC
            if is_public and roles.get(repo, Permission.NONE) is Permission.NONE:
                roles[repo] = Permission.READ
        return roles

    async def resolve_repository(self, grant: ApiTokenGrant, name: str) -> RepoId:
        """Return the id of the visible repository that is called ``owner/name`` or ``name``.

        Raises UserMistake if there is not exactly one. The error is the same for a hidden and for an unknown
        repository.
        """
        # All are looked at, so that an outage does not show which names exist.
        visible = await self.filter_visible(grant, self.state().repositories)
        folded_name = name.casefold()
        current, former = (
            visible & {repo for repo_name, repo in table.items() if folded_name in (str(repo_name), repo_name.name)}
            for table in (self.state().repos_by_name, self.state().repos_by_former_name)
        )
        matches = current or former
        if len(matches) != 1:
            problem = "several repositories" if matches else "no repository"
            raise UserMistake(f"ecos knows {problem} {quote_for_error(name)}: write OWNER/NAME as on GitHub")
        return min(matches)

    async def fetch_user(self, login: str) -> Actor:
        """Look up the GitHub user with this login. Raises UserMistake if there is none."""
        state = self.state()
        installation = next((candidate for candidate in state.installations if not state.is_suspended(candidate)), None)
        if installation is None:
            raise UserMistake("ecos cannot look up users before the App is installed")
        user = reader.read_user(await self.github.send(reader.build_user_call(installation, login)))
        if user is None:
            raise UserMistake(f"GitHub has no user {quote_for_error(login)}")
        return user

    async def fetch_role(self, user: Actor, repo: RepoId) -> Permission:
        """Return the permission of ``user`` in ``repo``, from the cache or from GitHub.

        Concurrent callers share one request. A repository that was hidden stays hidden during an outage, and
        causes no error.
        """
        key = (user.id, repo)
        cached = self._get_cached_role(user, repo)
        if cached is None:
            async with self._request_locks[key], self._request_semaphore:
                last_permission = self._role_cache[key].permission if key in self._role_cache else None
                cached = self._get_cached_role(user, repo) or await self._request_role(user, repo, last_permission)
                self._role_cache[key] = cached
        if cached.permission is None or not (cached.sure or cached.permission is Permission.NONE):
            raise Outage(f"GitHub does not say at present what {user.login} may see")
        return cached.permission

    def _get_cached_role(self, user: Actor, repo: RepoId) -> _CachedRole | None:
        """Return the cached role of ``user`` in ``repo``, or None if there is none or it has expired."""
        cached = self._role_cache.get((user.id, repo))
        is_fresh = cached and 0 <= self._now() - cached.at < (self._cache_ttl if cached.sure else RETRY_DELAY_MS)
        return cached if is_fresh else None

    async def _can_see(self, grant: ApiTokenGrant, repo: RepoId) -> bool:
        """Return whether the holder of ``grant``, who is not an agent, may see ``repo``."""
        state = self.state()
        repository = state.repositories.get(repo)
        if repository is None or repository.is_out_of_reach:
            return False
        if grant.everything:
            return True
        if grant.repository is not None:
            return may_readers_know(state, repo, grant.repository)
        if repository.snapshot.visibility is Visibility.PUBLIC:
            return True
        return grant.user is not None and await self.fetch_role(grant.user, repo) is not Permission.NONE

    async def _request_role(self, user: Actor, repo: RepoId, last_permission: Permission | None) -> _CachedRole:
        """Ask GitHub for the role of ``user`` in ``repo``, and fall back to ``last_permission`` if it does
        not answer.
        """
        repository = self.state().repositories.get(repo)
        now = self._now()
        if repository is None or repository.installation is None or repository.is_out_of_reach:
            return _CachedRole(Permission.NONE, now)
        call = reader.build_permission_call(repository.installation, repository.snapshot.name, user.login)
        try:
            return _CachedRole(reader.read_permission(await self.github.send(call), user.id), now)
        except reader.NotOffered:  # as in a suspended installation, which must not stop all readers
            return _CachedRole(last_permission or Permission.NONE, now, sure=False)
        except Outage:
            return _CachedRole(last_permission, now, sure=False)
