"""Acts on commits and files."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.vocabulary import RepoName

Texts = Mapping[str, str | None]
"""The new text of each file by path; None removes the file."""


@dataclass(frozen=True, slots=True)
class Push:
    """One more commit on the branch of a pull request."""

    by: str
    repo: RepoName
    number: int
    files: Texts = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class RerunCheck:
    """Asks for a check of the newest commit again, by name; without a name, for all checks."""

    by: str
    repo: RepoName
    number: int
    check: str | None = None


@dataclass(frozen=True, slots=True)
class PressButton:
    """Presses a button of a check of the newest commit; ``button`` is its label or identifier."""

    by: str
    repo: RepoName
    number: int
    check: str
    button: str


@dataclass(frozen=True, slots=True)
class RequireCheck:
    """Nothing merges into the default branch until this check passed; ``off``: it may again."""

    by: str
    repo: RepoName
    check: str
    off: bool = False


@dataclass(frozen=True, slots=True)
class QueuePull:
    """Adds a pull request to the merge queue; ``off``: takes it out."""

    by: str
    repo: RepoName
    number: int
    off: bool = False


@dataclass(frozen=True, slots=True)
class EndWorkflow:
    """A workflow ends on the newest commit of a pull request, or of the default branch without a ``number``.

    ``dynamic``: GitHub itself started it, as for Dependabot.
    """

    by: str
    repo: RepoName
    name: str
    conclusion: str = "success"
    number: int | None = None
    dynamic: bool = False


@dataclass(frozen=True, slots=True)
class WriteFile:
    """On the default branch; without ``body`` the file is removed."""

    by: str
    repo: RepoName
    path: str
    body: str | None
