"""The rules of a queue, on every bus."""

import asyncio
from dataclasses import dataclass

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Instant
from bot.messaging.bus.port import Bus
from bot.messaging.bus.queue import (
    MAX_JOBS,
    MAX_REASON_CHARACTERS,
    JobPriority,
    JobQueue,
    JobState,
    QueuedJob,
    QueueLimits,
)

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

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


def make_jobs(count: int) -> list[QueuedJob]:
    return [QueuedJob(str(n), str(n)) for n in range(count)]


async def claim_all_jobs(queue: JobQueue) -> list[QueuedJob]:
    jobs = []
    while job := await queue.claim("w"):
        jobs.append(job)
    return jobs


async def claim_all_job_ids(queue: JobQueue) -> list[str]:
    return [job.id for job in await claim_all_jobs(queue)]


@pytest.mark.long
async def test_high_priority_jobs_are_claimed_first_and_jobs_with_the_same_key_run_in_order(queue: JobQueue) -> None:
    await queue.put(
        QueuedJob("a1", "a"),
        QueuedJob("a2", "a", JobPriority.HIGH),
        QueuedJob("b", "b"),
        QueuedJob("c", "c", JobPriority.HIGH),
    )
    assert await claim_all_job_ids(queue) == ["c", "a1", "b"]
    await queue.put(QueuedJob("b", "b"))
    await queue.remove("a1")
    assert await claim_all_job_ids(queue) == ["a2"]


async def test_job_lease_stays_valid_while_renewed_and_expires_otherwise(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*make_jobs(1))
    (first,) = await claim_all_jobs(queue)
    for _ in range(3):
        clock.now += TERMS.lease - 1
        assert await queue.renew_lease(first.lease)
    clock.now += TERMS.lease
    assert await queue.renew_lease(first.lease) is None
    clock.now += TERMS.pause
    (second,) = await claim_all_jobs(queue)

    assert (second.attempts, second.reason) == (2, "no sign of life for 30 s")
    assert await queue.fail_attempt(first.lease, "late") is None
    assert await queue.release(first.lease) is None
    assert await queue.list_jobs() == [second]


async def test_releasing_a_job_costs_no_attempt_and_keeps_the_last_failure_reason(
    queue: JobQueue, clock: Clock
) -> None:
    await queue.put(*make_jobs(1))
    await queue.fail_attempt((await claim_all_jobs(queue))[0].lease, "broken")
    clock.now += TERMS.pause
    await queue.release((await claim_all_jobs(queue))[0].lease)

    assert [(job.attempts, job.reason) for job in await claim_all_jobs(queue)] == [(2, "broken")]


async def test_failed_jobs_are_retried_with_jittered_exponential_backoff(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*make_jobs(30))
    for longest in (TERMS.pause, 2 * TERMS.pause):
        for job in await claim_all_jobs(queue):
            await queue.fail_attempt(job.lease, "broken")
        pauses = [job.until - clock.now for job in await queue.list_jobs()]
        assert 0 <= min(pauses) < longest / 2 < max(pauses) <= longest
        clock.now += min(pauses) - 1
        assert await claim_all_job_ids(queue) == []
        clock.now += longest + 1


async def test_dead_letter_job_does_not_block_jobs_with_the_same_key_and_can_be_retried(
    queue: JobQueue, clock: Clock
) -> None:
    await queue.put(QueuedJob("bad", "k"), QueuedJob("good", "k"))
    for _ in range(TERMS.attempts):
        (job,) = await claim_all_jobs(queue)
        await queue.fail_attempt(job.lease, "no\n  file \udcff" + "x" * 1_000)
        clock.now += DAY
    dead = (await queue.list_jobs())[0]
    assert (dead.state, dead.reason) == (JobState.DEAD, "no file ?".ljust(MAX_REASON_CHARACTERS, "x"))
    assert await claim_all_job_ids(queue) == ["good"]
    for name in ("bad", "good", "unknown"):
        await queue.retry(name)
    assert await claim_all_job_ids(queue) == []
    await queue.remove("good")
    assert [(job.id, job.attempts) for job in await claim_all_jobs(queue)] == [("bad", 1)]


async def test_job_lease_still_expires_after_the_clock_is_set_back(queue: JobQueue, clock: Clock) -> None:
    await queue.put(*make_jobs(1))
    await claim_all_jobs(queue)
    clock.now -= DAY
    assert await claim_all_job_ids(queue) == []
    clock.now += 2 * TERMS.lease
    assert await claim_all_job_ids(queue) == ["0"]


async def test_concurrent_workers_claim_each_job_exactly_once(buses: list[Bus], clock: Clock) -> None:
    queues = [JobQueue(connection, "q", clock) for connection in buses * 2]
    await queues[0].put(*make_jobs(20))
    shares = await asyncio.gather(*map(claim_all_job_ids, queues))

    assert sorted(int(job) for share in shares for job in share) == [*range(20)]


async def test_queue_compare_and_swap_fails_with_a_stale_expected_value(buses: list[Bus]) -> None:
    assert await buses[0].compare_and_swap_queue("q", b"", b"first")
    assert not await buses[1].compare_and_swap_queue("q", b"", b"second")
    assert (await buses[1].load_queue("q"), await buses[1].load_queue("other")) == (b"first", b"")


async def test_overfilling_a_queue_stores_jobs_up_to_the_limit_and_raises_outage(queue: JobQueue) -> None:
    jobs = make_jobs(MAX_JOBS + 1)
    with pytest.raises(Outage, match="is full"):
        await queue.put(*jobs)
    await queue.put(jobs[0])
    await queue.remove("0")
    await queue.put(jobs[-1])
    assert await queue.list_jobs() == jobs[1:]


@pytest.mark.parametrize("stored", [b"\xff", b"[1]", b'[{"id":"x","key":"x","state":"running"}]'])
async def test_queue_works_again_after_being_overwritten_with_invalid_data(
    bus: Bus, queue: JobQueue, stored: bytes
) -> None:
    await bus.compare_and_swap_queue("q", b"", stored)
    await queue.put(*make_jobs(1))

    assert "0" in await claim_all_job_ids(queue)
