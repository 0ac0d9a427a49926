"""Decides edits of a plan's lines: on an approval, on `--tick`, and on `/ecos undo`. Pure."""

from collections.abc import Iterator

from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.lines.facts import (
    LINES,
    Box,
    BoxesSeen,
    DiffApplied,
    DiffRefused,
    EditLines,
    LinesDecided,
    LinesRead,
    LinesUndone,
    TickingChanged,
    TickingSet,
    TicksDue,
    boxes_of,
    lines_at,
)
from bot.features.drafts.table import OPEN
from bot.frozen import replace
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.command_answer import OPERATOR, CommandAnswer, Speaker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import get_ordering_item
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler
from bot.record.action import Action, Reply
from bot.record.fact import BodySeen, Fact
from bot.record.inbound import Actor, Inbound, ItemWritten
from bot.record.leaving import ThreadLeft
from bot.record.link import Origin, Provenance
from bot.record.message import Message
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import State
from bot.vocabulary import DraftId, IssueId, Permission, TextId


def switch(item: IssueId, by: Provenance | None, state: State) -> CommandAnswer:
    """Start to tick boxes for ``by``, or stop."""
    facts = (TickingSet(item, by), *_newly_ticked(item, state)) if by else (TickingSet(item),)
    return CommandAnswer(TickingChanged(item, by is not None), facts)


def approve(approved: DraftApproved, situation: Situation) -> tuple[Fact, ...] | Message:
    name = approved.draft
    state = situation.known
    item = OPEN.of(state)[name].item
    made = next(
        (one for one in situation.observed.details.get_all(DiffApplied) if one.draft == name), None
    )
    if made is None or made.text is None:
        return DiffRefused(name)
    edit = replace(_edit(item, made.over, made.text, state), asked=True)
    return _decided(edit, state, name)


def rewrite(item: IssueId, over: TextId, text: TextId, state: State) -> tuple[Fact, ...]:
    """Decide to write ``text`` in place of the description ``over``."""
    return _decided(_edit(item, over, text, state), state)


def latest(item: IssueId, state: State) -> DraftId | None:
    return lines_at(item, state).draft


def _edit(item: IssueId, over: TextId, text: TextId, state: State) -> EditLines:
    """The text stays its last writer's, so that ecos's edit confirms no link and voids none."""
    known = state.items[item]
    statement = state.statements.get(Origin(item))
    writer = known.author
    if statement is not None and (by := statement.provenance).by != writer.id:
        writer = Actor(by.by, by.login, by.login.endswith("[bot]"))
    return EditLines(item, over, text, writer, known.updated_at)


def _decided(edit: EditLines, state: State, draft: DraftId | None = None) -> tuple[Fact, ...]:
    """From the first ``BodySeen`` on, people's edits are stored, so that one that crosses the write is restored."""
    first = BodySeen(edit.item, edit.over, state.items[edit.item].created_at)
    planned = BodySeen(edit.item, edit.text, edit.since, True, edit.over, planned=True)
    if edit.item in state.bodies:
        return planned, LinesDecided(edit, draft)
    return first, planned, LinesDecided(edit, draft)


def rule(inbound: Inbound, situation: Situation) -> Decision:
    if not (situation.heard or isinstance(inbound, TicksDue | ThreadLeft | ItemWritten)):
        return EMPTY_DECISION
    item = get_ordering_item(inbound)
    state = situation.known
    if item is None or (lines := LINES.of(state).get(item)) is None:
        return EMPTY_DECISION
    if isinstance(inbound, TicksDue):
        return _due(inbound, lines.ticking, situation) if lines.ticking else EMPTY_DECISION
    if isinstance(inbound, ThreadLeft):
        return Decision((TickingSet(item),)) if lines.ticking else EMPTY_DECISION
    facts = [*_newly_ticked(item, state)]
    if isinstance(inbound, ItemWritten) and inbound.relayed and inbound.item.body:
        facts.append(LinesRead(item, inbound.item.body))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _newly_ticked(item: IssueId, state: State) -> Iterator[Fact]:
    entries = known.entries if (known := PLAN_ENTRIES.of(state).get(item)) else ()
    boxes = boxes_of(entries)
    ticked: set[Box] = {box for one in entries if one.ticked for box in boxes[one.start]}
    if new := ticked.difference(lines_at(item, state).ticked):
        yield BoxesSeen(item, tuple(sorted(new)))


def _due(due: TicksDue, by: Provenance, situation: Situation) -> Decision:
    item = due.item
    state = situation.known
    if by.by != OPERATOR and not situation.get_permission(by.by, item.repo).is_at_least(
        Permission.MAINTAIN
    ):
        ended = TickingChanged(item, on=False, lost=by.login)
        return Decision((TickingSet(item),), (Reply(item, (ended,)),))
    if state.items[item].body != due.over:
        return EMPTY_DECISION
    edit = replace(_edit(item, due.over, due.text, state), boxes=due.boxes)
    return Decision(_decided(edit, state))


def writes(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    for item in sorted(LINES.find_changed_keys(before.known, changes.after)):
        wanted = lines_at(item, changes.after).wanted
        if wanted is not None and wanted != lines_at(item, before.known).wanted:
            yield wanted


def _acts(item: IssueId, state: State) -> Iterator[UndoableAct]:
    lines = lines_at(item, state)
    if lines.written is not None and not lines.written.undoes:
        yield UndoableAct(item, "lines", lines.at)


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    written = lines_at(act.item, state).written
    assert written is not None, "only what was written is an act"
    edit = replace(_edit(act.item, written.text, written.over, state), asked=True, undoes=True)
    return CommandAnswer(LinesUndone(act.item), _decided(edit, state))


REVERSAL = UndoHandler(_acts, _take_back, needed=Permission.WRITE)
