"""When the scheduler counts as busy or idle, and how tasks sleep by a clock that may jump."""

import asyncio

import pytest
import uvloop

from bot.basics.vocabulary import Instant
from bot.orchestrator.runtime.scheduler import TIMER_SLACK_SECONDS, Scheduler, WakeSignal

pytestmark = pytest.mark.anyio


class Clock:
    def __init__(self) -> None:
        self.now = Instant(0)
        self.errors: list[BaseException] = []
        self.scheduler = Scheduler(lambda: self.now, self.errors.append)


async def test_scheduler_is_busy_as_soon_as_a_task_is_started_or_woken() -> None:
    clock, done = Clock(), asyncio.Event()

    async def work() -> None:
        await clock.scheduler.sleep_until(Instant(9_000))
        await done.wait()

    clock.scheduler.start(work())
    assert not clock.scheduler.is_idle, "it has not even begun"
    await clock.scheduler.wait_until_idle()
    assert clock.scheduler.next_wake_time == 9_000

    clock.now = Instant(9_000)
    clock.scheduler.wake_due()
    assert not clock.scheduler.is_idle

    done.set()
    await clock.scheduler.wait_until_idle()


@pytest.mark.parametrize(
    ("leap", "wanted", "wakes", "delay"), [(0, 9_300, 9_000, 9.0), (8_990, 9_300, 9_000, 0.01), (0, 500, 500, 0.5)]
)
async def test_timer_fires_on_time_after_clock_jump(leap: int, wanted: int, wakes: int, delay: float) -> None:
    """A timer that was set for nine seconds may have ten milliseconds left."""
    clock = Clock()
    clock.scheduler.start(clock.scheduler.sleep_until(Instant(9_000)))
    await clock.scheduler.wait_until_idle()
    clock.now = Instant(leap)
    clock.scheduler.start(clock.scheduler.sleep_until(Instant(wanted)))
    await clock.scheduler.wait_until_idle()

    assert clock.scheduler.next_wake_time == wakes
    assert clock.scheduler._timer is not None
    assert clock.scheduler._timer.when() - asyncio.get_running_loop().time() <= delay + TIMER_SLACK_SECONDS
    clock.scheduler.cancel(persistent=True)


async def test_a_signal_that_was_set_before_anybody_waits_is_not_lost() -> None:
    clock = Clock()
    signal = WakeSignal(clock.scheduler)
    signal.set()
    await signal.wait()

    clock.scheduler.start(signal.wait(Instant(5)))
    await clock.scheduler.wait_until_idle()
    signal.set()
    assert not clock.scheduler.is_idle
    await clock.scheduler.wait_until_idle()
    assert clock.scheduler.next_wake_time is None, "nobody waits for that time any more"


async def test_cancelled_task_is_not_counted_as_sleeping() -> None:
    clock = Clock()
    clock.scheduler.start(clock.scheduler.wait_forever())
    await clock.scheduler.wait_until_idle()
    clock.scheduler.cancel(persistent=True)
    await asyncio.sleep(0)
    await asyncio.sleep(0)

    assert clock.scheduler.waiting_count == 0


async def test_unhandled_task_exception_is_passed_to_error_callback() -> None:
    clock = Clock()

    async def breaks() -> None:
        raise KeyError(1)

    clock.scheduler.start(breaks())
    await clock.scheduler.wait_until_idle()
    assert [*map(type, clock.errors)] == [KeyError]


async def test_abandoned_wakeup_times_do_not_accumulate() -> None:
    clock = Clock()
    signal, far = WakeSignal(clock.scheduler), Instant(10**12)

    async def work() -> None:
        while True:
            await signal.wait(Instant(clock.now + 10))
            await signal.wait(far)

    clock.scheduler.start(work())
    clock.scheduler.start(clock.scheduler.sleep_until(Instant(10**11)))
    for _ in range(100):
        await clock.scheduler.wait_until_idle()
        clock.now = Instant(clock.now + 10)
        clock.scheduler.wake_due()
        await clock.scheduler.wait_until_idle()
        signal.set()

    assert len(clock.scheduler._wake_heap) < 10
    clock.scheduler.cancel(persistent=True)


def test_two_waits_with_expired_deadline_finish_without_error_on_uvloop() -> None:
    async def waits() -> list[BaseException]:
        clock = Clock()
        await asyncio.wait([clock.scheduler.start(WakeSignal(clock.scheduler).wait(clock.now)) for _ in range(2)])
        return clock.errors

    assert uvloop.run(waits()) == []
