"""The simulated GitHub over HTTP, with the key and ids of ``inputs/sandbox.py``, for the benchmark of the whole bot."""

import asyncio
import sys
import time
from pathlib import Path

from benchmarks.inputs import sandbox as town
from benchmarks.servers.run import until_told
from bot.basics.vocabulary import Instant
from bot.lab.sandbox import shell


async def sandbox(port: int, key: str, arguments: list[str]) -> None:
    empty = [one for one in arguments if one != "--plans"]
    world = town.found(key, empty=empty, plans="--plans" in arguments).world
    async with shell.running(world, None, None, lambda: Instant(time.time_ns() // 10**6), port):
        await until_told()


if __name__ == "__main__":
    asyncio.run(sandbox(int(sys.argv[1]), Path(sys.argv[2]).read_text("ascii"), sys.argv[3:]))
