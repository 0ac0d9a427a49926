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
    commands=ROWS,
    command_handlers=MEANINGS,
    folds=(*FOLDS, draft_runner.FOLD),
    tables=(OPEN, HANDLED, SEEN, *SECTIONS.values()),
    message_renderers=WORDINGS,
    receipt_handlers=RECEIPTS,
    write_kinds=(*WRITES, CLOSING),
    maintained_aspects=KEPT,
    log_descriptions=(*SENTENCES, *draft_runner.SENTENCES),
    item_explainers=(reasons,),
    undo_handlers=REVERSALS,
    history_tracers=(TRACE,),
    rules=(draft, draft_runner.book),
    final_rules=(due, withdrawn),
    decision_inputs=(NEEDS, earlier_answer.NEEDS),
    workers=(
        *dict.fromkeys(row.writer for row in PURPOSES.values()),
        ProposalWatcher,
        SectionUpdater,
        SessionWatcher,
        MasterWatcher,
    ),
    event_sources=EVENTS,
)
