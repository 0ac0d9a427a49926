"""What ``ecos run`` shows: a line for each event, and below them on a terminal the table of slots."""

import asyncio
import json
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import replace
from datetime import UTC, datetime

from rich.constrain import Constrain
from rich.live import Live
from rich.table import Table

from bot.cli.output.formatting import one_line, plain, visible, wants_json
from bot.cli.output.markdown import on_terminal
from bot.cli.output.styled import cell, console
from bot.record.clients import AttemptEnding
from bot.runner.attempt import Attempt
from bot.runner.parts import RunnerEvent
from bot.runner.slots import AgentRunner
from bot.system.tasks import cancel_and_wait
from bot.system.terminal import substitute_program_name

REFRESH_SECONDS = 0.5
_MARGIN = 4
"""Room for the ``^C`` that a terminal prints. If that wraps, rich erases one line too few."""
_HEAD = ("slot", "item", "attempt", "state", "time", "cost")
_SEE_LOG = (
    *(
        AttemptEnding.NO_CHANGE,
        AttemptEnding.TESTS_FAILED,
        AttemptEnding.CRASHED,
        AttemptEnding.SILENT,
    ),
    *(AttemptEnding.SIGN_IN, AttemptEnding.QUOTA, AttemptEnding.SETUP_FAILED),
    *(AttemptEnding.AGENT_FAILED, AttemptEnding.BASE_FAILED),
)


def print_event(redact: Callable[[str], str], event: RunnerEvent) -> None:
    """With ``print``, whose lines rich keeps above the table."""
    event = replace(event, detail=redact(event.detail))
    print(json.dumps(plain(event)) if wants_json() else visible(_line(event)), flush=True)


def _line(event: RunnerEvent) -> str:
    at = datetime.fromtimestamp(event.at / 1000, UTC).astimezone().strftime("%H:%M:%S")
    detail = one_line(event.detail)
    if event.event in ("idle", "notice"):
        return f"{at}  {substitute_program_name(detail)}"
    words = {
        "claimed": f"claimed for attempt {event.attempt} in slot {event.slot}",
        "resumed": f"resumed in slot {event.slot}",
        "started": "the agent started",
        "ended": detail,
    }[event.event]
    see = (
        substitute_program_name(f" (`ecos run logs '{event.item}'`)")
        if event.ending in _SEE_LOG
        else ""
    )
    return f"{at}  {event.item}  {words}{see}"


@asynccontextmanager
async def screen(runner: AgentRunner) -> AsyncIterator[None]:
    if wants_json() or not on_terminal():
        yield
        return

    async def refresh() -> None:
        while True:
            live.update(Constrain(table_of(runner), live.console.width - _MARGIN), refresh=True)
            await asyncio.sleep(REFRESH_SECONDS)

    with Live(console=console(), auto_refresh=False, transient=True) as live:
        refreshing = asyncio.create_task(refresh())
        try:
            yield
        finally:
            await cancel_and_wait(refreshing)


def table_of(runner: AgentRunner) -> Table:
    table = Table(box=None, pad_edge=False, header_style="dim", expand=True)
    for name in _HEAD:
        table.add_column(name.upper(), no_wrap=True)
    table.add_column("LAST OUTPUT", no_wrap=True, overflow="ellipsis", ratio=1)
    for slot, attempt in sorted(runner.attempts.items()):
        row = _row(attempt) if attempt else ("", "", "waiting", "", "", runner.idle_message)
        table.add_row(*map(cell, (str(slot), *row)))
    return table


def _row(attempt: Attempt) -> tuple[str, ...]:
    job = attempt.job
    (minutes, seconds) = divmod(int(time.monotonic() - attempt.started_at), 60)
    return (
        job.item.partition("/")[2],
        f"{job.attempt} (repair)" if job.turn else str(job.attempt),
        attempt.claim.activity,
        f"{minutes}:{seconds:02}",
        f"${attempt.claim.dollars_spent:.2f}" if attempt.claim.dollars_spent else "",
        attempt.claim.progress.line[:300] or job.title,
    )
