"""Runs the quick checks, for which a person waits."""

from collections.abc import Awaitable

from bot.basics.errors import Outage
from bot.runner_api.preflight import PreflightFinding, Problem
from bot.system.tasks import wait_for

QUICK_CHECK_SECONDS = 15


async def run_quick_check(subject: str, check: Awaitable[list[PreflightFinding]]) -> list[PreflightFinding]:
    """Return the findings of ``check``. If it fails or takes too long, say that ``subject`` was not checked."""
    try:
        return await wait_for(check, QUICK_CHECK_SECONDS)
    except (Outage, OSError) as error:
        reason = str(error) or f"no answer within {QUICK_CHECK_SECONDS} s"
        return [PreflightFinding(Problem.NOT_CHECKED, subject, reason)]
