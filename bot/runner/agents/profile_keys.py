"""Parses and checks the value of each key of a profile."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any

from bot.config.document import Entry, find_number_read_as_comment
from bot.config.profiles import parse_profile
from bot.config.values import quote_for_error
from bot.config.variables import is_credential
from bot.runner.agents.output import READERS_BY_FORMAT
from bot.runner.agents.source_variables import is_source_variable
from bot.runner_api.consent import LOGIN_PATTERN, MAX_NAMED_LOGINS, WRITE_ACCESS
from bot.runner_api.siblings import MAX_NAMED_SIBLINGS
from bot.toolchains.project_command import Command, ProjectCommand, normalize_folder

PLACEHOLDER_NAMES = (
    *("prompt_file", "workspace", "clone", "files"),
    *("profiles", "dollars", "id", "variable", "sibling"),
)
PLACEHOLDER_PATTERN = re.compile(r"(?<!\$)\{(\w+)\}")
LIMIT_NAMES = (
    *("slots", "attempts", "minutes", "dollars"),
    *("daily_attempts", "daily_minutes", "daily_dollars"),
    *("slots_per_repository", "open_pull_requests"),
)
"""The keys that a profile may have below ``limits``."""
MAX_SLOTS = 50
_FORBIDDEN_PLACEHOLDERS = ("prompt", "task", "issue", "title", "body")
"""The placeholders that would put an issue's text into a command, and are therefore refused."""
_REPOSITORY_KEYS = ("setup", "test", "link", "pin", "siblings")
"""The keys that a profile, or the file of accepted commands, may set for single repositories."""
_UNUSABLE_FILE_NAME = re.compile(
    r'.*[<>:"|?*\x00-\x1f].*|.*[. ]|\.git|.*~[0-9].*|(?:con|prn|aux|nul|com[0-9]|lpt[0-9])(?:\..*)?',
    re.IGNORECASE | re.DOTALL,
)
"""Matches ``.git``, and the names that Windows refuses or takes for another file."""
_COMMAND_KEYS = ("run", "folder", "environment")
"""The keys of the long form of a set-up or test command."""
_SECONDS_PER_UNIT = {"s": 1, "m": 60, "h": 3600}
_MAX_DURATION_SECONDS = 24 * 3600


@dataclass(frozen=True)
class RepositorySteps:
    """The commands and siblings for one repository.

    A field that is ``None`` falls back to the profile's value.
    """

    setup: tuple[ProjectCommand, ...] | None = None
    test: tuple[ProjectCommand, ...] | None = None
    siblings: tuple[str, ...] | None = None
    link: tuple[Command, ...] | None = None
    pin: tuple[Command, ...] | None = None
    local_files: Mapping[str, str] | None = None
    """The file of this machine for each path in a checkout."""


@dataclass(frozen=True)
class SharedPaths:
    """The user's paths that a program inside bubblewrap may read or write, in addition to the workspace."""

    read: tuple[str, ...] = ()
    write: tuple[str, ...] = ()

    def __add__(self, other: SharedPaths) -> SharedPaths:
        return SharedPaths((*self.read, *other.read), (*self.write, *other.write))


def validate_key(key: str, entry: Entry, valid_keys: tuple[str, ...]) -> str:
    """Return ``key`` if it is one of ``valid_keys``, and otherwise raise a Mistake with a hint."""
    if key not in valid_keys:
        close_matches = get_close_matches(key.lower(), valid_keys, 1)
        hint = f"did you mean {close_matches[0]}?" if close_matches else f"known are {', '.join(valid_keys)}"
        raise entry.build_key_mistake(f"unknown key; {hint}")
    return key


def _parse_argument(entry: Entry) -> str:
    """Parse one argument of a command, and refuse forbidden or misspelled placeholders in it."""
    text = entry.value
    if isinstance(text, dict) and [*text.values()] == [None]:
        text = f"{{{next(iter(text))}}}"  # a placeholder without quotes
    elif text is None or (entry.node and find_number_read_as_comment(entry.node)):
        raise entry.build_mistake('is missing or incomplete: quote it; "" is an empty text')
    elif not isinstance(text, str) or "\0" in text:
        raise entry.build_mistake("an argument is a text without NUL: quote it")
    elif text and getattr(entry.node, "style", "") is None:
        text = entry.parse_name()
    for name in PLACEHOLDER_PATTERN.findall(text):
        if name in _FORBIDDEN_PLACEHOLDERS:
            raise entry.build_mistake(
                f"no text of an issue goes into a command: remove {{{name}}}, and read the prompt from "
                "standard input or {prompt_file}"
            )
        if name not in PLACEHOLDER_NAMES and (close_matches := get_close_matches(name, PLACEHOLDER_NAMES, 1, 0.85)):
            raise entry.build_mistake(f"{{{name}}} is no placeholder; did you mean {{{close_matches[0]}}}?")
    return str(text)


def _parse_arguments(entry: Entry) -> Command:
    if isinstance(entry.value, str) and entry.value:
        raise entry.build_mistake(
            'ecos uses no shell: write a list with one item for each argument, such as [pytest, -k, "not slow"]'
        )
    return tuple(map(_parse_argument, entry.iter_list("[pytest, -q]")))


def _parse_command(entry: Entry) -> Command:
    """Parse a program and its arguments. The arguments may have several lines, but the program's name may not."""
    command = _parse_arguments(entry)
    if command:
        next(entry.iter_list("")).refuse_garbled_name()
    return command


def _parse_non_repository_command(entry: Entry) -> Command:
    """Parse a command whose program must not be a file of the repository, such as the agent or its wrapper."""
    command = _parse_command(entry)
    if command and is_relative_program(command[0]):
        raise entry.build_mistake(
            f"{quote_for_error(command[0])} would be a file of the repository: write a whole path, or begin it with "
            "{profiles}/ for the folder of this file"
        )
    return command


def is_relative_program(program: str) -> bool:
    """Return whether ``program`` is a path relative to the current folder, and not a bare name or an absolute path."""
    is_rooted = program.startswith(("{", "~", "/", "\\")) or program[1:2] == ":"
    return not is_rooted and any(separator in program for separator in "/\\")


def _parse_commands(entry: Entry) -> tuple[Command, ...]:
    """Parse an entry that holds either one command or a list of commands."""
    has_several = isinstance(entry.value, list) and any(isinstance(element, list) for element in entry.value)
    return tuple(filter(None, map(_parse_command, entry.iter_list("") if has_several else (entry,))))


def _parse_project_commands(entry: Entry) -> tuple[ProjectCommand, ...]:
    """Parse an entry that holds one set-up or test command, or a list of them."""
    has_several = isinstance(entry.value, list) and any(
        isinstance(element, list) or _is_long_form(element) for element in entry.value
    )
    commands = map(_parse_project_command, entry.iter_list("") if has_several else (entry,))
    return tuple(command for command in commands if command.words)


def _is_long_form(value: object) -> bool:
    """Return whether ``value`` is a command with keys, and not a placeholder without quotes."""
    return isinstance(value, dict) and any(setting is not None for setting in value.values())


def _parse_project_command(entry: Entry) -> ProjectCommand:
    """Parse a list of words, or the long form that also has a folder and variables."""
    if not _is_long_form(entry.value):
        return ProjectCommand(_parse_command(entry))
    settings = {validate_key(key, value, _COMMAND_KEYS): value for key, value in entry.iter_mapping("")}
    words = _parse_command(settings["run"]) if "run" in settings else ()
    if not words:
        raise entry.build_mistake("say what to run, such as {run: [npm, test], folder: frontend}")
    return ProjectCommand(
        words,
        folder=_parse_folder(settings["folder"]) if "folder" in settings else "",
        variables=tuple(_parse_environment(settings["environment"]).items()) if "environment" in settings else (),
    )


def _parse_folder(entry: Entry) -> str:
    """Parse a folder of the repository, and return it as git writes it. The root is empty."""
    if (folder := normalize_folder(entry.parse_name())) is None:
        raise entry.build_mistake("write a folder from the repository's root, such as frontend or packages/web")
    return folder


def parse_repositories(entry: Entry, *, with_local_files: bool = False) -> dict[str, RepositorySteps]:
    """Parse the settings that are given for single repositories or for patterns of names.

    Only a profile has local files, since the accepted commands come from what repositories have proposed.
    """
    parsers = {key: PARSERS_BY_KEY[key] for key in _REPOSITORY_KEYS}
    if with_local_files:
        parsers["local_files"] = _parse_local_files
    steps_by_repository = {}
    for name, steps in entry.iter_mapping("acme/web: {test: [npm, test]}"):
        if not re.fullmatch(r"[\w*?-]+/[\w.*?-]+", name) or name.casefold() in steps_by_repository:
            raise steps.build_key_mistake('name each repository once, with its owner, such as acme/web or "acme/web-*"')
        settings = steps.iter_mapping("{test: [npm, test]}")
        steps_by_repository[name.casefold()] = RepositorySteps(
            **{key: parsers[validate_key(key, value, (*parsers,))](value) for key, value in settings}
        )
    return steps_by_repository


def _parse_local_files(entry: Entry) -> dict[str, str]:
    """Parse the source of each path in a checkout. An empty list stands for none, as it does for commands."""
    sources: dict[str, str] = {}
    for name, source in () if entry.value == [] else entry.iter_mapping("{.env: ~/code/shop/.env}"):
        path = normalize_folder(name)
        if not path or name.endswith(("/", "\\")) or any(map(_UNUSABLE_FILE_NAME.fullmatch, path.split("/"))):
            raise source.build_key_mistake(
                "write the file's path from the repository's root first, and then its source, "
                "such as web/.env: ~/code/shop/web/.env"
            )
        for other in sources:
            shorter, longer = sorted((f"{path}/".casefold(), f"{other}/".casefold()), key=len)
            if longer.startswith(shorter):
                raise source.build_key_mistake(f"this path collides with {quote_for_error(other)}: remove one")
        sources[path] = _parse_source(source)
    return sources


def _parse_source(entry: Entry) -> str:
    source = _parse_argument(entry)
    if not re.match(r"(?:~|\{profiles\}|[A-Za-z]:|)[/\\]", source):
        raise entry.build_mistake("write a whole path, or one that begins with ~/ or {profiles}/")
    return source


def _parse_siblings(entry: Entry) -> tuple[str, ...]:
    rows = list(entry.iter_list("[acme/api]"))
    if len(rows) > MAX_NAMED_SIBLINGS:
        raise entry.build_mistake(f"name at most {MAX_NAMED_SIBLINGS} repositories")
    for row in rows:
        if not re.fullmatch(r"[\w-]{1,50}/[\w.-]{1,100}", row.parse_name()):
            raise row.build_mistake("name a repository with its owner, such as acme/api")
    return tuple(row.parse_name() for row in rows)


def _parse_named_people(entry: Entry) -> tuple[str, ...]:
    rows = [entry] if isinstance(entry.value, str) and entry.value else [*entry.iter_list(f"[sam, {WRITE_ACCESS}]")]
    if len(rows) > MAX_NAMED_LOGINS:
        raise entry.build_mistake(f"name at most {MAX_NAMED_LOGINS} people, or write {WRITE_ACCESS}")
    logins = [row.parse_name().removeprefix("@") for row in rows]
    for row, login in zip(rows, logins, strict=True):
        if not re.search(LOGIN_PATTERN, login):
            raise row.build_mistake(f"list logins, such as [sam, rita], or write {WRITE_ACCESS} for all who may write")
    return tuple(WRITE_ACCESS if login.casefold() == WRITE_ACCESS else login for login in logins)


def _parse_profile_name(entry: Entry) -> str:
    """Parse the name of another profile. ``false`` stands for none, even if one was inherited."""
    name = entry.parse_name()
    return "" if name.lower() == "false" else name


def _parse_limits(entry: Entry) -> dict[str, float]:
    limits = {}
    for key, value in entry.iter_mapping("{attempts: 3, dollars: 5}"):
        is_money = "dollars" in validate_key(key, value, LIMIT_NAMES)
        text = str(value.value)
        pattern = r"[0-9]{1,6}(\.[0-9]{1,2})?" if is_money else "[0-9]{1,6}"
        if not re.fullmatch(pattern, text) or not float(text):
            example = "5 or 2.50" if is_money else "3"
            raise value.build_mistake(f"write a number above 0, such as {example}, or remove the line")
        if key == "slots" and int(text) > MAX_SLOTS:
            raise value.build_mistake(f"a runner has at most {MAX_SLOTS} slots")
        limits[key] = float(text) if is_money else int(text)
    return limits


def _parse_duration_seconds(entry: Entry) -> float:
    match = re.fullmatch(r"([0-9]{1,6}(?:\.[0-9]+)?) ?(s|m|min|h)", str(entry.value).lower())
    seconds = float(match[1]) * _SECONDS_PER_UNIT[match[2][0]] if match else 0
    if not 0 < seconds <= _MAX_DURATION_SECONDS:
        raise entry.build_mistake("write a time such as 30s, 10m or 2h, at most 24h")
    return seconds


def _validate_variable_name(name: str, entry: Entry, value: str = "") -> str:
    """Return ``name`` if it is a valid name of an environment variable and is no credential for GitHub or ecos."""
    if not (re.fullmatch(r"[A-Za-z_][\w()]*", name, re.ASCII) or is_source_variable(name)):
        raise entry.build_key_mistake("write only the variable's name, such as OPENAI_API_KEY")
    if is_credential(name, value):
        raise entry.build_key_mistake(f"an agent gets no credential for GitHub or ecos: remove {name}")
    return name


def _parse_environment(entry: Entry) -> dict[str, str]:
    variables = {}
    for name, value_entry in entry.iter_mapping("{CI: 'true'}"):
        value = _parse_argument(value_entry)
        variables[_validate_variable_name(name, value_entry, value)] = value
    return variables


def _parse_bubblewrap(entry: Entry) -> SharedPaths | None:
    """Parse the ``bubblewrap`` key, which is a flag or the paths to share. Return ``None`` if it is turned off."""
    if isinstance(entry.value, str):
        return SharedPaths() if entry.parse_boolean() else None
    return _parse_shared_paths(entry, _parse_absolute_path)


def _parse_shared_paths(entry: Entry, parse_path: Callable[[Entry], str]) -> SharedPaths:
    paths_by_access = {}
    for key, paths in entry.iter_mapping("{read: [~/tools], write: [~/.npm]}"):
        paths_by_access[validate_key(key, paths, ("read", "write"))] = tuple(
            map(parse_path, paths.iter_list("[~/.npm]"))
        )
    return SharedPaths(**paths_by_access)


def _parse_agent_path(entry: Entry) -> str:
    """Parse a path, or ``$NAME`` for the path in a variable."""
    path = _parse_argument(entry)
    return path if re.fullmatch(r"\$\w+", path) else _parse_absolute_path(entry)


def _parse_absolute_path(entry: Entry) -> str:
    if not (path := _parse_argument(entry)).startswith(("/", "~/", "{")):
        raise entry.build_mistake("write a whole path, or one that begins with ~/")
    return path


def _parse_exit_code(entry: Entry) -> int:
    if not re.fullmatch("[0-9]{1,10}", str(entry.value)):
        raise entry.build_mistake("write an exit code, such as 1")
    return int(str(entry.value))


def _parse_path_pattern(entry: Entry) -> str:
    """Parse a pattern for paths as git writes them. A folder with a final slash stands for everything in it."""
    pattern = entry.parse_name().replace("\\", "/").removeprefix("./")
    if not pattern or re.match("~?/|[A-Za-z]:/", pattern) or ".." in pattern.split("/"):
        raise entry.build_mistake("write a path from the repository's root, such as tests/keys/*.pem")
    return f"{pattern}*" if pattern.endswith("/") else pattern


PARSERS_BY_KEY: dict[str, Callable[[Entry], Any]] = {
    "command": _parse_non_repository_command,
    "arguments": _parse_arguments,
    "script": Entry.parse_boolean,
    "acp": Entry.parse_boolean,
    "output": lambda entry: entry.parse_choice(READERS_BY_FORMAT),
    "success_codes": lambda entry: tuple(map(_parse_exit_code, entry.iter_list("[1, 2]"))),
    "allow": lambda entry: tuple(map(_parse_path_pattern, entry.iter_list("[tests/keys/*.pem]"))),
    "setup": _parse_project_commands,
    "test": _parse_project_commands,
    "link": _parse_commands,
    "pin": _parse_commands,
    "tests_first": Entry.parse_boolean,
    "earlier_tests": Entry.parse_boolean,
    "siblings": _parse_siblings,
    "repositories": lambda entry: parse_repositories(entry, with_local_files=True),
    "skills": lambda entry: parse_profile("", {"skills": entry}).skills,
    "limits": _parse_limits,
    "silence": _parse_duration_seconds,
    "timeout": _parse_duration_seconds,
    "variables": lambda entry: [
        _validate_variable_name(row.parse_name(), row) for row in entry.iter_list("[NPM_TOKEN]")
    ],
    "environment": _parse_environment,
    "bubblewrap": _parse_bubblewrap,
    "agent_paths": lambda entry: _parse_shared_paths(entry, _parse_agent_path),
    "wrapper": _parse_non_repository_command,
    "cleanup": _parse_non_repository_command,
    "reviewer": _parse_profile_name,
    "fallback": _parse_profile_name,
    "works_for": _parse_named_people,
}
"""The function that parses the value of each key of a profile."""
