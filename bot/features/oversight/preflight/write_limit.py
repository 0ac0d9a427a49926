"""Estimates for how long GitHub's limit on writes will hold a plan back. Pure."""

from bot.runner_api.preflight.report import PreflightObstacle, Problem

WRITES_PER_ISSUE = 3
"""The writes that count against that limit: the issue, its pull request and the merge."""
WRITES_PER_HOUR = 400
"""The part of GitHub's 500 that ecos uses with a person's token."""


def check_write_limit(issue_count: int) -> list[PreflightObstacle]:
    writes = issue_count * WRITES_PER_ISSUE
    hours = (writes - 1) // WRITES_PER_HOUR
    return [PreflightObstacle(Problem.WRITE_LIMIT, str(writes), str(60 * hours))] if hours > 0 else []
