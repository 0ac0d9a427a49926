"""Defines the arguments and results of the operations for plans in files.

The terminal imports this module, so it imports nothing of the state.
"""

from bot.frozen import dataclass


@dataclass(frozen=True, slots=True)
class PlanText:
    """The title and text with which a master issue shows a plan file."""

    title: str
    text: str
    version: str
    """The digest of the file's text."""
    is_outline: bool = False
    """Whether the file is too long, so that ``text`` has only its outline."""
    is_cut: bool = False
    """Whether even the outline is too long, so that ``text`` has only its beginning."""


@dataclass(frozen=True, slots=True)
class FileNamed:
    """Identifies a plan file, either in a repository or on the terminal's machine."""

    path: str
    home: str | None = None
    """The repository that has ``path``."""
    has_ref: bool = False
    """Whether ``path`` begins with a branch, tag or commit, as it does in a URL."""
    local: PlanText | None = None
    """The file's text, if the file is on the terminal's machine."""
    repository: str | None = None
    """The repository in which the master issue belongs, if that is not ``home``."""


@dataclass(frozen=True, slots=True)
class MasterIssuePreview:
    """Describes the master issue that would be written in ``repository`` for a plan file."""

    repository: str
    title: str
    version: str
    issue: str | None
    """The master issue that the file has already, if any."""
    is_changed: bool
    is_outline: bool
    is_cut: bool
    new_readers: str | None
    """Who could then read a text that they cannot read in the file: ``everybody``, ``others``, or None for nobody."""


@dataclass(frozen=True, slots=True)
class FileConfirmed:
    """The operator's confirmation that ``file`` may be written as ``preview`` showed it."""

    file: FileNamed
    preview: MasterIssuePreview
