"""``ecos jobs``: lists what is in the queues, and retries or drops dead letters."""

from collections.abc import Mapping

import click

from bot.api.handlers import DROP_JOB, LIST_JOBS, RETRY_JOB, Named
from bot.cli.client.remote import as_operator
from bot.cli.output.formatting import show, show_json
from bot.cli.terminal import pass_settings
from bot.messaging.bus.queue import JobState
from bot.messaging.jobs.board import JobRow
from bot.messaging.jsonrpc import Nothing


@click.group("jobs", invoke_without_command=True)
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@click.pass_context
def jobs_command(context: click.Context, as_json: bool) -> None:
    """List the jobs for crews and imports, and retry or drop dead ones."""
    if context.invoked_subcommand is None:
        context.invoke(list_command, as_json=as_json)


@jobs_command.command("list")
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@pass_settings
def list_command(environment: Mapping[str, str], as_json: bool) -> None:
    """List those that wait, run or are dead."""
    rows = as_operator(environment, LIST_JOBS, Nothing())
    if as_json:
        show_json(rows)
        return
    show("\n".join(map(_line, rows)) or "There are no jobs.")
    if any(row.state is JobState.DEAD for row in rows):
        show("\nDead jobs wait for `ecos jobs retry ID` or `ecos jobs drop ID`.")


@jobs_command.command("retry")
@click.argument("job", metavar="ID")
@pass_settings
def retry_command(environment: Mapping[str, str], job: str) -> None:
    """Give a dead job new attempts."""
    as_operator(environment, RETRY_JOB, Named(job))
    show(f"Job {job} is tried again.")


@jobs_command.command("drop")
@click.argument("job", metavar="ID")
@pass_settings
def drop_command(environment: Mapping[str, str], job: str) -> None:
    """Go on without a worker: a draft is matched by titles, and the bot reads a page itself."""
    as_operator(environment, DROP_JOB, Named(job))
    show(f"Job {job} is dropped.")


def _line(row: JobRow) -> str:
    attempt = f"  attempt {row.attempts} by {row.worker}" if row.worker else ""
    reason = f": {row.reason}" if row.reason and row.state is not JobState.RUNNING else ""
    return f"{row.id:<12}  {row.queue:<7}  {row.state:<7}  {row.key}{attempt}{reason}"
