"""What splits add to the tables of the core, besides what all drafts have."""

from bot.features.drafts.split import approval, facts, recognition, rules, served, texts, writes
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import FILED_LINES

SPLITTING = Feature(
    folds=(*facts.FOLDS, served.FOLD),
    tables=(facts.SPLITS, facts.PARTS, FILED_LINES),
    message_renderers=texts.WORDINGS,
    log_descriptions=(
        *facts.SENTENCES,
        rules.SENTENCE,
        recognition.SENTENCE,
        served.SENTENCE,
        *writes.SENTENCES,
    ),
    item_explainers=(texts.reasons,),
    undo_handlers=(rules.REVERSAL,),
    write_kinds=writes.WRITES,
    receipt_handlers=writes.RECEIPTS,
    rules=(rules.advanced, served.followed, recognition.link_found_part),
    decision_inputs=(approval.NEEDS, rules.NEEDS, served.NEEDS, recognition.NEEDS),
    workers=(rules.SplitWatcher, recognition.PartFinder),
    final_rules=(rules.due,),
)
