"""Remembers the causes that a terminal has been told, so that each is printed once."""

from bot.runner_api.preflight.report import BaseTest, CommandOutcome, PreflightObstacle, Problem
from bot.runner_api.preflight.texts import describe_repeated_cause


class ReportedCauses:
    """What keeps programs from starting, such as bubblewrap hiding one. That stops many repositories and commands."""

    def __init__(self) -> None:
        self._causes: set[str] = set()

    def record(self, cause: str) -> bool:
        """Note that ``cause`` is being told, and return whether that is for the first time."""
        is_new = cause not in self._causes
        self._causes.add(cause)
        return is_new

    def is_repeated_by(self, obstacle: PreflightObstacle) -> bool:
        """Record the cause of ``obstacle``, and return whether it says nothing new."""
        return obstacle.problem is Problem.BROKEN_PROFILE and not self.record(obstacle.detail)

    def shorten(self, test: BaseTest) -> str | None:
        """Record the cause for which ``test`` has not run. If it was told before, return a sentence without it."""
        causes = [test.detail] if test.outcome == "not-run" else test.hidden_causes
        new_causes = [cause for cause in causes if self.record(cause)]
        has_other_results = any(
            row.outcome is not CommandOutcome.NOT_RUN and not row.hidden_cause for row in test.commands
        )
        return describe_repeated_cause(test) if causes and not (new_causes or has_other_results) else None
