"""Finds out about the changes of a pull request what an attempt finds out about its commit."""

from collections.abc import Collection
from copy import replace

from bot.record.proof import MAX_PROOF_ROWS, CommitProof, NewFailures
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.scratch_merge import try_merge
from bot.runner.git.workspaces import WorkspaceStore
from bot.runner.testing.earlier_tests.runs import CommitRuns
from bot.runner.testing.earlier_tests.tree import squash_commits
from bot.runner.testing.earlier_tests.work_check import WorkChecker
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.uncovered_folders import read_uncovered_folders


def summarize_new_failures(judgement: Judgement) -> NewFailures | None:
    names = judgement.name_new_failures()
    if not names:
        return None
    tests = [failure.run.name_test(name) for failure in judgement.comparison.new_failures for name in failure.tests]
    named = set(tests)
    commands = [name for name in names if name not in named]
    return NewFailures(tuple(tests[:MAX_PROOF_ROWS]), tuple(commands[:MAX_PROOF_ROWS]), len(names))


async def find_start_of_foreign_commits(
    workspaces: WorkspaceStore, target: CheckoutTarget, start: str, head: str, runner_commits: Collection[str]
) -> str:
    """Return ``start`` with those commits of ``head`` merged in that runners made before anybody else made one."""
    git = workspaces.get_clone(target.base.remote).git
    last_judged = ""
    for commit in (await git("rev-list", "--first-parent", "--reverse", f"{start}..{head}")).split():
        if commit not in runner_commits:
            break
        last_judged = commit
    if not last_judged:
        return start
    return await try_merge(workspaces, replace(target.base, commit=start), [last_judged]) or start


async def prove_changes(judge: CommitJudge, judgement: Judgement, start: str) -> CommitProof:
    """Return what the tests say about all that the judged commit changes since ``start``. Raises Outage, OSError."""
    if judgement.run.set_up_failure:
        return CommitProof()
    parts = judge.tester.parts
    base = judge.target.base
    git = parts.workspaces.get_clone(base.remote).git
    commit = await squash_commits(git, start, judge.target.commit)
    runs = CommitRuns(judge.tester, judge.target, judge.surroundings)
    run = judgement.run
    return CommitProof(
        earlier_tests=await WorkChecker(None, runs, commit, run, run.report_without_failed).check(),
        comparison=judgement.summarize_for_review(judgement.base_run),
        uncovered_folders=await read_uncovered_folders(git, commit, parts.profile.test_commands_for(base.repository)),
    )
