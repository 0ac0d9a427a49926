"""What this feature adds to the tables of the core."""

from bot.features.awareness.commands import MEANINGS, ROWS
from bot.features.awareness.digest import DigestWriter, digested
from bot.features.awareness.facts import FOLDS
from bot.features.awareness.signal import QUIET
from bot.features.awareness.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.activity import IDLE_PERIODS
from bot.state.feature_tables.plans import DIGEST_DUE_TIMES

AWARENESS = Feature(
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=FOLDS,
    tables=(QUIET, DIGEST_DUE_TIMES, IDLE_PERIODS),
    message_renderers=WORDINGS,
    log_descriptions=SENTENCES,
    rules=(digested,),
    workers=(DigestWriter,),
)
