"""Calls functions in a process of their own, so that one that hangs, crashes or grows does no harm to this one."""

import asyncio
import pickle
import sys
from collections.abc import Callable
from subprocess import DEVNULL
from typing import ParamSpec, TypeVar, cast

from bot.system import limited_program
from bot.system.child_process import ChildProcess

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")

_START_SECONDS = 120
_COMMAND = (sys.executable, "-P", "-m", limited_program.__name__)


class LimitExceeded(Exception):
    """A call took too long, or its process has died or could not start."""


class LimitedProcess:
    """A process that starts with the first call, and anew after a call that has ended it."""

    def __init__(self, seconds_per_call: float) -> None:
        self._seconds_per_call = seconds_per_call
        self._child: ChildProcess | None = None

    async def call(
        self, function: Callable[Arguments, Result], *arguments: Arguments.args, **keywords: Arguments.kwargs
    ) -> Result:
        """Return the result of ``function``, which a module must define. Raises LimitExceeded."""
        child = self._child or await self._start()
        try:
            async with asyncio.timeout(self._seconds_per_call):
                child.write(pickle.dumps((function, arguments, keywords)))
                length = int.from_bytes(await child.stdout.readexactly(limited_program.LENGTH_BYTES))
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
        try:
            self._child = await ChildProcess(_COMMAND, errors=DEVNULL).start()
            async with asyncio.timeout(_START_SECONDS):
                await self._child.stdout.readuntil(limited_program.READY)
        except (OSError, asyncio.IncompleteReadError):  # A time-out is an OSError too.
            await self.aclose()
            raise LimitExceeded from None
        return self._child
