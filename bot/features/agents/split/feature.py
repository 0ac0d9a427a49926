"""Declares the tables, rules and workers that splits add to the core, besides those that all drafts have."""

from bot.features.agents.claims.full_texts import FULL_TEXT_READERS
from bot.features.agents.split import (
    approval,
    empty_plan,
    handler,
    line_tracking,
    recognition,
    rules,
    runner,
)
from bot.features.agents.split.copying import complete_outline, complete_passages
from bot.features.agents.split.lost_drafts import rules as lost_drafts
from bot.features.agents.split.plan_feedback import rules as wish_rules
from bot.features.agents.split.plan_feedback.watcher import PlanFeedbackWatcher
from bot.features.agents.split_drafts import facts, texts
from bot.features.agents.split_drafts.kept_repositories import list_repositories_of_open_plans
from bot.features.agents.split_drafts.passages.tables import FILED_PASSAGES, STORED_FILES
from bot.features.plans.drafts.purposes import PURPOSES, ApprovalEffect, PurposeDefinition
from bot.orchestrator.feature import Extension, Feature
from bot.orchestrator.inputs.admission import REPOSITORY_KEEPERS
from bot.record.draft import DraftPurpose
from bot.state.feature_tables.approvals import PLAN_APPROVERS
from bot.state.feature_tables.batches import BATCH_ISSUES, PLANS_BEING_FILED
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK
from bot.state.feature_tables.plans import FILED_LINES

_PURPOSE = PurposeDefinition(
    DraftPurpose.SPLIT,
    is_stale=approval.is_split_stale,
    undo_name="split",
    effect=ApprovalEffect(approval.approve_split, approval.get_last_approved_split_draft),
)

FEATURE = Feature(
    command_handlers=(handler.COMMAND_HANDLER,),
    tables=(
        facts.SPLITS,
        facts.SPLIT_ISSUES,
        PLAN_APPROVERS,
        FILED_LINES,
        FILED_PASSAGES,
        STORED_FILES,
        PLAN_FEEDBACK,
        BATCH_ISSUES,
        PLANS_BEING_FILED,
    ),
    item_explainers=(texts.explain_splits,),
    undo_handlers=(rules.REVERSAL,),
    rules=(
        rules.decide_split_advanced,
        empty_plan.decide_closing,
        line_tracking.decide_lines_moved,
        recognition.link_found_part,
        lost_drafts.decide_lost_draft,
        wish_rules.decide_submitted_plan_feedback,
        wish_rules.decide_advanced_plan_feedback,
    ),
    decision_inputs=(
        approval.NEEDS,
        rules.NEEDS,
        line_tracking.NEEDS,
        recognition.NEEDS,
        wish_rules.NEEDS,
        lost_drafts.NEEDS,
    ),
    workers=(runner.SplitRunner, rules.SplitWatcher, recognition.PartFinder, PlanFeedbackWatcher),
    final_rules=(rules.list_split_actions,),
    extensions=(
        Extension(PURPOSES, _PURPOSE),
        Extension(REPOSITORY_KEEPERS, list_repositories_of_open_plans),
        Extension(FULL_TEXT_READERS, complete_passages),
        Extension(FULL_TEXT_READERS, complete_outline),
    ),
)
