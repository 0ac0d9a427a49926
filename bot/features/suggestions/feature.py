"""What this feature adds to the tables of the core."""

from bot.features.suggestions.commands import HANDLER, RENDERER, SPEC
from bot.features.suggestions.verdicts import FOLDS, NEEDS, SENTENCES, VERDICTS, judge
from bot.orchestrator.feature import Feature

SUGGESTIONS = Feature(
    rows=(SPEC,),
    meanings=(HANDLER,),
    wordings=(RENDERER,),
    folds=FOLDS,
    tables=(VERDICTS,),
    sentences=SENTENCES,
    rules=(judge,),
    needs=(NEEDS,),
)
