"""What this feature adds to the tables of the core."""

from bot.features.merging import commands, rules, write
from bot.features.merging.facts import FOLDS
from bot.features.merging.texts import SENTENCES, WORDINGS
from bot.features.merging.worker import MergeWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.merges import MERGE_REQUESTS

MERGING = Feature(
    rows=(commands.ROW,),
    meanings=(commands.MEANING,),
    folds=FOLDS,
    tables=(MERGE_REQUESTS,),
    wordings=WORDINGS,
    sentences=SENTENCES,
    writes=(write.WRITE,),
    receipts=(write.RECEIPT,),
    rules=(rules.decide_merging,),
    needs=(commands.NEEDS, rules.NEEDS),
    works=(MergeWatcher,),
)
