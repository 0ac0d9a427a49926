"""Edits the description of a pull request, which others may edit at the same time."""

from collections.abc import Callable

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueRef
from bot.runner.github.pulls import PullRequestClient

_MAX_DESCRIPTION_EDITS = 3
"""How often the runner tries an edit while others keep replacing the description."""


async def edit_description(pulls: PullRequestClient, pull: IssueRef, fix: Callable[[str], str]) -> None:
    """Apply ``fix`` to the description of ``pull``, and repeat until the edit has survived. Raises Outage.

    The repetition is needed because GitHub has no conditional edit that fails if another edit came first.
    """
    fixed = None
    for _ in range(_MAX_DESCRIPTION_EDITS):
        description = await pulls.read_description(pull)
        if description == fixed:
            return
        fixed = fix(description)
        if fixed == description:
            return
        await pulls.write_description(pull, fixed, description)
    raise Outage(f"the description of {pull} changes on GitHub all the time")
