"""Runs the quick checks, for which a person waits."""

from collections.abc import Awaitable

from bot.basics.errors import Outage
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.system.tasks import wait_for

QUICK_CHECK_SECONDS = 15
REPOSITORIES_PER_FURTHER_SECOND = 5
MAX_CHECK_SECONDS = 40
"""The terminal waits a minute for the whole preflight."""


def compute_check_seconds(repository_count: int) -> int:
    """Return the time for the checks of so many repositories, of which only a few run at once."""
    return min(QUICK_CHECK_SECONDS + repository_count // REPOSITORIES_PER_FURTHER_SECOND, MAX_CHECK_SECONDS)


async def run_quick_check(
    subject: str, check: Awaitable[list[PreflightObstacle]], seconds: int = QUICK_CHECK_SECONDS
) -> list[PreflightObstacle]:
    """Return the obstacles of ``check``. If it fails or takes too long, say that ``subject`` was not checked."""
    try:
        return await wait_for(check, seconds)
    except (Outage, OSError) as error:
        reason = str(error) or f"no answer within {seconds} s"
        return [PreflightObstacle(Problem.NOT_CHECKED, subject, reason)]
