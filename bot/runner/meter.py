"""Tells the bot what the agent of a review or a job uses, and stops that agent when the bot says so."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import suppress
from typing import Any, Protocol

from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.runner.connection import MAX_FAILED_CALLS
from bot.system.tasks import cancel_and_wait, wait_for

REPORT_INTERVAL_SECONDS = 2
REPORT_TIMEOUT_SECONDS = 5
"""How long a report that is retried may take."""
MAX_FAILED_REPORTS = 60
"""After this many reports in a row that do not reach the bot, the work stops, since nobody counts what it uses."""


class MeteredAgent(Protocol):
    """The runs of an agent or a script, which count against the limits of its profile."""

    @property
    def seconds_used(self) -> float: ...

    @property
    def dollars_to_charge(self) -> float | None: ...


class WorkStopped(Exception):
    """The bot has stopped the work, or cannot count it. ``failure`` is its answer to the reports, if they failed."""

    def __init__(self, failure: OperationFailed | None = None) -> None:
        super().__init__(str(failure or ""))
        self.failure = failure


async def run_metered[Result](work: Coroutine[Any, Any, Result], report_use: Callable[[], Awaitable[bool]]) -> Result:
    """Run ``work``, and regularly call ``report_use``, which returns whether the work may go on.

    Raises WorkStopped. However this ends, the work has ended too, so that a last report has all that it used.
    """
    task = asyncio.create_task(work)
    try:
        await _report_until_done(task, report_use)
    except WorkStopped:
        if not task.done():  # It may have finished during the report.
            raise
    finally:
        await cancel_and_wait(task, repeat_seconds=5)
    return task.result()


async def _report_until_done(task: asyncio.Task[object], report_use: Callable[[], Awaitable[bool]]) -> None:
    failed_reports = 0
    failed_calls = 0
    while failed_reports < MAX_FAILED_REPORTS:
        await asyncio.wait([task], timeout=REPORT_INTERVAL_SECONDS)
        if task.done():
            return
        try:
            may_go_on = await report_use()
        except OperationFailed as failure:
            failed_calls += 1
            if failed_calls == MAX_FAILED_CALLS:
                raise WorkStopped(failure) from None
            continue
        except Outage:
            failed_reports += 1
            continue
        except Misconfigured, UserMistake:  # The token is revoked.
            break
        if not may_go_on:
            break
        failed_reports = failed_calls = 0
    raise WorkStopped


async def try_report[Answer](report: Awaitable[Answer]) -> Answer | None:
    """Return the answer to ``report``, or None if the bot refuses it or stays away. Raises OperationFailed.

    The bot charges an estimate for an agent whose last report it never gets.
    """
    with suppress(Misconfigured, UserMistake, TimeoutError):
        return await wait_for(report, REPORT_TIMEOUT_SECONDS)
    return None
