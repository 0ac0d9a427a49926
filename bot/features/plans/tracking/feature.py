"""Registers the feature that tracks plans and notifies people when their item is unblocked."""

from bot.features.plans.tracking import matching, passages, tracking, unblocked_notice
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.follow_up import FollowUp, FollowUps
from bot.orchestrator.sync.log_upgrade import EarlierEntries
from bot.state.feature_tables.plans import MATCHED_PARTS, PASSAGE_WORK, PLAN_ENTRIES, TRACKED_MASTERS, TRACKING_TIMES

FEATURE = Feature(
    commands=tracking.COMMAND_SPECS,
    command_handlers=tracking.COMMAND_HANDLERS,
    tables=(PLAN_ENTRIES, MATCHED_PARTS, PASSAGE_WORK, TRACKED_MASTERS, TRACKING_TIMES, unblocked_notice.WAITING_ITEMS),
    rules=(unblocked_notice.record_blocker_change, matching.record_part_matches, passages.record_moved_passages),
    decision_inputs=(passages.NEEDS,),
    workers=(EarlierEntries, matching.PartMatcher, FollowUps),
    follow_ups=(FollowUp(unblocked_notice.detect_blocker_change),),
)
