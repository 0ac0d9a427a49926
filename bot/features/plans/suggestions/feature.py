"""Registers the feature that suggests similar items and a likely master issue."""

from bot.features.plans.suggestions.answers import (
    DECISION_NEEDS,
    FOLDS,
    LOG_DESCRIPTIONS,
    SUGGESTION_ANSWERS,
    decide_suggestion_answer,
)
from bot.features.plans.suggestions.commands import COMMAND_HANDLER, COMMAND_SPEC, MESSAGE_RENDERER
from bot.orchestrator.feature import Feature

SUGGESTIONS = Feature(
    commands=(COMMAND_SPEC,),
    command_handlers=(COMMAND_HANDLER,),
    message_renderers=(MESSAGE_RENDERER,),
    folds=FOLDS,
    tables=(SUGGESTION_ANSWERS,),
    log_descriptions=LOG_DESCRIPTIONS,
    rules=(decide_suggestion_answer,),
    decision_inputs=(DECISION_NEEDS,),
)
