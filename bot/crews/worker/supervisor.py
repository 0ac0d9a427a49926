"""The worker's entry point: imports CrewAI, and starts one process for each run that ecos asks for.

On Linux these are forks; elsewhere each imports CrewAI again. When its input ends, ecos is gone: it kills all runs
and ends. It decides nothing, and passes the messages of runs on unread. It must get no secret except the model's key.

Each line of its input and output is a JSON object. ecos sends the ``provider``, and gets ``ready`` or ``broken``.
Each later line has the number of a ``run``: ecos sends ``start``, ``line`` or ``kill``, and gets ``line`` or ``ended``.
"""

import gc
import json
import multiprocessing
import os
import shutil
import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.process import BaseProcess
from queue import SimpleQueue
from threading import Thread
from typing import Any, BinaryIO

from . import own_process
from .channel import PipeEnd
from .messages import FOREGROUND_OPTION, MAX_LINE_BYTES


@dataclass(slots=True)
class RunProcess:
    """The process of one crew run, with its home folder and the pipe to it."""

    run: int
    process: BaseProcess
    home: str
    channel: PipeEnd


class Supervisor:
    """Starts and kills the processes of crew runs on the bot's commands, and relays their messages.

    Windows cannot wait for several pipes, so a thread reads each of them. The main thread does everything
    else.
    """

    def __init__(self, from_bot: BinaryIO, to_bot: BinaryIO) -> None:
        self._from_bot = from_bot
        self._to_bot = to_bot
        self._workers: dict[int, RunProcess] = {}
        self._inbox = SimpleQueue[tuple[RunProcess | None, bytes]]()
        """The lines that have arrived, each with the run's process that sent it, or with None if the bot did.

        An empty line is the last one of its sender.
        """

    def serve(self) -> None:
        """Import CrewAI, then carry out the bot's commands and relay the lines of runs until the bot is gone."""
        first_line = self._from_bot.readline()
        if not first_line:
            return
        gc.disable()  # imports leave little garbage
        try:
            from .providers import preload_modules  # noqa: PLC0415 errors here must be reported
            from .run import serve_tasks  # noqa: PLC0415

            preload_modules(json.loads(first_line)["provider"])
        except Exception as error:  # noqa: BLE001 the import of CrewAI may fail in any way
            self._send_to_bot(broken=f"{type(error).__name__}: {error}")
            return
        gc.collect()
        gc.freeze()  # a collection in a forked process would copy every page that it touches
        gc.enable()
        self._send_to_bot(ready=True)
        Thread(target=self._read_commands, daemon=True).start()
        try:
            while (message := self._inbox.get()) != (None, b""):
                worker, line = message
                if worker is None:
                    self._handle_command(json.loads(line), serve_tasks)
                elif line:
                    self._send_to_bot(run=worker.run, line=line.decode("utf-8", "replace"))
                else:
                    self._send_to_bot(run=worker.run, ended=self._kill_and_clean_up(worker))
                    worker.channel.close()
        finally:
            for worker in list(self._workers.values()):
                self._kill_and_clean_up(worker)

    def _read_commands(self) -> None:
        with suppress(OSError):
            while (line := self._from_bot.readline()).endswith(b"\n"):
                self._inbox.put((None, line))
        self._inbox.put((None, b""))

    def _read_run_output(self, worker: RunProcess) -> None:
        with suppress(EOFError, OSError, ValueError):  # also a line that is too long
            while line := worker.channel.recv_bytes(MAX_LINE_BYTES):
                self._inbox.put((worker, line))
        self._inbox.put((worker, b""))

    def _handle_command(self, command: dict[str, Any], serve_tasks: Callable[..., None]) -> None:
        match command:
            case {"run": run, "start": variables}:
                self._start_run(run, variables, serve_tasks)
            case {"run": run, "line": line} if run in self._workers:
                with suppress(OSError):  # it has just ended
                    self._workers[run].channel.send_bytes(line.encode())
            case {"run": run, "kill": True} if run in self._workers:
                self._workers[run].process.kill()

    def _start_run(self, run: int, variables: dict[str, str], serve_tasks: Callable[..., None]) -> None:
        context: Any = multiprocessing.get_context(own_process.START_METHOD)
        (parent_end, child_end) = context.Pipe()
        with child_end:
            process = context.Process(target=serve_tasks, args=(variables, child_end, os.getpid()))
            process.start()
        worker = self._workers[run] = RunProcess(run, process, variables["HOME"], parent_end)
        Thread(target=self._read_run_output, args=(worker,), daemon=True).start()

    def _kill_and_clean_up(self, worker: RunProcess) -> str:
        """Kill a run's process, wait for it, delete its home folder, and return a description of how it ended."""
        worker.process.kill()
        worker.process.join()
        code = worker.process.exitcode or 0
        worker.process.close()
        del self._workers[worker.run]
        shutil.rmtree(worker.home, ignore_errors=True)
        return f"killed by signal {-code}" if code < 0 else f"exit status {code}"

    def _send_to_bot(self, **message: object) -> None:
        self._to_bot.write(json.dumps(message).encode() + b"\n")
        self._to_bot.flush()


def main() -> int:
    """Run the supervisor, and return its exit code.

    Standard input and output belong to the bot, so CrewAI gets the null device in their place.
    """
    from_bot = os.fdopen(os.dup(0), "rb")
    to_bot = os.fdopen(os.dup(1), "wb")
    null_device = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):
        os.dup2(null_device, descriptor)
    os.close(null_device)
    if FOREGROUND_OPTION not in sys.argv:
        own_process.use_idle_priority()  # drafts can wait, and webhooks cannot
    try:
        Supervisor(from_bot, to_bot).serve()
    except OSError:
        return 1  # the bot is gone, or no process can be started
    return 0


if __name__ == "__main__":
    os._exit(main())  # a thread may still be reading
