"""Defines a set-up or test command of a repository, together with the folder in which it runs."""

from collections.abc import Iterable
from dataclasses import dataclass

Command = tuple[str, ...]
"""A program and its arguments."""
SHELL_OPERATORS = ("&&", "||", "|", "&", ">", ">>", "<", "2>", "2>&1")
"""The words which show that a command was written for a shell. ecos uses none."""


@dataclass(frozen=True, slots=True)
class ProjectCommand:
    """A command that sets up or tests one project of a repository."""

    words: Command
    folder: str = ""
    """The folder in which it runs, from the repository's root and with forward slashes. The root's is empty."""
    variables: tuple[tuple[str, str], ...] = ()
    """The names and values of the environment variables that only this command gets."""


def place_in_root(*commands: Command) -> tuple[ProjectCommand, ...]:
    """Return ``commands`` as commands that run in a repository's root."""
    return tuple(map(ProjectCommand, commands))


def list_root_commands(commands: Iterable[ProjectCommand]) -> tuple[Command, ...]:
    """Return the words of those of ``commands`` that run in the repository's root."""
    return tuple(command.words for command in commands if not command.folder)
