"""Removes from a workspace's commit what is not part of the work, even if the agent has committed it."""

from collections.abc import Mapping, Sequence

from bot.record.proof import UnpublishedReason
from bot.runner.git.check import PathProblem
from bot.runner.git.diff import SUBMODULE_MODE, FileChange, read_blob_contents, read_diff
from bot.runner.git.disk_limits.modes import find_moved_files
from bot.runner.git.index import restore_files, write_index
from bot.runner.git.litter import find_litter, has_same_settings, is_agent_settings_file, is_agent_state_file
from bot.runner.git.program import split_nul_separated
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.tree import WorkingTree
from bot.runner.git.tree_entries import TreeEntry

_LINE_END_SETTINGS = (".gitattributes", ".editorconfig")


async def tidy_commit(tree: WorkingTree, record: WorkspaceRecord, commit: str) -> str:
    """Return a commit like ``commit``, but without the changes that are not part of the work.

    Those are litter, local files, nested repositories, submodules at an unmerged library's commit, what the agent has
    rewritten for itself, and changes of only the line ends that nobody has spoken of. ``record`` learns what was
    undone.
    """
    start = record.start
    diff = await read_diff(tree.git, start, commit)
    changes = [change for path, change in diff.items() if tree.rules.may_be_litter(path)]
    litter = find_litter(change.path for change in changes if change.is_new)
    litter |= {path: path for path, change in diff.items() if change.is_new and tree.rules.is_local(path)}
    nested = await _find_nested_repositories(tree, diff)
    linked = [
        path for path, change in diff.items() if change.old_mode == SUBMODULE_MODE and change.new_id in record.stand_ins
    ]
    ignored = await _find_newly_ignored(tree, diff, record.commit, commit)
    edited = [change for change in changes if change.has_content and change.old_mode == change.new_mode]
    keeps_line_ends = record.intent.changes_line_ends or any(path.endswith(_LINE_END_SETTINGS) for path in diff)
    line_end_edits = [] if keeps_line_ends else await _find_line_end_edits(tree, edited, start, commit)
    state_edits = [change.path for change in edited if is_agent_state_file(change.path)]
    pointless_edits = [*line_end_edits, *state_edits, *await _find_rewritten_settings(tree, edited)]
    record.unpublished.note_undone(line_end_edits, UnpublishedReason.LINE_ENDS)
    record.unpublished.note_undone(tree.ambiguous_paths, UnpublishedReason.AMBIGUOUS)
    record.unpublished.note_undone(state_edits, UnpublishedReason.BY_PRODUCT)
    # Git converts line ends only if the index has none with CR, which the agent's own git may have put there.
    handled_paths = {*litter, *ignored, *pointless_edits, *tree.uncommittable_paths}
    paths_to_restage: list[str] = []
    if tree.has_agent_committed and tree.converts_line_ends:
        handled_paths |= await find_moved_files(tree.git, start)  # They keep the line ends of their source.
        handled_paths |= await tree.names.find_hidden_twins()
        paths_to_restage = [
            change.path for change in changes if change.new_mode == "100644" and change.path not in handled_paths
        ]
    changes_to_reset = [
        diff[path] for path in (*litter, *nested, *linked, *ignored, *pointless_edits, *paths_to_restage)
    ]
    if not changes_to_reset:
        return commit
    entries = {change.path: TreeEntry(change.old_mode, change.old_id) for change in changes_to_reset}
    for path in paths_to_restage:
        if not diff[path].is_new and diff[path].old_mode != SUBMODULE_MODE:  # The disk may not have the new mode.
            entries[path] = TreeEntry(diff[path].new_mode, diff[path].old_id)
    await write_index(tree.git, entries)
    await restore_files(tree.git, {path: entries[path] for path in pointless_edits})
    tree.ignore_paths(litter.values(), is_litter=True)
    tree.uncommittable_paths |= dict.fromkeys(nested, PathProblem.NESTED)
    return await tree.commit_index("Leave out what is no work", commit, paths_to_restage)


async def _find_nested_repositories(tree: WorkingTree, diff: Mapping[str, FileChange]) -> list[str]:
    """Find the repositories that were added like submodules, but that ``.gitmodules`` does not name."""
    added = [path for path, change in diff.items() if change.new_mode == SUBMODULE_MODE != change.old_mode]
    if not added or ".gitmodules" not in diff:
        return added
    output = await tree.git("config", "-z", "--blob", ":.gitmodules", "--get-regexp", r"\.path$", ok=(0, 1, 128))
    declared = {row.partition("\n")[2] for row in split_nul_separated(output)}
    return [path for path in added if path not in declared]


async def _find_newly_ignored(
    tree: WorkingTree, diff: Mapping[str, FileChange], earlier: str, commit: str
) -> list[str]:
    """Find the new files that the ``earlier`` commit had, and that the agent has made git ignore since."""
    if not any(path.endswith(".gitignore") for path in diff):
        return []
    diff_since_earlier = await read_diff(tree.git, earlier, commit)
    if not any(path.endswith(".gitignore") for path in diff_since_earlier):
        return []
    ignored = split_nul_separated(await tree.git("ls-files", "-z", "--cached", "--ignored", "--exclude-standard"))
    added = {path for path, change in diff.items() if change.is_new}
    added_since = {path for path, change in diff_since_earlier.items() if change.is_new}
    return [path for path in ignored if path in added and path not in added_since]


async def _find_rewritten_settings(tree: WorkingTree, edited: Sequence[FileChange]) -> list[str]:
    """Find the ``edited`` settings of coding agents that still say the same."""
    changes = [change for change in edited if is_agent_settings_file(change.path)]
    ids = {object_id for change in changes for object_id in (change.old_id, change.new_id)}
    contents = await read_blob_contents(tree.git, ids) if ids else {}
    return [change.path for change in changes if has_same_settings(contents[change.old_id], contents[change.new_id])]


async def _find_line_end_edits(tree: WorkingTree, edited: Sequence[FileChange], start: str, commit: str) -> list[str]:
    """Find the ``edited`` files in which only the line ends changed."""
    if not edited:
        return []
    options = ("-r", "-z", "--numstat", "--no-renames", "--diff-filter=M", "--ignore-cr-at-eol")
    rows = (row.split("\t", 2) for row in split_nul_separated(await tree.git("diff-tree", *options, start, commit)))
    differing = {path for added, removed, path in rows if (added, removed) != ("0", "0")}
    # Git's option also overlooks a new line break at the end of a file, which a linter may demand.
    same_text_changes = [change for change in edited if change.path not in differing]
    ids = {object_id for change in same_text_changes for object_id in (change.old_id, change.new_id)}
    contents = await read_blob_contents(tree.git, ids) if ids else {}
    return [
        change.path
        for change in same_text_changes
        if contents[change.old_id].endswith(b"\n") == contents[change.new_id].endswith(b"\n")
    ]
