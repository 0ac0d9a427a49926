"""The command ``ecos jobs``, which lists the jobs in the queues, and retries or drops dead ones."""

import click

from bot.api.arguments import JobId
from bot.app.operations import DROP_JOB, LIST_JOBS, RETRY_JOB
from bot.cli.operations import register_operation_subcommand
from bot.cli.output.formatting import print_safe_text
from bot.cli.terminal import json_option
from bot.messaging.bus.queue import JobRow, JobState
from bot.messaging.jsonrpc import Nothing


@click.group("jobs", invoke_without_command=True)
@json_option("Print the result as one JSON array.")
@click.pass_context
def jobs_command(context: click.Context) -> None:
    """List the jobs of workers, and retry or drop dead jobs, which have used up their attempts."""
    if context.invoked_subcommand is None:
        context.invoke(list_command)


@register_operation_subcommand(jobs_command, LIST_JOBS)
def list_command(_: Nothing, rows: list[JobRow]) -> None:
    """List the jobs that wait, that run, or that are dead because they have used up their attempts."""
    print_safe_text("\n".join(map(_format_job, rows)) or "There are no jobs.")
    if any(row.state is JobState.DEAD for row in rows):
        print_safe_text("\nDead jobs wait for `ecos jobs retry ID` or `ecos jobs drop ID`.")


@register_operation_subcommand(jobs_command, RETRY_JOB)
def retry_command(job: JobId, _: Nothing) -> None:
    """Give new attempts to the job ID, which has used up its attempts."""
    print_safe_text(f"Job {job.name} is tried again.")


@register_operation_subcommand(jobs_command, DROP_JOB)
def drop_command(job: JobId, _: Nothing) -> None:
    """Drop the job ID, so that the bot goes on without a worker.

    The bot then writes a draft by comparing words, without a model, or reads the page of an import itself.
    """
    print_safe_text(f"Job {job.name} is dropped.")


def _format_job(row: JobRow) -> str:
    attempt = f"  attempt {row.attempts} by {row.worker}" if row.worker else ""
    reason = f": {row.reason}" if row.reason and row.state is not JobState.RUNNING else ""
    return f"{row.id:<12}  {row.queue:<7}  {row.state:<7}  {row.key}{attempt}{reason}"
