"""What splits add to the tables of the core, besides what all drafts have."""

from bot.features.drafts.split import approval, facts, recognition, rules, served, texts, writes
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import FILED_LINES

SPLITTING = Feature(
    folds=(*facts.FOLDS, served.FOLD),
    tables=(facts.SPLITS, facts.PARTS, FILED_LINES),
    wordings=texts.WORDINGS,
    sentences=(
        *facts.SENTENCES,
        rules.SENTENCE,
        recognition.SENTENCE,
        served.SENTENCE,
        *writes.SENTENCES,
    ),
    reasons=(texts.reasons,),
    reversals=(rules.REVERSAL,),
    writes=writes.WRITES,
    receipts=writes.RECEIPTS,
    rules=(rules.advanced, served.followed, recognition.link_found_part),
    needs=(approval.NEEDS, rules.NEEDS, served.NEEDS, recognition.NEEDS),
    works=(rules.SplitWatcher, recognition.PartFinder),
    last_rules=(rules.due,),
)
