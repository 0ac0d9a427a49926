"""The requests of the terminal on the bot's machine: tokens, and the jobs in the queues."""

import asyncio
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from bot import __version__
from bot.api.rpc.client import Client
from bot.api.rpc.server import Handler, Right
from bot.errors import BrokenInvariant, Outage, UserMistake
from bot.github.registration import ask, may_ask
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.events.relay import topic_of
from bot.messaging.jobs.board import Board, Claimed, JobRow, Reported, Take
from bot.messaging.jobs.spread import Taker
from bot.messaging.jobs.worker import WAIT, Assignment, Report
from bot.messaging.jsonrpc import Method, Nothing
from bot.messaging.service import Messaging
from bot.messaging.tokens import OPERATOR, check_name
from bot.orchestrator.inputs.quoted_input import with_typed
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record import codec
from bot.record.clients import Grant
from bot.record.inbound import OperatorSpoke
from bot.record.leaving import ThreadLeft
from bot.record.payload import Erased, ParkedChoice, Received, Unparked
from bot.replica import Replica
from bot.system.tasks import wait_for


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


# Carries out what the terminal sends to `/operator`.

ANSWER_TIMEOUT = 30.0
"""Seconds that the terminal waits for its answer."""


@dataclass(frozen=True, slots=True)
class OperatorActs:
    """``report``: what only the running process knows."""

    replica: Replica
    ports: Ports
    pages: str
    report: Callable[[], Mapping[str, Any]]

    async def speak(self, act: Mapping[str, Any]) -> Mapping[str, Any]:
        """Carry out one request of the terminal: a command, a question, a parked cause, an erasure, or leaving."""
        operator = str(act.get("operator", ""))
        match act:
            case {"words": [*words]} if all(isinstance(word, str) for word in words):
                return await self._command(operator, tuple(words))
            case {"ask": str(path), "installation": int() | None as installation} if may_ask(path):
                return {
                    "at": (self.ports.machine or self.ports.now)(),
                    **await ask(self.ports.github, path, installation),
                }
            case {"report": True}:
                return self.report()
            case {"unpark": str(cause), "verdict": "retry" | "drop" as verdict}:
                await self._unpark(cause, ParkedChoice(verdict), operator)
                return {"text": f"{cause}: {verdict}", "done": True}
            case {"erase": [*texts], "why": str(why)} if all(
                isinstance(text, str) for text in texts
            ):
                erased = Erased(tuple(texts), f"{operator}: {why}")
                await self.ports.log.append([codec.encode(erased, f"terminal:{uuid.uuid4()}")])
                return {"done": True}
            case {"leave": str(thread)}:
                left = codec.encode(Received(_left(thread)), f"terminal:{uuid.uuid4()}")
                await self.ports.log.append([left])
                return {"done": True}
            case {"group": _}:
                raise UserMistake("this ecos runs alone: `ecos group init` makes a group")
            case _:
                raise UserMistake(
                    "an act has words, a path, a cause and a verdict, or texts to erase"
                )

    async def _command(self, operator: str, words: tuple[str, ...]) -> Mapping[str, Any]:
        cause = f"terminal:{uuid.uuid4()}"
        answer = asyncio.create_task(self.replica.shell.answer(cause))
        proposal = codec.encode(Received(OperatorSpoke(operator, words)), cause)
        try:
            await self.ports.log.append([proposal])
            messages = await wait_for(answer, ANSWER_TIMEOUT)
        except TimeoutError:
            raise Outage(f"not decided yet; later, `ecos why {cause}` tells more") from None
        finally:
            answer.cancel()
        audience = Audience(
            self.replica.state, with_typed(words, self.ports.history.text), self.pages
        )
        done = not any(message.failed for message in messages)
        return {"text": replies.reply(messages, audience), "done": done}

    async def _unpark(self, cause: str, verdict: ParkedChoice, operator: str) -> None:
        waiting = self.replica.state.waiting.get(cause)
        if waiting is None or waiting.parked is None:
            raise UserMistake(f"{cause} is not parked; `ecos parked` lists those that are")
        await self.ports.log.append([codec.encode(Unparked(cause, verdict, operator), cause)])


def _left(thread: str) -> ThreadLeft:
    try:
        return codec.load(ThreadLeft, thread.encode())
    except BrokenInvariant as error:
        raise UserMistake(f"leave needs an item, its replies and its reactions: {error}") from None


# The requests of workers on other machines: the side that sends them, and the side that answers.

WORKERS = Right(lambda grant: bool(grant.queues), "a token from `ecos token add NAME --work crews`")


@dataclass(frozen=True, slots=True)
class Claim:
    queue: str
    host: str
    wait: float
    version: str


QUEUES = Method("worker.queues", Nothing, list[str], repeatable=True)
CLAIM = Method("worker.claim", Claim, Claimed)
REPORT = Method("worker.report", Reported, bool, repeatable=True)


@dataclass(frozen=True, slots=True)
class RemoteSource:
    client: Client
    queue: str

    async def claim(self, worker: str, wait: float) -> Assignment | None:
        asked = Claim(self.queue, worker, min(wait, self.client.seconds / 2), __version__)
        return (await self.client.call(CLAIM, asked)).assignment

    async def report(self, report: Report) -> bool:
        return await self.client.call(REPORT, Reported(self.queue, report))


def handlers(board: Board) -> tuple[Handler[Any, Any], ...]:
    def check(grant: Grant, queue: str) -> None:
        if queue not in grant.queues:
            raise UserMistake(f"this token is for {' and '.join(grant.queues)} only")

    async def queues(grant: Grant, _: Nothing) -> list[str]:
        return [*grant.queues]

    async def claim(grant: Grant, asked: Claim) -> Claimed:
        check(grant, asked.queue)
        check_name(asked.host)
        taker, wait = Taker(f"{grant.name}@{asked.host}"), min(WAIT, asked.wait)
        return await board.pass_on(Take(asked.queue, taker, wait, asked.version))

    async def report(grant: Grant, sent: Reported) -> bool:
        check(grant, sent.queue)
        return await board.report(sent)

    return (
        Handler(QUEUES, queues, WORKERS),
        Handler(CLAIM, claim, WORKERS),
        Handler(REPORT, report, WORKERS),
    )
