"""Reads profiles: the shipped ones, and those in the user's file. A checkout is never searched for one."""

import re
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from difflib import get_close_matches
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from bot.config.document import Entry, Mistake, Mistakes, lost_number, read_document
from bot.config.profiles import profile_in
from bot.config.values import quoted
from bot.config.variables import is_credential
from bot.errors import Misconfigured
from bot.features.claims.runs.arguments import MOST_NAMED_SIBLINGS
from bot.record.policy import AGENT_NAME_PATTERN
from bot.runner.agents.output import READERS
from bot.system.places import config_folder

Command = tuple[str, ...]
PLACEHOLDERS = (
    *("prompt_file", "workspace", "clone", "files"),
    *("profiles", "dollars", "id", "variable", "sibling"),
)
PLACEHOLDER = re.compile(r"(?<!\$)\{(\w+)\}")
LIMITS = (
    *("slots", "attempts", "minutes", "dollars"),
    *("daily_attempts", "daily_minutes", "daily_dollars"),
    *("slots_per_repository", "open_pull_requests"),
)
MOST_SLOTS = 50
_SHIPPED = Path(__file__).absolute().with_name("shipped.yml")
_TEXTS = ("prompt", "task", "issue", "title", "body")
_STEP_KEYS = ("setup", "test", "siblings")
_UNITS = {"s": 1, "m": 60, "h": 3600}
_LONGEST = 24 * 3600


@dataclass(frozen=True)
class Steps:
    """The commands and siblings for one repository. ``None``: those of the profile."""

    setup: tuple[Command, ...] | None = None
    test: tuple[Command, ...] | None = None
    siblings: tuple[str, ...] | None = None


@dataclass(frozen=True)
class Shared:
    """What bubblewrap shows of the user's files, beside the workspace."""

    read: tuple[str, ...] = ()
    write: tuple[str, ...] = ()


@dataclass(frozen=True)
class Profile:
    """docs/profiles.md explains the fields. ``folder`` has the file that it is from; times are in seconds."""

    name: str
    command: Command = ()
    arguments: Command = ()
    acp: bool = False
    output: str = "text"
    success_codes: tuple[int, ...] = ()
    allow: tuple[str, ...] = ()
    setup: tuple[Command, ...] = ()
    test: tuple[Command, ...] = ()
    tests_first: bool = False
    siblings: tuple[str, ...] = ()
    repositories: Mapping[str, Steps] = field(default_factory=dict)
    accepted: Mapping[str, Steps] = field(default_factory=dict)
    """The proposed commands that the user has accepted, by repository."""
    skills: tuple[tuple[str, int], ...] = ()
    limits: Mapping[str, float] = field(default_factory=dict)
    silence: float = 600
    timeout: float = 1800
    variables: tuple[str, ...] = ()
    environment: Mapping[str, str] = field(default_factory=dict)
    bubblewrap: Shared | None = None
    wrapper: Command = ()
    cleanup: Command = ()
    folder: Path = _SHIPPED.parent

    @property
    def is_shipped(self) -> bool:
        """Whether no file of the user has it."""
        return self.folder == _SHIPPED.parent

    @property
    def wrapped(self) -> bool:
        return bool(self.wrapper or self.bubblewrap)

    @property
    def hides_siblings(self) -> bool:
        """Whether its wrapper seems to mount the workspace, but no siblings."""
        words = " ".join(self.wrapper)
        return "{workspace}" in words and "{sibling}" not in words

    def siblings_for(self, repository: str) -> tuple[str, ...]:
        candidates = (steps.siblings for steps in self._list_steps(repository))
        return next((siblings for siblings in candidates if siblings is not None), self.siblings)

    def setup_for(self, repository: str) -> tuple[Command, ...]:
        candidates = (steps.setup for steps in self._list_steps(repository))
        return next((setup for setup in candidates if setup is not None), ())

    def test_for(self, repository: str) -> tuple[Command, ...]:
        candidates = (steps.test for steps in self._list_steps(repository))
        return next((test for test in candidates if test is not None), ())

    def lacks_tests(self, repository: str) -> bool:
        """Whether the user has neither given it a test command, nor said that it has none."""
        return all(steps.test is None for steps in self._list_steps(repository))

    def _list_steps(self, repository: str) -> list[Steps]:
        """List what applies, the strongest first: its name, later patterns, the profile, what was accepted."""
        name = repository.casefold()
        matching = [key for key in reversed([*self.repositories]) if fnmatchcase(name, key)]
        matching.sort(key=lambda key: key != name)
        found = [self.repositories[key] for key in matching]
        found.append(Steps(self.setup or None, self.test or None))
        if name in self.accepted and all(steps.test is None for steps in found):
            found.append(self.accepted[name])
        return found


def users_file(environment: Mapping[str, str]) -> Path | None:
    """It need not exist. ``None`` without a home folder."""
    try:
        folder = config_folder(environment) / "ecos"
    except OSError:
        return None
    names = folder / "profiles.yml", folder / "profiles.yaml"
    return next(filter(Path.exists, names), names[0])


def load_profiles(file: Path | None, environment: Mapping[str, str]) -> dict[str, Profile]:
    """The shipped ones, and those of ``file``, or else of the user's file. Raises Misconfigured."""
    profiles = _read(_SHIPPED, {})
    if file is None and (usual := users_file(environment)) and usual.exists():
        file = usual
    if file is not None:
        profiles = _read(file, profiles)
    accepted = load_accepted(environment)
    return {name: replace(profile, accepted=accepted) for name, profile in profiles.items()}


def locate_accepted(environment: Mapping[str, str]) -> Path | None:
    """Return the file of the accepted test commands. It need not exist. ``None`` without a home folder."""
    profiles = users_file(environment)
    return profiles and profiles.with_name("tests.yml")


def load_accepted(environment: Mapping[str, str]) -> dict[str, Steps]:
    """Raises Misconfigured."""
    file = locate_accepted(environment)
    return _repositories(read_document(file)) if file and file.exists() else {}


def own_profiles(environment: Mapping[str, str]) -> list[str]:
    """The names in the user's file. Raises Misconfigured."""
    profiles = load_profiles(None, environment).values()
    return [profile.name for profile in profiles if not profile.is_shipped]


def load_profile(name: str, file: Path | None, environment: Mapping[str, str]) -> Profile:
    """Raises Misconfigured."""
    profiles = load_profiles(file, environment)
    if name not in profiles:
        where = file or users_file(environment) or "a file that you name with --profiles"
        raise Misconfigured(
            f"there is no profile {quoted(name)}: take one of {', '.join(sorted(profiles))}, or add it to {where}"
        )
    return profiles[name]


def _read(file: Path, shipped: Mapping[str, Profile]) -> dict[str, Profile]:
    profiles = dict(shipped)
    mistakes = list[Mistake]()
    for name, entry in read_document(file).named("claude: {test: [pytest, -q]}"):
        with _collected(mistakes):
            profile = _profile(name, entry, profiles, mistakes)
            profiles[name] = replace(profile, folder=file.absolute().parent)
    if mistakes:
        raise Mistakes(mistakes)
    return profiles


@contextmanager
def _collected(mistakes: list[Mistake]) -> Iterator[None]:
    try:
        yield
    except Mistake as mistake:
        mistakes.append(mistake)


def _profile(
    name: str, entry: Entry, earlier: Mapping[str, Profile], mistakes: list[Mistake]
) -> Profile:
    if name in _KEYS and not isinstance(entry.value, dict):
        raise entry.misplaced("put this below a profile's name, such as claude:, and indent it")
    if not AGENT_NAME_PATTERN.fullmatch(name):
        raise entry.misplaced(
            "a profile's name has at most 39 lower-case letters, digits and '-', begins with a letter, "
            "and is neither terminal nor stop: choose another"
        )
    row = dict(entry.named("{command: [my-agent, --yes]}"))
    before = len(mistakes)
    parent = row.pop("extends").one_of(earlier) if "extends" in row else name
    profile = replace(earlier.get(parent, Profile(name)), name=name)
    for key, value in row.items():
        with _collected(mistakes):
            new = _KEYS[_known(key, value, (*_KEYS, "extends"))](value)
            if key == "variables":
                new = (*profile.variables, *new)
            elif isinstance(new, dict):
                new = {**getattr(profile, key), **new}
            profile = replace(profile, **{key: new})
    if not profile.command and len(mistakes) == before:
        raise entry.misplaced(
            "say what to start, such as command: [my-agent, --yes], or extends: claude"
        )
    if profile.wrapper and profile.bubblewrap:
        raise entry.misplaced("a profile has either wrapper or bubblewrap: remove one")
    return profile


def _known(key: str, entry: Entry, known: tuple[str, ...]) -> str:
    if key not in known:
        near = get_close_matches(key.lower(), known, 1)
        hint = f"did you mean {near[0]}?" if near else f"known are {', '.join(known)}"
        raise entry.misplaced(f"unknown key; {hint}")
    return key


def _argument(entry: Entry) -> str:
    text = entry.value
    if isinstance(text, dict) and [*text.values()] == [None]:
        text = f"{{{next(iter(text))}}}"  # a placeholder without quotes
    elif text is None or (entry.node and lost_number(entry.node)):
        raise entry.mistake('is missing or incomplete: quote it; "" is an empty text')
    elif not isinstance(text, str) or "\0" in text:
        raise entry.mistake("an argument is a text without NUL: quote it")
    elif text and getattr(entry.node, "style", "") is None:
        text = entry.text()
    for name in PLACEHOLDER.findall(text):
        if name in _TEXTS:
            raise entry.mistake(
                f"no text of an issue goes into a command: remove {{{name}}}, and read the prompt from "
                "standard input or {prompt_file}"
            )
        if name not in PLACEHOLDERS and (near := get_close_matches(name, PLACEHOLDERS, 1, 0.85)):
            raise entry.mistake(f"{{{name}}} is no placeholder; did you mean {{{near[0]}}}?")
    return str(text)


def _arguments(entry: Entry) -> Command:
    if isinstance(entry.value, str) and entry.value:
        raise entry.mistake(
            'ecos uses no shell: write a list with one item for each argument, such as [pytest, -k, "not slow"]'
        )
    return tuple(map(_argument, entry.rows("[pytest, -q]")))


def _read_command(entry: Entry) -> Command:
    """Read a program and its arguments. Only these may have several lines."""
    command = _arguments(entry)
    if command:
        next(entry.rows("")).refuse_garbled_name()
    return command


def _own_command(entry: Entry) -> Command:
    command = _read_command(entry)
    if command and is_relative(command[0]):
        raise entry.mistake(
            f"{quoted(command[0])} would be a file of the repository: write a whole path, or begin it with "
            "{profiles}/ for the folder of this file"
        )
    return command


def is_relative(program: str) -> bool:
    """Whether it is a path below the current folder."""
    rooted = program.startswith(("{", "~", "/", "\\")) or program[1:2] == ":"
    return not rooted and any(separator in program for separator in "/\\")


def _commands(entry: Entry) -> tuple[Command, ...]:
    """One command, or a list of them."""
    several = isinstance(entry.value, list) and any(isinstance(one, list) for one in entry.value)
    return tuple(filter(None, map(_read_command, entry.rows("") if several else (entry,))))


def _repositories(entry: Entry) -> dict[str, Steps]:
    found = {}
    for name, steps in entry.named("acme/web: {test: [npm, test]}"):
        if not re.fullmatch(r"[\w*?-]+/[\w.*?-]+", name) or name.casefold() in found:
            raise steps.misplaced(
                'name each repository once, with its owner, such as acme/web or "acme/web-*"'
            )
        row = steps.named("{test: [npm, test]}")
        found[name.casefold()] = Steps(
            **{key: _KEYS[_known(key, value, _STEP_KEYS)](value) for key, value in row}
        )
    return found


def _read_siblings(entry: Entry) -> tuple[str, ...]:
    rows = list(entry.rows("[acme/api]"))
    if len(rows) > MOST_NAMED_SIBLINGS:
        raise entry.mistake(f"name at most {MOST_NAMED_SIBLINGS} repositories")
    for row in rows:
        if not re.fullmatch(r"[\w-]{1,50}/[\w.-]{1,100}", row.text()):
            raise row.mistake("name a repository with its owner, such as acme/api")
    return tuple(row.text() for row in rows)


def _limits(entry: Entry) -> dict[str, float]:
    found = {}
    for key, value in entry.named("{attempts: 3, dollars: 5}"):
        money = "dollars" in _known(key, value, LIMITS)
        written = str(value.value)
        form = r"[0-9]{1,6}(\.[0-9]{1,2})?" if money else "[0-9]{1,6}"
        if not re.fullmatch(form, written) or not float(written):
            such_as = "5 or 2.50" if money else "3"
            raise value.mistake(f"write a number above 0, such as {such_as}, or remove the line")
        if key == "slots" and int(written) > MOST_SLOTS:
            raise value.mistake(f"a runner has at most {MOST_SLOTS} slots")
        found[key] = float(written) if money else int(written)
    return found


def _seconds(entry: Entry) -> float:
    found = re.fullmatch(r"([0-9]{1,6}(?:\.[0-9]+)?) ?(s|m|min|h)", str(entry.value).lower())
    seconds = float(found[1]) * _UNITS[found[2][0]] if found else 0
    if not 0 < seconds <= _LONGEST:
        raise entry.mistake("write a time such as 30s, 10m or 2h, at most 24h")
    return seconds


def _variable(name: str, entry: Entry, value: str = "") -> str:
    if not re.fullmatch(r"[A-Za-z_][\w()]*", name, re.ASCII):
        raise entry.misplaced("write only the variable's name, such as OPENAI_API_KEY")
    if is_credential(name, value):
        raise entry.misplaced(f"an agent gets no credential for GitHub or ecos: remove {name}")
    return name


def _environment(entry: Entry) -> dict[str, str]:
    variables = {}
    for name, value_entry in entry.named("{CI: 'true'}"):
        value = _argument(value_entry)
        variables[_variable(name, value_entry, value)] = value
    return variables


def _bubblewrap(entry: Entry) -> Shared | None:
    if isinstance(entry.value, str):
        return Shared() if entry.flag() else None
    shared = {}
    for key, paths in entry.named("{read: [~/.local/bin], write: [~/.claude]}"):
        shared[_known(key, paths, ("read", "write"))] = tuple(map(_path, paths.rows("[~/.npm]")))
    return Shared(**shared)


def _path(entry: Entry) -> str:
    if not (path := _argument(entry)).startswith(("/", "~/", "{")):
        raise entry.mistake("write a whole path, or one that begins with ~/")
    return path


def _read_exit_code(entry: Entry) -> int:
    if not re.fullmatch("[0-9]{1,10}", str(entry.value)):
        raise entry.mistake("write an exit code, such as 1")
    return int(str(entry.value))


def _read_path_pattern(entry: Entry) -> str:
    """Read a pattern for paths as git writes them. A folder with a final slash stands for all in it."""
    pattern = entry.text().replace("\\", "/").removeprefix("./")
    if not pattern or re.match("~?/|[A-Za-z]:/", pattern) or ".." in pattern.split("/"):
        raise entry.mistake("write a path from the repository's root, such as tests/keys/*.pem")
    return f"{pattern}*" if pattern.endswith("/") else pattern


_KEYS: dict[str, Callable[[Entry], Any]] = {
    "command": _own_command,
    "arguments": _arguments,
    "acp": Entry.flag,
    "output": lambda entry: entry.one_of(READERS),
    "success_codes": lambda entry: tuple(map(_read_exit_code, entry.rows("[1, 2]"))),
    "allow": lambda entry: tuple(map(_read_path_pattern, entry.rows("[tests/keys/*.pem]"))),
    "setup": _commands,
    "test": _commands,
    "tests_first": Entry.flag,
    "siblings": _read_siblings,
    "repositories": _repositories,
    "skills": lambda entry: profile_in("", {"skills": entry}).skills,
    "limits": _limits,
    "silence": _seconds,
    "timeout": _seconds,
    "variables": lambda entry: [_variable(one.text(), one) for one in entry.rows("[NPM_TOKEN]")],
    "environment": _environment,
    "bubblewrap": _bubblewrap,
    "wrapper": _own_command,
    "cleanup": _own_command,
}
