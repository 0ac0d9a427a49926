"""``ecos parked``: lists the causes that wait for a person, and has the running bot retry or drop them."""

from collections.abc import Mapping

import click

from bot.cli.client.ledger import opened
from bot.cli.client.loopback import speak
from bot.cli.output.formatting import bare, show, show_json, show_result, wants_json
from bot.cli.terminal import json_option, pass_environment
from bot.errors import UserMistake
from bot.record.payload import ParkedChoice
from bot.state.views import WaitingRow, list_parked_causes


@click.group("parked", invoke_without_command=True)
@json_option("One JSON array.")
@click.pass_context
def parked_command(context: click.Context) -> None:
    """List the webhooks that could not be handled, and retry or drop them."""
    if context.invoked_subcommand is None:
        context.invoke(list_command)


@parked_command.command("list")
@json_option("One JSON array.")
@pass_environment
def list_command(environment: Mapping[str, str]) -> None:
    """List them, the oldest first."""
    with opened(environment) as found:
        rows = list_parked_causes(found.state)
    if wants_json():
        show_json(rows)
        return
    if not rows:
        show("Nothing is parked.")
        return
    show("\n".join(f"{row.cause}  {row.parked}" for row in rows))
    show("\n`ecos why CAUSE` shows more; then `ecos parked retry CAUSE`, or drop.")


@parked_command.command("retry")
@click.argument("cause")
@json_option()
@pass_environment
def retry_command(environment: Mapping[str, str], cause: str) -> None:
    """Decide CAUSE again: its id, or the GUID of its delivery."""
    _settle(environment, cause, ParkedChoice.RETRY)


@parked_command.command("drop")
@click.argument("cause")
@json_option()
@pass_environment
def drop_command(environment: Mapping[str, str], cause: str) -> None:
    """Drop CAUSE: it is not tried again, but stays in the log."""
    _settle(environment, cause, ParkedChoice.DROP)


def _settle(environment: Mapping[str, str], cause: str, verdict: ParkedChoice) -> None:
    with opened(environment) as found:
        row = _named(bare(cause), list_parked_causes(found.state))
    answer = speak(environment, {"unpark": row.cause, "verdict": verdict.value})
    show_result({"message": answer["text"]}, [answer["text"]])


def _named(cause: str, rows: tuple[WaitingRow, ...]) -> WaitingRow:
    for row in rows:
        if cause in (row.cause, row.cause.partition(":")[2]):
            return row
    raise UserMistake(f"{cause} is not parked; `ecos parked` lists what is")
