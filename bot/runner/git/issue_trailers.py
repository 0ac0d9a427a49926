"""Marks each commit on a plan's branch with a trailer that names its issue, so that any runner can find it."""

from bot.runner.git.program import Git
from bot.runner.git.record import WorkspaceRecord

_ISSUE_TRAILER = "Ecos-Issue"


def add_issue_trailer(message: str, issue: int, *, closes: bool) -> str:
    """Append the trailer that names ``issue`` to a commit message, and a ``Closes`` line if ``closes`` is true.

    That line is needed because the pull request may be merged before its description says that it closes the
    issue.
    """
    closing_line = f"Closes #{issue}\n\n" if closes else ""
    return f"{message}\n\n{closing_line}{_ISSUE_TRAILER}: {issue}"


async def find_joined_issues(git: Git, record: WorkspaceRecord) -> dict[int, str]:
    """Return the newest commit of each issue that has work on the plan's branch on which ``record`` builds."""
    if not (record.joint_branch and record.pushed):
        return {}
    format_option = f"--format=%H %(trailers:key={_ISSUE_TRAILER},valueonly,separator=%x20)"
    options = ("--reverse", "--no-show-signature", format_option)
    output = await git("log", *options, record.pushed, f"^{record.base}", "--")
    commits_by_issue = {}
    for commit, *numbers in map(str.split, output.splitlines()):
        for number in numbers:
            if number.isdecimal() and len(number) < 10:
                commits_by_issue[int(number)] = commit
    return commits_by_issue
