"""Estimates the cost of a run that reported none, from the earlier runs of its agent on the same task."""

import math

from bot.runner.agents.progress import ProgramProgress


def estimate_cost(run: ProgramProgress, earlier_seconds: float, earlier_dollars: float) -> float:
    """Return what ``run`` is charged: at most its allowance, and all of that if no earlier cost is known."""
    allowance = run.most_dollars or 0
    if not (earlier_dollars and earlier_seconds):
        return allowance
    # Whole multiples err on the safe side, and change rarely. Each change is an entry in the bot's log.
    multiple = max(1, math.ceil(run.alive / earlier_seconds))
    return min(allowance, multiple * earlier_dollars)
