"""Fetches the source of a copy, and reads its files and their earlier versions."""

import re
from collections.abc import Collection, Mapping
from copy import replace
from dataclasses import dataclass
from posixpath import dirname

from bot.basics.vocabulary import RepoName
from bot.record.previews import CopySource
from bot.runner.copies.errors import CopyRefused, Obstacle, RefusalReason, SourceMissing, SourceTooLarge
from bot.runner.copies.history import SourceHistory, find_new_path, read_history
from bot.runner.copies.paths import is_at_or_below, is_safe_path, list_folders, tidy_path
from bot.runner.copies.rules import RegularFile, SourceFiles
from bot.runner.git.clone import BareClone
from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents, read_blob_sizes
from bot.runner.git.disk_limits.mode_rules import EXECUTABLE_MODE, LINK_MODE
from bot.runner.git.pointers import LFS_POINTER_PREFIX
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import TreeEntry, read_entries
from bot.runner.parts import RunnerParts

MAX_COPY_BYTES = 5_000_000
MAX_COPY_FILES = 200
_REASONS_BY_MODE = {LINK_MODE: RefusalReason.SOURCE_LINK, SUBMODULE_MODE: RefusalReason.SOURCE_SUBMODULE}
_COMMIT_PATTERN = re.compile("[0-9a-f]{40,64}")


@dataclass(frozen=True, slots=True, kw_only=True)
class FetchedSource(SourceFiles):
    """A source in the runner's clone, which can tell more of its history."""

    history: SourceHistory


async def load_source(parts: RunnerParts, repository: str, source: CopySource) -> FetchedSource:
    """Fetch ``repository``, and read ``source`` at its commit, or else at the head of the base branch.

    Raises Outage, and CopyRefused, of which SourceMissing and SourceTooLarge are kinds.
    """
    path = tidy_path(source.path)
    if not is_safe_path(path):
        raise CopyRefused(Obstacle(RefusalReason.UNSAFE_PATH, source.path, repository))
    remote = await parts.pulls.fetch_repository(RepoName(*repository.split("/")))
    if remote.id != source.repo:
        raise SourceMissing(Obstacle(RefusalReason.RENAMED, path, repository))
    clone = parts.workspaces.get_clone(remote)
    tip = await clone.fetch_tip(remote, "")
    if not tip:
        raise SourceMissing(Obstacle(RefusalReason.EMPTY, path, repository))
    commit = source.commit or tip
    if commit != tip and not await _is_on_branch(clone, commit, tip):
        raise SourceMissing(
            Obstacle(RefusalReason.COMMIT_GONE, path, repository, branch=remote.base_branch, commit=commit[:7])
        )
    entries = await read_entries(clone.git, commit)
    files = await _read_files(clone.git, repository, entries, path)
    if not files:
        new_path = await find_new_path(clone.git, commit, path, entries)
        reason = RefusalReason.PATH_RENAMED if new_path else RefusalReason.PATH_MISSING
        raise SourceMissing(Obstacle(reason, path, repository, branch=remote.base_branch, new_path=new_path or ""))
    history = await read_history(clone.git, commit, path)
    return FetchedSource(
        source=replace(source, path=path, commit=commit),
        files=files,
        versions={name: history.list_versions(name) for name in history.changes},
        former_paths=_map_former_paths(history, path, files, entries),
        absences={name: history.list_absences(name) for name in files},
        history=history,
    )


def _map_former_paths(
    history: SourceHistory, root: str, paths: Collection[str], present_paths: Collection[str]
) -> dict[str, list[str]]:
    """Map each of ``paths`` to the earlier paths at which a repository can have its copy.

    A file that was moved into a copied folder was no part of it, unless the folder that it came from is gone.
    """
    present_folders = {"", *list_folders(present_paths)}
    return {
        path: [
            former
            for former in history.list_former_paths(path)
            if former not in present_paths
            if path == root or is_at_or_below(former, root) or dirname(former) not in present_folders
        ]
        for path in paths
    }


async def _is_on_branch(clone: BareClone, commit: str, tip: str) -> bool:
    if not _COMMIT_PATTERN.fullmatch(commit):
        return False
    is_fetched = await clone.git("rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}", ok=(0, 1))
    return bool(is_fetched) and await clone.is_ancestor(commit, tip)


async def _read_files(
    git: Git, repository: str, all_entries: Mapping[str, TreeEntry], path: str
) -> dict[str, RegularFile]:
    """Read the files at or below ``path``. Raises CopyRefused."""
    entries = {name: entry for name, entry in all_entries.items() if is_at_or_below(name, path)}
    if len(entries) > MAX_COPY_FILES:
        raise SourceTooLarge(
            Obstacle(RefusalReason.TOO_MANY_FILES, path, repository, amount=len(entries), most=MAX_COPY_FILES)
        )
    for name, entry in entries.items():
        if reason := _REASONS_BY_MODE.get(entry.mode):
            raise CopyRefused(Obstacle(reason, name, repository))
        if not is_safe_path(name):
            raise CopyRefused(Obstacle(RefusalReason.UNSAFE_NAME, name, repository))
    sizes = await read_blob_sizes(git, (entry.object_id for entry in entries.values()))
    total_bytes = sum(sizes[entry.object_id] for entry in entries.values())
    if total_bytes > MAX_COPY_BYTES:
        raise SourceTooLarge(
            Obstacle(RefusalReason.TOO_MANY_BYTES, path, repository, amount=total_bytes, most=MAX_COPY_BYTES)
        )
    contents = await read_blob_contents(git, sizes)
    files = {}
    for name, entry in entries.items():
        if contents[entry.object_id].startswith(LFS_POINTER_PREFIX):
            raise CopyRefused(Obstacle(RefusalReason.LFS, name, repository))
        files[name] = RegularFile(contents[entry.object_id], is_executable=entry.mode == EXECUTABLE_MODE)
    return files
