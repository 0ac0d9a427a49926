"""What language models used on one day: crews of all features share one budget."""

from bot.record.draft import Spent
from bot.state.model import State
from bot.vocabulary import DAY, Instant


def spent_today(state: State, now: Instant) -> Spent:
    """What language models used on the day (UTC) of ``now``."""
    day, spent = state.spent
    return spent if day == now // DAY else Spent()


def spend(branch: State, spent: Spent, booked: Spent, now: Instant) -> None:
    """Count ``spent`` in place of what was ``booked`` for it today."""
    branch.spent = (now // DAY, spent_today(branch, now).less(booked) + spent)
