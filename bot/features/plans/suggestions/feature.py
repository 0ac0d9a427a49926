"""Registers the feature that suggests similar items and a likely master issue."""

from bot.features.plans.suggestions import answers, facts
from bot.features.plans.suggestions.commands import COMMAND_HANDLER, COMMAND_SPEC
from bot.features.plans.suggestions.watcher import WorkWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS

FEATURE = Feature(
    commands=(COMMAND_SPEC,),
    command_handlers=(COMMAND_HANDLER,),
    tables=(answers.SUGGESTION_ANSWERS, PLAN_SUGGESTIONS),
    rules=(answers.decide_suggestion_answer, facts.record_suggestions),
    workers=(WorkWatcher,),
    decision_inputs=(answers.DECISION_NEEDS,),
)
