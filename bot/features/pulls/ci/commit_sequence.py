"""Orders the results of another CI on a base or default branch by their commits, and not by their arrival. Pure."""

from collections.abc import Sequence

from bot.basics.record import replace
from bot.features.pulls.ci.base_comparison import rank_run
from bot.github.files.comparison import ComparedCommit
from bot.record.snapshots import RunSnapshot


def list_own_commits(listed: Sequence[ComparedCommit]) -> list[str]:
    """List the commits that were the tip of a branch, newest first. ``listed`` also has those of merged branches."""
    first_parents = {commit.sha: commit.parents[0].sha if commit.parents else "" for commit in listed}
    own = []
    sha = listed[0].sha if listed else ""
    while sha in first_parents:
        own.append(sha)
        sha = first_parents.pop(sha)
    return own


def place_on_default_branch(run: RunSnapshot, stored: RunSnapshot | None, commits: Sequence[str]) -> RunSnapshot:
    """Return ``run`` such that it replaces the ``stored`` result of its check exactly if it is the newer one.

    ``commits`` are the last ones of the branch of ``run``, newest first.
    """
    if run.commit not in commits:
        return run
    run = replace(run, on_default=True)
    if stored is None or stored.commit not in commits:
        return run
    if (commits.index(run.commit), -run.id) > (commits.index(stored.commit), -stored.id):
        return replace(run, on_default=False, branch="")
    if rank_run(run) > rank_run(stored) or (run.id == stored.id and run.at <= stored.at):
        return run
    return replace(run, number=stored.number, attempt=stored.attempt + 1)
