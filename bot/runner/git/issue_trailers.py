"""Marks each commit on a plan's branch with a trailer that names its issue, so that any runner can find it."""

from collections.abc import Collection

from bot.runner.git.fixed_answers import ask_once
from bot.runner.git.program import Git
from bot.runner.git.record import WorkspaceRecord
from bot.text.issue_commits import ISSUE_TRAILER, WHOLE_REPAIR_LINE, BranchCommit, find_issue_commits


def add_issue_trailer(message: str, issue: int, *, repairs_whole_pull: bool = False) -> str:
    """Append the trailer that names ``issue`` to a commit message.

    It is no closing keyword, since GitHub would obey that even after a revert.
    """
    scope = f"{WHOLE_REPAIR_LINE}\n" if repairs_whole_pull else ""
    return f"{message}\n\n{scope}{ISSUE_TRAILER}: {issue}"


async def read_branch_commits(git: Git, head: str, base: str) -> list[BranchCommit]:
    """Read the commits that ``head`` has and ``base`` lacks, oldest first."""
    options = ("--reverse", "--topo-order", "--no-show-signature", "-z", "--format=%H %B")
    output = await ask_once(git, "log", *options, head, f"^{base}", "--", about=[head, base])
    entries = (entry.partition(" ") for entry in output.split("\0") if entry)
    return [BranchCommit(sha, message) for sha, _, message in entries]


async def find_joined_issues(
    git: Git, record: WorkspaceRecord, removed_commits: Collection[str] = ()
) -> dict[int, str]:
    """Return the newest commit of each issue that has work on the plan's branch on which ``record`` builds."""
    if not (record.joint_branch and record.pushed):
        return {}
    commits = await read_branch_commits(git, record.pushed, record.base)
    return {issue: own[-1] for issue, own in find_issue_commits(commits, removed_commits).items()}
