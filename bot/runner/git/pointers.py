"""Finds the files of a working tree whose commit would damage a submodule's entry or a pointer of Git LFS."""

import asyncio
import hashlib
import os
from collections.abc import Sequence
from pathlib import Path

from bot.runner.git.program import Git, names

_POINTER = b"version https://git-lfs.github.com/spec/"
_IN_LFS = ":(attr:filter=lfs)"


async def missing_submodules(git: Git, tree: Path, files: Sequence[str]) -> set[str]:
    """A submodule that is not checked out is an empty folder, which a clean-up may remove."""
    gone = {name for name in files if not _exists(tree / name)}
    if not gone or not _exists(tree / ".gitmodules"):
        return set()
    entries = names(await git("ls-files", "-z", "--stage"))
    return gone & {one.partition("\t")[2] for one in entries if one.startswith("160000 ")}


async def lfs_contents(git: Git, tree: Path, files: Sequence[str]) -> dict[str, bool]:
    """Those of ``files`` that have content where a pointer belongs, and whether it is other than the pointer's."""
    folders = {folder for name in files for folder in Path(name).parents}
    if not any(_exists(tree / folder / ".gitattributes") for folder in folders):
        return {}
    listed = await git("ls-files", "-z", "--cached", "--others", "--exclude-standard", _IN_LFS)
    if not (found := {*files} & {*names(listed)}):
        return {}
    pointers = await git("grep", "--cached", "-z", "^oid sha256:", "--", _IN_LFS, ok=(0, 1))
    known = set(pointers.split("\n"))
    digests = {name: await asyncio.to_thread(_digest, tree / name) for name in found}
    return {name: f"{name}\0oid sha256:{one}" not in known for name, one in digests.items() if one}


def _exists(path: Path) -> bool:
    return os.path.lexists(path)


def _digest(path: Path) -> str | None:
    """``None`` for a pointer, and for what Git LFS does not store."""
    if path.is_symlink() or not path.is_file():
        return None
    with path.open("rb") as file:
        if file.read(len(_POINTER)) in (_POINTER, b""):
            return None
        file.seek(0)
        return hashlib.file_digest(file, "sha256").hexdigest()
