"""Finds the files of a working tree that would damage a submodule entry or a Git LFS pointer if committed."""

import asyncio
import hashlib
import os
from collections.abc import Sequence
from pathlib import Path

from bot.runner.git.program import Git, split_nul_separated

LFS_POINTER_PREFIX = b"version https://git-lfs.github.com/spec/"
_LFS_PATHSPEC = ":(attr:filter=lfs)"


async def find_missing_submodules(git: Git, tree: Path, files: Sequence[str]) -> set[str]:
    """Return those of ``files`` that are submodules whose folder is missing from the working tree.

    A submodule that is not checked out is an empty folder, which a clean-up may remove.
    """
    missing_paths = {name for name in files if not _exists_or_is_link(tree / name)}
    if not missing_paths or not _exists_or_is_link(tree / ".gitmodules"):
        return set()
    entries = split_nul_separated(await git("ls-files", "-z", "--stage"))
    return missing_paths & {entry.partition("\t")[2] for entry in entries if entry.startswith("160000 ")}


async def find_lfs_contents(git: Git, tree: Path, files: Sequence[str]) -> dict[str, bool]:
    """Find those of ``files`` that hold real content where a Git LFS pointer belongs.

    Each is mapped to whether its content differs from the content that its pointer in the index names.
    """
    folders = {folder for name in files for folder in Path(name).parents}
    if not any(_exists_or_is_link(tree / folder / ".gitattributes") for folder in folders):
        return {}
    output = await git("ls-files", "-z", "--cached", "--others", "--exclude-standard", _LFS_PATHSPEC)
    if not (lfs_paths := {*files} & {*split_nul_separated(output)}):
        return {}
    pointers = await git("grep", "--cached", "-z", "^oid sha256:", "--", _LFS_PATHSPEC, ok=(0, 1))
    pointer_lines = set(pointers.split("\n"))
    digests = {name: await asyncio.to_thread(_hash_lfs_content, tree / name) for name in lfs_paths}
    return {name: f"{name}\0oid sha256:{digest}" not in pointer_lines for name, digest in digests.items() if digest}


def _exists_or_is_link(path: Path) -> bool:
    return os.path.lexists(path)


def _hash_lfs_content(path: Path) -> str | None:
    """Return the SHA-256 digest of a file, or ``None`` if it is an LFS pointer or a thing that LFS does not store."""
    if path.is_symlink() or not path.is_file():
        return None
    with path.open("rb") as file:
        if file.read(len(LFS_POINTER_PREFIX)) in (LFS_POINTER_PREFIX, b""):
            return None
        file.seek(0)
        return hashlib.file_digest(file, "sha256").hexdigest()
