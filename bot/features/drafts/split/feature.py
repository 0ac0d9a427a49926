"""What splits add to the tables of the core, besides what all drafts have."""

from bot.features.drafts.split import approval, facts, rules, served, texts, writes
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import SERVED

SPLITTING = Feature(
    folds=(*facts.FOLDS, served.FOLD),
    tables=(facts.SPLITS, SERVED),
    wordings=texts.WORDINGS,
    sentences=(*facts.SENTENCES, rules.SENTENCE, served.SENTENCE, writes.SENTENCE),
    reasons=(texts.reasons,),
    reversals=(rules.REVERSAL,),
    writes=writes.WRITES,
    receipts=writes.RECEIPTS,
    rules=(rules.advanced, served.followed),
    needs=(approval.NEEDS, rules.NEEDS, served.NEEDS),
    works=(rules.SplitWatcher,),
    last_rules=(rules.due,),
)
