"""Writes a set-up or test command as one line that has all of it, and reads such a line. No shell runs it."""

import re
from collections.abc import Iterable, Sequence

from bot.config.values import quote_for_error
from bot.runner.agents.profile_keys import RepositorySteps
from bot.runner_api.preflight.report import CommandLines
from bot.runner_api.preflight.texts import CommandsRefused
from bot.system.terminal import shell_join, shell_quote, shell_split
from bot.text.secrets import MASK, SecretScanner
from bot.toolchains.project_command import ProjectCommand, needs_shell, normalize_folder

_ASSIGNMENT_PATTERN = re.compile(r"([A-Za-z_]\w*)=(.*)", re.ASCII)
_FOLDER_SUFFIX_PATTERN = re.compile(r"(.+) \(in (.+)\)")
"""Matches the form in which proposals and reviews show a command, such as ``npm test (in frontend)``."""


def format_whole_command(command: ProjectCommand, secrets: SecretScanner) -> str:
    """Return ``command`` without secrets, as in ``cd frontend && CI=true npm test``."""
    folder = f"cd {shell_quote(command.folder)} && " if command.folder else ""
    variables = "".join(f"{name}={shell_quote(secrets.mask(value))} " for name, value in command.variables)
    line = folder + variables + shell_join(map(secrets.mask, command.words))
    # A script of several lines in the user's file must come back from a form as it was shown.
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in line)


def format_command_lines(steps: RepositorySteps, secrets: SecretScanner) -> CommandLines:
    return CommandLines(
        setup=tuple(format_whole_command(command, secrets) for command in steps.setup or ()),
        test=tuple(format_whole_command(command, secrets) for command in steps.test or ()),
    )


def parse_command_lines(
    lines: Iterable[str], current: Sequence[ProjectCommand], secrets: SecretScanner
) -> tuple[ProjectCommand, ...]:
    """Return the commands that a person has typed. Raises CommandsRefused.

    The unchanged line of a ``current`` command stands for that command, with the secrets that it does not show.
    """
    unchanged = {format_whole_command(command, secrets): command for command in current}
    return tuple(unchanged.get(line) or _parse_line(line) for line in map(str.strip, lines) if line)


def _parse_line(line: str) -> ProjectCommand:
    shown = quote_for_error(line)
    if not line.isprintable():
        raise CommandsRefused("invisible", shown)
    if MASK in line:
        raise CommandsRefused("masked", shown, MASK)
    folder = ""
    if suffixed := _FOLDER_SUFFIX_PATTERN.fullmatch(line):
        line = suffixed[1]
        folder = _parse_folder(suffixed[2])
    try:
        words = shell_split(line)
    except ValueError:
        raise CommandsRefused("open-quote", shown) from None
    if not suffixed and words[0] == "cd" and words[2:3] == ["&&"]:
        folder = _parse_folder(words[1])
        words = words[3:]
    variables = {}
    while words and (assignment := _ASSIGNMENT_PATTERN.fullmatch(words[0])):
        variables[assignment[1]] = assignment[2]
        words = words[1:]
    if needs_shell(tuple(words)):
        raise CommandsRefused("needs-shell", shown)
    return ProjectCommand(tuple(words), folder, tuple(variables.items()))


def _parse_folder(path: str) -> str:
    if (folder := normalize_folder(path)) is None:
        raise CommandsRefused("outside", quote_for_error(path))
    return folder
