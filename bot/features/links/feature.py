"""What this feature adds to the tables of the core."""

from bot.features.links.commands import ROWS
from bot.features.links.events import EVENTS
from bot.features.links.handlers import CALLED, MEANINGS, NEEDS, called
from bot.features.links.rereading import NamedEarly
from bot.features.links.texts import WORDINGS
from bot.features.links.undo import FOLDS, REVERSALS, SENTENCES, UNLINKED
from bot.features.links.upstream_watcher import Watcher
from bot.orchestrator.feature import Feature

LINKS = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=FOLDS,
    tables=(UNLINKED,),
    wordings=WORDINGS,
    sentences=(*SENTENCES, CALLED),
    reversals=REVERSALS,
    rules=(called,),
    needs=(NEEDS,),
    works=(NamedEarly, Watcher),
    events=EVENTS,
)
