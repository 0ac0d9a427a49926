"""Claims: which issues can start, and who works on each, so that no work is done twice or forgotten.

``bot/work`` says what is ready. ``acts`` decides who may claim, release and finish, for ``commands`` in comments and
for the calls of agents (``bot/agents``). ``activity`` reads signs of life and assignments from webhooks, and ``expiry``
ends claims. ``writes`` shows them on GitHub, ``filing`` opens the issues that agents discover. ``offers`` records
to whom ready issues are offered.
"""

from bot.features.claims import activity, acts, expiry, filing, offers, transfer, writes
from bot.features.claims.commands import MEANINGS, ROWS
from bot.features.claims.events import EVENTS
from bot.features.claims.facts import FOLDS, NOTES
from bot.features.claims.texts import SENTENCES, WORDINGS
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.agents import AGENTS, CONSENTS, PROFILES
from bot.state.feature_tables.claims import HOLDING

CLAIMING = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=(*FOLDS, filing.FOLD, *offers.FOLDS),
    tables=(
        *HOLDING,
        NOTES,
        AGENTS,
        CONSENTS,
        filing.FILED,
        PROFILES,
        offers.OFFERS,
        offers.ROUNDS,
    ),
    wordings=WORDINGS,
    sentences=(*SENTENCES, *filing.SENTENCES, *offers.SENTENCES),
    writes=(*writes.WRITES, filing.WRITE),
    kept=(writes.KEPT,),
    receipts=(filing.RECEIPT,),
    rules=(acts.called, activity.noticed, expiry.checked, offers.changed, transfer.copied),
    needs=(activity.NEEDS, transfer.NEEDS),
    works=(expiry.ClaimWatcher,),
    last_rules=(writes.due,),
    events=EVENTS,
)
