"""Registers the command, tables and rules of approvals with the core."""

from bot.features.agents.approvals import commands, rules
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.approvals import APPROVALS, BOT_EDITS, EDITS

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(EDITS, APPROVALS, BOT_EDITS),
    rules=(rules.record_text_edit, rules.approve_by_label),
    decision_inputs=(rules.NEEDS,),
)
