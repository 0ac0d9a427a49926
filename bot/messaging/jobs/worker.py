"""Takes one job after another and shows signs of life while it works. The same code runs in the bot and elsewhere."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any, Protocol, cast

from bot.errors import EcosError, Misconfigured, Outage, UserMistake
from bot.system.notifier import Notifier
from bot.vocabulary import Duration

SLOTS = 2
"""Jobs of one queue that a process runs at once."""
WAIT = 3.0
"""Seconds that one request for a job waits."""
PAUSE = 1.0
"""Seconds before the next try after an outage."""


@dataclass(frozen=True, slots=True)
class Assignment:
    """The worker reports at least once in each ``interval``."""

    job: str
    lease: str
    interval: Duration
    input: Any


class Stage(StrEnum):
    WORKING = "working"
    DONE = "done"
    FAILED = "failed"
    STOPPED = "stopped"


@dataclass(frozen=True, slots=True)
class Report:
    """``output``: all that was found so far, so that a report may be lost or repeated."""

    lease: str
    stage: Stage = Stage.WORKING
    output: Any = None
    reason: str = ""


@dataclass(frozen=True, slots=True)
class Claimed:
    assignment: Assignment | None


@dataclass(frozen=True, slots=True)
class Reported:
    queue: str
    report: Report


GoOn = bool | str
"""The answer to a report. A text means yes, and answers a question in the report's output."""
GO_ON = cast("type[ReportReply]", GoOn)
"""The same, for where a class is expected."""


class Source(Protocol):
    """Leads to a ``Dispatcher``, here or on another machine."""

    def claim(self, worker: str, wait: float) -> Awaitable[Assignment | None]: ...

    def report(self, report: Report) -> Awaitable[GoOn]: ...


Progress = Callable[[Any], Awaitable[str | None]]
"""Reports the output so far. Await its result to wait until the bot has kept that, or for its answer."""
Perform = Callable[[Any, Progress], Coroutine[Any, Any, Any]]
"""Gets the input, and returns the whole output."""


@dataclass(slots=True)
class Worker:
    """``tell`` gets a line for each job and each outage."""

    name: str
    source: Source
    perform: Perform
    tell: Callable[[str], None] = lambda _: None
    fault: str | None = None

    async def run(self) -> None:
        """Until it is cancelled; its job is then given back. Raises Misconfigured for wrong settings."""
        while True:
            try:
                assignment = await self.source.claim(self.name, WAIT)
            except Outage as outage:
                await pause(outage, self.tell)
                continue
            self.fault = None
            if assignment is not None:
                self.tell(f"job {assignment.job}: started")
                outcome = await self._work(assignment)
                self.tell(f"job {assignment.job}: {outcome}")

    async def _work(self, assignment: Assignment) -> str:
        report = Report(assignment.lease)
        news = Notifier()
        unheard: list[asyncio.Future[str | None]] = []

        def update(**changes: Any) -> Awaitable[str | None]:
            nonlocal report
            report = replace(report, **changes)
            news.notify_all()
            unheard.append(asyncio.get_running_loop().create_future())
            return unheard[-1]

        task = asyncio.create_task(self._perform(assignment, update))
        seen = news.notification_count
        try:
            while True:
                await news.wait(seen, assignment.interval / 1000)
                sent = report
                rung = news.notification_count
                count = len(unheard)
                try:
                    if not (answer := await self.source.report(sent)):
                        taken = sent.stage is Stage.WORKING
                        return "taken back" if taken else f"{sent.stage} {sent.reason}".strip()
                    seen = rung
                    _heard(unheard, count, answer)
                except Outage as outage:
                    await pause(outage, self.tell)
                except UserMistake as refused:
                    if sent.output is None:
                        raise
                    update(stage=Stage.FAILED, output=None, reason=str(refused))
        except asyncio.CancelledError:
            with suppress(EcosError):  # the lease then ends by itself
                await self.source.report(replace(report, stage=Stage.STOPPED))
            raise
        finally:
            task.cancel()
            await asyncio.wait({task})
            if not task.cancelled():
                task.result()

    async def _perform(
        self, assignment: Assignment, update: Callable[..., Awaitable[str | None]]
    ) -> None:
        try:
            output = await self.perform(assignment.input, lambda part: update(output=part))
        except Misconfigured:  # not the fault of the job
            update(stage=Stage.STOPPED)
            raise
        except Exception as error:  # noqa: BLE001 one job must not end the worker; the queue keeps the reason
            reason = str(error) if isinstance(error, EcosError) else type(error).__name__
            update(stage=Stage.FAILED, reason=reason)
        else:
            update(stage=Stage.DONE, output=output)


def _heard(updates: list["asyncio.Future[str | None]"], count: int, answer: GoOn) -> None:
    """The first ``count`` of them have reached the bot."""
    for update in updates[:count]:
        if not update.cancelled():
            update.set_result(answer if isinstance(answer, str) else None)
    del updates[:count]


async def pause(outage: Outage, tell: Callable[[str], None]) -> None:
    tell(f"{outage} (trying again until it works)")
    await asyncio.sleep(PAUSE)
