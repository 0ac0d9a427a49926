"""What this feature adds to the tables of the core."""

from bot.features.claims import (
    activity,
    expiry,
    filing,
    instances,
    news,
    paths,
    rules,
    transfer,
    writes,
)
from bot.features.claims.commands import MEANINGS, ROWS
from bot.features.claims.events import EVENTS
from bot.features.claims.facts import FOLDS, LAPSED, NOTES
from bot.features.claims.teams import offers
from bot.features.claims.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES
from bot.state.feature_tables.claims import HOLDING

CLAIMING = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=(*FOLDS, filing.FOLD, instances.FOLD, paths.FOLD, *offers.FOLDS),
    tables=(
        *HOLDING,
        NOTES,
        LAPSED,
        paths.PATHS,
        AGENTS,
        CONSENTS,
        filing.FILED,
        PROFILES,
        offers.OFFERS,
        offers.ROUNDS,
    ),
    wordings=WORDINGS,
    sentences=(
        *SENTENCES,
        *filing.SENTENCES,
        instances.SENTENCE,
        *paths.SENTENCES,
        *offers.SENTENCES,
    ),
    writes=(*writes.WRITES, filing.WRITE),
    kept=(writes.KEPT,),
    receipts=(filing.RECEIPT,),
    rules=(
        instances.moved,
        paths.reported,
        rules.called,
        activity.noticed,
        expiry.checked,
        offers.changed,
        transfer.copied,
    ),
    needs=(activity.NEEDS, transfer.NEEDS),
    works=(expiry.ClaimWatcher,),
    last_rules=(writes.due,),
    events=(*EVENTS, *news.EVENTS),
)
