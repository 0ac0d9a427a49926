"""Marks the commits on a plan's branch with their issue, so that any runner finds them again."""

from bot.runner.git.program import Git
from bot.runner.git.record import Record

_TRAILER = "Ecos-Issue"


def mark_message(message: str, issue: int, *, closes: bool) -> str:
    """Name ``issue`` in a commit's message. The pull request may be merged before its description closes it."""
    keyword = f"Closes #{issue}\n\n" if closes else ""
    return f"{message}\n\n{keyword}{_TRAILER}: {issue}"


async def list_joined(git: Git, record: Record) -> dict[int, str]:
    """List the issues on the plan's branch that ``record`` builds on, each with its newest commit."""
    if not (record.joint_branch and record.pushed):
        return {}
    row = f"--format=%H %(trailers:key={_TRAILER},valueonly,separator=%x20)"
    options = ("--reverse", "--no-show-signature", row)
    listed = await git("log", *options, record.pushed, f"^{record.base}", "--")
    joined = {}
    for commit, *numbers in map(str.split, listed.splitlines()):
        for number in numbers:
            if number.isdecimal() and len(number) < 10:
                joined[int(number)] = commit
    return joined
