"""Starts a program of which nothing may be left: not a daemon that it starts, and not if this process is killed.

Windows has job objects for that. Elsewhere, ``keeper.py`` runs between this process and the program.
"""

import asyncio
import errno
import os
import socket
import sys
from contextlib import suppress
from dataclasses import dataclass
from typing import Self

from bot.system.child_process import ChildProcess
from bot.system.tasks import wait_for

if sys.platform == "win32":
    _GRACE = 3

    async def end_marked(mark: str) -> None:
        """Do nothing: on Windows, a job object has ended with the process that created it."""

else:
    from bot.system import keeper

    _GRACE = 4 * keeper.GRACE

    async def end_marked(mark: str) -> None:
        """Kill what is left of the trees with this ``mark``."""
        await asyncio.to_thread(keeper.kill_marked, mark)


@dataclass(eq=False)
class ProcessTree(ChildProcess):
    """After a start, call :meth:`end` and then :meth:`stop`. ``mark``: a word that no other running tree has."""

    mark: str = ""
    _line: socket.socket | None = None

    async def start(self) -> Self:
        """Raises OSError. Call :meth:`end` even if this call is cancelled."""
        if sys.platform == "win32":
            await super().start()
        else:
            self._line, theirs = socket.socketpair()
            self._line.setblocking(False)
            python = (sys.executable, "-I", "-S", keeper.__file__)
            self.command = (*python, theirs.fileno(), self.mark, *self.command)
            self.descriptors = (theirs.fileno(),)
            with theirs:
                await super().start()
            answer = await asyncio.get_running_loop().sock_recv(self._line, 16)
            if number := int(answer or errno.ECHILD):
                raise OSError(number, os.strerror(number))
        return self

    async def end(self) -> None:
        """Ask all to end, and kill them after some seconds. What they wrote can still be read."""
        if self._line:
            self._line.close()
        elif self._group and self.returncode is None:
            self._group.ask_to_end()
        if self._group:
            with suppress(TimeoutError):
                await wait_for(self.wait(), _GRACE)
            self.kill()
            if (await self.wait() or 0) < 0:  # the keeper was killed
                await end_marked(self.mark)

    async def stop(self, grace: float = 0) -> None:
        if self._line:
            self._line.close()
        if hasattr(self, "_transport"):
            await super().stop(grace)
