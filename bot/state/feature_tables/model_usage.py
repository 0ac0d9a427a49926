"""Tracks how much language models have used on one day. The crews of all features share one daily budget."""

from bot.basics.vocabulary import DAY, Instant
from bot.record.draft import ModelUsage
from bot.state.model import State


def get_model_usage_today(state: State, now: Instant) -> ModelUsage:
    """Return what language models have used on the day (UTC) of ``now``."""
    day, spent = state.daily_model_usage
    return spent if day == now // DAY else ModelUsage()


def record_model_usage(branch: State, spent: ModelUsage, booked: ModelUsage, now: Instant) -> None:
    """Add ``spent`` to today's usage of language models, in place of the amount that was ``booked`` for it in
    advance.
    """
    branch.daily_model_usage = (now // DAY, get_model_usage_today(branch, now).subtract(booked) + spent)
