"""Reads and validates the commands that an agent has found. Pure."""

import re
from collections.abc import Collection
from dataclasses import dataclass
from typing import Annotated

import msgspec

from bot.config.variables import is_credential
from bot.runner.agents.profile_keys import PLACEHOLDER_PATTERN, RepositorySteps
from bot.system.places import PROXY_VARIABLES, SYSTEM_VARIABLES, USER_VARIABLES
from bot.text.hidden_text import strip_invisible_characters
from bot.text.plain import to_plain_line
from bot.text.secrets import SecretScanner
from bot.toolchains.project_command import ProjectCommand, needs_shell, normalize_folder

MAX_COMMANDS = 20
"""The most set-up commands, and the most test commands."""
MAX_NOTE_CHARS = 600
_MACHINE_VARIABLE_PATTERN = re.compile(
    r"(?:LD|DYLD|GIT|GH|SSH|DOCKER|CONTAINERS?|PODMAN|XDG)_\w+|BASH_ENV|ENV|GCONV_PATH|NoDefaultCurrentDirectory\w+",
    re.IGNORECASE,
)
_MACHINE_VARIABLES = {*SYSTEM_VARIABLES, *USER_VARIABLES, *PROXY_VARIABLES} - {"LANG", "LC_ALL", "LC_CTYPE", "TZ"}

_Word = Annotated[str, msgspec.Meta(max_length=500)]


class _WrittenCommand(msgspec.Struct, forbid_unknown_fields=True):
    run: Annotated[list[_Word], msgspec.Meta(min_length=1, max_length=60)]
    folder: _Word = ""
    environment: Annotated[dict[_Word, _Word], msgspec.Meta(max_length=20)] = {}


class _WrittenAnswer(msgspec.Struct, forbid_unknown_fields=True):
    test: Annotated[list[_WrittenCommand], msgspec.Meta(max_length=MAX_COMMANDS)]
    setup: Annotated[list[_WrittenCommand], msgspec.Meta(max_length=MAX_COMMANDS)] = []
    note: str = ""


class InvalidCommands(ValueError):
    """An answer cannot be used. The message tells the agent what to correct."""


@dataclass(frozen=True, slots=True)
class FoundCommands:
    """The commands that an agent proposes. Without a test command, it has found nothing to check."""

    steps: RepositorySteps
    note: str
    """The agent's own words, on one line."""


@dataclass(frozen=True, slots=True)
class AnswerRules:
    """What an answer is held against."""

    folders: Collection[str]
    """The folders that git tracks, without the root."""
    checkout: str
    """The path of the scratch checkout, which no later run has."""
    secrets: SecretScanner


def read_found_commands(text: str, rules: AnswerRules) -> FoundCommands:
    """Return the commands of an agent's answer, each with ``CI`` set. Raises InvalidCommands."""
    try:
        answer = msgspec.json.decode(text.encode(errors="replace"), type=_WrittenAnswer)
    except (msgspec.DecodeError, RecursionError) as error:
        raise InvalidCommands(to_plain_line(rules.secrets.mask(str(error)), MAX_NOTE_CHARS)) from None
    steps = RepositorySteps(setup=_read_list(answer.setup, "setup", rules), test=_read_list(answer.test, "test", rules))
    note = rules.secrets.mask(strip_invisible_characters(answer.note))
    return FoundCommands(steps, to_plain_line(note, MAX_NOTE_CHARS))


def _read_list(commands: list[_WrittenCommand], key: str, rules: AnswerRules) -> tuple[ProjectCommand, ...]:
    read_commands = []
    for position, written in enumerate(commands):
        if (folder := normalize_folder(written.folder)) is None:
            raise InvalidCommands(f"$.{key}[{position}] has a folder that git does not track in this repository")
        command = ProjectCommand(tuple(written.run), folder, tuple(({"CI": "true"} | written.environment).items()))
        if flaw := _find_flaw(command, rules):
            raise InvalidCommands(f"$.{key}[{position}] {flaw}")
        read_commands.append(command)
    return tuple(read_commands)


def _find_flaw(command: ProjectCommand, rules: AnswerRules) -> str | None:
    """Say why ``command`` cannot be offered to a person, without quoting what may be a secret."""
    variables = (f"{name}={value}" for name, value in command.variables)
    for text in (*command.words, command.folder, *variables):
        if not text.isprintable() or strip_invisible_characters(text) != text:
            return "has a line break, a control character or an invisible character"
        if rules.secrets.mask(text) != text:
            return "has something that looks like a secret: use a plain dummy value"
        if placeholder := PLACEHOLDER_PATTERN.search(text):
            return f"has {placeholder[0]}, which ecos would take for a placeholder"
        if rules.checkout.replace("\\", "/") in text.replace("\\", "/"):
            return "has the path of this checkout: write paths from the command's folder"
    if needs_shell(command.words):
        return "needs a shell: give one program, with one string for each argument"
    if command.folder and command.folder not in rules.folders:
        return "has a folder that git does not track in this repository"
    for name, value in command.variables:
        if not re.fullmatch(r"[A-Za-z_]\w*", name, re.ASCII):
            return "has a variable without a valid name"
        # The wrapper gets a command's variables too, and these would lead out of it.
        is_for_machine = name.upper() in _MACHINE_VARIABLES or _MACHINE_VARIABLE_PATTERN.fullmatch(name)
        if is_for_machine or is_credential(name, value):
            return f"may not set the variable {name}"
    return None
