"""Declares the rules, folds, writes and workers that splits add to the core, besides those that all drafts have."""

from bot.features.drafts.split import (
    approval,
    facts,
    line_tracking,
    recognition,
    rules,
    texts,
    writes,
)
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import FILED_LINES

SPLITTING = Feature(
    folds=(*facts.FOLDS, line_tracking.FOLD),
    tables=(facts.SPLITS, facts.SPLIT_ISSUES, FILED_LINES),
    message_renderers=texts.MESSAGE_RENDERERS,
    log_descriptions=(
        *facts.LOG_DESCRIPTIONS,
        rules.LOG_DESCRIPTION,
        recognition.LOG_DESCRIPTION,
        line_tracking.LOG_DESCRIPTION,
        *writes.LOG_DESCRIPTIONS,
    ),
    item_explainers=(texts.explain_splits,),
    undo_handlers=(rules.REVERSAL,),
    write_kinds=writes.WRITES,
    receipt_handlers=writes.RECEIPTS,
    rules=(
        rules.decide_split_advanced,
        line_tracking.decide_lines_moved,
        recognition.link_found_part,
    ),
    decision_inputs=(approval.NEEDS, rules.NEEDS, line_tracking.NEEDS, recognition.NEEDS),
    workers=(rules.SplitWatcher, recognition.PartFinder),
    final_rules=(rules.list_split_actions,),
)
