"""Carries unpublished work over to what GitHub has now, and follows the conflicts that this leaves.

Only the work's own difference is applied, never its history. So what a person removed does not come back.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace

from bot.runner.git.clone import ORIGIN
from bot.runner.git.diff import SUBMODULE
from bot.runner.git.program import GitFailed, names
from bot.runner.git.record import Conflict, Record
from bot.runner.git.tree import Tree

Unmerged = dict[str, list[str]]
"""The entries that the index has for each path with a conflict: a mode, an object and a stage."""


async def carry_over(tree: Tree, record: Record, tip: str, base: str, base_name: str) -> Record:
    """Put the work of ``record`` on ``tip`` with ``base`` merged in, and return its new record."""
    start, with_base = await _make_start(tree, tip, base, base_name)
    commit = start
    conflicts = {path: old for path, old in record.conflicts.items() if not old.is_with_base}
    if record.commit != record.start:
        work = await tree.git(
            "commit-tree", "-p", record.start, "-m", "Your work", f"{record.commit}^{{tree}}"
        )
        commit, new = await _combine(tree, start, "cherry-pick", "--no-commit", work.strip())
        conflicts |= new
    moved = replace(
        record,
        commit=commit,
        pushed=tip,
        base=base,
        start=start,
        conflicts=with_base | conflicts,
        had_conflicts=bool(with_base),
        set_up=False,  # The dependencies may have changed.
    )
    await drop_edited_conflicts(tree, moved)
    return moved


async def recover_start(tree: Tree, record: Record, default: str) -> str:
    """Work out from its history what work began on, if its record is lost or from an earlier version.

    ``default``: the tip of the default branch, the only one that those versions merged in.
    """

    async def find_common(other: str) -> str:
        return (await tree.git("merge-base", record.commit, other)).strip()

    tip = await find_common(record.pushed) if record.pushed else ""
    start, _ = await _make_start(
        tree, tip, await find_common(default), record.remote.default_branch
    )
    return start


async def _make_start(
    tree: Tree, tip: str, base: str, base_name: str
) -> tuple[str, dict[str, Conflict]]:
    await tree.check_out(tip or base, clean=False)
    if not tip:
        return base, {}
    # With the same name, a conflict has the same markers each time, and its resolution carries over.
    tree.show({ORIGIN + base_name: base}, base_name)
    return await _combine(tree, tip, "merge", "--no-ff", "--no-commit", ORIGIN + base_name)


async def _combine(tree: Tree, head: str, *command: str) -> tuple[str, dict[str, Conflict]]:
    """Run a merge or a cherry-pick on ``head``, and commit the result even if it has conflicts."""
    unmerged: Unmerged = {}
    is_merge = command[0] == "merge"
    try:
        await tree.git(*command)
    except GitFailed:
        if not (unmerged := await read_unmerged(tree)):
            raise
    await clear_unmerged(tree, unmerged)
    files = [path for path, entries in unmerged.items() if not entries[-1].startswith(SUBMODULE)]
    message = "Merge the base" if is_merge else "Unpublished work"
    commit = await tree.commit_index(message, head, files)
    contents = await _read_ids(tree, unmerged)
    # Stage 1 is the common version, 2 the head's, and 3 the base's or the work's.
    on_github = {"2", "3"} if is_merge else {"2"}
    conflicts = {}
    for path, content in contents.items():
        stages = {entry[-1] for entry in unmerged[path]}
        is_deleted = "1" in stages and not on_github <= stages
        conflicts[path] = Conflict(tuple(unmerged[path]), content, is_deleted, is_merge)
    return commit, conflicts


async def show_conflicts(tree: Tree, record: Record) -> None:
    """Make ``git status`` show the unresolved conflicts."""
    if not record.conflicts:
        return
    entries = (
        f"{entry}\t{path}\0"
        for path, conflict in record.conflicts.items()
        for entry in (f"0 {conflict.content}", *conflict.stages)
    )
    await tree.git("update-index", "-z", "--index-info", stdin="".join(entries))
    record.shows_conflicts = True


async def note_conflicts(tree: Tree, record: Record, unmerged: Unmerged) -> None:
    """Note in ``record`` which conflicts the agent has left in the index."""
    if record.shows_conflicts:  # The agent has resolved those that it staged.
        record.conflicts = {
            path: conflict
            for path, conflict in record.conflicts.items()
            if path in unmerged or conflict.is_deleted
        }
    record.shows_conflicts = False
    # The agent's own merge or `git stash pop` may have left others. Where git writes no markers, it keeps one side.
    for path in sorted(unmerged.keys() - record.conflicts.keys()):
        content = await tree.hash_file(path)
        sides = [entry.split(" ")[1] for entry in unmerged[path] if not entry.endswith("1")]
        if content in sides and (len(sides) == 1 or await _is_binary(tree, content)):
            record.conflicts[path] = Conflict(
                tuple(unmerged[path]), content, is_deleted=False, is_with_base=False
            )


async def clear_unmerged(tree: Tree, unmerged: Unmerged) -> None:
    """Give each of these paths one ordinary entry in the index, since git commits nothing before."""
    entries = []
    for path, stages in unmerged.items():
        entry = next((entry for entry in stages if entry.endswith("2")), stages[-1])
        entries.append(f"{entry[:-1]}0\t{path}\0")
    if entries:
        await tree.git("update-index", "-z", "--index-info", stdin="".join(entries))


async def _is_binary(tree: Tree, content: str) -> bool:
    return "\0" in await tree.git("cat-file", "blob", content)


async def drop_edited_conflicts(tree: Tree, record: Record) -> None:
    """Forget the conflicts whose file was edited or deleted since. The check finds markers that are left."""
    contents = await _read_ids(tree, record.conflicts)
    record.conflicts = {
        path: conflict
        for path, conflict in record.conflicts.items()
        if path in contents and (conflict.is_deleted or contents[path] == conflict.content)
    }


async def read_unmerged(tree: Tree) -> Unmerged:
    stages = defaultdict[str, list[str]](list)
    for line in names(await tree.git("ls-files", "-z", "--unmerged")):
        entry, _, path = line.partition("\t")
        stages[path].append(entry)
    return stages


async def _read_ids(tree: Tree, paths: Iterable[str]) -> dict[str, str]:
    """Read the object of each of ``paths`` that the index has."""
    wanted = {*paths}
    lines = names(await tree.git("ls-files", "-z", "--stage")) if wanted else ()
    rows = (line.partition("\t") for line in lines)
    return {path: entry.split(" ")[1] for entry, _, path in rows if path in wanted}
