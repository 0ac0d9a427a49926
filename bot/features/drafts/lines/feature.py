"""Declares the rules, folds, writes and workers that edits of a plan's lines add to the core."""

from bot.features.drafts.lines import facts, needs, rules, texts, worker, write
from bot.orchestrator.feature import Feature

PLAN_LINES = Feature(
    folds=facts.FOLDS,
    tables=(facts.LINE_EDIT_STATES,),
    receipt_handlers=(facts.RECEIPT,),
    message_renderers=texts.MESSAGE_RENDERERS,
    log_descriptions=texts.LOG_DESCRIPTIONS,
    item_explainers=(texts.explain_ticking,),
    undo_handlers=(rules.REVERSAL,),
    write_kinds=(write.WRITE,),
    rules=(rules.decide_lines_inbound,),
    final_rules=(rules.list_new_edit_actions,),
    decision_inputs=(needs.NEEDS,),
    workers=(worker.LineWorker,),
)
