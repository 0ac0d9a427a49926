"""Decides which repositories a visitor may see. A repository about which GitHub cannot be asked is hidden."""

import asyncio
from collections import Counter, deque
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, Permission, RepoId, UserId, Visibility
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.recent_views import RecentViews
from bot.dashboard.visible_state import filter_visible_state
from bot.github.port import Call, Outcome
from bot.messaging.access import RETRY_DELAY_MS, RepositoryAccess
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.reachability import list_retention_deadlines
from bot.state.visibility import may_readers_know_if_reachable

ROLE_CACHE_DURATION = Duration(300_000)
"""How long GitHub's answer about a role is used."""
MAX_CALLS_PER_HOUR = 2_500
"""The most questions about roles per hour: half of an installation's smallest rate limit.

Visitors must not use up what the bot needs.
"""


class _RoleCallBudget:
    """Sends questions about roles to GitHub within an hourly budget.

    A user gets at most half of the calls that the other users have left over.
    """

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._calls: deque[tuple[Instant, str]] = deque()
        self._calls_by_login = Counter[str]()
        self._refused_at: dict[str, Instant] = {}

    def is_limited(self, login: str) -> bool:
        """Tell whether a call for ``login`` would be refused, or ``RepositoryAccess`` still remembers that one was."""
        return (
            self._is_exhausted(login)
            or self._parts.now() - self._refused_at.get(login, -RETRY_DELAY_MS) < RETRY_DELAY_MS
        )

    def _is_exhausted(self, login: str) -> bool:
        now = self._parts.now()
        group = self._parts.group
        members = group.member_count if group else 1
        while self._calls and now - self._calls[0][0] >= 3_600_000:
            self._calls_by_login[self._calls.popleft()[1]] -= 1
        return (len(self._calls) + self._calls_by_login[login]) * max(members, 1) >= MAX_CALLS_PER_HOUR

    async def send(self, call: Call) -> Outcome:
        login = call.path.split("/")[-2]  # …/collaborators/LOGIN/permission
        if self._is_exhausted(login):
            self._refused_at[login] = self._parts.now()
            raise Outage("the dashboard has used its share of GitHub's rate limit")
        self._calls.append((self._parts.now(), login))
        self._calls_by_login[login] += 1
        return await self._parts.calls.ports.github.send(call)


class ViewerFactory:
    """Builds the ``Viewer`` for each visitor, asking GitHub which private repositories they may read."""

    def __init__(self, settings: DashboardSettings, parts: BotParts) -> None:
        self._settings = settings
        self._parts = parts
        self._budget = _RoleCallBudget(parts)
        self._access = RepositoryAccess(lambda: parts.state, self._budget, parts.now, ROLE_CACHE_DURATION)
        self._previously_visible: set[tuple[UserId, RepoId]] = set()
        self._upstream_cache: tuple[object, set[RepoId], list[IssueId]] = None, set(), []
        """The link table and the unserved repositories at the last lookup, and the linked items of those
        repositories.
        """

    async def build_viewer(self, user: Actor | None) -> tuple[Viewer, bool]:
        """Return the viewer for ``user``, and whether their view may be incomplete.

        It may be incomplete if their calls to GitHub are used up, or an outage hides a repository that they
        saw before.
        """
        parts = self._parts
        sees_everything = self._settings.open is AnonymousAccess.EVERYTHING or user == DASHBOARD_OPERATOR
        answers: dict[RepoId, bool | None] = {}
        if user and not sees_everything:
            private = set(parts.state.repositories) - self._list_public_repositories()
            results = await asyncio.gather(*(self._can_read_repository(user, repo) for repo in private))
            answers = dict(zip(private, results, strict=True))
        incomplete = None in answers.values() or bool(user and self._budget.is_limited(user.login))
        if sees_everything:
            return self.build_viewer_with_access(None, user), incomplete
        readable = frozenset(repo for repo, can_read in answers.items() if can_read)
        has_hidden_repositories = user is None or len(readable) < len(answers)
        if has_hidden_repositories and not incomplete:
            parts.get_shared(RecentViews).note_visit(readable)
        return self.build_viewer_with_access(readable, user), incomplete

    def build_viewer_with_access(self, readable: frozenset[RepoId] | None, user: Actor | None = None) -> Viewer:
        """Return a viewer who sees the public repositories and ``readable``, or all for None. It checks no rights."""
        parts = self._parts
        state = parts.state
        sees_everything = readable is None
        allowed = self._list_public_repositories().union(readable or ())
        reachable = (repo for repo, repository in state.repositories.items() if not repository.is_out_of_reach)
        sees = frozenset(repo for repo in reachable if sees_everything or repo in allowed)
        if len(sees) < len(state.repositories):
            out_of_reach = [
                repo
                for repo in list_retention_deadlines(state)
                if sees_everything
                or any(may_readers_know_if_reachable(state, repo, visible_repo) for visible_repo in sees)
            ]
            state = filter_visible_state(state, sees, self._find_visible_upstream_items(state, sees), out_of_reach)
            sees = frozenset(state.repositories)
        audience = Audience(state, parts.ledger.get_text, parts.pages, now=parts.now())
        role = partial(self._fetch_role, user)
        return Viewer(
            user=user,
            operator=self.is_operator(user),
            sees=sees,
            audience=audience,
            role=role,
            live=parts.collect_live_facts(),
            operates=self._may_act_as_operator(user),
        )

    def is_operator(self, user: Actor | None) -> bool:
        """Tell whether ``user`` may see the pages for operators. On a dashboard that shows everything,
        everybody may.
        """
        return self._may_act_as_operator(user) or self._settings.open is AnonymousAccess.EVERYTHING

    def _may_act_as_operator(self, user: Actor | None) -> bool:
        is_listed = user is not None and user.login.casefold() in self._settings.operators
        return is_listed or user == DASHBOARD_OPERATOR

    def _find_visible_upstream_items(self, state: State, sees: frozenset[RepoId]) -> set[IssueId]:
        """Return the upstream items that have a link which the viewer can see.

        The other upstream items are public too, but would reveal what hidden work waits for.
        """
        unserved = {repo for repo, repository in state.repositories.items() if repository.installation is None}
        links, repos, items = self._upstream_cache
        if unserved != repos or links is not state.links_of:
            items = [item for item in state.links_of if item.repo in unserved] if unserved else []
            self._upstream_cache = state.links_of, unserved, items
        return {
            item for item in items if any({link.source.repo, link.target.repo} <= sees for link in state.links_of[item])
        }

    def _list_public_repositories(self) -> set[RepoId]:
        repositories = self._parts.state.repositories.items()
        return {repo for repo, repository in repositories if repository.snapshot.visibility is Visibility.PUBLIC}

    async def _fetch_role(self, user: Actor | None, repo: RepoId) -> Permission:
        if user == DASHBOARD_OPERATOR:
            return Permission.ADMIN
        return await self._access.fetch_role(user, repo) if user else Permission.NONE

    async def _can_read_repository(self, user: Actor, repo: RepoId) -> bool | None:
        """Tell whether ``user`` may read ``repo``. During an outage, return None if they could before, and
        else False.
        """
        try:
            can_read = await self._fetch_role(user, repo) is not Permission.NONE
        except Outage:
            return None if (user.id, repo) in self._previously_visible else False
        if can_read:
            self._previously_visible.add((user.id, repo))
        return can_read
