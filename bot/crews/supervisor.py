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
    FOREGROUND,
    LINE_LIMIT,
    Broken,
    Ended,
    Kill,
    Line,
    Ready,
    Reply,
    Run,
    Start,
    news_line,
    read_model,
    read_order,
)
from bot.system import own_process


@dataclass(slots=True)
class Worker:
    """The process of one run."""

    run: Run
    process: BaseProcess
    home: Path
    channel: child.Channel


class Supervisor:
    """Windows cannot wait for several pipes, so a thread reads each. The main thread does all else."""

    def __init__(self, orders: BinaryIO, news: BinaryIO) -> None:
        self._orders = orders
        self._news = news
        self._workers: dict[Run, Worker] = {}
        self._inbox = SimpleQueue[tuple[Worker | None, bytes]]()
        """Lines of a run, or of the bot if the worker is ``None``. An empty one is the last."""

    def serve(self) -> None:
        """Run until the bot is gone."""
        model = self._orders.readline()
        if not model:
            return
        gc.disable()  # imports leave little garbage
        try:
            from bot.crews import crewai_runner  # noqa: PLC0415 errors here must be reported
            from bot.crews.split import flow  # noqa: F401, PLC0415 runs then start faster

            crewai_runner.preload(read_model(model))
        except Exception as error:  # noqa: BLE001 the import of CrewAI may fail in any way
            self._say(Broken(f"{type(error).__name__}: {error}"))
            return
        gc.collect()
        gc.freeze()  # a collection in a forked process would copy every page that it touches
        gc.enable()
        self._say(Ready())
        Thread(target=self._read_orders, daemon=True).start()
        try:
            while (message := self._inbox.get()) != (None, b""):
                worker, line = message
                if worker is None:
                    self._obey(model, line)
                elif line:
                    self._say(Line(worker.run, line.decode("utf-8", "replace").rstrip("\n")))
                else:
                    self._say(Ended(worker.run, self._bury(worker)))
                    worker.channel.close()
        finally:
            for worker in list(self._workers.values()):
                self._bury(worker)

    def _read_orders(self) -> None:
        with suppress(OSError):
            while (line := self._orders.readline()).endswith(b"\n"):
                self._inbox.put((None, line))
        self._inbox.put((None, b""))

    def _read_run(self, worker: Worker) -> None:
        with suppress(EOFError, OSError, ValueError):  # also a line that is too long
            while line := worker.channel.recv_bytes(LINE_LIMIT):
                self._inbox.put((worker, line))
        self._inbox.put((worker, b""))

    def _obey(self, model: bytes, line: bytes) -> None:
        match read_order(line):
            case Kill(run):
                if run in self._workers:
                    self._workers[run].process.kill()
            case Reply(run, answer):
                if run in self._workers:
                    with suppress(OSError):  # it has just ended
                        self._workers[run].channel.send_bytes(
                            f"{answer}\n".encode(errors="replace")
                        )
            case Start(run):
                self._start(run, model, line)

    def _start(self, run: Run, model: bytes, order: bytes) -> None:
        context: Any = multiprocessing.get_context(own_process.START_METHOD)
        home = Path.cwd() / f"run-{run}"
        (ours, theirs) = context.Pipe()
        with theirs:
            process = context.Process(
                target=child.live, args=(order, model, home, theirs, os.getpid())
            )
            process.start()
        worker = self._workers[run] = Worker(run, process, home, ours)
        Thread(target=self._read_run, args=(worker,), daemon=True).start()

    def _bury(self, worker: Worker) -> str:
        worker.process.kill()
        worker.process.join()
        code = worker.process.exitcode or 0
        worker.process.close()
        del self._workers[worker.run]
        shutil.rmtree(worker.home, ignore_errors=True)
        return f"killed by signal {-code}" if code < 0 else f"exit status {code}"

    def _say(self, news: Ready | Broken | Line | Ended) -> None:
        self._news.write(news_line(news))
        self._news.flush()


def main() -> int:
    """Standard input and output belong to the bot, so CrewAI gets the null device in their place."""
    orders = os.fdopen(os.dup(0), "rb")
    news = os.fdopen(os.dup(1), "wb")
    nowhere = os.open(os.devnull, os.O_RDWR)
    for standard in (0, 1, 2):
        os.dup2(nowhere, standard)
    os.close(nowhere)
    if FOREGROUND not in sys.argv:
        own_process.use_idle_priority()  # drafts can wait, and webhooks cannot
    try:
        Supervisor(orders, news).serve()
    except OSError:
        return 1  # the bot is gone, or no process can be started
    return 0


if __name__ == "__main__":
    os._exit(main())  # a thread may still be reading
