"""What this feature adds to the tables of the core."""

from bot.features.undo.commands import MEANINGS, ROWS, WORDINGS
from bot.orchestrator.feature import Feature

UNDO = Feature(rows=ROWS, meanings=MEANINGS, wordings=WORDINGS)
