"""What repairs add to the tables of the core. Their rule runs after that of branches, which it reads."""

from bot.features.claims.repairs import commands, facts, tracking, watcher
from bot.features.claims.repairs.events import EVENTS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.repairs import REPAIRS

REPAIRING = Feature(
    rows=(commands.ROW,),
    meanings=(commands.MEANING,),
    folds=facts.FOLDS,
    tables=(REPAIRS,),
    wordings=commands.WORDINGS,
    sentences=facts.SENTENCES,
    rules=(tracking.noticed, watcher.decide_recount),
    works=(watcher.RepairWatcher,),
    needs=(tracking.NEEDS, commands.NEEDS),
    events=(EVENTS,),
)
