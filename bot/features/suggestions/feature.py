"""What this feature adds to the tables of the core."""

from bot.features.suggestions.verdicts import FOLDS, NEEDS, SENTENCES, VERDICTS, judge
from bot.orchestrator.feature import Feature

SUGGESTIONS = Feature(
    folds=FOLDS, tables=(VERDICTS,), sentences=SENTENCES, rules=(judge,), needs=(NEEDS,)
)
