"""What this feature adds to the tables of the core."""

from bot.features.folding.replies import (
    ANSWERED,
    FOLD,
    OUTDATED,
    RECEIPT,
    SENTENCES,
    OutdatedWatcher,
    outdated,
)
from bot.features.folding.write import WRITE
from bot.orchestrator.feature import Feature

FOLDING = Feature(
    folds=(FOLD,),
    tables=(ANSWERED, OUTDATED),
    receipt_handlers=(RECEIPT,),
    log_descriptions=SENTENCES,
    rules=(outdated,),
    workers=(OutdatedWatcher,),
    write_kinds=(WRITE,),
)
