"""Writes a set-up or test command as one line that has all of it, and reads such a line. No shell runs it."""

import re
from collections.abc import Iterable, Sequence

from bot.config.values import quote_for_error
from bot.errors import UserMistake
from bot.system.terminal import shell_join, shell_quote, shell_split
from bot.text.secrets import MASK, SecretScanner
from bot.toolchains.project_command import SHELL_OPERATORS, ProjectCommand

_ASSIGNMENT_PATTERN = re.compile(r"([A-Za-z_]\w*)=(.*)", re.ASCII)


def format_whole_command(command: ProjectCommand, secrets: SecretScanner) -> str:
    """Return ``command`` without secrets, as in ``cd frontend && CI=true npm test``."""
    folder = f"cd {shell_quote(command.folder)} && " if command.folder else ""
    variables = "".join(f"{name}={shell_quote(secrets.mask(value))} " for name, value in command.variables)
    return folder + variables + shell_join(map(secrets.mask, command.words))


def parse_command_lines(
    lines: Iterable[str], current: Sequence[ProjectCommand], secrets: SecretScanner
) -> tuple[ProjectCommand, ...]:
    """Return the commands that a person has typed. Raises UserMistake.

    The unchanged line of a ``current`` command stands for that command, with the secrets that it does not show.
    """
    unchanged = {format_whole_command(command, secrets): command for command in current}
    return tuple(unchanged.get(line) or _parse_line(line) for line in map(str.strip, lines) if line)


def _parse_line(line: str) -> ProjectCommand:
    shown = quote_for_error(line)
    if not line.isprintable():
        raise UserMistake(f"{shown} has a control character or an invisible character: type it again")
    if MASK in line:
        raise UserMistake(f"{shown} has {MASK} in place of a secret: type the value again")
    try:
        words = shell_split(line)
    except ValueError:
        raise UserMistake(f"{shown} has a quote that is not closed") from None
    folder = ""
    if words[0] == "cd" and words[2:3] == ["&&"]:
        folder = _parse_folder(words[1])
        words = words[3:]
    variables = {}
    while words and (assignment := _ASSIGNMENT_PATTERN.fullmatch(words[0])):
        variables[assignment[1]] = assignment[2]
        words = words[1:]
    if not words or words[0] in ("", "cd") or any(word in SHELL_OPERATORS for word in words):
        raise UserMistake(
            f"{shown} is not one command, and ecos uses no shell: give each command by itself, "
            "such as `npm test` or `cd frontend && CI=true npm test`"
        )
    return ProjectCommand(tuple(words), folder, tuple(variables.items()))


def _parse_folder(path: str) -> str:
    names = re.split(r"[/\\]", path)
    if re.match(r"[~/\\]|[A-Za-z]:", path) or ".." in names:
        raise UserMistake(f"{quote_for_error(path)} is no folder of the repository: write it from the root")
    return "/".join(name for name in names if name not in ("", "."))
