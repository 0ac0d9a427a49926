"""Tasks wait for locked keys, and are woken in order when the keys are released."""

import asyncio

import pytest

from bot.basics.vocabulary import Instant
from bot.orchestrator.runtime.locks import StateKeyLocks
from bot.orchestrator.runtime.scheduler import Scheduler

pytestmark = pytest.mark.anyio


class Crowd:
    """Who waits for keys, and who was let go, in order."""

    def __init__(self) -> None:
        self.scheduler = Scheduler(lambda: Instant(0), lambda error: None)
        self.locks = StateKeyLocks(self.scheduler)
        self.free: list[str] = []
        self.holding = 0

    def wait(self, name: str, *keys: str, takes: str | None = None) -> None:
        self.scheduler.start(self._wait(name, frozenset(keys), takes))

    async def _wait(self, name: str, keys: frozenset[str], takes: str | None) -> None:
        await self.locks.wait_until_free(keys)
        self.free.append(name)
        if takes is not None:
            with self.locks.lock_keys({takes}):
                self.holding += 1
                await asyncio.sleep(0)
                self.holding -= 1

    async def settled(self) -> list[str]:
        await self.scheduler.wait_until_idle()
        return self.free


@pytest.fixture
async def crowd() -> Crowd:
    return Crowd()


async def test_waiters_acquire_a_lock_one_at_a_time_in_arrival_order(crowd: Crowd) -> None:
    names = [f"{nth}" for nth in range(100)]
    with crowd.locks.lock_keys({"hub"}):
        for name in names:
            crowd.wait(name, "other", "hub", takes="hub")
        assert await crowd.settled() == []

    while len(crowd.free) < len(names):
        await asyncio.sleep(0)
        assert crowd.holding <= 1
    assert crowd.free == names


async def test_next_waiter_is_woken_when_previous_waiter_does_not_take_the_lock(crowd: Crowd) -> None:
    with crowd.locks.lock_keys({"hub"}):
        crowd.wait("b", "hub")
        crowd.wait("c", "hub")
        await crowd.settled()

    assert await crowd.settled() == ["b", "c"]


async def test_waiter_on_two_locks_resumes_only_when_both_are_free(crowd: Crowd) -> None:
    with crowd.locks.lock_keys({"two"}):
        with crowd.locks.lock_keys({"one"}):
            crowd.wait("c", "one", "two")
            assert await crowd.settled() == []
        assert await crowd.settled() == []

    assert await crowd.settled() == ["c"]


@pytest.mark.parametrize("first_out", ["the earlier", "the later"])
async def test_lock_with_two_holders_is_free_when_the_later_holder_releases(crowd: Crowd, first_out: str) -> None:
    """Proposals that got lost are made again, so the log may take the later one first."""
    earlier, later = crowd.locks.lock_keys({"hub"}), crowd.locks.lock_keys({"hub"})
    earlier.__enter__()
    later.__enter__()
    crowd.wait("c", "hub")
    assert await crowd.settled() == []

    (earlier if first_out == "the earlier" else later).__exit__(None, None, None)
    assert await crowd.settled() == ([] if first_out == "the earlier" else ["c"])
    (later if first_out == "the earlier" else earlier).__exit__(None, None, None)
    assert await crowd.settled() == ["c"]
