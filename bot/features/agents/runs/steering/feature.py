"""Declares the feature with ``/ecos run`` and ``/ecos close``."""

from bot.features.agents.runs.steering import closing, commands, refusals, starting
from bot.orchestrator.feature import Feature

STEERING = Feature(
    commands=commands.COMMAND_SPECS,
    command_handlers=(starting.COMMAND_HANDLER, closing.COMMAND_HANDLER),
    message_renderers=refusals.MESSAGE_RENDERERS,
    decision_inputs=(starting.NEEDS, closing.NEEDS),
)
