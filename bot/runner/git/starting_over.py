"""Takes an issue's earlier result out of a workspace, so that a script can compute it anew."""

from copy import replace

from bot.runner.git.rebasing import apply_and_commit
from bot.runner.git.record import WorkspaceRecord
from bot.runner.git.reverting import list_commits_to_revert, revert_commits
from bot.runner.git.tree import WorkingTree


async def check_out_start(tree: WorkingTree, record: WorkspaceRecord, *, keeps_other_work: bool) -> str | None:
    """Check out the base, and return the commit, or ``None`` if there are conflicts.

    With ``keeps_other_work``, that is the base with all that the plan's branch has for other issues.
    """
    if not keeps_other_work:
        await tree.check_out(record.base, clean=True)
        return record.base
    own_commits = await list_commits_to_revert(tree.git, record.pushed, record.base, record.ref.number)
    if not own_commits:
        return None if record.conflicts else record.start
    reverted, revert_conflicts = await revert_commits(tree, record.pushed, own_commits)
    start, base_conflicts = await apply_and_commit(tree, reverted, "merge", "--no-ff", "--no-commit", record.base)
    return None if revert_conflicts or base_conflicts else start


def start_record_over(record: WorkspaceRecord, start: str) -> WorkspaceRecord:
    """Return ``record`` for work that begins at ``start``, and whose commit will have the same parents as before."""
    return replace(
        record,
        commit=start,
        start=start,
        result_parents=record.parents,
        conflicts={},
        had_conflicts=False,
        set_up=record.set_up and start == record.commit,
    )
