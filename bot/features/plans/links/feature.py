"""Declares the feature that links items by command."""

from bot.features.plans.links import confirmations, quotations
from bot.features.plans.links.commands import COMMAND_SPECS
from bot.features.plans.links.events import EVENTS
from bot.features.plans.links.handlers import COMMAND_HANDLERS, NEEDS, decide_link_call
from bot.features.plans.links.rereading import NamedEarly
from bot.features.plans.links.undo import LAST_UNLINKS, REVERSALS
from bot.features.plans.links.upstream_watcher import Watcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS
from bot.state.feature_tables.unlinked_pairs import UNLINKED_PAIRS

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(LAST_UNLINKS, OVERRULED_PREDECESSORS, UNLINKED_PAIRS, confirmations.LAST_CONFIRMATIONS),
    undo_handlers=REVERSALS,
    rules=(decide_link_call,),
    decision_inputs=(NEEDS, quotations.NEEDS),
    workers=(NamedEarly, Watcher),
    event_sources=EVENTS,
)
