"""Jobs between the bot and its workers, when either of them or the bus fails."""

import asyncio
from collections.abc import AsyncIterator, Callable
from typing import Any

import pytest

from bot.errors import Misconfigured
from bot.messaging.bus.queue import Job, JobState, Queue, QueueLimits
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.group import Group
from bot.messaging.jobs.board import Board, OwnSource
from bot.messaging.jobs.dispatcher import Dispatcher
from bot.messaging.jobs.spread import Taker
from bot.messaging.jobs.worker import Assignment, Perform, Progress, Report, Stage, Worker
from bot.vocabulary import Duration, Instant

pytestmark = pytest.mark.anyio

TERMS = QueueLimits(lease=Duration(40), attempts=2, pause=Duration(0))


class Desk:
    """A dispatcher with one job and a clock that the test sets."""

    def __init__(self) -> None:
        self.bus, self.now = SqliteBus(), 0
        self.taken: list[Any] = []
        self.tasks: list[asyncio.Task[None]] = []
        self.start()

    def start(self) -> None:
        self.dispatcher = Dispatcher(
            Queue(self.bus, "q", lambda: Instant(self.now), TERMS), Group()
        )
        self.done = asyncio.create_task(self.dispatcher.do(Job("a", "key"), self))
        self.tasks.append(self.done)

    async def input(self, *, remote: bool) -> Any:
        return [*self.taken]

    def waits(self) -> None:
        pass

    def take(self, output: Any) -> None:
        if output == "nonsense":
            raise ValueError("nonsense")
        self.taken.append(output)

    def work(self, perform: Perform) -> "asyncio.Task[None]":
        source = OwnSource(Board({"q": self.dispatcher}, Group()), "q")
        self.tasks.append(asyncio.create_task(Worker("w", source, perform).run()))
        return self.tasks[-1]

    async def claim(self) -> Assignment:
        assignment = await self.dispatcher.claim(Taker("w"), 3_600)
        assert assignment is not None
        return assignment

    async def job(self, wanted: Callable[[Job], bool]) -> Job:
        while not (found := [*filter(wanted, await self.dispatcher.jobs())]):  # noqa: ASYNC110
            await asyncio.sleep(0.001)
        return found[0]


@pytest.fixture
async def desk() -> AsyncIterator[Desk]:
    desk = Desk()
    yield desk
    for task in desk.tasks:
        task.cancel()
    await asyncio.wait(desk.tasks)
    await desk.bus.close()


async def endless(*_: object) -> None:
    await asyncio.Event().wait()


async def test_the_next_worker_goes_on_where_a_silent_one_stopped(desk: Desk) -> None:
    first = await desk.claim()
    assert await desk.dispatcher.report(Report(first.lease, output="half"))
    desk.now += TERMS.lease
    second = await desk.claim()
    await desk.dispatcher.report(Report(first.lease, Stage.DONE, "late"))
    for _ in range(2):
        await desk.dispatcher.report(Report(second.lease, Stage.DONE, "rest"))
    await desk.done

    assert (second.input, desk.taken) == (["half"], ["half", "rest"])
    assert await desk.dispatcher.jobs() == []


async def test_a_long_job_keeps_its_lease_and_is_given_back_at_a_stop(desk: Desk) -> None:
    worker = desk.work(endless)
    for _ in range(5):
        job = await desk.job(lambda job: job.until == desk.now + TERMS.lease)
        desk.now += TERMS.lease - 1
    assert job.attempts == 1
    worker.cancel()
    await asyncio.wait({worker})

    assert await desk.dispatcher.jobs() == [Job("a", "key")]


async def test_a_dead_letter_outlives_the_bot_until_it_is_retried(desk: Desk) -> None:
    async def wrong(*_: object) -> str:
        return "nonsense"

    worker = desk.work(wrong)
    dead = await desk.job(lambda job: job.state is JobState.DEAD)
    assert (dead.attempts, dead.reason) == (2, "the worker's result is not valid: nonsense")
    worker.cancel()
    desk.start()
    assert await desk.dispatcher.claim(Taker("w"), 0.01) is None
    await desk.dispatcher.retry("a")

    assert (await desk.claim()).job == "a"


async def test_the_reason_of_a_crash_quotes_nobody(desk: Desk) -> None:
    async def crash(*_: object) -> None:
        raise KeyError("what somebody wrote")

    desk.work(crash)
    assert (await desk.job(lambda job: job.state is JobState.DEAD)).reason == "KeyError"
    await desk.dispatcher.drop("a")
    await desk.done
    assert (desk.taken, await desk.dispatcher.jobs()) == ([], [])


@pytest.mark.parametrize("loss", ["bot", "bus"])
async def test_a_job_comes_back_without_waiting_for_its_lease(desk: Desk, loss: str) -> None:
    first = await desk.claim()
    if loss == "bot":
        desk.start()
    else:
        await desk.bus.close()

    assert (await desk.claim()).job == "a"
    assert not await desk.dispatcher.report(Report(first.lease))


async def test_work_that_nobody_waits_for_is_stopped(desk: Desk) -> None:
    started, stopped = asyncio.Event(), asyncio.Event()

    async def perform(*_: object) -> None:
        started.set()
        try:
            await endless()
        finally:
            stopped.set()

    desk.work(perform)
    await started.wait()
    desk.done.cancel()
    await stopped.wait()

    assert await desk.dispatcher.jobs() == []


async def test_a_worker_with_wrong_settings_ends_and_costs_no_attempt(desk: Desk) -> None:
    async def unfit(*_: object) -> None:
        raise Misconfigured("no price")

    with pytest.raises(Misconfigured):
        await desk.work(unfit)
    assert await desk.dispatcher.jobs() == [Job("a", "key")]


@pytest.mark.parametrize("kept", [True, False])
async def test_a_worker_waits_until_its_progress_is_kept(
    desk: Desk, kept: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    """If that takes long, it repeats its report. If that fails, it does not go on."""
    monkeypatch.setattr("bot.messaging.jobs.dispatcher.REPORTS", 1)
    monkeypatch.setattr("bot.messaging.jobs.worker.PAUSE", 0)
    keeping: asyncio.Future[None] = asyncio.get_running_loop().create_future()
    reports: asyncio.Queue[Any] = asyncio.Queue()
    went_on, ended = list[bool](), asyncio.Event()

    def take(output: Any) -> asyncio.Future[None]:
        reports.put_nowait(output)
        return keeping

    monkeypatch.setattr(desk, "take", take)

    async def perform(_: Any, progress: Progress) -> None:
        try:
            await progress("cost")
            went_on.append(keeping.done())
        finally:
            ended.set()

    desk.work(perform)
    assert [await reports.get(), await reports.get()] == ["cost", "cost"]
    if kept:
        keeping.set_result(None)
    else:
        keeping.cancel()
    await ended.wait()

    assert went_on == ([True] if kept else [])
