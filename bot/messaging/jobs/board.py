"""All queues, as any member of a group sees them: each request is answered by the leader's dispatchers."""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, replace

from bot import __version__
from bot.config.values import quote_for_error
from bot.errors import EcosError, Outage, UserMistake
from bot.messaging.bus.queue import JobRow, JobState
from bot.messaging.group import LOOK, Group
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.spread import Taker
from bot.messaging.jobs.worker import (
    GO_ON,
    PAUSE,
    Assignment,
    Claimed,
    GoOn,
    Report,
    Reported,
    Stage,
)
from bot.messaging.jsonrpc import Nothing

LOCAL = "(ecos serve)"
"""The name of the worker in a bot that runs alone. No token can have it."""


@dataclass(frozen=True, slots=True)
class Take:
    queue: str
    taker: Taker
    wait: float
    version: str


class Board:
    """Its methods raise Outage or UserMistake."""

    def __init__(self, dispatchers: Mapping[str, Dispatcher], group: Group) -> None:
        self.group = group
        self._dispatchers = dispatchers
        self._returning: set[asyncio.Task[None]] = set()
        self.take = group.at_leader("jobs.take", Take, Claimed, self._take)
        self.report = group.at_leader("jobs.report", Reported, GO_ON, self._report)
        self.jobs = group.at_leader("jobs.list", Nothing, list[JobRow], self._jobs)
        self.retry = group.at_leader("jobs.retry", str, Nothing, self._retry)
        self.drop = group.at_leader("jobs.drop", str, Nothing, self._drop)

    async def pass_on(self, asked: Take) -> Claimed:
        """``take`` for a worker that may hang up. The leader would not notice, so its job is given back."""
        if self.group.leads:
            return await self.take(asked)
        taking = asyncio.create_task(self.take(asked))
        try:
            return await asyncio.shield(taking)
        except asyncio.CancelledError:
            returning = asyncio.create_task(self._give_back(asked.queue, taking))
            self._returning.add(returning)
            returning.add_done_callback(self._returning.discard)
            raise

    async def _give_back(self, queue: str, taking: "asyncio.Task[Claimed]") -> None:
        with suppress(EcosError):  # the lease then ends by itself
            if assignment := (await taking).assignment:
                await self.report(Reported(queue, Report(assignment.lease, Stage.STOPPED)))

    async def _take(self, asked: Take) -> Claimed:
        if asked.version != __version__:
            raise UserMistake(f"the bot is ecos {__version__}: install that on the worker, too")
        taker = asked.taker
        view = self.group.view
        if view is not None and taker.member is not None:
            taker = replace(taker, repositories=view.repositories(taker.name))
        return Claimed(await self._dispatchers[asked.queue].claim(taker, asked.wait))

    async def _report(self, sent: Reported) -> GoOn:
        return await self._dispatchers[sent.queue].report(sent.report)

    async def _jobs(self, _: Nothing) -> list[JobRow]:
        return [
            JobRow(
                id=job.id,
                queue=name,
                key=job.key,
                state=job.state,
                attempts=job.attempts,
                worker=job.worker,
                reason=job.reason,
            )
            for name, dispatcher in self._dispatchers.items()
            for job in await dispatcher.jobs()
        ]

    async def _retry(self, job: str) -> Nothing:
        row = await self._find(job)
        if row.state is not JobState.DEAD:
            raise UserMistake(f"job {job} is {row.state}: only dead jobs need a retry")
        await self._dispatchers[row.queue].retry(job)
        return Nothing()

    async def _drop(self, job: str) -> Nothing:
        row = await self._find(job)
        await self._dispatchers[row.queue].drop(job)
        return Nothing()

    async def _find(self, job: str) -> JobRow:
        for row in await self._jobs(Nothing()):
            if row.id == job:
                return row
        raise UserMistake(f"there is no job {quote_for_error(job)}; `ecos jobs` lists them")


@dataclass(frozen=True, slots=True)
class OwnSource:
    """The ``Source`` of the workers in a bot's own process."""

    board: Board
    queue: str

    async def claim(self, worker: str, wait: float) -> Assignment | None:
        view = self.board.group.view
        taker = Taker(worker, remote=False, member=view.peers.me.replica if view else None)
        leader = view and view.leader
        try:
            return (await self.board.take(Take(self.queue, taker, wait, __version__))).assignment
        except (Outage, UserMistake):
            # The dispatcher reports an outage itself. UserMistake: the leader has another version.
            for _ in range(round(PAUSE / LOOK)):
                if view and view.leader != leader:
                    break
                await asyncio.sleep(LOOK)
            return None

    async def report(self, report: Report) -> GoOn:
        return await self.board.report(Reported(self.queue, report))
