"""Registers the feature that polls GitHub for changes."""

from bot.features.upkeep.polling.worker import Poller
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.commands_run import COMMANDS_RUN
from bot.state.feature_tables.last_commands import LAST_COMMANDS

FEATURE = Feature(tables=(COMMANDS_RUN, LAST_COMMANDS), workers=(Poller,))
