"""Calls functions in a process of their own, so that one that hangs, crashes or grows does no harm to this one."""

import asyncio
import pickle
import sys
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from subprocess import DEVNULL
from typing import cast

from bot.system import limited_program
from bot.system.child_process import ChildProcess

_START_SECONDS = 120
_COMMAND = (sys.executable, "-P", "-m", limited_program.__name__)


class LimitExceeded(Exception):
    """A call took too long, or its process has died or could not start."""


class LimitedProcess:
    """A process that starts with the first call, and anew after a call that has ended it."""

    def __init__(self, seconds_per_call: float) -> None:
        self.seconds_per_call = seconds_per_call
        self._child: ChildProcess | None = None

    async def call[**Arguments, Result](
        self, function: Callable[Arguments, Result], *arguments: Arguments.args, **keywords: Arguments.kwargs
    ) -> Result:
        """Return the result of ``function``, which a module must define. Raises LimitExceeded."""
        child = self._child or await self._start()
        try:
            async with asyncio.timeout(self.seconds_per_call):
                child.write(pickle.dumps((function, arguments, keywords)))
                length = int.from_bytes(await child.stdout.readexactly(limited_program.LENGTH_BYTES))
                answer = await child.stdout.readexactly(length)
        except TimeoutError, asyncio.IncompleteReadError:
            await self.aclose()
            raise LimitExceeded from None
        return cast("Result", pickle.loads(answer))  # noqa: S301 from our own process

    @property
    def is_running(self) -> bool:
        return self._child is not None and self._child.returncode is None

    async def aclose(self) -> None:
        if child := self._child:
            self._child = None
            await child.stop()

    async def _start(self) -> ChildProcess:
        try:
            self._child = await ChildProcess(_COMMAND, errors=DEVNULL).start()
            async with asyncio.timeout(_START_SECONDS):
                await self._child.stdout.readuntil(limited_program.READY)
        except OSError, asyncio.IncompleteReadError:  # A time-out is an OSError too.
            await self.aclose()
            raise LimitExceeded from None
        return self._child


class LimitedProcessPool:
    """Lends processes, and keeps up to ``max_idle`` for the next user, since a start costs more than most calls."""

    def __init__(self, max_idle: int = 0) -> None:
        self._max_idle = max_idle
        self._idle: list[LimitedProcess] = []

    @asynccontextmanager
    async def borrow(self, seconds_per_call: float) -> AsyncIterator[LimitedProcess]:
        """Yield a process that nobody else uses. After an error it is ended, since it may still owe an answer."""
        process = self._idle.pop() if self._idle else LimitedProcess(seconds_per_call)
        process.seconds_per_call = seconds_per_call
        try:
            if not process.is_running:
                await process.aclose()
            yield process
        except BaseException:
            await process.aclose()
            raise
        if len(self._idle) < self._max_idle:
            self._idle.append(process)
        else:
            await process.aclose()

    async def aclose(self) -> None:
        self._max_idle = 0
        while self._idle:
            await self._idle.pop().aclose()
