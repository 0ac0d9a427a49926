"""Declares the feature that mutes ecos in a thread."""

from bot.features.upkeep.mute.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.features.upkeep.mute.facts import FOLDS, MUTED_UNTIL
from bot.features.upkeep.mute.texts import LOG_DESCRIPTIONS, MESSAGE_RENDERERS
from bot.orchestrator.feature import Feature

MUTE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    folds=FOLDS,
    tables=(MUTED_UNTIL,),
    mute_tables=(MUTED_UNTIL,),
    message_renderers=MESSAGE_RENDERERS,
    log_descriptions=LOG_DESCRIPTIONS,
)
