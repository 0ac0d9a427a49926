"""What this feature adds to the tables of the core."""

from bot.features.plans import freed, tracking
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.earlier_entries import EarlierEntries
from bot.orchestrator.sync.follow_up import FollowUp, FollowUps
from bot.state.feature_tables.plans import ENTRIES, TRACKED

PLANS = Feature(
    rows=tracking.ROWS,
    meanings=tracking.MEANINGS,
    folds=(tracking.FOLD, freed.FOLD),
    tables=(ENTRIES, TRACKED, freed.WAITING),
    wordings=(tracking.WORDING, freed.WORDING),
    sentences=(tracking.SENTENCE, *freed.SENTENCES),
    rules=(freed.noted,),
    works=(EarlierEntries, FollowUps),
    follow_ups=(FollowUp(freed.due),),
)
