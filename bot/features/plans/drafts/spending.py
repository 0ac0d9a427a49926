"""Records in the state what the model calls of a draft have used."""

from copy import replace

from bot.basics.vocabulary import DraftId, Index, Instant
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.record.draft import DraftPurpose, ModelUsage
from bot.state.feature_tables.model_usage import record_model_usage
from bot.state.feature_tables.planning_usage import PlanningUsage, add_planning_usage
from bot.state.model import State


def charge_draft(
    branch: State, name: DraftId, index: Index, now: Instant, *, spent: ModelUsage, booked: ModelUsage
) -> None:
    """Charge ``spent`` in place of what was ``booked``: to the day, to the draft, and for a split to its plan."""
    record_model_usage(branch, spent, booked, now)
    if (draft := OPEN_DRAFTS.of(branch).get(name)) is None:
        return
    total = draft.spent.subtract(booked) + spent
    OPEN_DRAFTS.put(branch, name, replace(draft, spent=total), index)
    if draft.purpose is DraftPurpose.SPLIT:
        change = PlanningUsage(time=total.millis - draft.spent.millis, cost=total.micros - draft.spent.micros)
        add_planning_usage(branch, draft.item, change)
