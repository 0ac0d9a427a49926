"""Decides how a repository's copy relates to its source, and which files a copy writes and deletes. Pure.

Contents are those of commits, never those of a disk, so ``core.autocrlf`` and ``core.fileMode`` make no difference.
"""

import hashlib
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from bot.record.looks import CopySource, CopyState
from bot.runner.copies.line_ends import LF, convert_line_ends, digest_content, find_line_end

_VERSION_DIGITS = 12


@dataclass(frozen=True, slots=True)
class RegularFile:
    """A file of a commit that is neither a symbolic link nor a submodule."""

    content: bytes
    is_executable: bool = False


@dataclass(frozen=True, slots=True)
class SourceFiles:
    """What is copied, with its history. All paths start at the root of the repository."""

    source: CopySource
    """Where the files come from, with the commit."""
    files: Mapping[str, RegularFile]
    versions: Mapping[str, Collection[str]]
    """The ``digest_content`` of each version that a path has had. It also has the paths that were deleted."""


@dataclass(frozen=True, slots=True)
class TargetFiles:
    """What a repository has at the paths that the source has, or once had."""

    files: Mapping[str, RegularFile]
    text_paths: Collection[str] = ()
    """The paths that its ``.gitattributes`` call text. Git stores those with LF, and converts them for the disk."""
    binary_paths: Collection[str] = ()
    """The paths that its ``.gitattributes`` call binary."""


@dataclass(frozen=True, slots=True)
class CopyOutcome:
    """How a repository's copy relates to the source, and what makes it equal."""

    state: CopyState
    version: str
    """A short name for the copy's present content."""
    written: Mapping[str, RegularFile] = field(default_factory=dict)
    deleted: tuple[str, ...] = ()
    changed_paths: tuple[str, ...] = ()
    """Those of ``written`` that have local changes."""


def judge_copy(source: SourceFiles, target: TargetFiles) -> CopyOutcome:
    """Compare ``target`` with ``source``, file by file.

    A file that the source has deleted belongs to the copy only if it is an earlier version. Otherwise it is the
    repository's own, which stays and makes no difference.
    """
    digests = {path: digest_content(file.content) for path, file in sorted(target.files.items())}
    known_paths = {path for path, digest in digests.items() if digest in source.versions.get(path, ())}
    copy_digests = {path: digest for path, digest in digests.items() if path in source.files or path in known_paths}
    written = {
        path: _fit_to_target(path, file, target)
        for path, file in source.files.items()
        if not _is_equal(path, file, target)
    }
    deleted = tuple(path for path in copy_digests if path not in source.files)
    changed_paths = tuple(path for path in copy_digests if path in written and path not in known_paths)
    if not copy_digests:
        state = CopyState.MISSING
    elif changed_paths:
        state = CopyState.CHANGED
    else:
        state = CopyState.BEHIND if written or deleted else CopyState.EQUAL
    return CopyOutcome(state, _name_version(copy_digests), written, deleted, changed_paths)


def _is_equal(path: str, file: RegularFile, target: TargetFiles) -> bool:
    present = target.files.get(path)
    if present is None:
        return False
    if path in target.binary_paths:
        return present.content == file.content
    return convert_line_ends(present.content, LF) == convert_line_ends(file.content, LF)


def _fit_to_target(path: str, file: RegularFile, target: TargetFiles) -> RegularFile:
    """Return ``file`` with the line ends that ``target`` has for it, and executable if it is so in either."""
    present = target.files.get(path, RegularFile(b""))
    line_end = find_line_end(present.content) or (LF if path in target.text_paths else None)
    content = file.content
    if line_end and path not in target.binary_paths:
        content = convert_line_ends(content, line_end)
    return RegularFile(content, is_executable=file.is_executable or present.is_executable)


def _name_version(digests: Mapping[str, str]) -> str:
    listing = "".join(f"{path}\0{digest}\0" for path, digest in digests.items())
    return hashlib.sha256(listing.encode(errors="surrogateescape")).hexdigest()[:_VERSION_DIGITS]
