"""Names an agent's instance after the git worktree in which it runs."""

import re
import zlib
from pathlib import Path


def worktree_name() -> str:
    """Empty in a main checkout and outside git. A checksum tells apart equal names in different repositories."""
    try:
        here = Path.cwd()
        for marker in (folder / ".git" for folder in (here, *here.parents)):
            if marker.is_dir():
                break
            if marker.is_file() and (name := _linked(marker)):  # a submodule has such a file, too
                return name
    except (OSError, ValueError):
        pass
    return ""


def _linked(marker: Path) -> str:
    """The ``.git`` of a linked worktree is a file that names its folder in the main checkout."""
    with marker.open(encoding="utf-8", errors="replace") as file:
        folder = (marker.parent / file.readline(4_096).removeprefix("gitdir:").strip()).resolve()
    if folder.parent.name != "worktrees":
        return ""
    words = re.findall("[A-Za-z0-9]+", folder.name) or ["worktree"]
    return f"{'-'.join(words)[:30]}-{zlib.crc32(bytes(folder)):08x}"
