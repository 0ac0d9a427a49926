"""Defines what a project states for one environment of tox or Hatch, or for one session of nox."""

import shlex
from collections.abc import Collection, Mapping, Sequence

from msgspec import field

from bot.basics.record import Record
from bot.toolchains.project_command import Command

UNKNOWN = "\ufffd"
"""Stands for a part of a word that is known only when the tool runs, such as its temporary folder."""
_REWRITING_OPTIONS = ("--fix", "--fix-only", "--write", "--write-changes", "--in-place")


class Environment(Record):
    """Some commands, and what they need."""

    commands: tuple[Command, ...] = ()
    requirements: Command = ()
    """Arguments of ``pip install``."""
    extras: tuple[str, ...] = ()
    groups: tuple[str, ...] = ()
    variables: Mapping[str, str] = field(default_factory=dict)
    folder: str = ""
    """The folder in which the commands run, from the project's."""


def split_words(line: str) -> Command:
    """Return the words of a command that no shell runs."""
    try:
        return tuple(shlex.split(line))
    except ValueError:
        return tuple(line.split())


def add_possible_rewrite(commands: Sequence[Command], written: Collection[object]) -> tuple[Command, ...]:
    """Return ``commands``, and one more with the options among ``written`` that rewrite files.

    Such an option may get into a call in a way that ecos does not follow.
    """
    options = [option for option in _REWRITING_OPTIONS if option in written]
    return (*commands, (*commands[-1], *options)) if commands and options else tuple(commands)
