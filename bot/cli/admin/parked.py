"""``ecos parked``: lists the causes that wait for a person, and has the running bot retry or drop them."""

from collections.abc import Mapping

import click

from bot.api.arguments import Outcome
from bot.cli.client.ledger import opened
from bot.cli.client.loopback import speak
from bot.cli.operations import JSON, answer
from bot.cli.output.formatting import bare, show, show_json
from bot.cli.terminal import pass_environment
from bot.errors import UserMistake
from bot.record.payload import ParkedChoice
from bot.state.views import WaitingRow, parked


@click.group("parked", invoke_without_command=True)
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@click.pass_context
def parked_command(context: click.Context, as_json: bool) -> None:
    """List the webhooks that could not be handled, and retry or drop them."""
    if context.invoked_subcommand is None:
        context.invoke(list_command, as_json=as_json)


@parked_command.command("list")
@click.option("--json", "as_json", is_flag=True, help="One JSON array.")
@pass_environment
def list_command(environment: Mapping[str, str], as_json: bool) -> None:
    """List them, the oldest first."""
    with opened(environment) as found:
        rows = parked(found.state)
    if as_json:
        show_json(rows)
        return
    if not rows:
        show("Nothing is parked.")
        return
    show("\n".join(f"{row.cause}  {row.parked}" for row in rows))
    show("\n`ecos why CAUSE` shows more; then `ecos parked retry CAUSE`, or drop.")


@parked_command.command("retry", params=[JSON])
@click.argument("cause")
@pass_environment
def retry_command(environment: Mapping[str, str], cause: str, as_json: bool) -> int:
    """Decide CAUSE again: its id, or the GUID of its delivery."""
    return _settle(environment, cause, ParkedChoice.RETRY, as_json)


@parked_command.command("drop", params=[JSON])
@click.argument("cause")
@pass_environment
def drop_command(environment: Mapping[str, str], cause: str, as_json: bool) -> int:
    """Drop CAUSE: it is not tried again, but stays in the log."""
    return _settle(environment, cause, ParkedChoice.DROP, as_json)


def _settle(
    environment: Mapping[str, str], cause: str, verdict: ParkedChoice, as_json: bool
) -> int:
    def request() -> Outcome:
        with opened(environment) as ledger:
            row = _named(bare(cause), parked(ledger.state))
        result = speak(environment, {"unpark": row.cause, "verdict": verdict.value})
        return {"ok": True, "message": result["text"]}

    return answer(request, lambda outcome: show(outcome["message"]), as_json)


def _named(cause: str, rows: tuple[WaitingRow, ...]) -> WaitingRow:
    for row in rows:
        if cause in (row.cause, row.cause.partition(":")[2]):
            return row
    raise UserMistake(f"{cause} is not parked; `ecos parked` lists what is")
