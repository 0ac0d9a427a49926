"""What a visitor may see. A repository about which GitHub cannot be asked is hidden."""

import asyncio
from collections import Counter, deque
from functools import partial

from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.page import Parts, Viewer
from bot.dashboard.view import seen_by
from bot.errors import Outage
from bot.github.port import Call, Outcome
from bot.messaging.access import PAUSE, Access
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.reach import list_retention_deadlines
from bot.state.visibility import may_readers_know_if_reachable
from bot.vocabulary import Duration, Instant, IssueId, Permission, RepoId, UserId, Visibility

TRUSTED = Duration(300_000)
"""How long GitHub's answer about a role is used."""
CALLS_AN_HOUR = 2_500
"""Half of an installation's smallest rate limit: visitors must not use up what the bot needs."""


class _Budget:
    """GitHub, for questions about roles. A user gets at most half of the calls that the others have left."""

    def __init__(self, parts: Parts) -> None:
        self._parts = parts
        self._calls: deque[tuple[Instant, str]] = deque()
        self._used = Counter[str]()
        self._refused: dict[str, Instant] = {}

    def limits(self, login: str) -> bool:
        """Whether a call would be refused, or Access still remembers that one was."""
        return self._spent(login) or self._parts.now() - self._refused.get(login, -PAUSE) < PAUSE

    def _spent(self, login: str) -> bool:
        now = self._parts.now()
        group = self._parts.group
        members = group.size if group else 1
        while self._calls and now - self._calls[0][0] >= 3_600_000:
            self._used[self._calls.popleft()[1]] -= 1
        return (len(self._calls) + self._used[login]) * max(members, 1) >= CALLS_AN_HOUR

    async def send(self, call: Call) -> Outcome:
        login = call.path.split("/")[-2]  # …/collaborators/LOGIN/permission
        if self._spent(login):
            self._refused[login] = self._parts.now()
            raise Outage("the dashboard has used its share of GitHub's rate limit")
        self._calls.append((self._parts.now(), login))
        self._used[login] += 1
        return await self._parts.calls.ports.github.send(call)


class Viewers:
    def __init__(self, settings: DashboardSettings, parts: Parts) -> None:
        self._settings = settings
        self._parts = parts
        self._budget = _Budget(parts)
        self._access = Access(lambda: parts.state, self._budget, parts.now, TRUSTED)
        self._saw: set[tuple[UserId, RepoId]] = set()
        self._linked: tuple[object, set[RepoId], list[IssueId]] = None, set(), []
        """The links and the unserved repositories at the last look, and the linked items of these."""

    async def of(self, user: Actor | None) -> tuple[Viewer, bool]:
        """The viewer, and whether their calls are spent or an outage hides a repository that they saw before."""
        parts = self._parts
        everything = self._settings.open is AnonymousAccess.EVERYTHING or user == DASHBOARD_OPERATOR
        answers: dict[RepoId, bool | None] = {}
        if user and not everything:
            private = set(parts.state.repositories) - self._public()
            found = await asyncio.gather(*(self._sees(user, repo) for repo in private))
            answers = dict(zip(private, found, strict=True))
        state = parts.state
        public = self._public()  # they may have changed meanwhile
        reached = (repo for repo, home in state.repositories.items() if not home.is_out_of_reach)
        sees = frozenset(
            repo for repo in reached if everything or repo in public or answers.get(repo)
        )
        if len(sees) < len(state.repositories):
            lost = [
                repo
                for repo in list_retention_deadlines(state)
                if everything
                or any(may_readers_know_if_reachable(state, repo, seen) for seen in sees)
            ]
            state = seen_by(state, sees, self._upstream(state, sees), lost)
            sees = frozenset(state.repositories)
        audience = Audience(state, parts.ledger.text, parts.pages, now=parts.now())
        role = partial(self._role, user)
        incomplete = None in answers.values() or bool(user and self._budget.limits(user.login))
        viewer = Viewer(
            user=user,
            operator=self.is_operator(user),
            sees=sees,
            audience=audience,
            role=role,
            operates=self._operates(user),
        )
        return viewer, incomplete

    def is_operator(self, user: Actor | None) -> bool:
        return self._operates(user) or self._settings.open is AnonymousAccess.EVERYTHING

    def _operates(self, user: Actor | None) -> bool:
        named = user is not None and user.login.casefold() in self._settings.operators
        return named or user == DASHBOARD_OPERATOR

    def _upstream(self, state: State, sees: frozenset[RepoId]) -> set[IssueId]:
        """Those with a link that the viewer sees. The others are public too, but tell what hidden work waits for."""
        unserved = {repo for repo, one in state.repositories.items() if one.installation is None}
        links, repos, items = self._linked
        if unserved != repos or links is not state.links_of:
            items = [one for one in state.links_of if one.repo in unserved] if unserved else []
            self._linked = state.links_of, unserved, items
        return {
            item
            for item in items
            if any({one.source.repo, one.target.repo} <= sees for one in state.links_of[item])
        }

    def _public(self) -> set[RepoId]:
        known = self._parts.state.repositories.items()
        return {repo for repo, one in known if one.snapshot.visibility is Visibility.PUBLIC}

    async def _role(self, user: Actor | None, repo: RepoId) -> Permission:
        if user == DASHBOARD_OPERATOR:
            return Permission.ADMIN
        return await self._access.role(user, repo) if user else Permission.NONE

    async def _sees(self, user: Actor, repo: RepoId) -> bool | None:
        try:
            sees = await self._role(user, repo) is not Permission.NONE
        except Outage:
            return None if (user.id, repo) in self._saw else False
        if sees:
            self._saw.add((user.id, repo))
        return sees
