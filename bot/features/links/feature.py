"""What this feature adds to the tables of the core."""

from bot.features.links import order
from bot.features.links.commands import ROWS
from bot.features.links.events import EVENTS
from bot.features.links.handlers import CALLED, MEANINGS, NEEDS, called
from bot.features.links.rereading import NamedEarly
from bot.features.links.texts import WORDINGS
from bot.features.links.undo import FOLDS, REVERSALS, SENTENCES, UNLINKED
from bot.features.links.upstream_watcher import Watcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS

LINKS = Feature(
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=(*FOLDS, order.FOLD),
    tables=(UNLINKED, OVERRULED_PREDECESSORS),
    message_renderers=(*WORDINGS, order.RENDERER),
    log_descriptions=(*SENTENCES, CALLED, order.DESCRIPTION),
    undo_handlers=REVERSALS,
    rules=(called,),
    decision_inputs=(NEEDS,),
    workers=(NamedEarly, Watcher),
    event_sources=EVENTS,
)
