"""Asks the user where messages should go, and checks the answer."""

import asyncio
from collections.abc import Mapping

import click

from bot.basics.errors import Misconfigured
from bot.cli.output.formatting import print_safe_text
from bot.config.notify import split_addresses
from bot.config.plain_text import strip_quotes
from bot.config.variables import NOTIFY_VARIABLE, is_credential
from bot.system.network.messages import Request, run_apprise

EXAMPLES = "windows://, ntfys://ntfy.sh/TOPIC or mailtos://USER:PASSWORD@example.org"
MANUAL = "docs/reference/laptop.md#get-a-message-when-it-is-your-turn"


def choose_addresses(environment: Mapping[str, str], settings: Mapping[str, str], *, may_ask: bool) -> str:
    """Return the addresses to save: those of the environment, or else of the user, or else the saved ones.

    Raises Misconfigured, whose message repeats no address.
    """
    if exported := environment.get(NOTIFY_VARIABLE, "").strip():
        return _check_addresses(exported, environment)
    saved = settings.get(NOTIFY_VARIABLE, "").strip()
    if may_ask:
        return _ask_for_addresses(saved, environment)
    if not saved:
        raise Misconfigured(
            f"--notify needs an address: set {NOTIFY_VARIABLE}, or run this on a terminal without --yes"
        )
    return saved


def select_sender_variables(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variables for the process of Apprise, which needs no credential of GitHub or ecos."""
    return {name: value for name, value in environment.items() if not is_credential(name, value)}


def _ask_for_addresses(saved: str, environment: Mapping[str, str]) -> str:
    print_safe_text(f"Messages go to an address of Apprise, such as {EXAMPLES}")
    question = f"Which address? (hidden{'; Enter keeps the saved one' if saved else ''})"
    while True:
        answer = click.prompt(question, saved or None, hide_input=True, show_default=False, prompt_suffix=" ")
        try:
            return _check_addresses(strip_quotes(answer), environment)
        except Misconfigured as mistake:
            print_safe_text(str(mistake))


def _check_addresses(text: str, environment: Mapping[str, str]) -> str:
    """Return the addresses of ``text`` in one line. Raises Misconfigured if Apprise cannot use one of them."""
    addresses = split_addresses(" ".join(text.split())) or [""]
    variables = select_sender_variables(environment)
    for position, address in enumerate(addresses, 1):
        if failure := asyncio.run(run_apprise(Request(address), variables)):
            subject = f"Address {position}" if addresses[1:] else "The address"
            raise Misconfigured(f"{subject} for messages was not saved: {failure}. See {MANUAL}")
    return " ".join(addresses)
