"""What this feature adds to the tables of the core."""

from bot.features.plans import freed, matching, tracking
from bot.orchestrator.feature import Feature
from bot.orchestrator.sync.earlier_entries import EarlierEntries
from bot.orchestrator.sync.follow_up import FollowUp, FollowUps
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, TRACKED_MASTERS

PLANS = Feature(
    commands=tracking.ROWS,
    command_handlers=tracking.MEANINGS,
    folds=(tracking.FOLD, freed.FOLD, matching.FOLD),
    tables=(PLAN_ENTRIES, MATCHED_PARTS, TRACKED_MASTERS, freed.WAITING),
    message_renderers=(tracking.WORDING, freed.WORDING),
    log_descriptions=(tracking.SENTENCE, *freed.SENTENCES, *matching.DESCRIPTIONS),
    rules=(freed.noted, matching.note_matches),
    workers=(EarlierEntries, matching.PartMatcher, FollowUps),
    follow_ups=(FollowUp(freed.due),),
)
