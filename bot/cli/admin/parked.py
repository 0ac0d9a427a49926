"""The command ``ecos parked``, which lists the causes that wait for a person, and has the running bot retry
or drop them.
"""

from collections.abc import Mapping

import click

from bot.basics.errors import UserMistake
from bot.cli.client.ledger import open_ledger_view
from bot.cli.client.loopback import send_operator_request
from bot.cli.output.formatting import print_safe_text, show_json, show_result, strip_punctuation, wants_json
from bot.cli.terminal import json_option, pass_environment
from bot.record.payload import UnparkChoice
from bot.state.views import WaitingRow, list_parked_causes


@click.group("parked", invoke_without_command=True)
@json_option("Print the result as one JSON array.")
@click.pass_context
def parked_command(context: click.Context) -> None:
    """List the webhooks that could not be handled, and retry or drop them."""
    if context.invoked_subcommand is None:
        context.invoke(list_command)


@parked_command.command("list")
@json_option("Print the result as one JSON array.")
@pass_environment
def list_command(environment: Mapping[str, str]) -> None:
    """List the webhooks that ecos could not handle and has parked, the oldest first."""
    with open_ledger_view(environment) as ledger_view:
        rows = list_parked_causes(ledger_view.state)
    if wants_json():
        show_json(rows)
        return
    if not rows:
        print_safe_text("Nothing is parked.")
        return
    print_safe_text("\n".join(f"{row.cause}  {row.parked}" for row in rows))
    print_safe_text("\n`ecos why CAUSE` shows more; then `ecos parked retry CAUSE`, or drop.")


@parked_command.command("retry")
@click.argument("cause")
@json_option()
@pass_environment
def retry_command(environment: Mapping[str, str], cause: str) -> None:
    """Try again to handle a parked webhook.

    CAUSE is the id that `ecos parked list` shows, or the GUID of the delivery.
    """
    _retry_or_drop(environment, cause, UnparkChoice.RETRY)


@parked_command.command("drop")
@click.argument("cause")
@json_option()
@pass_environment
def drop_command(environment: Mapping[str, str], cause: str) -> None:
    """Give up a parked webhook: ecos does not try it again, but keeps it in the log.

    CAUSE is the id that `ecos parked list` shows, or the GUID of the delivery.
    """
    _retry_or_drop(environment, cause, UnparkChoice.DROP)


def _retry_or_drop(environment: Mapping[str, str], cause: str, choice: UnparkChoice) -> None:
    """Have the running bot retry or drop a parked cause, as ``choice`` says, and print its answer."""
    with open_ledger_view(environment) as ledger_view:
        row = _find_parked_cause(strip_punctuation(cause), list_parked_causes(ledger_view.state))
    answer = send_operator_request(environment, {"unpark": row.cause, "verdict": choice.value})
    show_result({"message": answer["text"]}, [answer["text"]])


def _find_parked_cause(cause: str, rows: tuple[WaitingRow, ...]) -> WaitingRow:
    """Return the row whose id or delivery GUID is ``cause``. Raises UserMistake if there is none."""
    for row in rows:
        if cause in (row.cause, row.cause.partition(":")[2]):
            return row
    raise UserMistake(f"{cause} is not parked; `ecos parked` lists what is")
