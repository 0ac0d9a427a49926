"""``ecos jobs``: lists what is in the queues, and retries or drops dead letters."""

import click

from bot.api.arguments import JobId
from bot.cli.operations import subcommand
from bot.cli.output.formatting import show
from bot.cli.terminal import json_option
from bot.messaging.bus.queue import JobRow, JobState
from bot.messaging.jsonrpc import Nothing
from bot.operations import DROP_JOB, LIST_JOBS, RETRY_JOB


@click.group("jobs", invoke_without_command=True)
@json_option("One JSON array.")
@click.pass_context
def jobs_command(context: click.Context) -> None:
    """List the jobs for crews and imports, and retry or drop dead ones."""
    if context.invoked_subcommand is None:
        context.invoke(list_command)


@subcommand(jobs_command, LIST_JOBS)
def list_command(_: Nothing, rows: list[JobRow]) -> None:
    """List those that wait, run or are dead."""
    show("\n".join(map(_line, rows)) or "There are no jobs.")
    if any(row.state is JobState.DEAD for row in rows):
        show("\nDead jobs wait for `ecos jobs retry ID` or `ecos jobs drop ID`.")


@subcommand(jobs_command, RETRY_JOB)
def retry_command(job: JobId, _: Nothing) -> None:
    """Give a dead job new attempts."""
    show(f"Job {job.name} is tried again.")


@subcommand(jobs_command, DROP_JOB)
def drop_command(job: JobId, _: Nothing) -> None:
    """Go on without a worker: a draft is matched by words, and the bot reads a page itself."""
    show(f"Job {job.name} is dropped.")


def _line(row: JobRow) -> str:
    attempt = f"  attempt {row.attempts} by {row.worker}" if row.worker else ""
    reason = f": {row.reason}" if row.reason and row.state is not JobState.RUNNING else ""
    return f"{row.id:<12}  {row.queue:<7}  {row.state:<7}  {row.key}{attempt}{reason}"
