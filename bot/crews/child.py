"""The process of one run: it takes the steps that are due, reports each one, and ends. It is never reused.

The supervisor starts it. It has its own home folder, and knows no secret except the model's key.
"""

import os
import tempfile
import time
from functools import partial
from pathlib import Path
from typing import Protocol

from bot.crews.course import due, unfinished
from bot.crews.llm.errors import TooLong, fault_of
from bot.crews.llm.providers import route
from bot.crews.model_client import ModelClient, Streaming, one_line
from bot.crews.port import Job, Step
from bot.crews.proposal import Question
from bot.crews.run_budget import Exhausted, RunBudget
from bot.crews.settings import Model
from bot.crews.split import course as split
from bot.crews.wire import Start, Stopped, read_model, read_order, run_line
from bot.record.draft import CrewFault, ModelUsage
from bot.system.own_process import isolate_forked_process
from bot.system.places import create_home_folder


class Channel(Protocol):
    """One end of a pipe of multiprocessing, whose class differs between systems."""

    def send_bytes(self, line: bytes, /) -> None: ...
    def recv_bytes(self, limit: int | None = None, /) -> bytes: ...
    def fileno(self) -> int: ...
    def close(self) -> None: ...


def live(order: bytes, model: bytes, home: Path, channel: Channel, parent: int) -> None:
    """Run the job in the bot's ``order`` to its end, and write lines to ``channel``. Never returns."""
    status = 1
    try:
        isolate_forked_process(parent, channel.fileno())
        os.environ.update(create_home_folder(home), CREWAI_STORAGE_DIR=str(home))
        os.chdir(home)
        tempfile.tempdir = str(home)
        start = read_order(order)
        assert isinstance(start, Start)
        channel.send_bytes(run_line(_worked(start.job, read_model(model), channel)))
        status = 0
    finally:
        os._exit(status)


def _ask(channel: Channel, message: ModelUsage | Question) -> str:
    """Return when the bot has stored the cost, or answered the question."""
    channel.send_bytes(run_line(message))
    return channel.recv_bytes().decode().rstrip("\n")


def _book(channel: Channel, spent: ModelUsage) -> None:
    _ask(channel, spent)


def _fault(cause: Exception, *, of_call: bool) -> CrewFault:
    if isinstance(cause, Exhausted):
        return CrewFault.UNPAID
    return fault_of(cause) if of_call or isinstance(cause, TooLong) else CrewFault.UNANSWERED


def _worked(job: Job, model: Model, channel: Channel) -> Stopped:
    from bot.crews import crewai_runner  # noqa: PLC0415 the supervisor imports this file without CrewAI
    from bot.crews.split import flow  # noqa: PLC0415

    budget = RunBudget(job.allowance, model.price)
    client = ModelClient(model, budget, lambda: time.monotonic_ns() // 1_000_000, time.sleep)
    client.book = partial(_book, channel)
    if not route(model).compatible:
        client.streaming = Streaming.OFF
    done = list(job.done)

    def stepped(step: Step) -> None:
        done.append(step)
        channel.send_bytes(run_line(step))

    while unfinished(done, job.brief):
        try:
            if job.brief.text:
                flow.work(job.brief, tuple(done), client, stepped, partial(_ask, channel))
            else:
                crewai_runner.work(job.brief, tuple(done), client, stepped)
        except Exception as error:  # noqa: BLE001 CrewAI and providers raise errors of any type
            if client.spent.calls:  # No finished step will report what these calls really cost.
                client.book(client.spent)
            cause = client.failure or error
            fault = _fault(cause, of_call=client.failure is not None)
            step = split.due(done) if job.brief.text else due(done)[0].name
            return Stopped(f"{step}: {_describe_cause(cause, fault, model)}", fault)
    return Stopped()


def _describe_cause(cause: Exception, fault: CrewFault, model: Model) -> str:
    from bot.system.network.libraries import explain_library_failure  # noqa: PLC0415 slow to import

    is_unreachable = fault in (CrewFault.UNREACHABLE, CrewFault.TIMEOUT)
    explanation = explain_library_failure(cause, route(model).address) if is_unreachable else None
    return explanation or one_line(cause, model)
