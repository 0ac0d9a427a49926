"""Names an agent's instance after the git worktree in which it runs."""

import re
import zlib
from pathlib import Path


def derive_worktree_name() -> str:
    """Return a name for the linked git worktree that contains the current folder.

    The name is empty in a main checkout and outside git. It ends with a checksum, which tells apart worktrees
    of the same name in different repositories.
    """
    try:
        current_folder = Path.cwd()
        for git_path in (folder / ".git" for folder in (current_folder, *current_folder.parents)):
            if git_path.is_dir():
                break
            # A submodule has such a file, too.
            if git_path.is_file() and (name := _read_linked_worktree_name(git_path)):
                return name
    except OSError, ValueError:
        pass
    return ""


def _read_linked_worktree_name(git_file: Path) -> str:
    """Return the name of the linked worktree that ``git_file`` belongs to, or an empty string if it belongs to none.

    The ``.git`` of a linked worktree is a file that names the worktree's folder in the main checkout.
    """
    with git_file.open(encoding="utf-8", errors="replace") as file:
        folder = (git_file.parent / file.readline(4_096).removeprefix("gitdir:").strip()).resolve()
    if folder.parent.name != "worktrees":
        return ""
    words = re.findall("[A-Za-z0-9]+", folder.name) or ["worktree"]
    return f"{'-'.join(words)[:30]}-{zlib.crc32(bytes(folder)):08x}"
