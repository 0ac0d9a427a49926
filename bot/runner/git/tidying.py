"""Takes out of a workspace's commit what is no work, also where the agent has committed it."""

from collections.abc import Mapping, Sequence

from bot.runner.git.check import Problem
from bot.runner.git.diff import SUBMODULE, FileChange, read_contents, read_diff
from bot.runner.git.litter import find_litter, is_agents_own
from bot.runner.git.program import names
from bot.runner.git.record import Record
from bot.runner.git.tree import Tree


async def tidy_commit(tree: Tree, record: Record, commit: str) -> str:
    """Return ``commit`` without litter, nested repositories, agents' settings and changes of line ends alone."""
    start = record.start
    diff = await read_diff(tree.git, start, commit)
    changes = [change for path, change in diff.items() if not tree.rules.allows(path)]
    litter = find_litter(change.path for change in changes if change.is_new)
    nested = await _find_nested_repositories(tree, diff)
    ignored = await _find_newly_ignored(tree, diff, record.commit, commit)
    edited = [
        change for change in changes if change.has_content and change.old_mode == change.new_mode
    ]
    undone = await _find_idle_edits(tree, edited, start, commit)
    # Git converts line ends only if the index has none with CR, which the agent's own git may have put there.
    settled = {*litter, *ignored, *undone, *tree.left_out}
    read_again: list[str] = []
    if tree.agent_committed and tree.converts_line_ends:
        read_again = [
            change.path
            for change in changes
            if change.new_mode == "100644" and change.path not in settled
        ]
    reset = [diff[path] for path in (*litter, *nested, *ignored, *undone, *read_again)]
    if not reset:
        return commit
    entries = "".join(f"{change.old_mode} {change.old_id}\t{change.path}\0" for change in reset)
    await tree.git("update-index", "-z", "--index-info", stdin=entries)
    if undone:
        await tree.git("checkout-index", "-f", "-u", "-z", "--stdin", stdin="\0".join(undone))
    tree.ignore(litter.values(), is_litter=True)
    tree.left_out |= dict.fromkeys(nested, Problem.NESTED)
    return await tree.commit_index("Leave out what is no work", commit, read_again)


async def _find_nested_repositories(tree: Tree, diff: Mapping[str, FileChange]) -> list[str]:
    """Find the repositories that were added like submodules, but that ``.gitmodules`` does not name."""
    added = [
        path for path, change in diff.items() if change.new_mode == SUBMODULE != change.old_mode
    ]
    if not added or ".gitmodules" not in diff:
        return added
    listed = await tree.git(
        "config", "-z", "--blob", ":.gitmodules", "--get-regexp", r"\.path$", ok=(0, 1, 128)
    )
    declared = {row.partition("\n")[2] for row in names(listed)}
    return [path for path in added if path not in declared]


async def _find_newly_ignored(
    tree: Tree, diff: Mapping[str, FileChange], earlier: str, commit: str
) -> list[str]:
    """Find the new files that the ``earlier`` commit had, and that the agent has made git ignore since."""
    if not any(path.endswith(".gitignore") for path in diff):
        return []
    since = await read_diff(tree.git, earlier, commit)
    if not any(path.endswith(".gitignore") for path in since):
        return []
    ignored = names(await tree.git("ls-files", "-z", "--cached", "--ignored", "--exclude-standard"))
    added = {path for path, change in diff.items() if change.is_new}
    added_since = {path for path, change in since.items() if change.is_new}
    return [path for path in ignored if path in added and path not in added_since]


async def _find_idle_edits(
    tree: Tree, edited: Sequence[FileChange], start: str, commit: str
) -> list[str]:
    """Find the ``edited`` files that are an agent's own, or in which only line ends changed."""
    if not edited:
        return []
    options = ("-r", "-z", "--numstat", "--no-renames", "--diff-filter=M", "--ignore-cr-at-eol")
    rows = (
        row.split("\t", 2) for row in names(await tree.git("diff-tree", *options, start, commit))
    )
    differing = {path for added, removed, path in rows if (added, removed) != ("0", "0")}
    # Git's option also overlooks a new line break at the end of a file, which a linter may demand.
    alike = [change for change in edited if change.path not in differing]
    ids = {object_id for change in alike for object_id in (change.old_id, change.new_id)}
    contents = await read_contents(tree.git, ids) if ids else {}
    idle = [
        change.path
        for change in alike
        if contents[change.old_id].endswith(b"\n") == contents[change.new_id].endswith(b"\n")
    ]
    return [*idle, *(change.path for change in edited if is_agents_own(change.path))]
