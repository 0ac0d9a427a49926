"""Registers the feature that tracks plans and notifies people when their item is unblocked."""

from bot.features.plans import freed, matching, tracking
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.earlier_entries import EarlierEntries
from bot.orchestrator.sync.follow_up import FollowUp, FollowUps
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, TRACKED_MASTERS

PLANS = Feature(
    commands=tracking.COMMAND_SPECS,
    command_handlers=tracking.COMMAND_HANDLERS,
    folds=(tracking.FOLD, freed.FOLD, matching.FOLD),
    tables=(PLAN_ENTRIES, MATCHED_PARTS, TRACKED_MASTERS, freed.WAITING_ITEMS),
    message_renderers=(tracking.MESSAGE_RENDERER, freed.MESSAGE_RENDERER),
    log_descriptions=(tracking.LOG_DESCRIPTION, *freed.LOG_DESCRIPTIONS, *matching.DESCRIPTIONS),
    rules=(freed.record_blocker_change, matching.record_part_matches),
    workers=(EarlierEntries, matching.PartMatcher, FollowUps),
    follow_ups=(FollowUp(freed.detect_blocker_change),),
)
