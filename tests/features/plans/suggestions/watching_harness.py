"""Reads and plants the suggestions of a plan in a replica."""

from bot.features.plans.suggestions.facts import WorkCompared
from bot.record.payload import Received
from bot.state.feature_tables.suggestions import Suggestion
from bot.work.status import build_work_for_readers
from bot.work.suggestions import list_suggestions

PAUSE = 60_000
"""More than the time in which a new item is compared, and the roll-up is written."""


def read_suggestions(harness, plan):
    """Wait for the comparison, and return the standing suggestions of ``plan`` by the names of their items."""
    harness.run_until_idle().wait(PAUSE)
    plan_id = harness.get_item_id(plan)
    work = build_work_for_readers(harness.state, plan_id.repo)
    return {harness.format_issue_name(row.item): row for row in list_suggestions(plan_id, work)}


def plant_suggestion(harness, plan, item, **fields):
    suggestion = Suggestion(harness.get_item_id(item), harness.state.recorded_at, **fields)
    harness.propose(Received(WorkCompared(harness.get_item_id(plan), (suggestion,))), f"planted:{plan}:{item}")
    harness.run_until_idle()
