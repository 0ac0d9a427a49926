"""Starts a program that must leave no process behind, even if it starts a daemon or this process is killed.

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
    _GRACE_SECONDS = 3

    async def kill_marked_trees(mark: str) -> None:
        """Do nothing: on Windows, a job object has ended with the process that created it."""

else:
    from bot.system import keeper
    from bot.system.process_ages import list_ages_below_children

    _GRACE_SECONDS = 4 * keeper.GRACE_SECONDS

    async def kill_marked_trees(mark: str) -> None:
        """Kill the processes that are left of the process trees with this ``mark``."""
        await asyncio.to_thread(keeper.kill_marked_processes, mark)


@dataclass(eq=False)
class ProcessTree(ChildProcess):
    """A child process whose descendants are all ended with it, even those that leave its process group.

    After :meth:`start`, call :meth:`terminate_all` and then :meth:`stop`.
    """

    mark: str = ""
    """A word that identifies the processes of this tree. No other running tree may have it."""
    _line: socket.socket | None = None
    """The socket to the keeper. Closing it makes the keeper end the program."""

    async def start(self) -> Self:
        """Start the program, below a keeper except on Windows. Raises OSError.

        Call :meth:`terminate_all` even if this call is cancelled.
        """
        if sys.platform == "win32":
            await super().start()
        else:
            self._line, keeper_socket = socket.socketpair()
            self._line.setblocking(False)
            keeper_command = (sys.executable, "-I", "-S", keeper.__file__)
            self.command = (*keeper_command, keeper_socket.fileno(), self.mark, *self.command)
            self.descriptors = (keeper_socket.fileno(),)
            with keeper_socket:
                await super().start()
            answer = await asyncio.get_running_loop().sock_recv(self._line, 16)
            if error_number := int(answer or errno.ECHILD):
                raise OSError(error_number, os.strerror(error_number))
        return self

    def has_started_process_within(self, seconds: float) -> bool:
        """Return whether a process runs that the program has started in the last ``seconds``. This call blocks."""
        if self._group is None:
            return False
        try:
            if sys.platform == "win32":
                ages = self._group.list_ages_of_descendants()
            else:
                ages = list_ages_below_children(self._group.pid)  # The program is the child of its keeper.
        except OSError:
            return False
        return any(age <= seconds for age in ages)

    async def terminate_all(self) -> None:
        """Ask all processes of the tree to end, and kill them after some seconds. Their output can still be read."""
        if self._line:
            self._line.close()
        elif self._group and self.returncode is None:
            self._group.ask_to_end()
        if self._group:
            with suppress(TimeoutError):
                await wait_for(self.wait(), _GRACE_SECONDS)
            self.kill()
            if (await self.wait() or 0) < 0:  # the keeper was killed
                await kill_marked_trees(self.mark)

    async def stop(self, grace: float = 0) -> None:
        if self._line:
            self._line.close()
        if hasattr(self, "_transport"):
            await super().stop(grace)
