"""Declares what orders add to the core."""

from bot.features.agents.split.orders import facts
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.orders import ORDERS

ORDERING = Feature(folds=facts.FOLDS, tables=(ORDERS,), log_descriptions=facts.LOG_DESCRIPTIONS)
