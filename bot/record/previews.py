"""Defines what a preview asks and finds.

In a *look*, a runner reads the base branches of some repositories in scratch checkouts. It writes nothing on GitHub.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import RepoId

PREVIEW_KIND = "look"
COPY_PROFILE = "ecos-copy"
"""The script that comes with ecos, and makes copies."""
MAX_NAMED_PATHS = 10


class CopySource(Record):
    """A file or folder that is copied to the same ``path`` in other repositories."""

    repo: RepoId
    path: str
    commit: str = ""
    """The commit that has the version to copy. A preview that gets none takes the head of the base branch."""
    keeps_to_path: bool = False
    """Whether an old copy outside ``path`` stays. It does in a recurring change, where nobody approved a move."""


class CopyTask(Record):
    """The copy that one issue asks for."""

    source: CopySource
    overwrites: str = ""
    """The ``copy_version`` with local changes that a person has agreed to lose, if any."""


class CopyState(StrEnum):
    """How a repository's copy relates to the source."""

    EQUAL = "equal"
    BEHIND = "behind"
    """It is an earlier version of the source, or lacks the executable bit or the line ends that a script needs."""
    MISSING = "missing"
    CHANGED = "changed"
    """It is no version of the source, or lacks only what was removed there. So copying undoes what somebody did."""


class NamedPaths(Record):
    """The first ``MAX_NAMED_PATHS`` of ``count`` paths."""

    paths: tuple[str, ...] = ()
    count: int = 0


class PreviewQuestion(Record):
    """What a preview finds out about each repository. It has ``searches``, a ``script`` or a ``copy``."""

    searches: tuple[str, ...] = ()
    """Selectors as a person types them, such as ``file:setup.py``, ``language:python`` or ``text:sync.py``."""
    script: str = ""
    copy: CopySource | None = None
    task: str = ""
    """The words that the script's issues would have. A change of only line ends counts if they speak of those."""


class Sighting(Record):
    """What a preview has found in one repository."""

    repo: RepoId
    fault: str = ""
    """Why nothing is known of it, in words for the operator. They may have a script's output."""
    found: tuple[str, ...] = ()
    """The searches that match."""
    change: str = ""
    """The digest of the diff that the script or the copy would make. It is empty if nothing would change."""
    diff: str = ""
    """That diff without secrets. A long one is cut."""
    copy_state: CopyState | None = None
    copy_version: str = ""
    """A short name for the present content of the copy, which changes with it."""
    removed: NamedPaths = NamedPaths()
    """The files of a copy that were deleted or renamed there. ``change`` does not bring them back."""
    moved: NamedPaths = NamedPaths()
    """The files that ``change`` takes away, since the source has renamed them."""
    paths_given_bit: NamedPaths = NamedPaths()
    """The files that ``change`` makes executable."""
    paths_given_lf: NamedPaths = NamedPaths()
    """The scripts in which ``change`` replaces CRLF with LF."""
    changes_only_documents: bool = False
    """Whether ``change`` and ``removed`` have only documents, which need no test. Older entries lack it."""


class ChangePreview(Record):
    """The answer to a ``PreviewQuestion``, with a sighting for each repository that was asked about."""

    sightings: tuple[Sighting, ...]
    source: CopySource | None = None
    """The source of a copy, with its commit."""
