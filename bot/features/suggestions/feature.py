"""What this feature adds to the tables of the core."""

from bot.features.suggestions.commands import HANDLER, RENDERER, SPEC
from bot.features.suggestions.verdicts import FOLDS, NEEDS, SENTENCES, VERDICTS, judge
from bot.orchestrator.feature import Feature

SUGGESTIONS = Feature(
    commands=(SPEC,),
    command_handlers=(HANDLER,),
    message_renderers=(RENDERER,),
    folds=FOLDS,
    tables=(VERDICTS,),
    log_descriptions=SENTENCES,
    rules=(judge,),
    decision_inputs=(NEEDS,),
)
