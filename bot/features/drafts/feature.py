"""What this feature adds to the tables of the core."""

from bot.features.drafts.closing import CLOSING
from bot.features.drafts.commands import ROWS
from bot.features.drafts.due import due, withdrawn
from bot.features.drafts.events import EVENTS
from bot.features.drafts.folds import FOLDS, RECEIPTS
from bot.features.drafts.handlers import MEANINGS, REVERSALS
from bot.features.drafts.needs import NEEDS
from bot.features.drafts.purposes import PURPOSES
from bot.features.drafts.rule import draft
from bot.features.drafts.sentences import SENTENCES
from bot.features.drafts.story import TRACE
from bot.features.drafts.table import HANDLED, OPEN, SECTIONS, SEEN
from bot.features.drafts.texts import WORDINGS, reasons
from bot.features.drafts.watchers.master_watcher import MasterWatcher
from bot.features.drafts.watchers.proposal_watcher import ProposalWatcher
from bot.features.drafts.watchers.section_updater import SectionUpdater
from bot.features.drafts.watchers.session_watcher import SessionWatcher
from bot.features.drafts.write import KEPT, WRITES
from bot.features.drafts.writers import draft_runner, earlier_answer
from bot.orchestrator.feature import Feature

DRAFTS = Feature(
    rows=ROWS,
    meanings=MEANINGS,
    folds=(*FOLDS, draft_runner.FOLD),
    tables=(OPEN, HANDLED, SEEN, *SECTIONS.values()),
    wordings=WORDINGS,
    receipts=RECEIPTS,
    writes=(*WRITES, CLOSING),
    kept=KEPT,
    sentences=(*SENTENCES, *draft_runner.SENTENCES),
    reasons=(reasons,),
    reversals=REVERSALS,
    traces=(TRACE,),
    rules=(draft, draft_runner.book),
    last_rules=(due, withdrawn),
    needs=(NEEDS, earlier_answer.NEEDS),
    works=(
        *dict.fromkeys(row.writer for row in PURPOSES.values()),
        ProposalWatcher,
        SectionUpdater,
        SessionWatcher,
        MasterWatcher,
    ),
    events=EVENTS,
)
