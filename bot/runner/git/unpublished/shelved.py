"""Finds the work that an agent has left in a stash, on another branch, or on a detached HEAD."""

from collections import Counter

from bot.record.proof import UnpublishedReason
from bot.runner.git.litter import find_litter, has_same_settings, is_agent_settings_file, is_agent_state_file
from bot.runner.git.program import Git
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.tree import WorkingTree
from bot.runner.git.tree_entries import read_contents, read_entries
from bot.runner.git.unpublished_ledger import Reasons, make_printable


async def find_shelved_work(tree: WorkingTree, record: WorkspaceRecord) -> dict[str, Reasons]:
    """Return what the commit of ``record`` lacks of each stash and other branch, by their commits."""
    if not tree.has_other_work():
        return {}
    tips = tree.list_detached_commits()
    tips += (await tree.git("for-each-ref", "--format=%(objectname)", "refs/heads")).split()
    stashes = (await tree.git("rev-list", "--walk-reflogs", "refs/stash", "--", ok=(0, 128))).split()
    shelved: dict[str, Reasons] = {}
    for commit in {*tips, *stashes} - {record.commit}:
        if record.unpublished.shelved.get(commit) == {}:
            shelved[commit] = {}
        elif commit in stashes:
            # The third parent of a stash has its untracked files.
            parents = (await tree.git("rev-parse", f"{commit}^@")).split()
            paths = await _find_missing(tree.git, parents[:1], [commit, *parents[2:]], record.commit)
            shelved[commit] = dict.fromkeys(paths, UnpublishedReason.STASHED)
        else:
            fork = (await tree.git("merge-base", commit, record.commit, ok=(0, 1, 128))).split()
            has_own_commits = await tree.git(
                "rev-list", "-1", commit, "--not", *fork, "--tags", "--remotes", "--", ok=(0, 128)
            )
            paths = await _find_missing(tree.git, fork, [commit], record.commit) if has_own_commits else []
            shelved[commit] = dict.fromkeys(paths, UnpublishedReason.OTHER_BRANCH)
    return {commit: make_printable(reasons) for commit, reasons in shelved.items()}


async def _find_missing(git: Git, before: list[str], after: list[str], work: str) -> list[str]:
    """Find the files that differ between the commits ``before`` and ``after``, and whose change ``work`` lacks."""
    old = {path: entry for commit in before for path, entry in (await read_entries(git, commit)).items()}
    new = {path: entry for commit in after for path, entry in (await read_entries(git, commit)).items()}
    current = await read_entries(git, work)
    paths = {path for path in old.keys() | new.keys() if new.get(path) not in (old.get(path), current.get(path))}
    paths -= {*find_litter(paths - old.keys()), *filter(is_agent_state_file, paths)}
    old_texts, new_texts, current_texts = [await read_contents(git, entries, paths) for entries in (old, new, current)]
    return [
        path
        for path in paths
        if not has_change(old_texts[path], new_texts[path], current_texts[path])
        if not (is_agent_settings_file(path) and has_same_settings(old_texts[path], new_texts[path]))
    ]


def has_change(old: bytes, new: bytes, current: bytes) -> bool:
    """Return whether ``current`` has gained and lost the lines that ``new`` has, as after ``git stash apply``."""
    old_lines, new_lines, current_lines = (Counter(text.splitlines()) for text in (old, new, current))
    has_added = new_lines - old_lines <= current_lines - old_lines
    has_removed = old_lines - new_lines <= old_lines - current_lines
    return old_lines != new_lines and has_added and has_removed
