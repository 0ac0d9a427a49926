"""The process of one run: it takes the steps that are due, reports each one, and ends. It is never reused.

It is forked from the supervisor, has its own home folder, and knows no secret except the model's key.
"""

import ctypes
import os
import signal
import sys
import tempfile
import time
from functools import partial
from pathlib import Path

from bot.crews import crewai_runner
from bot.crews.course import due
from bot.crews.model_client import ModelClient, one_line
from bot.crews.port import Job, Step
from bot.crews.run_budget import Exhausted, RunBudget
from bot.crews.settings import EXTRACTIVE, Model
from bot.crews.wire import Stopped, run_line
from bot.record.draft import CrewFault, Spent

_PR_SET_PDEATHSIG = 1
"""The option of Linux's prctl(2) for the signal that a process gets when its parent dies."""


def live(job: Job, model: Model, home: Path, pipe: int, parent: int) -> None:
    """Run ``job`` to its end and write lines to ``pipe``. Never returns."""
    status = 1
    try:
        _settle_in(home, pipe, parent)
        _write(pipe, _worked(job, model, pipe))
        status = 0
    finally:
        os._exit(status)


def _write(pipe: int, message: Step | Spent | Stopped) -> None:
    line = run_line(message)
    while line:
        line = line[os.write(pipe, line) :]


def _book(pipe: int, spent: Spent) -> None:
    """Return when the bot has stored it."""
    _write(pipe, spent)
    signal.sigwait({signal.SIGUSR1})


def _worked(job: Job, model: Model, pipe: int) -> Stopped:
    free = model.name == EXTRACTIVE
    budget = RunBudget(job.allowance, model.price, free=free)
    client = ModelClient(model, budget, lambda: time.monotonic_ns() // 1_000_000, time.sleep)
    if not free:
        client.book = partial(_book, pipe)
    done = list(job.done)

    def stepped(step: Step) -> None:
        done.append(step)
        _write(pipe, step)

    while stages := due(done):
        try:
            crewai_runner.work(job.brief, tuple(done), stages, client, stepped)
        except Exception as error:  # noqa: BLE001 CrewAI and providers raise errors of any type
            if client.spent.calls:  # no step says what they really cost
                client.book(client.spent)
            cause = client.failure or error
            fault = CrewFault.UNPAID if isinstance(cause, Exhausted) else CrewFault.UNANSWERED
            return Stopped(f"{due(done)[0].name}: {one_line(cause, model)}", fault)
    return Stopped()


def _settle_in(home: Path, pipe: int, parent: int) -> None:
    """Die with the supervisor, close its pipes, and use ``home`` for all files."""
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR1})  # also in the threads to come
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent:
            os._exit(1)
    os.closerange(3, pipe)
    os.closerange(pipe + 1, os.sysconf("SC_OPEN_MAX"))
    home.mkdir()
    os.chdir(home)
    for name in ("HOME", "TMPDIR", "CREWAI_STORAGE_DIR"):
        os.environ[name] = str(home)
    tempfile.tempdir = str(home)
