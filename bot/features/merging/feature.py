"""What this feature adds to the tables of the core."""

from bot.features.merging import commands, rules, write
from bot.features.merging.facts import FOLDS
from bot.features.merging.texts import SENTENCES, WORDINGS
from bot.features.merging.worker import MergeWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.merges import MERGE_REQUESTS

MERGING = Feature(
    commands=(commands.ROW,),
    command_handlers=(commands.MEANING,),
    folds=FOLDS,
    tables=(MERGE_REQUESTS,),
    message_renderers=WORDINGS,
    log_descriptions=SENTENCES,
    write_kinds=(write.WRITE,),
    receipt_handlers=(write.RECEIPT,),
    rules=(rules.decide_merging,),
    decision_inputs=(commands.NEEDS, rules.NEEDS),
    workers=(MergeWatcher,),
)
