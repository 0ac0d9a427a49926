"""Links by command: people state a link between two items, remove it, or confirm somebody else's mention.

The links themselves belong to the core, with their facts: most of them follow from what people write anyway.
``later`` links what was named before it existed, and ``watching`` follows what no webhook tells of.
"""

from bot.features.links.commands import ROWS
from bot.features.links.events import EVENTS
from bot.features.links.later import NamedEarly
from bot.features.links.meanings import MEANINGS
from bot.features.links.texts import WORDINGS
from bot.features.links.undo import FOLDS, REVERSALS, SENTENCES, UNLINKED
from bot.features.links.watching import Watcher
from bot.orchestrator.feature import Feature

LINKS = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=FOLDS,
    tables=(UNLINKED,),
    wordings=WORDINGS,
    sentences=SENTENCES,
    reversals=REVERSALS,
    works=(NamedEarly, Watcher),
    events=EVENTS,
)
