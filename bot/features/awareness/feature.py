"""What this feature adds to the tables of the core."""

from bot.features.awareness.commands import MEANINGS, ROWS
from bot.features.awareness.digest import DigestWriter, digested
from bot.features.awareness.facts import FOLDS
from bot.features.awareness.signal import QUIET
from bot.features.awareness.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.activity import IDLE
from bot.state.feature_tables.plans import DIGESTS

AWARENESS = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=FOLDS,
    tables=(QUIET, DIGESTS, IDLE),
    wordings=WORDINGS,
    sentences=SENTENCES,
    rules=(digested,),
    works=(DigestWriter,),
)
