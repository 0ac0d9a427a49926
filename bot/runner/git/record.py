"""What the runner remembers of a workspace, in a file beside it."""

from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.runner.pulls import Remote
from bot.system.files import replace_file
from bot.vocabulary import IssueRef


@dataclass(frozen=True, slots=True)
class Conflict:
    stages: tuple[str, ...]
    """Its entries in git's index: each has a mode, an object and a stage."""
    content: str
    """The object that the file was when the conflict arose."""
    is_deleted: bool
    """GitHub has deleted the file, so only deleting it resolves the conflict."""
    is_with_base: bool
    """It arose from merging the base, and not from carrying the work over."""


@dataclass(slots=True)
class Record:
    """The unpublished work is the difference from ``start`` to ``commit``."""

    ref: IssueRef
    remote: Remote
    branch: str
    commit: str = ""
    """The files of the workspace when the runner last saw them. This commit is never pushed."""
    pushed: str = ""
    """The tip of the branch on GitHub that the work builds on; empty if GitHub has no such branch."""
    base: str = ""
    """The commit of the base branch that the work builds on."""
    start: str = ""
    """``pushed`` with ``base`` merged in, or ``base`` alone. Records of earlier versions lack it."""
    sent: str = ""
    """The commit of a push whose outcome is not known, or that was left to a person."""
    conflicts: dict[str, Conflict] = field(default_factory=dict)
    """The unresolved conflicts, by path."""
    shows_conflicts: bool = False
    """The index has ``conflicts`` as unmerged, so an agent can resolve them with ``git add``."""
    had_conflicts: bool = False
    """Merging the base had conflicts, so even an unchanged ``start`` is a decision of the agent."""
    busy: bool = False
    """All work is in ``commit``, and the files may be half written."""
    set_up: bool = False
    installed: tuple[str, ...] = ()
    """The ignored files and folders that the set-up command made."""
    siblings: tuple[str, ...] = ()
    """The commits of the copies beside the workspace."""
    joint_branch: str = ""
    """The plan's branch on GitHub, if the work joins one. ``branch`` is then only on this machine."""

    @property
    def parents(self) -> tuple[str, ...]:
        """The parents of the commit that publishes the work."""
        if not self.pushed:
            return (self.base,)
        return (self.pushed,) if self.start == self.pushed else (self.pushed, self.base)


def read_record(path: Path) -> Record | None:
    """Return ``None`` also for a file that a power loss has damaged: the work is then found in the clone."""
    with suppress(FileNotFoundError, msgspec.DecodeError):
        return msgspec.json.decode(path.read_bytes(), type=Record)
    return None


def write_record(path: Path, record: Record) -> None:
    if read_record(path) != record:
        new = path.with_suffix(".new")
        new.write_bytes(msgspec.json.encode(record))
        replace_file(new, path)
