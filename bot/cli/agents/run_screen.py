"""The output of ``ecos run``: a line for each event and, on a terminal, a live table of the slots below these lines."""

import asyncio
import json
import re
import sys
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from copy import replace

from rich.constrain import Constrain
from rich.live import Live
from rich.table import Table

from bot.cli.agents.long_waits import tell_long_waits
from bot.cli.output.activities import describe_activity, name_job_purpose
from bot.cli.output.formatting import collapse_whitespace, replace_hidden_characters, to_json_value, wants_json
from bot.cli.output.markdown import is_stdout_terminal
from bot.cli.output.styled import build_cell, create_console
from bot.cli.output.times import format_local_time, localize_times
from bot.record.clients import BASE_FAULTS, AgentAttemptEnding
from bot.runner.agents.activity import list_trackers
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.parts import RunnerEvent
from bot.runner.slots import AgentRunner
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.runs import AttemptSpec
from bot.state.feature_tables.repairs import RepairReason
from bot.system.tasks import cancel_and_wait
from bot.system.terminal import substitute_program_name
from bot.text.advice import get_fact

REFRESH_SECONDS = 0.5
_RIGHT_MARGIN_COLUMNS = 4
"""The columns that are kept free for the ``^C`` that a terminal prints. If that wraps, rich erases one line too few."""
_COMMAND_BREAK = "\n" + " " * len("00:00:00    ")
"""Begins a labelled command below an event, to the right of the times."""
_BEFORE_COMMAND = re.compile(r"\n(?=.*: `ecos )")
"""Any other line break in an event is from a program's output, and is not kept."""
_COLUMN_NAMES = ("agent", "issue", "attempt", "state", "time", "cost")
_ENDINGS_WITH_LOG_HINT = (
    *(
        AgentAttemptEnding.NO_CHANGE,
        AgentAttemptEnding.TESTS_FAILED,
        AgentAttemptEnding.CRASHED,
        AgentAttemptEnding.SILENT,
        AgentAttemptEnding.LOOPED,
    ),
    *(AgentAttemptEnding.SIGN_IN, AgentAttemptEnding.QUOTA, AgentAttemptEnding.SETUP_FAILED),
    *(AgentAttemptEnding.AGENT_FAILED, AgentAttemptEnding.BASE_FAILED),
)
"""The endings of an attempt whose line points the user to ``ecos run logs``."""


def print_event(redact: Callable[[str], str], reported_causes: ReportedCauses, event: RunnerEvent) -> None:
    """Print one event of the runner as text or JSON, with secrets redacted.

    It uses ``print``, since rich keeps those lines above the live table.
    """
    if event.machine_fault and not reported_causes.record(event.machine_fault) and not wants_json():
        event = replace(event, detail="it waits, for the cause above")
    event = replace(event, detail=redact(event.detail), machine_fault=redact(event.machine_fault))
    print(
        json.dumps(to_json_value(event)) if wants_json() else replace_hidden_characters(_format_event(event)),
        flush=True,
    )


def _format_event(event: RunnerEvent) -> str:
    clock_time = format_local_time(event.at, "%H:%M:%S")
    detail = _COMMAND_BREAK.join(map(collapse_whitespace, _BEFORE_COMMAND.split(event.detail)))
    if event.event in ("idle", "notice"):
        return f"{clock_time}  {substitute_program_name(localize_times(detail))}"
    work = f"attempt {event.counted_attempt}" if event.counted_attempt else "work on its pull request"
    description = {
        "claimed": f"{work} begins" + (f", since {detail}" if detail else ""),
        "resumed": "its attempt is resumed",
        "started": detail or "the agent started",
        "ended": detail,
    }[event.event]
    lines = [f"{clock_time}  {event.item}  {description}"]
    if event.ending in _ENDINGS_WITH_LOG_HINT or event.machine_fault:
        lines.append(substitute_program_name(f"Log: `ecos run logs '{event.item}'`"))
    if event.item and event.ending in BASE_FAULTS and not event.local_file:
        search = f"ecos run tests {event.item.partition('#')[0]} --ask-agent"
        lines.append(substitute_program_name(f"Let the agent find commands: `{search}`"))
    return _COMMAND_BREAK.join(lines)


@asynccontextmanager
async def show_slot_table(runner: AgentRunner) -> AsyncIterator[None]:
    """Show a live table of the runner's slots and jobs while the block runs.

    Without a terminal, lines about long waits take its place. Nothing is shown with ``--json``.
    """
    if wants_json():
        yield
        return
    if not is_stdout_terminal():
        async with tell_long_waits(_print_notice):
            yield
        return

    async def refresh_forever() -> None:
        while True:
            live.update(Constrain(build_slot_table(runner), live.console.width - _RIGHT_MARGIN_COLUMNS), refresh=True)
            await asyncio.sleep(REFRESH_SECONDS)

    # If standard error goes to a file, rich must not draw its lines onto the screen instead.
    with Live(
        console=create_console(), auto_refresh=False, transient=True, redirect_stderr=sys.stderr.isatty()
    ) as live:
        refresh_task = asyncio.create_task(refresh_forever())
        try:
            yield
        finally:
            await cancel_and_wait(refresh_task)


def _print_notice(sentence: str) -> None:
    print_event(str, ReportedCauses(), RunnerEvent(event="notice", detail=sentence))


def build_slot_table(runner: AgentRunner) -> Table:
    table = Table(box=None, pad_edge=False, header_style="dim", expand=True)
    for name in _COLUMN_NAMES:
        table.add_column(name.upper(), no_wrap=True)
    table.add_column("NOW", no_wrap=True, overflow="ellipsis", ratio=1)
    idle_message = localize_times(get_fact(runner.idle_message))
    for slot, attempt in sorted(runner.attempts.items()):
        row = _format_attempt_row(attempt) if attempt else ("", "", "idle", "", "", idle_message)
        table.add_row(*map(build_cell, (str(slot), *row)))
    for tracker in list_trackers():
        if tracker.job_kind and (activity := tracker.current):
            purpose = name_job_purpose(tracker.job_kind)
            subject = re.sub(r"^.*?/| \(.*", "", tracker.subject)  # Only the repository's name and the number fit.
            table.add_row(*map(build_cell, ("", subject, "", purpose, "", "", describe_activity(activity))))
    return table


def _format_attempt_row(attempt: AttemptExecutor) -> tuple[str, ...]:
    spec = attempt.spec
    activity = attempt.claim.programs.current
    wait = describe_activity(activity) if activity and activity.kind != "agent" else ""
    (minutes, seconds) = divmod(int(time.monotonic() - attempt.started_at), 60)
    return (
        spec.item.partition("/")[2],
        _name_attempt(spec),
        attempt.claim.activity,
        f"{minutes}:{seconds:02}",
        f"${attempt.claim.dollars_spent:.2f}" if attempt.claim.dollars_spent else "",
        wait or attempt.claim.progress.line[:300] or spec.title,
    )


def _name_attempt(spec: AttemptSpec) -> str:
    if not spec.repair_number:
        return str(spec.counted_attempt)
    return "retest" if spec.needs_repair == (RepairReason.DEPENDENCY_CHANGED,) and not spec.tries_pins else "repair"
