"""The command ``ecos takeover``, which makes this installation write again after it stood back for another one."""

from collections.abc import Mapping

import click

from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option, pass_settings
from bot.features.standing_back.operations import TAKE_OVER
from bot.messaging.jsonrpc import Nothing

TOOK_OVER_MESSAGE = (
    "This installation goes on. It says so in a comment, and the other one stands back when it reads that.\n"
    "Commands that the other one has not answered get their answer within about five minutes."
)
NOTHING_TO_DO_MESSAGE = "Nothing to do: this installation does not stand back."


@click.command("takeover")
@json_option()
@pass_settings
def takeover_command(environment: Mapping[str, str]) -> None:
    """Go on with this installation, which stands back since another one writes with the same account.

    The bot must be running. If the other installation still runs, it stands back in turn.
    """
    took_over = call_as_operator(environment, TAKE_OVER, Nothing())
    message = TOOK_OVER_MESSAGE if took_over else NOTHING_TO_DO_MESSAGE
    show_result({"took_over": took_over, "message": message}, [message])
