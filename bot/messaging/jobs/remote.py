"""The requests of workers on other machines: the side that sends them, and the side that answers."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from bot import __version__
from bot.errors import UserMistake
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.worker import WAIT, Assignment, Report
from bot.messaging.rpc.client import Client
from bot.messaging.rpc.server import Handler, Who
from bot.messaging.rpc.wire import Method, Nothing
from bot.messaging.tokens import Grant, check_name

WORKERS = Who(lambda grant: bool(grant.queues), "a token from `ecos token add NAME --work crews`")


@dataclass(frozen=True, slots=True)
class Claim:
    queue: str
    host: str
    wait: float
    version: str


@dataclass(frozen=True, slots=True)
class Claimed:
    assignment: Assignment | None


@dataclass(frozen=True, slots=True)
class Reported:
    queue: str
    report: Report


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


def handlers(dispatchers: Mapping[str, Dispatcher]) -> tuple[Handler[Any, Any], ...]:
    def dispatcher(grant: Grant, queue: str) -> Dispatcher:
        if queue not in grant.queues:
            raise UserMistake(f"this token is for {' and '.join(grant.queues)} only")
        return dispatchers[queue]

    async def queues(grant: Grant, _: Nothing) -> list[str]:
        return [*grant.queues]

    async def claim(grant: Grant, asked: Claim) -> Claimed:
        if asked.version != __version__:
            raise UserMistake(f"the bot is ecos {__version__}: install that on the worker, too")
        check_name(asked.host)
        worker, wait = f"{grant.name}@{asked.host}", min(WAIT, asked.wait)
        return Claimed(await dispatcher(grant, asked.queue).claim(worker, wait))

    async def report(grant: Grant, sent: Reported) -> bool:
        return await dispatcher(grant, sent.queue).report(sent.report)

    return (
        Handler(QUEUES, queues, WORKERS),
        Handler(CLAIM, claim, WORKERS),
        Handler(REPORT, report, WORKERS),
    )
