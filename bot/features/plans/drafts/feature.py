"""Declares the commands, tables, rules, writes and workers that the drafts feature adds to the core."""

from bot.features.plans.drafts import comment_editing, comment_notes
from bot.features.plans.drafts.commands import COMMAND_SPECS
from bot.features.plans.drafts.draft_history import TRACE
from bot.features.plans.drafts.events import EVENTS
from bot.features.plans.drafts.facts import JUDGING_TIMES
from bot.features.plans.drafts.folds import RECEIPTS
from bot.features.plans.drafts.follow_up_rules import close_ended_draft_comments, refresh_affected_sections
from bot.features.plans.drafts.handlers import COMMAND_HANDLERS
from bot.features.plans.drafts.judging import rules as judging_rules
from bot.features.plans.drafts.judging.worker import SuggestionJudge
from bot.features.plans.drafts.needs import NEEDS
from bot.features.plans.drafts.purposes import PURPOSES, SECTION_DEFINITIONS
from bot.features.plans.drafts.rule import decide_draft_inbound
from bot.features.plans.drafts.section_undo import REVERSALS
from bot.features.plans.drafts.table import HANDLED_SESSIONS, OPEN_DRAFTS, SECTION_TABLES, SEEN_MASTERS
from bot.features.plans.drafts.texts import explain_drafts
from bot.features.plans.drafts.watchers.comment_watcher import ProposalWatcher
from bot.features.plans.drafts.watchers.master_watcher import MasterWatcher
from bot.features.plans.drafts.watchers.section_updater import SectionUpdater
from bot.features.plans.drafts.watchers.session_watcher import SessionWatcher
from bot.features.plans.drafts.write import MAINTAINED_ASPECTS, WRITES
from bot.features.plans.drafts.writers import crew_budgets, draft_runner, earlier_answer, theory_runner
from bot.features.plans.drafts.writers.papers_writer import PapersWriter
from bot.features.plans.drafts.writers.session_notes_writer import SessionNotesWriter
from bot.orchestrator.feature import Extension, Feature
from bot.state.feature_tables.planning_usage import PLANNING_USAGE

FEATURE = Feature(
    commands=COMMAND_SPECS,
    command_handlers=COMMAND_HANDLERS,
    tables=(
        OPEN_DRAFTS,
        HANDLED_SESSIONS,
        SEEN_MASTERS,
        PLANNING_USAGE,
        JUDGING_TIMES,
        *SECTION_TABLES.values(),
    ),
    receipt_handlers=RECEIPTS,
    write_kinds=WRITES,
    maintained_aspects=MAINTAINED_ASPECTS,
    item_explainers=(explain_drafts,),
    undo_handlers=REVERSALS,
    history_tracers=(TRACE,),
    rules=(
        decide_draft_inbound,
        crew_budgets.decide_cost_booking,
        judging_rules.decide_judging,
        comment_editing.decide_submitted_edit,
        comment_notes.decide_due_note,
    ),
    final_rules=(refresh_affected_sections, close_ended_draft_comments),
    decision_inputs=(NEEDS, earlier_answer.NEEDS, comment_editing.NEEDS, judging_rules.NEEDS),
    workers=(
        draft_runner.DraftRunner,
        theory_runner.TheoryRunner,
        SessionNotesWriter,
        PapersWriter,
        ProposalWatcher,
        SectionUpdater,
        SuggestionJudge,
        SessionWatcher,
        MasterWatcher,
    ),
    event_sources=EVENTS,
    extensions=(Extension(PURPOSES, *SECTION_DEFINITIONS),),
)
