"""Declares the table, rules, write and workers that edits of a plan's lines add to the core."""

from bot.features.plans.drafts.purposes import PURPOSES, ApprovalEffect, PurposeDefinition
from bot.features.plans.drafts.stamps import has_cited_item_changed
from bot.features.plans.plan_lines import facts, needs, rules, runner, texts, worker, write
from bot.orchestrator.feature import Extension, Feature
from bot.record.draft import DraftPurpose

_PURPOSE = PurposeDefinition(
    DraftPurpose.LINES,
    is_stale=has_cited_item_changed,
    undo_name="lines",
    effect=ApprovalEffect(rules.approve_line_edits, rules.get_last_approved_lines_draft),
    switch_ticking=rules.switch_ticking,
)

FEATURE = Feature(
    tables=(facts.LINE_EDIT_STATES,),
    item_explainers=(texts.explain_ticking,),
    undo_handlers=(rules.REVERSAL,),
    write_kinds=(write.WRITE,),
    rules=(rules.decide_lines_inbound,),
    final_rules=(rules.list_new_edit_actions,),
    decision_inputs=(needs.NEEDS,),
    workers=(runner.LinesRunner, worker.LineWorker),
    extensions=(Extension(PURPOSES, _PURPOSE),),
)
