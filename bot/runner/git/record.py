"""Stores what the runner remembers of a workspace, in a JSON file beside it."""

from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.basics.vocabulary import IssueRef
from bot.runner.git.intent import WorkIntent
from bot.runner.git.unpublished_ledger import UnpublishedLedger
from bot.runner.github.remote import RemoteRepository
from bot.runner.older_files import read_undone_edits
from bot.system.files import replace_file


@dataclass(frozen=True, slots=True)
class FileConflict:
    """An unresolved merge conflict in one file of a workspace."""

    stages: tuple[str, ...]
    """The file's entries in git's index. Each has a mode, an object id and a stage."""
    content: str
    """The object id that the file had when the conflict arose."""
    is_deleted: bool
    """Whether the file was deleted on GitHub, so that only deleting it resolves the conflict."""
    is_with_base: bool
    """Whether the conflict arose from merging the base, and not from rebasing the work."""


@dataclass(slots=True)
class WorkspaceRecord:
    """The stored state of one issue's workspace.

    The unpublished work is the difference from ``start`` to ``commit``.
    """

    ref: IssueRef
    remote: RemoteRepository
    branch: str
    commit: str = ""
    """The commit that has the workspace's files as the runner last saw them. This commit is never pushed."""
    pushed: str = ""
    """The tip of the branch on GitHub that the work builds on; empty if GitHub has no such branch."""
    base: str = ""
    """The commit of the base branch that the work builds on."""
    start: str = ""
    """The commit on which the work began: ``pushed`` with ``base`` merged in, or ``base`` alone.

    Records of earlier versions of ecos lack it.
    """
    sent: str = ""
    """The commit of a push whose outcome is not known, or that was left to a person."""
    conflicts: dict[str, FileConflict] = field(default_factory=dict)
    """The unresolved conflicts, by path."""
    shows_conflicts: bool = False
    """Whether git's index has ``conflicts`` as unmerged, so that an agent can resolve them with ``git add``."""
    had_conflicts: bool = False
    """Whether merging the base had conflicts. If so, even leaving ``start`` unchanged is a decision of the agent."""
    has_sibling_path: bool = False
    """Whether the last check found a new path to a sibling in a manifest or lock file."""
    busy: bool = False
    """Whether the files may be half written. If so, all work is in ``commit``, and the files are restored from it."""
    set_up: bool = False
    """Whether the set-up commands have run, and need not run again."""
    installed: tuple[str, ...] = ()
    """The ignored files and folders that the set-up command made."""
    local_files: dict[str, str] = field(default_factory=dict)
    """The digest that each local file had when the set-up ended, by its path."""
    local_files_digest: str = ""
    """The digest of the ``LocalFiles`` that these were written from."""
    siblings: tuple[str, ...] = ()
    """The commits of the sibling repositories that are copied beside the workspace."""
    stand_ins: tuple[str, ...] = ()
    """Those of ``siblings`` that stand in for pinned packages."""
    unpublished: UnpublishedLedger = field(default_factory=UnpublishedLedger)
    intent: WorkIntent = field(default_factory=WorkIntent)
    submodule_heads: dict[str, str] | None = None
    """The commit that each submodule had checked out when the runner last looked. Earlier versions lack it."""
    reverted_issue: int | None = None
    """The dropped issue whose revert is part of the unpublished work."""
    joint_branch: str = ""
    """The plan's branch on GitHub, if the work joins one. ``branch`` is then only on this machine."""
    result_parents: tuple[str, ...] = ()
    """The parents for a script's result, whose ``start`` lacks the earlier result that it replaces."""
    first_base: str = ""
    """The name of the branch from which the work began. Earlier versions of ecos knew only the default branch."""

    @property
    def base_of_new_pull(self) -> str:
        """The branch into which the work goes, unless it has a pull request that says otherwise."""
        return self.first_base or self.remote.default_branch

    @property
    def parents(self) -> tuple[str, ...]:
        """The parents of the commit that publishes the work."""
        if self.result_parents:
            return self.result_parents
        if not self.pushed:
            return (self.base,)
        return (self.pushed,) if self.start == self.pushed else (self.pushed, self.base)


def read_record(path: Path) -> WorkspaceRecord | None:
    """Read the workspace record at ``path``, or return ``None`` if the file is missing or damaged.

    A power loss may damage the file. The work is then found in the clone.
    """
    with suppress(FileNotFoundError, msgspec.DecodeError):
        content = path.read_bytes()
        record = msgspec.json.decode(content, type=WorkspaceRecord)
        record.unpublished.undone |= read_undone_edits(content)
        return record
    return None


def write_record(path: Path, record: WorkspaceRecord) -> None:
    """Replace the file at ``path`` atomically with ``record``, unless it already has that content."""
    if read_record(path) != record:
        temporary_file = path.with_suffix(".new")
        temporary_file.write_bytes(msgspec.json.encode(record))
        replace_file(temporary_file, path)
