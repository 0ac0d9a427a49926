"""Runs in the process of one crew run: it takes the steps that are due, reports each one, and exits.

The supervisor starts this process and never reuses it. It has its own home folder, and knows no secret except
the model's key.
"""

import os
import tempfile
import time
from functools import partial
from pathlib import Path
from typing import Protocol

from bot.crews.due_steps import has_steps_left, list_due_stages
from bot.crews.llm.errors import PromptTooLong, classify_model_error
from bot.crews.llm.providers import resolve_model_route
from bot.crews.model_client import ModelClient, StreamingMode, is_guardrail_failure, summarize_error
from bot.crews.port import Job, Step
from bot.crews.proposal import LookupQuestion
from bot.crews.run_budget import BudgetExhausted, RunBudget
from bot.crews.settings import ModelSettings
from bot.crews.split import due_steps as split
from bot.crews.wire import Start, Stopped, decode_command, decode_model_settings, encode_run_message
from bot.record.draft import CrewFault, ModelUsage
from bot.system.awake_clock import start_awake_clock
from bot.system.own_process import isolate_forked_process
from bot.system.places import create_home_folder


class PipeEnd(Protocol):
    """One end of a ``multiprocessing`` pipe, whose concrete class differs between operating systems."""

    def send_bytes(self, line: bytes, /) -> None: ...
    def recv_bytes(self, limit: int | None = None, /) -> bytes: ...
    def fileno(self) -> int: ...
    def close(self) -> None: ...


def run_job_and_exit(
    command_bytes: bytes, model_bytes: bytes, home_folder: Path, channel: PipeEnd, parent_pid: int
) -> None:
    """Run the job in the bot's start order to its end, report to ``channel``, and exit the process. Never returns."""
    status = 1
    try:
        isolate_forked_process(parent_pid, channel.fileno())
        os.environ.update(create_home_folder(home_folder), CREWAI_STORAGE_DIR=str(home_folder))
        os.chdir(home_folder)
        tempfile.tempdir = str(home_folder)
        start = decode_command(command_bytes)
        assert isinstance(start, Start)
        channel.send_bytes(encode_run_message(_run_job(start.job, decode_model_settings(model_bytes), channel)))
        status = 0
    finally:
        os._exit(status)


def _send_and_wait_for_reply(channel: PipeEnd, message: ModelUsage | LookupQuestion) -> str:
    """Send a cost or a question to the bot, and return its reply once it has stored the cost or answered."""
    channel.send_bytes(encode_run_message(message))
    return channel.recv_bytes().decode().rstrip("\n")


def _book_cost(channel: PipeEnd, spent: ModelUsage) -> None:
    _send_and_wait_for_reply(channel, spent)


def _classify_failure(cause: Exception, *, is_model_failure: bool) -> CrewFault:
    if isinstance(cause, BudgetExhausted):
        return CrewFault.UNPAID
    if is_model_failure or isinstance(cause, PromptTooLong):
        return classify_model_error(cause)
    return CrewFault.INVALID_ANSWER if is_guardrail_failure(cause) else CrewFault.UNANSWERED


def _run_job(job: Job, model: ModelSettings, channel: PipeEnd) -> Stopped:
    """Take the remaining steps of ``job``, and return the final message, which says why the run stopped if it
    failed.
    """
    from bot.crews import crewai_runner  # noqa: PLC0415 the supervisor imports this file without CrewAI
    from bot.crews.split import flow  # noqa: PLC0415

    budget = RunBudget(job.allowance, model.price)
    client = ModelClient(model, budget, start_awake_clock(), time.sleep)
    client.book = partial(_book_cost, channel)
    if not resolve_model_route(model).is_openai_compatible:
        client.streaming = StreamingMode.OFF
    done = list(job.done)

    def report_step(step: Step) -> None:
        done.append(step)
        channel.send_bytes(encode_run_message(step))

    while has_steps_left(done, job.brief):
        try:
            if job.brief.text:
                flow.run_split_steps(
                    job.brief, tuple(done), client, report_step, partial(_send_and_wait_for_reply, channel)
                )
            else:
                crewai_runner.run_matching_steps(job.brief, tuple(done), client, report_step)
        except Exception as error:  # noqa: BLE001 CrewAI and providers raise errors of any type
            if client.spent.calls:  # No finished step will report what these calls really cost.
                client.book(client.spent)
            cause = client.failure or error
            fault = _classify_failure(cause, is_model_failure=client.failure is not None)
            step = split.find_next_role(done) if job.brief.text else list_due_stages(done, job.brief)[0].name
            return Stopped(f"{step}: {_describe_cause(cause, fault, model)}", fault)
    return Stopped()


def _describe_cause(cause: Exception, fault: CrewFault, model: ModelSettings) -> str:
    from bot.system.network.libraries import explain_library_failure  # noqa: PLC0415 slow to import

    is_unreachable = fault in (CrewFault.UNREACHABLE, CrewFault.TIMEOUT)
    explanation = explain_library_failure(cause, resolve_model_route(model).address) if is_unreachable else None
    return explanation or summarize_error(cause, model)
