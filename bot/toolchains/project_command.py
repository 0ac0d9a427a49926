"""Defines a set-up or test command of a repository, together with the folder in which it runs."""

import re
from collections.abc import Iterable

from bot.basics.record import Record, replace

Command = tuple[str, ...]
"""A program and its arguments."""
_SHELL_PROGRAM = re.compile(r"cd|source|export|set|\.|\w+=.*|[^/\\]* .*|[-$].*|")
"""Matches a first word that only a shell understands, such as a whole command line."""
_SHELL_OPERATOR = re.compile(r"[|&<]|\d?>\S*|\S*(?:&&|\|\|)\S*|\S+;")


class ProjectCommand(Record):
    """A command that sets up or tests one project of a repository."""

    words: Command
    folder: str = ""
    """The folder in which it runs, from the repository's root and with forward slashes. The root's is empty."""
    variables: tuple[tuple[str, str], ...] = ()
    """The names and values of the environment variables that only this command gets."""

    def as_proposed(self) -> ProjectCommand:
        """Return the command as a proposal shows it: without ``CI=true``, which each proposal has."""
        return replace(self, variables=tuple(pair for pair in self.variables if pair != ("CI", "true")))


def needs_shell(words: Command) -> bool:
    """Return whether ``words`` were written for a shell, and are not one program with its arguments."""
    return not words or bool(_SHELL_PROGRAM.fullmatch(words[0])) or any(map(_SHELL_OPERATOR.fullmatch, words))


def normalize_folder(path: str) -> str | None:
    """Return a folder of a repository as git writes it, or ``None`` if ``path`` leads out of the repository."""
    names = re.split(r"[/\\]", path)
    if re.match(r"~?[/\\]|~$|[A-Za-z]:", path) or ".." in names:
        return None
    return "/".join(name for name in names if name not in ("", "."))


def place_in_root(*commands: Command) -> tuple[ProjectCommand, ...]:
    """Return ``commands`` as commands that run in a repository's root."""
    return tuple(map(ProjectCommand, commands))


def list_root_commands(commands: Iterable[ProjectCommand]) -> tuple[Command, ...]:
    """Return the words of those of ``commands`` that run in the repository's root."""
    return tuple(command.words for command in commands if not command.folder)
