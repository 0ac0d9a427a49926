"""Declares the feature that reverts merged work."""

from bot.features.agents.reverts import commands, facts, rules
from bot.features.agents.reverts.watcher import RevertWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.reverts import REVERT_ISSUES

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(facts.REVERT_PLANS, REVERT_ISSUES),
    rules=(rules.decide_reverts,),
    decision_inputs=(commands.NEEDS, rules.NEEDS),
    workers=(RevertWatcher,),
)
