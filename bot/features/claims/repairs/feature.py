"""What repairs add to the tables of the core. Their rule runs after that of branches, which it reads."""

from bot.features.claims.repairs import commands, facts, tracking, watcher
from bot.features.claims.repairs.events import EVENTS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.repairs import REPAIRS

REPAIRING = Feature(
    commands=(commands.ROW,),
    command_handlers=(commands.MEANING,),
    folds=facts.FOLDS,
    tables=(REPAIRS,),
    message_renderers=commands.WORDINGS,
    log_descriptions=facts.SENTENCES,
    rules=(tracking.noticed, watcher.decide_recount),
    workers=(watcher.RepairWatcher,),
    decision_inputs=(tracking.NEEDS, commands.NEEDS),
    event_sources=(EVENTS,),
)
