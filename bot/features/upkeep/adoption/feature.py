"""Registers the commands, tables and rules of adoption with the core."""

from bot.features.upkeep.adoption.commands import ADOPTION_REVERSAL, COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.upkeep.adoption.facts import ADOPTED, ADOPTION_THREADS
from bot.features.upkeep.adoption.leaving import DELETE_REPLIES_WRITE, clean_up_left_thread
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.adoption import ADOPTION_STOPS

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(ADOPTED, ADOPTION_THREADS, ADOPTION_STOPS),
    adoption_tables=(ADOPTED,),
    undo_handlers=(ADOPTION_REVERSAL,),
    write_kinds=(DELETE_REPLIES_WRITE,),
    rules=(clean_up_left_thread,),
)
