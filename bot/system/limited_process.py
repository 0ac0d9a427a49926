"""Calls functions in a process of their own, so that one that hangs, crashes or grows does no harm to this one.

Run as a program, this module is that process.
"""

import asyncio
import pickle
import sys
from collections.abc import Callable
from contextlib import suppress
from subprocess import DEVNULL
from typing import ParamSpec, TypeVar, cast

from bot.system.child_process import ChildProcess

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")

MAX_MEMORY_BYTES = 250_000_000
"""The memory that the process may take. Only Linux enforces it."""
_START_SECONDS = 120
_LENGTH_BYTES = 8
_READY = b"ecos is ready\n"


class LimitExceeded(Exception):
    """A call took too long, or its process has died."""


class LimitedProcess:
    """A process that starts with the first call, and anew after a call that has ended it."""

    def __init__(self, seconds_per_call: float) -> None:
        self._seconds_per_call = seconds_per_call
        self._child: ChildProcess | None = None

    async def call(
        self, function: Callable[Arguments, Result], *arguments: Arguments.args, **keywords: Arguments.kwargs
    ) -> Result:
        """Return the result of ``function``, which a module must define. Raises LimitExceeded and OSError."""
        child = self._child or await self._start()
        try:
            async with asyncio.timeout(self._seconds_per_call):
                child.write(pickle.dumps((function, arguments, keywords)))
                length = int.from_bytes(await child.stdout.readexactly(_LENGTH_BYTES))
                answer = await child.stdout.readexactly(length)
        except (TimeoutError, asyncio.IncompleteReadError):
            await self.aclose()
            raise LimitExceeded from None
        return cast("Result", pickle.loads(answer))  # noqa: S301 from our own process

    async def aclose(self) -> None:
        if child := self._child:
            self._child = None
            await child.stop()

    async def _start(self) -> ChildProcess:
        self._child = await ChildProcess((sys.executable, "-P", "-m", __name__), errors=DEVNULL).start()
        try:
            async with asyncio.timeout(_START_SECONDS):
                await self._child.stdout.readuntil(_READY)
        except (TimeoutError, asyncio.IncompleteReadError):
            raise OSError(f"{sys.executable} could not start {__name__}: install ecos again") from None
        return self._child


def _serve_calls() -> None:
    if sys.platform == "linux":
        import resource  # noqa: PLC0415

        with suppress(ValueError):  # The limit is lower already.
            resource.setrlimit(resource.RLIMIT_DATA, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    output = sys.stdout.buffer
    output.write(_READY)
    while True:
        output.flush()
        function, arguments, keywords = pickle.load(sys.stdin.buffer)  # noqa: S301 from the parent
        answer = pickle.dumps(function(*arguments, **keywords))
        output.write(len(answer).to_bytes(_LENGTH_BYTES) + answer)


if __name__ == "__main__":
    with suppress(EOFError):
        _serve_calls()
