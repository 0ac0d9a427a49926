"""Defines the diffs that the pages of a review show."""

from dataclasses import dataclass
from typing import Literal

LineKind = Literal["added", "removed", "context", "note"]
Omission = Literal["binary", "by-github", "cut"]
DiffScope = Literal["commit", "whole", "new"]
FoldReason = Literal["lock", "generated"]


@dataclass(frozen=True, slots=True, kw_only=True)
class DiffLine:
    kind: LineKind
    old: int | None = None
    new: int | None = None
    parts: tuple[tuple[str, str], ...]
    """The text, as pairs of a style's name and a piece."""
    changed_parts: tuple[int, ...] = ()
    """The indexes of the parts that differ between a removed line and the line that replaces it."""
    cut: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class FileDiff:
    path: str
    """The path for people, with its hidden characters revealed."""
    filename: str
    """The path exactly as git has it."""
    previous_path: str | None
    status: str
    additions: int
    deletions: int
    lines: tuple[DiffLine, ...] = ()
    omitted: Omission | None = None
    """Why lines are left out."""
    has_more_lines: bool = False
    """Whether ecos has lines for which there was no room."""
    folded: FoldReason | None = None
    mark: str = ""
    """The name under which the viewer marks this change as viewed. It is another once the file changes."""
    viewed: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Diff:
    """What a commit changes, or a whole pull request, or a pull request since an earlier head."""

    plan: str
    """The item under review, as ``OWNER/REPO/NUMBER``."""
    pull: str
    """The pull request, as ``OWNER/REPO/NUMBER``."""
    commit: str
    """The commit whose files have the new lines."""
    scope: DiffScope
    address: str
    """The page that shows only this diff."""
    files: tuple[FileDiff, ...] = ()
    more_files: bool = False
    """Whether GitHub may have left out files."""
    repeats_old_lines: bool = False
    """Whether a diff of new changes has files with their earlier changes too."""
    deferred: bool = False
    """Whether the lines are only at ``address``. The files may then be unknown too."""
    loads_itself: bool = True
    """Whether a browser fetches a deferred diff as soon as it comes near."""
