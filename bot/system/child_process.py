"""Starts a program, and ends it together with the processes that it started."""

import asyncio
import os
import signal
import sys
from asyncio.subprocess import PIPE
from collections.abc import Awaitable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, Self

from bot.system.tasks import wait_for

if sys.platform == "win32":
    from bot.system.windows import JOB_CREATION_FLAGS
    from bot.system.windows import WindowsJobObject as _Group

    def _build_process_group_options() -> dict[str, Any]:
        return {"creationflags": JOB_CREATION_FLAGS}

else:

    def _build_process_group_options() -> dict[str, Any]:
        """Return the options of ``subprocess_exec`` that give the child a process group of its own.

        ``process_group`` saves a fork, but uvloop lacks it. A new session is not used, since it would get its
        own share of the cores.
        """
        if isinstance(asyncio.get_running_loop(), asyncio.BaseEventLoop):
            return {"process_group": 0}
        return {"preexec_fn": os.setpgrp}

    @dataclass(frozen=True)
    class _Group:
        """The POSIX process group of a child process. On Windows, a job object takes its place."""

        pid: int

        def ask_to_end(self) -> None:
            self.kill(signal.SIGTERM)

        def kill(self, signal_number: int = signal.SIGKILL) -> None:
            with suppress(ProcessLookupError, PermissionError):  # macOS refuses to signal zombies
                os.killpg(self.pid, signal_number)


@dataclass(eq=False)
class ChildProcess(asyncio.SubprocessProtocol):
    """A program that runs in its own process group, which Ctrl-C does not reach.

    When the program exits, the rest of the group is killed. On Windows the group is a job object, which also
    ends with this process.
    """

    command: Sequence[object]
    environment: Mapping[str, str] | None = None
    folder: Path | None = None
    output: int | IO[bytes] | None = PIPE
    """Where standard output goes: ``PIPE`` to read it from ``stdout``, ``DEVNULL``, a file, or ``None`` to inherit."""
    errors: int | IO[bytes] | None = None
    """Where standard error goes: ``PIPE`` to read it from ``stderr``, ``DEVNULL``, a file, or ``None`` to inherit."""
    descriptors: Sequence[int] = ()
    """The open files that the program inherits. Windows does not support this."""
    line_limit: int = 2**16
    returncode: int | None = None
    _group: _Group | None = None
    _failure: OSError | None = None
    """The error with which creating the process group failed, if it did."""

    async def start(self) -> Self:
        """Start the program, and return this object. Raises OSError.

        If the call is cancelled, no process is left.
        """
        self.stdout = asyncio.StreamReader(self.line_limit)
        self.stderr = asyncio.StreamReader(self.line_limit)
        self._readers = {1: self.stdout, 2: self.stderr}
        self._exited = asyncio.Event()
        spawn = asyncio.get_running_loop().subprocess_exec(
            lambda: self,
            *map(str, self.command),
            stdout=self.output,
            stderr=self.errors,
            env=self.environment,
            cwd=self.folder,
            pass_fds=self.descriptors,
            **_build_process_group_options(),
        )
        start_task = asyncio.ensure_future(spawn)
        try:
            await asyncio.shield(start_task)  # uvloop would not wait for the process
        except asyncio.CancelledError:
            undo_task = asyncio.create_task(self._stop_after_cancelled_start(start_task))
            while not undo_task.done():
                with suppress(asyncio.CancelledError):
                    await asyncio.shield(undo_task)
            raise
        if self._failure is not None:
            await self.stop()
            raise self._failure
        return self

    async def _stop_after_cancelled_start(self, start_task: Awaitable[object]) -> None:
        with suppress(OSError):
            await start_task
            await self.stop()

    def write(self, data: bytes) -> None:
        """Write ``data`` to the program's standard input. Does nothing once that is closed."""
        if not self.stdin.is_closing():
            self.stdin.write(data)

    def kill(self) -> None:
        """Kill the program's whole process group, unless the program's exit is already recorded."""
        if self._group and self.returncode is None:  # later, its id may be that of another process
            self._group.kill()

    async def wait(self) -> int | None:
        """Wait until the program exits, and return its exit code, or minus the number of the signal that ended it."""
        await self._exited.wait()
        return self.returncode

    async def stop(self, grace: float = 0) -> None:
        """End the program, wait until it has exited, and close its pipes.

        Without ``grace``, the program is killed at once. Otherwise it is first asked to end, and is killed
        after ``grace`` seconds or when the call is cancelled.
        """
        try:
            if grace and self._group and self.returncode is None:
                self._group.ask_to_end()
                with suppress(TimeoutError):
                    await wait_for(self.wait(), grace)
        finally:
            self.kill()
            with closing(self._transport):
                await self.wait()

    def connection_made(self, transport: Any) -> None:
        self._transport = transport
        self.pid = int(transport.get_pid())
        self.stdin: asyncio.WriteTransport = transport.get_pipe_transport(0)
        for descriptor, reader in self._readers.items():
            reader.set_transport(transport.get_pipe_transport(descriptor))
        try:
            self._group = _Group(self.pid)
        except OSError as error:
            self._failure = error
            transport.kill()

    def pipe_data_received(self, fd: int, data: bytes) -> None:
        self._readers[fd].feed_data(data)

    def pipe_connection_lost(self, fd: int, exc: Exception | None) -> None:
        if fd in self._readers:
            self._readers[fd].feed_eof()

    def process_exited(self) -> None:
        self.kill()
        self.returncode = self._transport.get_returncode()
        self._exited.set()
