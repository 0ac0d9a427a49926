"""What edits of a plan's lines add to the tables of the core."""

from bot.features.drafts.lines import facts, needs, rules, texts, worker, write
from bot.orchestrator.feature import Feature

PLAN_LINES = Feature(
    folds=facts.FOLDS,
    tables=(facts.LINES,),
    receipts=(facts.RECEIPT,),
    wordings=texts.WORDINGS,
    sentences=texts.SENTENCES,
    reasons=(texts.reasons,),
    reversals=(rules.REVERSAL,),
    writes=(write.WRITE,),
    rules=(rules.rule,),
    last_rules=(rules.writes,),
    needs=(needs.NEEDS,),
    works=(worker.LineWorker,),
)
