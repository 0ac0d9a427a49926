"""What this feature adds to the tables of the core."""

from bot.features.undo.commands import MEANINGS, ROWS, WORDINGS
from bot.orchestrator.feature import Feature

UNDO = Feature(commands=ROWS, command_handlers=MEANINGS, message_renderers=WORDINGS)
