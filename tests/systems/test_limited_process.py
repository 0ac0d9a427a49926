"""A call that hangs, crashes or grows ends only its own process."""

import asyncio
import os
import sys
import time
from contextlib import aclosing, suppress

import pytest

from bot.system.limited_process import LimitedProcess, LimitedProcessPool, LimitExceeded
from bot.system.limited_program import MAX_MEMORY_BYTES

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_call_after_a_crash_gets_a_new_process() -> None:
    async with aclosing(LimitedProcess(600)) as process:
        first_pid = await process.call(os.getpid)
        assert await process.call(os.getpid) == first_pid
        with pytest.raises(LimitExceeded):
            await process.call(os._exit, 1)
        assert await process.call(os.getpid) not in (first_pid, os.getpid())


async def test_call_that_hangs_is_ended() -> None:
    async with aclosing(LimitedProcess(0.01)) as process:
        with pytest.raises(LimitExceeded):
            await process.call(time.sleep, 3600)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux limits the memory")
async def test_call_that_takes_too_much_memory_is_ended() -> None:
    async with aclosing(LimitedProcess(600)) as process:
        with pytest.raises(LimitExceeded):
            await process.call(bytearray, MAX_MEMORY_BYTES)


@pytest.mark.parametrize("command", [("no-such-python",), (sys.executable, "-c", "")])
async def test_call_whose_process_cannot_start_fails_like_one_past_a_limit(monkeypatch, command) -> None:
    monkeypatch.setattr("bot.system.limited_process._COMMAND", command)

    with pytest.raises(LimitExceeded):
        await LimitedProcess(60).call(len, "")


async def test_pool_lends_an_idle_process_again_but_never_to_two_users() -> None:
    async with aclosing(LimitedProcessPool(max_idle=1)) as pool:
        async with pool.borrow(600) as process:
            first_pid = await process.call(os.getpid)
        async with pool.borrow(600) as process, pool.borrow(600) as other:
            assert await process.call(os.getpid) == first_pid != await other.call(os.getpid)
    assert not process.is_running
    assert not other.is_running


async def test_pool_ends_a_process_whose_call_was_cancelled() -> None:
    async with aclosing(LimitedProcessPool(max_idle=1)) as pool:
        with suppress(asyncio.CancelledError):
            async with pool.borrow(600) as process:
                await process.call(os.getpid)
                call = asyncio.create_task(process.call(len, "an answer that nobody reads"))
                asyncio.get_running_loop().call_soon(call.cancel)
                await call
        async with pool.borrow(600) as process:
            assert await process.call(len, "") == 0
