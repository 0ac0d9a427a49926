"""``python -m bot.crews.supervisor``: imports CrewAI, and starts one process for each run that the bot asks for.

On Linux these are forks; elsewhere each imports CrewAI again. When its input ends, the bot is gone: it kills all runs
and ends. It decides nothing: the bot says when a run must be killed, and what a run writes is passed on unread. It must
get no secret except the model's key.
"""

import gc
import multiprocessing
import os
import shutil
import sys
from contextlib import suppress
from dataclasses import dataclass
from multiprocessing.process import BaseProcess
from pathlib import Path
from queue import SimpleQueue
from threading import Thread
from typing import Any, BinaryIO

from bot.crews import child
from bot.crews.wire import (
    FOREGROUND_OPTION,
    MAX_LINE_BYTES,
    Broken,
    CrewRunId,
    Ended,
    Kill,
    Line,
    Ready,
    Reply,
    Start,
    decode_command,
    decode_model_settings,
    encode_supervisor_message,
)
from bot.system import own_process


@dataclass(slots=True)
class RunProcess:
    """The process of one crew run, with its home folder and the pipe to it."""

    run: CrewRunId
    process: BaseProcess
    home: Path
    channel: child.PipeEnd


class Supervisor:
    """Starts and kills the processes of crew runs on the bot's commands, and relays their messages.

    Windows cannot wait for several pipes, so a thread reads each of them. The main thread does everything
    else.
    """

    def __init__(self, from_bot: BinaryIO, to_bot: BinaryIO) -> None:
        self._from_bot = from_bot
        self._to_bot = to_bot
        self._workers: dict[CrewRunId, RunProcess] = {}
        self._inbox = SimpleQueue[tuple[RunProcess | None, bytes]]()
        """The lines that have arrived, each with the run's process that sent it, or with None if the bot did.

        An empty line is the last one of its sender.
        """

    def serve(self) -> None:
        """Import CrewAI, then carry out the bot's commands and relay the lines of runs until the bot is gone."""
        model_bytes = self._from_bot.readline()
        if not model_bytes:
            return
        gc.disable()  # imports leave little garbage
        try:
            from bot.crews import crewai_runner  # noqa: PLC0415 errors here must be reported
            from bot.crews.split import flow  # noqa: F401, PLC0415 runs then start faster

            crewai_runner.preload_modules(decode_model_settings(model_bytes))
        except Exception as error:  # noqa: BLE001 the import of CrewAI may fail in any way
            self._send_to_bot(Broken(f"{type(error).__name__}: {error}"))
            return
        gc.collect()
        gc.freeze()  # a collection in a forked process would copy every page that it touches
        gc.enable()
        self._send_to_bot(Ready())
        Thread(target=self._read_commands, daemon=True).start()
        try:
            while (message := self._inbox.get()) != (None, b""):
                worker, line = message
                if worker is None:
                    self._handle_command(model_bytes, line)
                elif line:
                    self._send_to_bot(Line(worker.run, line.decode("utf-8", "replace").rstrip("\n")))
                else:
                    self._send_to_bot(Ended(worker.run, self._kill_and_clean_up(worker)))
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

    def _handle_command(self, model_bytes: bytes, line: bytes) -> None:
        match decode_command(line):
            case Kill(run):
                if run in self._workers:
                    self._workers[run].process.kill()
            case Reply(run, answer):
                if run in self._workers:
                    with suppress(OSError):  # it has just ended
                        self._workers[run].channel.send_bytes(f"{answer}\n".encode(errors="replace"))
            case Start(run):
                self._start_run(run, model_bytes, line)

    def _start_run(self, run: CrewRunId, model_bytes: bytes, bot_command: bytes) -> None:
        context: Any = multiprocessing.get_context(own_process.START_METHOD)
        home_folder = Path.cwd() / f"run-{run}"
        (parent_end, child_end) = context.Pipe()
        with child_end:
            process = context.Process(
                target=child.run_job_and_exit, args=(bot_command, model_bytes, home_folder, child_end, os.getpid())
            )
            process.start()
        worker = self._workers[run] = RunProcess(run, process, home_folder, parent_end)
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

    def _send_to_bot(self, message: Ready | Broken | Line | Ended) -> None:
        self._to_bot.write(encode_supervisor_message(message))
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
