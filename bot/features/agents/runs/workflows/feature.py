"""Declares the feature with which a person approves changes of workflows."""

from bot.features.agents.runs.workflows import announcer, commands, facts
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.kept_workflows import KEPT_WORKFLOWS

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(KEPT_WORKFLOWS,),
    rules=(facts.decide_approval_call, announcer.decide_announcement),
    decision_inputs=(facts.NEEDS, commands.NEEDS, announcer.NEEDS),
    workers=(announcer.WorkflowAnnouncer,),
)
