"""What edits of a plan's lines add to the tables of the core."""

from bot.features.drafts.lines import facts, needs, rules, texts, worker, write
from bot.orchestrator.feature import Feature

PLAN_LINES = Feature(
    folds=facts.FOLDS,
    tables=(facts.LINES,),
    receipt_handlers=(facts.RECEIPT,),
    message_renderers=texts.WORDINGS,
    log_descriptions=texts.SENTENCES,
    item_explainers=(texts.reasons,),
    undo_handlers=(rules.REVERSAL,),
    write_kinds=(write.WRITE,),
    rules=(rules.rule,),
    final_rules=(rules.writes,),
    decision_inputs=(needs.NEEDS,),
    workers=(worker.LineWorker,),
)
