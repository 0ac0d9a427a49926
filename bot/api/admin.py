"""The requests of the terminal on the bot's machine: tokens, and the jobs in the queues."""

from dataclasses import dataclass
from typing import Any

from bot.api.rpc.server import Handler
from bot.errors import Outage, UserMistake
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.relay import topic_of
from bot.messaging.jobs.board import JobRow
from bot.messaging.jsonrpc import Method, Nothing
from bot.messaging.service import Messaging
from bot.messaging.tokens import OPERATOR, check_name
from bot.record.clients import Grant


@dataclass(frozen=True, slots=True)
class TokenRow:
    """A ``Grant`` with names as people write them."""

    name: str
    everything: bool = False
    user: str | None = None
    repository: str | None = None
    queues: tuple[str, ...] = ()
    stream: bool = False
    agent: bool = False


@dataclass(frozen=True, slots=True)
class Named:
    name: str


ADD_TOKEN = Method("tokens.add", TokenRow, str)
LIST_TOKENS = Method("tokens.list", Nothing, list[TokenRow], repeatable=True)
REVOKE_TOKEN = Method("tokens.revoke", Named, Nothing)
LIST_JOBS = Method("jobs.list", Nothing, list[JobRow], repeatable=True)
RETRY_JOB = Method("jobs.retry", Named, Nothing)
DROP_JOB = Method("jobs.drop", Named, Nothing)


@dataclass(frozen=True, slots=True)
class TerminalRequests:
    messaging: Messaging

    def handlers(self) -> tuple[Handler[Any, Any], ...]:
        return (
            Handler(ADD_TOKEN, self._add),
            Handler(LIST_TOKENS, self._tokens),
            Handler(REVOKE_TOKEN, self._revoke),
            Handler(LIST_JOBS, self._jobs),
            Handler(RETRY_JOB, self._retry),
            Handler(DROP_JOB, self._drop),
        )

    async def _add(self, _: Grant, row: TokenRow) -> str:
        messaging, access = self.messaging, self.messaging.access
        if row.stream and isinstance(messaging.bus, SqliteBus):
            raise UserMistake("--stream needs Redis: set ECOS_REDIS_URL and restart ecos")
        user = await access.user(row.user) if row.user else None
        repo = await access.repository(OPERATOR, row.repository) if row.repository else None
        grant = Grant(row.name, row.everything, user, repo, row.queues, row.stream)
        if grant.stream:
            check_name(grant.name)
            await messaging.unpublish(grant.name)  # an earlier token may have seen more
        return await messaging.tokens.add(grant)

    async def _tokens(self, _: Grant, __: Nothing) -> list[TokenRow]:
        return [self._row(grant) for grant in self.messaging.tokens.grants()]

    def _row(self, grant: Grant) -> TokenRow:
        user, repository = grant.user.login if grant.user else None, None
        if grant.repository is not None:
            known = self.messaging.feed.state().repositories.get(grant.repository)
            repository = str(known.snapshot.name) if known else "(removed)"
        return TokenRow(
            grant.name, grant.everything, user, repository, grant.queues, grant.stream, grant.agent
        )

    async def _revoke(self, _: Grant, named: Named) -> Nothing:
        grant = await self.messaging.tokens.revoke(named.name)
        try:
            if grant.stream:
                await self.messaging.unpublish(grant.name)
        except Outage as outage:
            left = f"the token is revoked, but delete {topic_of(grant)} in Redis yourself"
            raise Outage(f"{left}: {outage}") from outage
        return Nothing()

    async def _jobs(self, _: Grant, nothing: Nothing) -> list[JobRow]:
        return await self.messaging.board.jobs(nothing)

    async def _retry(self, _: Grant, named: Named) -> Nothing:
        return await self.messaging.board.retry(named.name)

    async def _drop(self, _: Grant, named: Named) -> Nothing:
        return await self.messaging.board.drop(named.name)
