"""Decides edits of a plan's lines: on an approval, on `--tick`, and on `/ecos undo`. Pure."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, DraftId, IssueId, Permission, TextId
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.plan_lines.facts import (
    LINE_EDIT_STATES,
    BoxesSeen,
    DiffApplied,
    DiffRefused,
    EditLines,
    LinesDecided,
    LinesRead,
    LinesUndone,
    PlanCheckbox,
    TickingChanged,
    TickingSet,
    TicksDue,
    get_line_edit_state,
    map_boxes_by_entry_start,
)
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler
from bot.record.action import Action, Reply
from bot.record.fact import Fact, ItemBodyTextSeen
from bot.record.inbound import Actor, Inbound, ItemWritten
from bot.record.leaving import LeaveThreadRequested
from bot.record.link import Origin, Provenance
from bot.record.message import Message
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import State


def switch_ticking(item: IssueId, by: Provenance | None, state: State) -> CommandAnswer:
    """Turn on the automatic ticking of the boxes of ``item`` on behalf of ``by``, or turn it off if ``by`` is None."""
    facts = (TickingSet(item, by), *_record_newly_ticked_boxes(item, state)) if by else (TickingSet(item),)
    return CommandAnswer(TickingChanged(item, by is not None), facts)


def approve_line_edits(approved: DraftApproved, situation: Situation) -> tuple[Fact, ...] | Message:
    """Return the facts that write an approved draft's edits into the plan, or a refusal if its diff is
    invalid or empty.
    """
    draft_id = approved.draft
    state = situation.known
    item = OPEN_DRAFTS.of(state)[draft_id].item
    applied_diff = next(
        (detail for detail in situation.observed.details.get_all(DiffApplied) if detail.draft == draft_id), None
    )
    if applied_diff is None or applied_diff.text is None:
        return DiffRefused(draft_id)
    edit = replace(_build_edit_action(item, applied_diff.over, applied_diff.text, state), asked=True)
    return _list_edit_facts(edit, state, draft_id)


def decide_description_rewrite(item: IssueId, over: TextId, text: TextId, state: State) -> tuple[Fact, ...]:
    """Return the facts that have ``text`` written in place of the description ``over`` of ``item``."""
    return _list_edit_facts(_build_edit_action(item, over, text, state), state)


def get_last_approved_lines_draft(item: IssueId, state: State) -> DraftId | None:
    return get_line_edit_state(item, state).draft


def _build_edit_action(item: IssueId, over: TextId, text: TextId, state: State) -> EditLines:
    """Build the action that replaces the description ``over`` with ``text``.

    The new text is attributed to the last writer of the old one, so that ecos's edit confirms no link and
    voids none.
    """
    snapshot = state.items[item]
    statement = state.statements.get(Origin(item))
    writer = snapshot.author
    if statement is not None and (by := statement.provenance).by != writer.id:
        writer = Actor(by.by, by.login, by.login.endswith("[bot]"))
    return EditLines(item, over, text, writer, snapshot.updated_at)


def _list_edit_facts(edit: EditLines, state: State, draft: DraftId | None = None) -> tuple[Fact, ...]:
    """Return the facts that record the decision to write ``edit``.

    From the first ``ItemBodyTextSeen`` on, people's edits are stored, so that an edit which ecos's write overwrites
    is restored.
    """
    original = ItemBodyTextSeen(edit.item, edit.over, state.items[edit.item].created_at)
    planned = ItemBodyTextSeen(edit.item, edit.text, edit.since, True, edit.over, planned=True)
    if edit.item in state.body_edits:
        return planned, LinesDecided(edit, draft)
    return original, planned, LinesDecided(edit, draft)


def decide_lines_inbound(inbound: Inbound, situation: Situation) -> Decision:
    """Decide what ``inbound`` means for a plan's lines.

    It writes due ticks, stops ticking when ecos leaves the thread, and records ticked boxes and descriptions
    that were read.
    """
    if not (situation.heard or isinstance(inbound, TicksDue | LeaveThreadRequested | ItemWritten)):
        return EMPTY_DECISION
    item = get_ordering_item(inbound)
    state = situation.known
    if item is None or (lines := LINE_EDIT_STATES.of(state).get(item)) is None:
        return EMPTY_DECISION
    if isinstance(inbound, TicksDue):
        return _decide_due_ticks(inbound, lines.ticking, situation) if lines.ticking else EMPTY_DECISION
    if isinstance(inbound, LeaveThreadRequested):
        return Decision((TickingSet(item),)) if lines.ticking else EMPTY_DECISION
    facts = [*_record_newly_ticked_boxes(item, state)]
    if isinstance(inbound, ItemWritten) and inbound.relayed and inbound.item.body:
        facts.append(LinesRead(item, inbound.item.body))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _record_newly_ticked_boxes(item: IssueId, state: State) -> Iterator[Fact]:
    """Yield a ``BoxesSeen`` with the boxes of ``item`` that are ticked for the first time, if there are any."""
    entries = stored_entries.entries if (stored_entries := PLAN_ENTRIES.of(state).get(item)) else ()
    boxes = map_boxes_by_entry_start(entries)
    ticked: set[PlanCheckbox] = {box for entry in entries if entry.ticked for box in boxes[entry.start]}
    if new_boxes := ticked.difference(get_line_edit_state(item, state).ticked):
        yield BoxesSeen(item, tuple(sorted(new_boxes)))


def _decide_due_ticks(due: TicksDue, by: Provenance, situation: Situation) -> Decision:
    """Decide to write the ``due`` ticks, unless the description has changed. Stop ticking if ``by`` has lost
    the right.
    """
    item = due.item
    state = situation.known
    if by.by != OPERATOR and not situation.get_permission(by.by, item.repo).is_at_least(Permission.MAINTAIN):
        ended = TickingChanged(item, on=False, lost=by.login)
        return Decision((TickingSet(item),), (Reply(item, (ended,)),))
    if state.items[item].body != due.over:
        return EMPTY_DECISION
    edit = replace(_build_edit_action(item, due.over, due.text, state), boxes=due.boxes)
    return Decision(_list_edit_facts(edit, state))


def list_new_edit_actions(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the ``EditLines`` action of each plan for which this decision has decided a new edit."""
    for item in sorted(LINE_EDIT_STATES.find_changed_keys(before.known, changes.after)):
        edit = get_line_edit_state(item, changes.after).wanted
        if edit is not None and edit != get_line_edit_state(item, before.known).wanted:
            yield edit


def _list_undoable_edit(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield ecos's last edit of the lines of ``item`` as an act that can be undone, unless it was an undo itself."""
    lines = get_line_edit_state(item, state)
    if lines.written is not None and not lines.written.undoes:
        yield UndoableAct(item, "lines", lines.at)


def _undo_last_edit(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos undo` for a plan's lines by writing back the description from before ecos's last edit."""
    state = situation.known
    written = get_line_edit_state(act.item, state).written
    assert written is not None, "only what was written is an act"
    edit = replace(_build_edit_action(act.item, written.text, written.over, state), asked=True, undoes=True)
    return CommandAnswer(LinesUndone(act.item), _list_edit_facts(edit, state))


REVERSAL = UndoHandler(_list_undoable_edit, _undo_last_edit, needed=Permission.WRITE)
