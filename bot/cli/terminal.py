"""Gives commands the environment, the settings file of the data folder, and the answer to a question."""

import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import wraps
from typing import Concatenate, ParamSpec, TypeVar

import click

from bot.cli.logs import Redaction, secrets_of
from bot.cli.running_demo import beside_demo
from bot.config.given import as_given
from bot.config.saved import with_saved
from bot.errors import UserMistake

Given = ParamSpec("Given")
Result = TypeVar("Result")


@dataclass(frozen=True, slots=True)
class Terminal:
    """``environment``: without the settings file. ``redaction`` is applied to errors and to the log."""

    environment: Mapping[str, str]
    redaction: Redaction

    def settings(self) -> Mapping[str, str]:
        """The environment and the settings file. Raises Misconfigured if that file cannot be used."""
        settings = as_given(with_saved(self.environment))
        self.redaction.add(secrets_of(settings))
        return settings


def pass_environment(
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    """Call ``command`` with the environment as its first argument: it needs only the data folder."""
    return _passing(lambda terminal: terminal.environment, command)


def pass_settings(
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    """Call ``command`` with :meth:`Terminal.settings` as its first argument."""
    return _passing(Terminal.settings, command)


def confirm_erasure() -> None:
    """Return if the answer is yes. Raises UserMistake."""
    if sys.stdin is None or not sys.stdin.isatty():
        raise UserMistake(
            "Nothing was erased: there is no terminal to ask on. Check what is listed above, then add --yes."
        )
    if not click.confirm("Erase them permanently?", err=True):
        raise UserMistake("Nothing was erased.")


def _passing(
    first: Callable[[Terminal], Mapping[str, str]],
    command: Callable[Concatenate[Mapping[str, str], Given], Result],
) -> Callable[Given, Result]:
    @wraps(command)
    def run(*given: Given.args, **named: Given.kwargs) -> Result:
        context = click.get_current_context()
        environment = beside_demo(first(context.obj), context.command_path.partition(" ")[2])
        return command(environment, *given, **named)

    return run
