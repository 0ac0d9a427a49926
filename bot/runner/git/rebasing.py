"""Rebases unpublished work onto what GitHub has now, and tracks the conflicts that this leaves.

Only the work's own difference is applied, never its history. So what a person removed does not come back.
"""

from collections import defaultdict
from collections.abc import Iterable
from copy import replace

from bot.runner.git.clone import ORIGIN_REF_PREFIX
from bot.runner.git.diff import SUBMODULE_MODE
from bot.runner.git.program import GitFailed, split_nul_separated
from bot.runner.git.record import FileConflict, WorkspaceRecord
from bot.runner.git.tree import WorkingTree

UnmergedEntries = dict[str, list[str]]
"""The entries that git's index has for each path with a conflict. Each has a mode, an object id and a stage."""


async def rebase_work(
    tree: WorkingTree, record: WorkspaceRecord, tip: str, base: str, base_name: str
) -> WorkspaceRecord:
    """Apply the work of ``record`` on top of ``tip`` with ``base`` merged in, and return the updated record."""
    start, base_conflicts = await _make_start_commit(tree, tip, base, base_name)
    commit = start
    conflicts = {path: conflict for path, conflict in record.conflicts.items() if not conflict.is_with_base}
    if record.commit != record.start:
        work_commit = await tree.git("commit-tree", "-p", record.start, "-m", "Your work", f"{record.commit}^{{tree}}")
        commit, new_conflicts = await apply_and_commit(tree, start, "cherry-pick", "--no-commit", work_commit.strip())
        conflicts |= new_conflicts
    rebased_record = replace(
        record,
        commit=commit,
        pushed=tip,
        base=base,
        start=start,
        conflicts=base_conflicts | conflicts,
        had_conflicts=bool(base_conflicts),
        set_up=False,  # The dependencies may have changed.
    )
    await drop_edited_conflicts(tree, rebased_record)
    return rebased_record


async def recover_start_commit(tree: WorkingTree, record: WorkspaceRecord, base_tip: str) -> str:
    """Work out from git's history the commit on which the work began.

    This is needed if the record is lost, or was written by an earlier version of ecos. ``base_tip`` is a
    present or former tip of the branch from which the work began.
    """

    async def find_merge_base(other: str) -> str:
        return (await tree.git("merge-base", record.commit, other)).strip()

    tip = await find_merge_base(record.pushed) if record.pushed else ""
    start, _ = await _make_start_commit(tree, tip, await find_merge_base(base_tip), record.base_of_new_pull)
    return start


async def _make_start_commit(
    tree: WorkingTree, tip: str, base: str, base_name: str
) -> tuple[str, dict[str, FileConflict]]:
    """Check out ``tip`` and merge ``base`` into it. Return the resulting commit and its conflicts.

    Without a ``tip``, the result is ``base`` itself.
    """
    await tree.check_out(tip or base, clean=False)
    if not tip:
        return base, {}
    # With the same name, a conflict has the same markers each time, and its resolution carries over.
    tree.write_remote_refs({ORIGIN_REF_PREFIX + base_name: base}, base_name)
    return await apply_and_commit(tree, tip, "merge", "--no-ff", "--no-commit", ORIGIN_REF_PREFIX + base_name)


async def apply_and_commit(tree: WorkingTree, head: str, *command: str) -> tuple[str, dict[str, FileConflict]]:
    """Run a merge or a cherry-pick on ``head``, and commit the result even if it has conflicts.

    ``command`` ends with the commit to apply. Return the new commit and its conflicts by path.
    """
    unmerged: UnmergedEntries = {}
    is_merge = command[0] == "merge"
    await tree.names.make_way_for(command[-1])
    try:
        await tree.git(*command)
    except GitFailed:
        if not (unmerged := await read_unmerged_entries(tree)):
            raise
    await tree.names.check_can_show(unmerged)
    await clear_unmerged_entries(tree, unmerged)
    files = [path for path, entries in unmerged.items() if not entries[-1].startswith(SUBMODULE_MODE)]
    message = "Merge the base" if is_merge else "Unpublished work"
    commit = await tree.commit_index(message, head, files)
    object_ids = await read_object_ids(tree, unmerged)
    # Stage 1 is the common version, 2 the head's, and 3 the base's or the work's.
    github_stages = {"2", "3"} if is_merge else {"2"}
    conflicts = {}
    for path, object_id in object_ids.items():
        stages = {entry[-1] for entry in unmerged[path]}
        is_deleted = "1" in stages and not github_stages <= stages
        conflicts[path] = FileConflict(tuple(unmerged[path]), object_id, is_deleted, is_merge)
    return commit, conflicts


async def mark_conflicts_in_index(tree: WorkingTree, record: WorkspaceRecord) -> None:
    """Put the record's unresolved conflicts back into git's index, so that ``git status`` shows them."""
    if not record.conflicts:
        return
    entries = (
        f"{entry}\t{path}\0"
        for path, conflict in record.conflicts.items()
        for entry in (f"0 {conflict.content}", *conflict.stages)
    )
    await tree.git("update-index", "-z", "--index-info", stdin="".join(entries))
    record.shows_conflicts = True


async def record_remaining_conflicts(tree: WorkingTree, record: WorkspaceRecord, unmerged: UnmergedEntries) -> None:
    """Update ``record`` with the conflicts that the agent has left in git's index."""
    if record.shows_conflicts:  # The agent has resolved those that it staged.
        record.conflicts = {
            path: conflict for path, conflict in record.conflicts.items() if path in unmerged or conflict.is_deleted
        }
    record.shows_conflicts = False
    # The agent's own merge or `git stash pop` may have left others. Where git writes no markers, it keeps one side.
    for path in sorted(unmerged.keys() - record.conflicts.keys()):
        object_id = await tree.hash_file(path)
        sides = [entry.split(" ")[1] for entry in unmerged[path] if not entry.endswith("1")]
        if object_id in sides and (len(sides) == 1 or await _is_binary(tree, object_id)):
            record.conflicts[path] = FileConflict(
                tuple(unmerged[path]), object_id, is_deleted=False, is_with_base=False
            )


async def clear_unmerged_entries(tree: WorkingTree, unmerged: UnmergedEntries) -> None:
    """Give each unmerged path one ordinary entry in the index, since git cannot commit until it has one."""
    entries = []
    for path, stages in unmerged.items():
        entry = next((entry for entry in stages if entry.endswith("2")), stages[-1])
        entries.append(f"{entry[:-1]}0\t{path}\0")
    if entries:
        await tree.git("update-index", "-z", "--index-info", stdin="".join(entries))


async def _is_binary(tree: WorkingTree, object_id: str) -> bool:
    return "\0" in await tree.git("cat-file", "blob", object_id)


async def drop_edited_conflicts(tree: WorkingTree, record: WorkspaceRecord) -> None:
    """Remove from ``record`` the conflicts whose file was edited or deleted since the conflict arose.

    If conflict markers are left in such a file, the check before publishing finds them.
    """
    object_ids = await read_object_ids(tree, record.conflicts)
    record.conflicts = {
        path: conflict
        for path, conflict in record.conflicts.items()
        if path in object_ids and (conflict.is_deleted or object_ids[path] == conflict.content)
    }


async def read_unmerged_entries(tree: WorkingTree) -> UnmergedEntries:
    stages = defaultdict[str, list[str]](list)
    for line in split_nul_separated(await tree.git("ls-files", "-z", "--unmerged")):
        entry, _, path = line.partition("\t")
        stages[path].append(entry)
    return stages


async def read_object_ids(tree: WorkingTree, paths: Iterable[str]) -> dict[str, str]:
    """Return the object id of each of ``paths`` that is in git's index."""
    wanted_paths = {*paths}
    lines = split_nul_separated(await tree.git("ls-files", "-z", "--stage")) if wanted_paths else ()
    rows = (line.partition("\t") for line in lines)
    return {path: entry.split(" ")[1] for entry, _, path in rows if path in wanted_paths}
