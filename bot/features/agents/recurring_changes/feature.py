"""Declares what recurring changes add to the core."""

from bot.features.agents.recurring_changes import commands, rules
from bot.features.agents.recurring_changes.workers import OccurrenceFiler, OccurrenceStarter
from bot.features.agents.split_drafts.kept_repositories import list_repositories_of_recurring_changes
from bot.orchestrator.feature import Extension, Feature
from bot.orchestrator.inputs.admission import REPOSITORY_KEEPERS
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(RECURRING_CHANGES,),
    rules=(rules.decide_tried_occurrence, rules.decide_opened_occurrence),
    decision_inputs=(rules.NEEDS,),
    workers=(OccurrenceStarter, OccurrenceFiler),
    extensions=(Extension(REPOSITORY_KEEPERS, list_repositories_of_recurring_changes),),
)
