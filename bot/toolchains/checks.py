"""Defines what a row proposes for one project, and tells from a script's name what it checks."""

import re
from collections.abc import Mapping
from enum import Enum, auto

from msgspec import field

from bot.basics.record import Record
from bot.toolchains.project_command import Command


class CheckKind(Enum):
    """What a test command checks. A repository's commands run in this order."""

    BUILD = auto()
    TESTS = auto()
    TYPES = auto()
    LINT = auto()
    FORMAT = auto()
    SEVERAL = auto()
    """Whatever the project gathers under a name such as ``check``."""


class Check(Record):
    """A command that a project could be tested with. It is proposed if it is harmless, and no other one runs it."""

    kind: CheckKind
    words: Command
    member: str = ""
    """The folder of the workspace's member in which it runs. It is empty for the project's own folder."""
    is_default: bool = False
    """Whether it is ecos's own call of a test program, which is not needed if the project calls that in any way."""
    variables: tuple[tuple[str, str], ...] = ()
    """The environment variables that only this command gets."""


class ToolSource(Record):
    """What a task needs, besides the project's set-up, to find a tool in the version that the project states."""

    options: Command = ()
    """The words that follow ``Proposal.task_prefix``."""
    setup: tuple[Command, ...] = ()


class Proposal(Record):
    """The commands that a row proposes for one project."""

    setup: tuple[Command, ...] = ()
    checks: tuple[Check, ...] = ()
    members: tuple[str, ...] = ()
    """The subfolders that belong to the project, although they have a manifest of its language."""
    task_prefix: Command = ()
    """The words that let a program such as make find the project's Python and its tools."""
    tools: Mapping[str, ToolSource] = field(default_factory=dict)
    """The Python packages that the project's own manifests install, by their name."""
    variables: tuple[tuple[str, str], ...] = ()
    """The environment variables of all its commands."""
    hooks: tuple[Command, ...] = ()
    """The calls of the project's own scripts that ``setup`` runs."""
    setup_without_hooks: tuple[Command, ...] = ()
    """The set-up to use if one of ``hooks`` is harmful."""


_SAFE_NAME = re.compile(r"[A-Za-z][\w:.-]{0,60}", re.ASCII)
_CHECKING = "(?:check|verify|lint|test|ci)"
_FORMATTING = "(?:format|fmt|prettier|style|black|isort)"
_TYPING = "(?:types?|typecheck|typing|tsc|mypy|(?:based)?pyright|ty)"
_LINTING = (
    "(?:(?:es|ox|style|py|yaml|markdown|action)?lint|linting|linters?|ruff|flake8|pep8|codespell|clippy|vet|shellcheck)"
)
_PATTERNS_BY_KIND = {
    CheckKind.BUILD: "build|compile",
    CheckKind.TYPES: rf"(?:{_CHECKING} )?{_TYPING}(?: .+)?|ts check|check ts",
    CheckKind.FORMAT: rf"(?:{_CHECKING} ?)?{_FORMATTING}(?: ?{_CHECKING})?",
    CheckKind.LINT: rf"(?:check |test )?{_LINTING}(?: .+)?",
    CheckKind.TESTS: r"tests?(?: .+)?|.+ tests?|(?:unit|integration)(?: ?tests?)?|pytest|jest|vitest|coverage",
    CheckKind.SEVERAL: r"(?:check|validate)(?: .+)?|checks|verify|ci|qa|all",
}
_UNWANTED_WORDS = {
    *("watch", "ui", "debug", "dev", "open", "serve", "manual", "interactive", "report", "html"),
    *("fix", "write", "update", "staged", "changed", "related", "clean", "setup", "install", "init", "seed", "reset"),
    *("gen", "generate", "sync", "record"),
    *("live", "real", "prod", "production", "staging", "remote", "deploy", "publish", "release"),
    *("bench", "benchmark", "perf", "performance", "load", "stress", "fuzz", "mutation", "updates", "outdated"),
}
"""The words of names such as ``test:live``, whose scripts need a person, change something, or take hours."""


def split_name(name: str) -> list[str]:
    """Return the words of a name such as ``test:unit`` or ``scripts/deployToProd.js``, in lower case."""
    return [word.lower() for word in re.split(r"[\W_]+|(?<=[a-z])(?=[A-Z])", name)]


def classify_name(name: str) -> CheckKind | None:
    """Return what a script or target called ``name`` checks, or ``None`` if it is no check or no safe argument."""
    if not _SAFE_NAME.fullmatch(name):
        return None
    words = split_name(name)
    if _UNWANTED_WORDS.intersection(words):
        return None
    spoken = " ".join(words)
    return next((kind for kind, pattern in _PATTERNS_BY_KIND.items() if re.fullmatch(pattern, spoken)), None)


def list_named_checks(start: Command, names: list[str], member: str = "") -> list[Check]:
    """Return a command that begins with ``start`` for each of ``names`` that is a check, the plainest names first."""
    ordered = sorted(dict.fromkeys(names), key=lambda name: (name != "test", "cov" in name, not name.isalpha()))
    return [Check(kind, (*start, name), member) for name in ordered if (kind := classify_name(name))]
