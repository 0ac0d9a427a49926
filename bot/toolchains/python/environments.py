"""Defines what a project states for one environment of tox or Hatch, or for one session of nox."""

import shlex
from collections.abc import Mapping

from bot.basics.frozen import dataclass, field
from bot.toolchains.project_command import Command

UNKNOWN = "\ufffd"
"""Stands for a part of a word that is known only when the tool runs, such as its temporary folder."""


@dataclass(frozen=True, slots=True)
class Environment:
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
