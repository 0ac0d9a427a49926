"""The requests of workers on other machines: the side that sends them, and the side that answers."""

from dataclasses import dataclass
from typing import Any

from bot import __version__
from bot.api.rpc.client import Client
from bot.api.rpc.server import Handler, Right
from bot.errors import UserMistake
from bot.messaging.jobs.board import Board, Claimed, Reported, Take
from bot.messaging.jobs.spread import Taker
from bot.messaging.jobs.worker import WAIT, Assignment, Report
from bot.messaging.jsonrpc import Method, Nothing
from bot.messaging.tokens import check_name
from bot.record.clients import Grant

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
