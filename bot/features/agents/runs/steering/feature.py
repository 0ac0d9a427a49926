"""Declares the feature with ``/ecos run`` and ``/ecos close``."""

from bot.features.agents.runs.steering import closing, commands, starting
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    commands=commands.COMMAND_SPECS,
    command_handlers=(starting.COMMAND_HANDLER, closing.COMMAND_HANDLER),
    decision_inputs=(starting.NEEDS, closing.NEEDS),
)
