"""What runs add to the tables of the core."""

from bot.orchestrator.feature import Feature
from bot.state.feature_tables.attempts import ACCOUNTS, AGENT_RUNS

RUNNING = Feature(tables=(AGENT_RUNS, ACCOUNTS))
