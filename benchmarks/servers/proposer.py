"""Proposes to a group on request: a JSON line on standard input is answered with one on standard output.

It needs the standard library only, since PySyncObj runs in another environment.
"""

import asyncio
import json
import sys
import time
from abc import ABC, abstractmethod

from benchmarks.harness.report import Measures, percentile

PAYLOAD = b"x" * 200
PROBE = 0.005
"""Seconds between two proposals while the first commit is waited for."""


class Proposer(ABC):
    @abstractmethod
    async def leader(self) -> int | None:
        """Its position among the nodes."""

    @abstractmethod
    async def commit(self) -> bool:
        """Propose one payload, and return whether it was committed."""

    async def keep(self, flying: int, end: float) -> list[float | None]:
        """Keep so many proposals in flight. Returns the seconds of each; None if it failed."""
        taken: list[float | None] = []

        async def one_by_one() -> None:
            while (start := time.monotonic()) < end:
                taken.append(time.monotonic() - start if await self.commit() else None)

        await asyncio.gather(*(one_by_one() for _ in range(flying)))
        return taken

    async def load(self, flying: int, seconds: float) -> Measures:
        start = time.monotonic()
        taken = await self.keep(flying, start + seconds)
        spent = time.monotonic() - start
        done = sorted(one * 1000 for one in taken if one is not None)
        return {
            "commits": len(done),
            "commits_per_s": len(done) / spent,
            "p50_ms": percentile(done, 0.5),
            "p99_ms": percentile(done, 0.99),
            "failed": len(taken) - len(done),
        }

    async def first(self) -> float:
        """When the first proposal from now on is committed, by the clock that all processes share."""
        flying: set[asyncio.Task[bool]] = set()
        while True:
            flying.add(asyncio.create_task(self.commit()))
            due = time.monotonic() + PROBE
            done, flying = await asyncio.wait(flying, timeout=PROBE, return_when="FIRST_COMPLETED")
            if any(one.result() for one in done):
                at = time.monotonic()
                for one in flying:
                    one.cancel()
                return at
            await asyncio.sleep(due - time.monotonic())

    async def serve(self) -> None:
        while line := await asyncio.to_thread(sys.stdin.readline):
            name, *arguments = json.loads(line)
            async with asyncio.timeout(60):
                print(json.dumps(await getattr(self, name)(*arguments)), flush=True)
