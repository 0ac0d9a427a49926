"""What this feature adds to the tables of the core."""

from bot.features.standing_back.facts import FOLDS
from bot.features.standing_back.rules import recognise_take_over, stand_back, take_over
from bot.features.standing_back.texts import SENTENCES, WORDING
from bot.features.standing_back.worker import RivalWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.standing_back import RIVAL, TAKE_OVER

STANDING_BACK = Feature(
    folds=FOLDS,
    tables=(RIVAL, TAKE_OVER),
    wordings=(WORDING,),
    sentences=SENTENCES,
    rules=(stand_back, recognise_take_over, take_over),
    works=(RivalWatcher,),
)
