"""The rules of a queue, on every bus."""

import asyncio
from dataclasses import dataclass

import pytest

from bot.errors import Outage
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import (
    MAX_JOBS,
    MAX_REASON_CHARACTERS,
    Job,
    JobQueue,
    JobState,
    Priority,
    QueueLimits,
)
from bot.vocabulary import DAY, Instant

pytestmark = pytest.mark.anyio

TERMS = QueueLimits(attempts=3)


@dataclass
class Clock:
    now: int = 10 * DAY

    def __call__(self) -> Instant:
        return Instant(self.now)


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def queue(bus: Bus, clock: Clock) -> JobQueue:
    return JobQueue(bus, "q", clock, TERMS)


def several(count: int) -> list[Job]:
    return [Job(str(n), str(n)) for n in range(count)]


async def claimed(queue: JobQueue) -> list[Job]:
    jobs = []
    while job := await queue.claim("w"):
        jobs.append(job)
    return jobs


async def ids(queue: JobQueue) -> list[str]:
    return [job.id for job in await claimed(queue)]


async def test_urgent_jobs_go_first_and_each_key_has_one_at_a_time(queue: JobQueue) -> None:
    await queue.put(
        Job("a1", "a"), Job("a2", "a", Priority.HIGH), Job("b", "b"), Job("c", "c", Priority.HIGH)
    )
    assert await ids(queue) == ["c", "a1", "b"]
    await queue.put(Job("b", "b"))
    await queue.remove("a1")
    assert await ids(queue) == ["a2"]


async def test_a_lease_lasts_while_it_is_renewed(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*several(1))
    (first,) = await claimed(queue)
    for _ in range(3):
        clock.now += TERMS.lease - 1
        assert await queue.renew_lease(first.lease)
    clock.now += TERMS.lease
    assert await queue.renew_lease(first.lease) is None
    clock.now += TERMS.pause
    (second,) = await claimed(queue)

    assert (second.attempts, second.reason) == (2, "no sign of life for 30 s")
    assert await queue.fail_attempt(first.lease, "late") is None
    assert await queue.release(first.lease) is None
    assert await queue.list_jobs() == [second]


async def test_a_released_job_keeps_its_attempts_and_its_reason(
    queue: JobQueue, clock: Clock
) -> None:
    await queue.put(*several(1))
    await queue.fail_attempt((await claimed(queue))[0].lease, "broken")
    clock.now += TERMS.pause
    await queue.release((await claimed(queue))[0].lease)

    assert [(job.attempts, job.reason) for job in await claimed(queue)] == [(2, "broken")]


async def test_pauses_are_random_and_double(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*several(30))
    for longest in (TERMS.pause, 2 * TERMS.pause):
        for job in await claimed(queue):
            await queue.fail_attempt(job.lease, "broken")
        pauses = [job.until - clock.now for job in await queue.list_jobs()]
        assert 0 <= min(pauses) < longest / 2 < max(pauses) <= longest
        clock.now += min(pauses) - 1
        assert await ids(queue) == []
        clock.now += longest + 1


async def test_a_dead_job_delays_no_other_and_can_be_retried(queue: JobQueue, clock: Clock) -> None:
    await queue.put(Job("bad", "k"), Job("good", "k"))
    for _ in range(TERMS.attempts):
        (job,) = await claimed(queue)
        await queue.fail_attempt(job.lease, "no\n  file \udcff" + "x" * 1_000)
        clock.now += DAY
    dead = (await queue.list_jobs())[0]
    assert (dead.state, dead.reason) == (
        JobState.DEAD,
        "no file ?".ljust(MAX_REASON_CHARACTERS, "x"),
    )
    assert await ids(queue) == ["good"]
    for name in ("bad", "good", "unknown"):
        await queue.retry(name)
    assert await ids(queue) == []
    await queue.remove("good")
    assert [(job.id, job.attempts) for job in await claimed(queue)] == [("bad", 1)]


async def test_a_clock_that_is_set_back_does_not_stop_a_job(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*several(1))
    await claimed(queue)
    clock.now -= DAY
    assert await ids(queue) == []
    clock.now += 2 * TERMS.lease
    assert await ids(queue) == ["0"]


async def test_no_job_is_claimed_twice(buses: list[Bus], clock: Clock) -> None:
    queues = [JobQueue(one, "q", clock) for one in buses * 2]
    await queues[0].put(*several(20))
    shares = await asyncio.gather(*map(ids, queues))

    assert sorted(int(job) for share in shares for job in share) == [*range(20)]


async def test_a_change_of_an_outdated_queue_is_refused(buses: list[Bus]) -> None:
    assert await buses[0].compare_and_swap_queue("q", b"", b"first")
    assert not await buses[1].compare_and_swap_queue("q", b"", b"second")
    assert (await buses[1].load_queue("q"), await buses[1].load_queue("other")) == (b"first", b"")


async def test_a_full_queue_takes_what_fits(queue: JobQueue) -> None:
    jobs = several(MAX_JOBS + 1)
    with pytest.raises(Outage, match="is full"):
        await queue.put(*jobs)
    await queue.put(jobs[0])
    await queue.remove("0")
    await queue.put(jobs[-1])
    assert await queue.list_jobs() == jobs[1:]


@pytest.mark.parametrize("stored", [b"\xff", b"[1]", b'[{"id":"x","key":"x","state":"running"}]'])
async def test_a_queue_that_was_overwritten_works_again(
    bus: Bus, queue: JobQueue, stored: bytes
) -> None:
    await bus.compare_and_swap_queue("q", b"", stored)
    await queue.put(*several(1))

    assert "0" in await ids(queue)
