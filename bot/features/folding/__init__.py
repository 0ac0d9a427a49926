"""Folds a reply once newer replies in its thread answer all of its questions again.

``replies`` finds these in the log, and ``write`` hides them on GitHub as outdated. Their text is not written again.
"""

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
    receipts=(RECEIPT,),
    sentences=SENTENCES,
    rules=(outdated,),
    works=(OutdatedWatcher,),
    writes=(WRITE,),
)
