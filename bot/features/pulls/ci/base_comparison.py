"""Compares a failed CI run of a pull request with the results on its base branch. The functions are pure."""

from collections.abc import Iterable

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId
from bot.record.snapshots import BaseRun, RunSnapshot, hash_branch_name
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branches import find_base, goes_into_side_branch, list_base_pulls
from bot.state.feature_tables.ci_runs import CI_RUNS, list_branch_runs
from bot.state.model import State


def rank_run(run: RunSnapshot | BaseRun) -> tuple[int, int, Instant]:
    """Return the key by which the runs of one workflow are sorted, oldest first."""
    return run.number, run.attempt, run.at


def assume_base(pull: IssueId, state: State) -> str:
    """Return the base of ``pull`` as ``Branches`` has it. While that is unknown, it is taken to be its repository's."""
    base = find_base(pull, state)
    return hash_branch_name(find_configured_base(state, pull.repo)) if base is None else base


def list_base_runs(pull: IssueId, state: State) -> list[RunSnapshot]:
    """Return the newest CI runs on the base branch of ``pull``.

    The runs of a side branch are known only through the pull request of that branch.
    """
    table = CI_RUNS.of(state)
    if goes_into_side_branch(pull, state):
        return [run for base_pull in list_base_pulls(pull, state) for run in table.get(base_pull, ())]
    return list_branch_runs(pull.repo, assume_base(pull, state), state)


def compare_with_base(run: RunSnapshot, base_runs: Iterable[RunSnapshot]) -> RunSnapshot:
    """Return ``run`` with its ``base_failure`` and ``base_fix`` updated from the runs on the base branch."""
    if not (run.failed and run.started):
        return run
    failure = run.base_failure
    fix = run.base_fix
    for base in sorted(base_runs, key=rank_run):
        if base.workflow != run.workflow or (failure and rank_run(base) <= rank_run(failure)):
            continue
        base_run = BaseRun(base.id, base.number, base.attempt, base.commit, base.at)
        if _is_same_failure(base, run):
            failure = base_run
            fix = None
        # A newer commit whose run never started may be the fix, and may never be run. So it is tried.
        elif failure and not fix and (base.started or base.commit != failure.commit):
            fix = base_run
    return replace(run, base_failure=failure, base_fix=fix)


def _is_same_failure(base: RunSnapshot, run: RunSnapshot) -> bool:
    """Return whether the run ``base`` failed in every step in which ``run`` failed, as far as their steps are known."""
    if not (base.failed and base.started):
        return False
    return not base.failed_steps or set(run.failed_steps) <= set(base.failed_steps)
