"""Decides how a repository's copy relates to its source, and which files a copy writes and deletes. Pure.

Contents are those of commits, never those of a disk, so ``core.autocrlf`` and ``core.fileMode`` make no difference.
"""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from bot.record.previews import CopySource, CopyState
from bot.runner.copies.line_ends import CRLF, LF, convert_line_ends, digest_content, find_line_end
from bot.runner.copies.paths import is_at_or_below, list_folders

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
    former_paths: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """The paths that each of ``files`` had before it was renamed, newest first."""
    absences: Mapping[str, Sequence[range]] = field(default_factory=dict)
    """The times, in seconds, in which the source lacked one of ``files`` that it had before."""


@dataclass(frozen=True, slots=True)
class TargetFiles:
    """What a repository has at the paths that the source has, or once had."""

    files: Mapping[str, RegularFile]
    text_paths: Collection[str] = ()
    """The paths that its ``.gitattributes`` call text. Git stores those with LF, and converts them for the disk."""
    binary_paths: Collection[str] = ()
    """The paths that its ``.gitattributes`` call binary."""
    deleted_paths: Collection[str] = ()
    """The paths that it once had, and that its owner has deleted or renamed."""
    folders: Collection[str] = ()
    """All folders that it has."""


@dataclass(frozen=True, slots=True)
class CopyOutcome:
    """How a repository's copy relates to the source, and what makes it equal."""

    state: CopyState
    version: str
    """A short name for the copy's present content."""
    written: Mapping[str, RegularFile] = field(default_factory=dict)
    deleted: tuple[str, ...] = ()
    changed_paths: tuple[str, ...] = ()
    """Those of ``written`` and ``deleted`` that have local changes."""
    removed_paths: tuple[str, ...] = ()
    """The source's files that the owner has deleted or renamed, alone or with their folder."""
    moved_paths: tuple[str, ...] = ()
    """Those of ``deleted`` that the source has renamed."""
    paths_given_bit: tuple[str, ...] = ()
    """Those of ``written`` that were there without the executable bit, and get it."""
    paths_given_lf: tuple[str, ...] = ()
    """The scripts among ``written`` that were there with CRLF, and get LF."""
    replaced_digests: Mapping[str, str] = field(default_factory=dict)
    """The ``digest_content`` of what each of ``written`` and ``deleted`` replaces. It is empty for a new file."""


def judge_copy(source: SourceFiles, target: TargetFiles, *, restores: bool = False) -> CopyOutcome:
    """Compare ``target`` with ``source``, file by file. What the owner has removed is written only with ``restores``.

    A file that the source has deleted belongs to the copy only if it is an earlier version. Otherwise it is the
    repository's own, which stays and makes no difference.
    """
    digests = {path: digest_content(file.content) for path, file in sorted(target.files.items())}
    new_paths = {old: new for new, former in source.former_paths.items() for old in former if old in digests}
    removed_paths = _list_removed_paths(source, target, renamed_paths=set(new_paths.values()))
    left_out = () if restores else removed_paths
    # These files are the copy of a renamed one, whatever they have now.
    predecessors = {
        new: old
        for old, new in reversed(new_paths.items())  # The newest name wins.
        if new not in digests and new not in removed_paths
    }
    known_paths = {
        path
        for path, digest in digests.items()
        if any(digest in source.versions.get(name, ()) for name in (path, new_paths.get(path, path)))
    }
    copy_paths = {*source.files, *known_paths, *predecessors.values()}
    copy_digests = {path: digest for path, digest in digests.items() if path in copy_paths}
    written = {
        path: _fit_to_target(path, file, target.files.get(predecessors.get(path, path)), target)
        for path, file in source.files.items()
        if path not in left_out and not _is_equal(path, file, target)
    }
    deleted = tuple(path for path in copy_digests if path not in source.files and new_paths.get(path) not in left_out)
    changed_paths = tuple(path for path in copy_digests if path in (*written, *deleted) and path not in known_paths)
    if source.source.keeps_to_path:
        deleted = tuple(path for path in deleted if is_at_or_below(path, source.source.path))
    if not (copy_digests or removed_paths):
        state = CopyState.MISSING
    elif changed_paths:
        state = CopyState.CHANGED
    elif written or deleted:
        state = CopyState.BEHIND
    else:
        state = CopyState.CHANGED if removed_paths else CopyState.EQUAL
    replaced = {path: old for path in written if (old := target.files.get(predecessors.get(path, path)))}
    return CopyOutcome(
        state=state,
        version=_name_version(copy_digests | dict.fromkeys(removed_paths, "removed")),
        written=written,
        deleted=deleted,
        changed_paths=changed_paths,
        removed_paths=removed_paths,
        moved_paths=tuple(path for path in deleted if path in new_paths),
        paths_given_bit=tuple(
            path for path, old in replaced.items() if written[path].is_executable and not old.is_executable
        ),
        paths_given_lf=tuple(
            path for path, old in replaced.items() if _needs_lf(source.files[path]) and CRLF in old.content
        ),
        replaced_digests={path: digests.get(predecessors.get(path, path), "") for path in (*written, *deleted)},
    )


def _list_removed_paths(source: SourceFiles, target: TargetFiles, renamed_paths: Collection[str]) -> tuple[str, ...]:
    """List the source's files that the owner has removed. ``target`` has ``renamed_paths`` under an earlier name."""
    lacking = sorted(source.files.keys() - target.files.keys())
    removed = {
        path
        for path in lacking
        for name in (path, *(() if path in renamed_paths else source.former_paths.get(path, ())))
        if name in target.deleted_paths
    }
    # A file that is new in the source does not bring a deleted folder back.
    gone_folders = list_folders(removed) - {*target.folders} - list_folders({*renamed_paths} - removed)
    copied_folders = {folder for folder in gone_folders if is_at_or_below(folder, source.source.path)}
    return tuple(path for path in lacking if path in removed or copied_folders & list_folders([path]))


def _is_equal(path: str, file: RegularFile, target: TargetFiles) -> bool:
    present = target.files.get(path)
    if present is None or (file.is_executable and not present.is_executable):
        return False
    if path in target.binary_paths or _needs_lf(file):
        return present.content == file.content
    return convert_line_ends(present.content, LF) == convert_line_ends(file.content, LF)


def _needs_lf(file: RegularFile) -> bool:
    """Return whether ``file`` is a script without CRLF. With it, the system would not find the interpreter."""
    return file.content.startswith(b"#!") and CRLF not in file.content


def _fit_to_target(path: str, file: RegularFile, present: RegularFile | None, target: TargetFiles) -> RegularFile:
    """Return ``file`` with the line ends that ``target`` has for it, and executable if it or ``present`` is."""
    present = present or RegularFile(b"")
    line_end = find_line_end(present.content) or (LF if path in target.text_paths else None)
    content = file.content
    if line_end and path not in target.binary_paths and not _needs_lf(file):
        content = convert_line_ends(content, line_end)
    return RegularFile(content, is_executable=file.is_executable or present.is_executable)


def _name_version(digests: Mapping[str, str]) -> str:
    listing = "".join(f"{path}\0{digest}\0" for path, digest in digests.items())
    return hashlib.sha256(listing.encode(errors="surrogateescape")).hexdigest()[:_VERSION_DIGITS]
