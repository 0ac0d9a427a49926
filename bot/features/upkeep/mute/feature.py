"""Declares the feature that mutes ecos in a thread."""

from bot.features.upkeep.mute.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.upkeep.mute.facts import MUTED_UNTIL
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(MUTED_UNTIL,),
    mute_tables=(MUTED_UNTIL,),
)
