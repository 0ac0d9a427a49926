"""What this feature adds to the tables of the core."""

from bot.features.sessions import age, rules
from bot.features.sessions.commands import ROW
from bot.features.sessions.events import EVENTS
from bot.features.sessions.facts import FOLDS
from bot.features.sessions.handlers import MEANING
from bot.features.sessions.replies import WORDINGS
from bot.features.sessions.texts import SENTENCES
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.sessions import SESSIONS

SHARING = Feature(
    commands=(ROW,),
    command_handlers=(MEANING,),
    folds=FOLDS,
    tables=(SESSIONS,),
    message_renderers=WORDINGS,
    log_descriptions=SENTENCES,
    rules=(rules.called, age.aged),
    workers=(age.AgeWatcher,),
    event_sources=EVENTS,
)
