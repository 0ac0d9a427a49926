"""The command ``ecos takeover``, which makes this installation write again after it stood back for another one."""

from collections.abc import Mapping

import click

from bot.cli.client.remote import call_as_operator
from bot.cli.output.formatting import show_result
from bot.cli.terminal import json_option, pass_settings
from bot.features.upkeep.standing_back.operations import TAKE_OVER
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
    """Make this installation of ecos the one that writes on GitHub.

    If two installations use the same account in a repository, one of them stands back and writes nothing. Run this
    command on the one that stands back, while its bot is running. If the other installation still runs, it then
    stands back instead.
    """
    took_over = call_as_operator(environment, TAKE_OVER, Nothing())
    message = TOOK_OVER_MESSAGE if took_over else NOTHING_TO_DO_MESSAGE
    show_result({"took_over": took_over, "message": message}, [message])
