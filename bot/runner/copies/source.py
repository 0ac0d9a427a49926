"""Fetches the source of a copy, and reads its files and their earlier versions."""

import re
from dataclasses import replace

from bot.basics.vocabulary import RepoName
from bot.record.looks import CopySource
from bot.runner.copies.errors import CopyRefused, Obstacle, RefusalReason, SourceMissing, SourceTooLarge
from bot.runner.copies.history import read_versions
from bot.runner.copies.paths import is_safe_path, tidy_path
from bot.runner.copies.rules import RegularFile, SourceFiles
from bot.runner.git.clone import BareClone
from bot.runner.git.diff import SUBMODULE_MODE, read_blob_contents, read_blob_sizes
from bot.runner.git.disk_limits.mode_rules import EXECUTABLE_MODE, LINK_MODE
from bot.runner.git.pointers import LFS_POINTER_PREFIX
from bot.runner.git.program import Git
from bot.runner.git.tree_entries import read_entries
from bot.runner.parts import RunnerParts

MAX_COPY_BYTES = 5_000_000
MAX_COPY_FILES = 200
_REASONS_BY_MODE = {LINK_MODE: RefusalReason.SOURCE_LINK, SUBMODULE_MODE: RefusalReason.SOURCE_SUBMODULE}
_COMMIT_PATTERN = re.compile("[0-9a-f]{40,64}")


async def load_source(parts: RunnerParts, repository: str, source: CopySource) -> SourceFiles:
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
    files = await _read_files(clone.git, repository, commit, path)
    if not files:
        raise SourceMissing(Obstacle(RefusalReason.PATH_MISSING, path, repository, branch=remote.base_branch))
    return SourceFiles(replace(source, path=path, commit=commit), files, await read_versions(clone.git, commit, path))


async def _is_on_branch(clone: BareClone, commit: str, tip: str) -> bool:
    if not _COMMIT_PATTERN.fullmatch(commit):
        return False
    is_fetched = await clone.git("rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}", ok=(0, 1))
    return bool(is_fetched) and await clone.is_ancestor(commit, tip)


async def _read_files(git: Git, repository: str, commit: str, path: str) -> dict[str, RegularFile]:
    """Read the files at or below ``path``. Raises CopyRefused."""
    all_entries = await read_entries(git, commit)
    entries = {name: entry for name, entry in all_entries.items() if f"{name}/".startswith(f"{path}/")}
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
