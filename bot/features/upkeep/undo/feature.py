"""Registers the undo feature's command and its handler with the core."""

from bot.features.upkeep.undo.commands import COMMAND_HANDLERS, COMMAND_SPECS
from bot.orchestrator.feature import Feature

FEATURE = Feature(commands=COMMAND_SPECS, command_handlers=COMMAND_HANDLERS)
