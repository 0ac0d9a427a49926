"""What this feature adds to the tables of the core."""

from bot.features.mute.commands import MEANINGS, ROWS, SENTENCES, WORDINGS
from bot.features.mute.facts import FOLDS, MUTED
from bot.orchestrator.feature import Feature

MUTE = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=FOLDS,
    tables=(MUTED,),
    silences=(MUTED,),
    wordings=WORDINGS,
    sentences=SENTENCES,
)
