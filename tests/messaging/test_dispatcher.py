"""Tests how jobs pass between the bot and its workers when the bot, a worker or the bus fails."""

import asyncio
from collections.abc import AsyncIterator, Callable
from typing import Any

import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Duration, Instant
from bot.messaging.bus.queue import JobQueue, JobState, QueuedJob, QueueLimits
from bot.messaging.bus.sqlite import SqliteBus
from bot.messaging.group import ReplicaGroup
from bot.messaging.jobs.board import InProcessJobSource, JobBoard
from bot.messaging.jobs.dispatcher import JobDispatcher
from bot.messaging.jobs.worker import JobAssignment, JobPerformer, JobStage, JobWorker, ProgressCallback, Report
from bot.messaging.jobs.worker_choice import WorkerInfo

pytestmark = pytest.mark.anyio

TERMS = QueueLimits(lease=Duration(40), attempts=2, pause=Duration(0))


class QueueHarness:
    """A dispatcher with one job and a clock that the test sets."""

    def __init__(self) -> None:
        self.bus, self.now = SqliteBus(), 0
        self.taken: list[Any] = []
        self.tasks: list[asyncio.Task[None]] = []
        self.start()

    def start(self) -> None:
        self.dispatcher = JobDispatcher(JobQueue(self.bus, "q", lambda: Instant(self.now), TERMS), ReplicaGroup())
        self.done = asyncio.create_task(self.dispatcher.submit_and_wait(QueuedJob("a", "key"), self))
        self.tasks.append(self.done)

    async def build_input(self, *, remote: bool) -> Any:
        return [*self.taken]

    def on_unassigned(self) -> None:
        pass

    def accept_output(self, output: Any) -> None:
        if output == "nonsense":
            raise ValueError("nonsense")
        self.taken.append(output)

    def work(self, perform: JobPerformer) -> asyncio.Task[None]:
        source = InProcessJobSource(JobBoard({"q": self.dispatcher}, ReplicaGroup()), "q")
        self.tasks.append(asyncio.create_task(JobWorker("w", source, perform).run()))
        return self.tasks[-1]

    async def claim(self) -> JobAssignment:
        assignment = await self.dispatcher.claim(WorkerInfo("w"), 3_600)
        assert assignment is not None
        return assignment

    async def job(self, wanted: Callable[[QueuedJob], bool]) -> QueuedJob:
        while not (found := [*filter(wanted, await self.dispatcher.list_jobs())]):  # noqa: ASYNC110
            await asyncio.sleep(0.001)
        return found[0]


@pytest.fixture
async def harness() -> AsyncIterator[QueueHarness]:
    harness = QueueHarness()
    yield harness
    for task in harness.tasks:
        task.cancel()
    await asyncio.wait(harness.tasks)
    await harness.bus.close()


async def endless(*_: object) -> None:
    await asyncio.Event().wait()


async def test_next_worker_resumes_from_reported_progress_after_a_lease_expires(harness: QueueHarness) -> None:
    first = await harness.claim()
    assert await harness.dispatcher.handle_report(Report(first.lease, output="half"))
    harness.now += TERMS.lease
    second = await harness.claim()
    await harness.dispatcher.handle_report(Report(first.lease, JobStage.DONE, "late"))
    for _ in range(2):
        await harness.dispatcher.handle_report(Report(second.lease, JobStage.DONE, "rest"))
    await harness.done

    assert (second.input, harness.taken) == (["half"], ["half", "rest"])
    assert await harness.dispatcher.list_jobs() == []


async def test_worker_renews_the_lease_of_a_long_job_and_releases_the_job_when_stopped(harness: QueueHarness) -> None:
    worker = harness.work(endless)
    for _ in range(5):
        job = await harness.job(lambda job: job.until == harness.now + TERMS.lease)
        harness.now += TERMS.lease - 1
    assert job.attempts == 1
    worker.cancel()
    await asyncio.wait({worker})

    assert await harness.dispatcher.list_jobs() == [QueuedJob("a", "key")]


async def test_dead_letter_job_stays_dead_across_a_bot_restart_until_retried(harness: QueueHarness) -> None:
    async def wrong(*_: object) -> str:
        return "nonsense"

    worker = harness.work(wrong)
    dead = await harness.job(lambda job: job.state is JobState.DEAD)
    assert (dead.attempts, dead.reason) == (2, "the worker's result is not valid: nonsense")
    worker.cancel()
    harness.start()
    assert await harness.dispatcher.claim(WorkerInfo("w"), 0.01) is None
    await harness.dispatcher.retry_job("a")

    assert (await harness.claim()).job == "a"


async def test_failure_reason_of_a_crashed_job_has_the_exception_type_but_not_the_message(
    harness: QueueHarness,
) -> None:
    async def crash(*_: object) -> None:
        raise KeyError("what somebody wrote")

    harness.work(crash)
    assert (await harness.job(lambda job: job.state is JobState.DEAD)).reason == "KeyError"
    await harness.dispatcher.drop_job("a")
    await harness.done
    assert (harness.taken, await harness.dispatcher.list_jobs()) == ([], [])


@pytest.mark.parametrize("loss", ["bot", "bus"])
async def test_job_is_claimable_before_lease_expiry_after_a_bot_restart_or_bus_loss(
    harness: QueueHarness, loss: str
) -> None:
    first = await harness.claim()
    if loss == "bot":
        harness.start()
    else:
        await harness.bus.close()

    assert (await harness.claim()).job == "a"
    assert not await harness.dispatcher.handle_report(Report(first.lease))


async def test_cancelling_a_dispatched_job_stops_the_work_and_removes_the_job(harness: QueueHarness) -> None:
    started, stopped = asyncio.Event(), asyncio.Event()

    async def perform(*_: object) -> None:
        started.set()
        try:
            await endless()
        finally:
            stopped.set()

    harness.work(perform)
    await started.wait()
    harness.done.cancel()
    await stopped.wait()

    assert await harness.dispatcher.list_jobs() == []


async def test_misconfigured_worker_exits_without_using_up_a_job_attempt(harness: QueueHarness) -> None:
    async def unfit(*_: object) -> None:
        raise Misconfigured("no price")

    with pytest.raises(Misconfigured):
        await harness.work(unfit)
    assert await harness.dispatcher.list_jobs() == [QueuedJob("a", "key")]


@pytest.mark.parametrize("kept", [True, False])
async def test_worker_continues_only_after_the_reported_progress_is_stored(
    harness: QueueHarness, kept: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    """If storing takes long, the worker repeats its report. If storing fails, the worker does not continue."""
    monkeypatch.setattr("bot.messaging.jobs.dispatcher.HEARTBEAT_INTERVAL_MS", 1)
    monkeypatch.setattr("bot.messaging.jobs.worker.RETRY_DELAY_SECONDS", 0)
    keeping: asyncio.Future[None] = asyncio.get_running_loop().create_future()
    reports: asyncio.Queue[Any] = asyncio.Queue()
    went_on, ended = list[bool](), asyncio.Event()

    def take(output: Any) -> asyncio.Future[None]:
        reports.put_nowait(output)
        return keeping

    monkeypatch.setattr(harness, "accept_output", take)

    async def perform(_: Any, progress: ProgressCallback) -> None:
        try:
            await progress("cost")
            went_on.append(keeping.done())
        finally:
            ended.set()

    harness.work(perform)
    assert [await reports.get(), await reports.get()] == ["cost", "cost"]
    if kept:
        keeping.set_result(None)
    else:
        keeping.cancel()
    await ended.wait()

    assert went_on == ([True] if kept else [])
