"""Asks the user a question on the terminal."""

from collections.abc import Callable

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.cli.output.formatting import print_safe_text, wants_json


def prompt_until_valid[ParsedAnswer](question: str, default: str, parse: Callable[[str], ParsedAnswer]) -> ParsedAnswer:
    """Ask ``question`` until ``parse`` accepts the answer, and return the parsed answer."""
    while True:
        try:
            return parse(click.prompt(question, default, prompt_suffix=" ", err=wants_json()))
        except (UserMistake, Misconfigured) as mistake:
            print_safe_text(str(mistake).removesuffix(".") + ".")
