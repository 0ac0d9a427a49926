"""Finds the changes on the disk that git does not show: in flagged files, in submodules, and of line ends."""

from contextlib import suppress
from pathlib import Path

from bot.record.proof import UnpublishedReason
from bot.runner.git.diff import SUBMODULE_MODE
from bot.runner.git.litter import find_litter
from bot.runner.git.program import split_nul_separated
from bot.runner.git.tree import WorkingTree
from bot.runner.git.unpublished_ledger import Reasons, make_printable


async def find_unseen_changes(tree: WorkingTree, root: Path) -> Reasons:
    """Find the changed files that have a flag which hides them, or that are in a submodule."""
    reasons: Reasons = {}
    for row in split_nul_separated(await tree.git("ls-files", "-z", "-v", "--stage")):
        entry, _, path = row.partition("\t")
        tag, mode, object_id, _ = entry.split(" ")
        if mode == SUBMODULE_MODE:
            edits = await _find_submodule_edits(tree, root, path)
            reasons |= dict.fromkeys(edits, UnpublishedReason.OTHER_REPOSITORY)
        # A missing file is no change here: a sparse checkout has many.
        elif tag in "Ssh" and await tree.hash_file(path) not in ("", object_id):
            reasons[path] = UnpublishedReason.HIDDEN
    return make_printable(reasons)


async def find_converted_line_ends(tree: WorkingTree) -> Reasons:
    """Find the files that were given CRLF, which git has turned back because of ``core.autocrlf``."""
    rows = (row.partition("\t") for row in split_nul_separated(await tree.git("ls-files", "-z", "--eol")))
    return {
        path: UnpublishedReason.LINE_ENDS
        for facts, _, path in rows
        if facts.split()[:2] == ["i/lf", "w/crlf"] and tree.converts_line_ends and "eol=" not in facts
    }


async def _find_submodule_edits(tree: WorkingTree, root: Path, path: str) -> list[str]:
    """Compare a submodule's files with its index. Its configuration, which could start programs, is not read."""
    index = _locate_index(root, path)
    if index is None:
        return []
    git = tree.git.in_folder(root / path, GIT_WORK_TREE=str(root / path), GIT_INDEX_FILE=str(index))
    output = await git("ls-files", "-z", "--modified", "--others", "--exclude-standard", ok=(0, 128))
    names = split_nul_separated(output)
    return [f"{path}/{name}" for name in {*names} - find_litter(names).keys()]


def _locate_index(root: Path, path: str) -> Path | None:
    """Return the place of a submodule's index, unless the submodule is missing or leads out of the workspace."""
    folder = root / path
    git_folder = folder / ".git"
    with suppress(OSError, ValueError, RuntimeError):
        if git_folder.is_file():
            git_folder = folder / git_folder.read_text("utf-8").removeprefix("gitdir:").strip()
        index = git_folder / "index"
        is_inside = all(place.resolve().is_relative_to(root.resolve()) for place in (folder, index))
        if is_inside and folder.is_dir() and (index.is_file() or not index.exists()):
            return index
    return None
