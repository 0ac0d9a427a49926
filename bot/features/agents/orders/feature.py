"""Declares what orders add to the core."""

from bot.features.agents.orders import commands, rules
from bot.features.agents.orders.workers import RoundFiler, RoundStarter
from bot.features.agents.proposals.kept_repositories import list_repositories_of_orders
from bot.orchestrator.feature import Extension, Feature
from bot.orchestrator.inputs.admission import REPOSITORY_KEEPERS
from bot.state.feature_tables.orders import ORDERS

FEATURE = Feature(
    commands=(commands.COMMAND_SPEC,),
    command_handlers=(commands.COMMAND_HANDLER,),
    tables=(ORDERS,),
    rules=(rules.decide_tried_round, rules.decide_opened_round),
    decision_inputs=(rules.NEEDS,),
    workers=(RoundStarter, RoundFiler),
    extensions=(Extension(REPOSITORY_KEEPERS, list_repositories_of_orders),),
)
