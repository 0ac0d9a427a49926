"""What follows an approval or an undo: the writes, the links of each filed issue, and a report at the end.

A receipt leads to no decision, so a worker asks for one whenever a split has advanced.
"""

from collections.abc import Iterator

from bot.features.drafts.split.dependencies.links import settle_dependencies
from bot.features.drafts.split.facts import (
    PARTS,
    SPLITS,
    Part,
    PartLinked,
    Split,
    SplitEnded,
    SplitUndone,
    without_local_login,
)
from bot.features.drafts.split.texts import SplitReported, SplitUndoing
from bot.features.drafts.split.writes import ClosePart, FilePart
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.say.reversal import UndoableAct, UndoHandler
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Action
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, LinkDeclared, LinkDeclined, Origin
from bot.record.payload import Received
from bot.state.feature_tables.approvals import EDITS, Approval, TextApproved
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import DraftId, IssueId, Permission, Relation


@kind("split-advanced")
class SplitAdvanced(FeatureInbound):
    """``idle``: no write of the split was pending. ``undone``: whether it was undone at that time."""

    item: IssueId
    draft: DraftId
    idle: bool
    undone: bool


def due(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    for plan in sorted(SPLITS.find_changed_keys(changes.before, changes.after)):
        was = SPLITS.of(changes.before).get(plan)
        split = SPLITS.of(changes.after).get(plan)
        if split is None:
            continue
        if was is None or was.draft != split.draft:
            yield from (FilePart(plan, split.draft, one.key, one.repo) for one in split.parts)
        elif split.undone and not was.undone:
            for part in reversed(split.parts):
                yield ClosePart(plan, split.draft, part.key, part.repo)


def advanced(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, SplitAdvanced):
        return EMPTY_DECISION
    plan = inbound.item
    split = SPLITS.of(situation.known).get(inbound.item)
    if split is None or split.draft != inbound.draft or not split.underway:
        return EMPTY_DECISION
    facts = [fact for one in split.parts for fact in _linked(plan, split, one, situation)]
    if not inbound.idle or inbound.undone != bool(split.undone):
        return Decision(tuple(facts))
    if split.undone:  # the lines of a closed issue are open again
        closed = filter(None, (one.item for one in split.parts if one.closed))
        facts += (LinkDeclined(Link(one, Relation.PART_OF, plan), split.undone) for one in closed)
    settled = [*settle_dependencies(split, situation)]
    facts += settled
    untracked = plan not in find_master_issues(situation.known)
    links = tuple(fact.link for fact in settled)
    report = SplitReported(split.draft, split.parts, inbound.undone, untracked, links)
    return Decision((*facts, SplitEnded(plan))) + decide_reply(plan, report, situation)


def _linked(plan: IssueId, split: Split, part: Part, situation: Situation) -> Iterator[Fact]:
    """Links and approval come in one decision, so that no runner starts an issue before it is blocked."""
    new = part.item
    state = situation.known
    by = split.by
    if new is None or part.linked:
        return
    after = filter(None, (split.part(key).item for key in part.after))
    blockers = (*after, *(one for one in part.waits_for if one in state.items))
    links = (Link(new, Relation.DEPENDS_ON, one) for one in blockers)
    for link in (Link(new, Relation.PART_OF, plan), *links):
        yield LinkDeclared(link, Origin(new), by, situation.now)
    was_there = new in PARTS.of(state)  # its text may differ from the approved one
    if new not in EDITS.of(state) and not split.undone and not was_there:
        yield TextApproved(new, Approval(Actor(by.by, by.login), situation.now))
    yield PartLinked(plan, part.key, new)


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, SplitAdvanced) and (split := SPLITS.of(state).get(inbound.item)):
        items = (item for one in split.parts for item in (one.item, *one.waits_for))
        yield from map(make_item_key, filter(None, items))
        for link in split.list_new_links():
            yield from map(make_item_key, (link.source, link.target))


class SplitWatcher(FeatureWorker):
    @property
    def busy(self) -> bool:
        return bool(self._due())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(SPLITS.of)
        context.watch_state(lambda state: state.applied if _underway(state) else None, changed)
        while True:
            for one in self._due():
                cause = f"split:{one.draft}@{context.state.applied}"
                await context.propose(Received(one), cause)
            await changed.wait()

    def _due(self) -> list[SplitAdvanced]:
        context = self._context
        state = self._context.state
        if not (plans := _underway(state)):
            return []
        asked = {one.item for one in context.inbounds.values() if isinstance(one, SplitAdvanced)}
        pending = (one.action for one in state.outbox.values() if one.settle_at is None)
        writing = {one.item for one in pending if isinstance(one, FilePart | ClosePart)}
        splits = ((plan, SPLITS.of(state)[plan]) for plan in plans if plan not in asked)
        return [
            SplitAdvanced(plan, split.draft, plan not in writing, bool(split.undone))
            for plan, split in splits
            if plan not in writing or any(one.item and not one.linked for one in split.parts)
        ]


def _underway(state: State) -> list[IssueId]:
    return sorted(plan for plan, split in SPLITS.of(state).items() if split.underway)


def _acts(item: IssueId, known: State) -> Iterator[UndoableAct]:
    if (split := SPLITS.of(known).get(item)) is not None and not split.undone:
        yield UndoableAct(item, "split", split.at)


def _take_back(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    split = SPLITS.of(situation.known)[act.item]
    filed = tuple(one.item for one in split.parts if one.item)
    undone = SplitUndone(act.item, without_local_login(speaker.provenance))
    return CommandAnswer(SplitUndoing(split.draft, act.item, filed, not split.parts), (undone,))


NEEDS = DecisionNeeds(_keys)
REVERSAL = UndoHandler(_acts, _take_back, needed=Permission.WRITE, enables=True)
SENTENCE = LogDescription(
    SplitAdvanced,
    lambda one, log: f"a write for the split of {log.format_item(one.item)} has ended",
)
