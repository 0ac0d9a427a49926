"""Registers the command ``/ecos plan`` with the core."""

from bot.features.oversight.review.plan_command import (
    PLAN_COMMAND_HANDLER,
    PLAN_COMMAND_SPEC,
    PLAN_NEEDS,
)
from bot.orchestrator.feature import Feature

FEATURE = Feature(
    commands=(PLAN_COMMAND_SPEC,),
    command_handlers=(PLAN_COMMAND_HANDLER,),
    decision_inputs=(PLAN_NEEDS,),
)
