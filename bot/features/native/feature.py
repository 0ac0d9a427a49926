"""What this feature adds to the tables of the core."""

from bot.features.native.due import due
from bot.features.native.facts import FOLDS, RECEIPTS
from bot.features.native.mirror import WRITES
from bot.features.native.observed import heard
from bot.features.native.texts import SENTENCES, WORDINGS, preview
from bot.features.native.undo import REVERSAL
from bot.orchestrator.feature import Feature

NATIVE = Feature(
    folds=FOLDS,
    wordings=WORDINGS,
    sentences=SENTENCES,
    reversals=(REVERSAL,),
    previews=(preview,),
    writes=WRITES,
    receipts=RECEIPTS,
    rules=(heard,),
    last_rules=(due,),
)
