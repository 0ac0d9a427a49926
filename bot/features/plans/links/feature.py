"""Declares the feature that links items by command."""

from bot.features.plans.links import confirmations, plan_sequence, quotations
from bot.features.plans.links.commands import COMMAND_SPECS
from bot.features.plans.links.events import EVENTS
from bot.features.plans.links.handlers import COMMAND_HANDLERS, LINK_CALL_DESCRIPTION, NEEDS, decide_link_call
from bot.features.plans.links.rereading import NamedEarly
from bot.features.plans.links.texts import MESSAGE_RENDERERS
from bot.features.plans.links.undo import FOLDS, LAST_UNLINKS, LOG_DESCRIPTIONS, REVERSALS
from bot.features.plans.links.upstream_watcher import Watcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS
from bot.state.feature_tables.unlinked_pairs import UNLINKED_PAIRS

LINKS = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    folds=(*FOLDS, plan_sequence.FOLD, confirmations.FOLD),
    tables=(LAST_UNLINKS, OVERRULED_PREDECESSORS, UNLINKED_PAIRS, confirmations.LAST_CONFIRMATIONS),
    message_renderers=(*MESSAGE_RENDERERS, plan_sequence.RENDERER),
    log_descriptions=(*LOG_DESCRIPTIONS, LINK_CALL_DESCRIPTION, plan_sequence.DESCRIPTION, confirmations.DESCRIPTION),
    undo_handlers=REVERSALS,
    rules=(decide_link_call,),
    decision_inputs=(NEEDS, quotations.NEEDS),
    workers=(NamedEarly, Watcher),
    event_sources=EVENTS,
)
