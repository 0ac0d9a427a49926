"""Declares the feature that drops an issue or a plan."""

from bot.features.agents.runs.drops import closing, commands, rules
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.drops import DROPPED_BASES, DROPS
from bot.state.feature_tables.reverts import RESTORED_ISSUES

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(DROPS, DROPPED_BASES, RESTORED_ISSUES),
    rules=(rules.decide_drops,),
    decision_inputs=(commands.NEEDS, rules.NEEDS),
    final_rules=(closing.close_dropped_items,),
)
