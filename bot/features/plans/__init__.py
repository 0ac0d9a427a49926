"""Plans: ``/ecos track`` makes an issue a master issue, and people hear when nothing blocks their item any more.

It also runs the two workers that keep the other features in step with ``bot/work``.
"""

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
