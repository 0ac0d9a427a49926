"""Asks the user a question on the terminal."""

from collections.abc import Callable
from typing import TypeVar

import click

from bot.cli.output.formatting import show, wants_json
from bot.errors import Misconfigured, UserMistake

Answer = TypeVar("Answer")


def ask(question: str, proposed: str, read: Callable[[str], Answer]) -> Answer:
    """Ask until ``read`` accepts the answer."""
    while True:
        try:
            return read(click.prompt(question, proposed, prompt_suffix=" ", err=wants_json()))
        except (UserMistake, Misconfigured) as mistake:
            show(str(mistake).removesuffix(".") + ".")
