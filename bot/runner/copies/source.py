"""Fetches the source of a copy, and reads its files and their earlier versions."""

import re
from dataclasses import replace

from bot.basics.vocabulary import RepoName
from bot.record.looks import CopySource
from bot.runner.copies.errors import CopyRefused, SourceMissing, SourceTooLarge
from bot.runner.copies.history import read_versions
from bot.runner.copies.paths import NOUNS_BY_SPECIAL_MODE, is_safe_path, tidy_path
from bot.runner.copies.rules import RegularFile, SourceFiles
from bot.runner.git.clone import BareClone
from bot.runner.git.diff import read_blob_contents, read_blob_sizes
from bot.runner.git.disk_limits.mode_rules import EXECUTABLE_MODE
from bot.runner.git.pointers import LFS_POINTER_PREFIX
from bot.runner.git.program import Git, sanitize_message
from bot.runner.git.tree_entries import read_entries
from bot.runner.parts import RunnerParts

MAX_COPY_BYTES = 5_000_000
MAX_COPY_FILES = 200
_COMMIT_PATTERN = re.compile("[0-9a-f]{40,64}")


async def load_source(parts: RunnerParts, repository: str, source: CopySource) -> SourceFiles:
    """Fetch ``repository``, and read ``source`` at its commit, or else at the head of the default branch.

    Raises Outage, and CopyRefused, of which SourceMissing and SourceTooLarge are kinds.
    """
    path = tidy_path(source.path)
    if not is_safe_path(path):
        raise CopyRefused(
            f"{repository}:{sanitize_message(source.path)} cannot be copied: name a file or folder "
            "by its path from the repository's root, outside of .git"
        )
    remote = await parts.pulls.fetch_repository(RepoName(*repository.split("/")))
    if remote.id != source.repo:
        raise SourceMissing(f"another repository is called {repository} now: name the source again")
    clone = parts.workspaces.get_clone(remote)
    tip = await clone.fetch_tip(remote, "")
    if not tip:
        raise SourceMissing(f"{repository} is empty: push {path} there first")
    commit = source.commit or tip
    if commit != tip and not await _is_on_branch(clone, commit, tip):
        raise SourceMissing(
            f"commit {commit[:7]} is no longer on {remote.default_branch} of {repository}: ask for the copy again"
        )
    files = await _read_files(clone.git, repository, commit, path)
    if not files:
        raise SourceMissing(f"{repository} has no {path} on {remote.default_branch}: check the path, or push it first")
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
            f"{repository}:{path} has {len(entries):,} files, and a copy may have {MAX_COPY_FILES}: copy less of it"
        )
    for name, entry in entries.items():
        if noun := NOUNS_BY_SPECIAL_MODE.get(entry.mode):
            raise _refuse_file(repository, name, f"is {noun}")
        if not is_safe_path(name):
            raise _refuse_file(repository, name, "has a name that is not safe on every system")
    sizes = await read_blob_sizes(git, (entry.object_id for entry in entries.values()))
    total_bytes = sum(sizes[entry.object_id] for entry in entries.values())
    if total_bytes > MAX_COPY_BYTES:
        raise SourceTooLarge(
            f"{repository}:{path} has {total_bytes:,} bytes, and a copy may have {MAX_COPY_BYTES:,}: copy less of it"
        )
    contents = await read_blob_contents(git, sizes)
    files = {}
    for name, entry in entries.items():
        if contents[entry.object_id].startswith(LFS_POINTER_PREFIX):
            raise _refuse_file(repository, name, "is in Git LFS")
        files[name] = RegularFile(contents[entry.object_id], is_executable=entry.mode == EXECUTABLE_MODE)
    return files


def _refuse_file(repository: str, path: str, reason: str) -> CopyRefused:
    return CopyRefused(
        f"{repository}:{sanitize_message(path)} {reason}, so it cannot be copied: name a source without it"
    )
