"""A call that hangs, crashes or grows ends only its own process."""

import os
import sys
import time
from contextlib import aclosing

import pytest

from bot.system.limited_process import LimitedProcess, LimitExceeded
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
