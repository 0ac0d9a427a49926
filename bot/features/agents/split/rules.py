"""Decides what follows the approval or undo of a split: the writes, the links of each filed issue, and a final report.

A receipt leads to no decision, so a worker asks for one whenever a split has advanced.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import DraftId, IssueId, Permission, Relation
from bot.features.agents.recurring_changes.facts import end_recurring_change_of_split
from bot.features.agents.split.dependencies.links import sync_dependency_links
from bot.features.agents.split.plan_title import RenamePlan
from bot.features.agents.split.writes import ClosePart, FilePart
from bot.features.agents.split_drafts.facts import (
    SPLIT_ISSUES,
    SPLITS,
    PartLinked,
    Split,
    SplitEnded,
    SplitPart,
    SplitUndone,
    list_awaited_parts,
)
from bot.features.agents.split_drafts.texts import SplitReported, SplitUndoing
from bot.orchestrator.inputs.changes import DecisionChanges
from bot.orchestrator.inputs.command_answer import CommandAnswer, Speaker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.undoable_acts import UndoableAct, UndoHandler
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Action
from bot.record.inbound import Actor, FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin
from bot.record.link_facts import LinkAddedByCommand, LinkDeclinedByCommand
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.state.feature_tables.approvals import EDITS, AgentWorkApproval, TextApproved
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.repo_settings import find_master_issues


@kind("split-advanced")
class SplitAdvanced(FeatureInbound):
    """Reports that a split has a newly filed issue to link, or has no pending write any more."""

    item: IssueId
    draft: DraftId
    idle: bool
    """Whether no write of the split was pending."""
    undone: bool
    """Whether the split was undone at that time."""

    def describe(self, log: LogFormatter) -> str:
        return f"a write for the split of {log.format_item(self.item)} has ended"


def list_split_actions(inbound: Inbound, before: Situation, changes: DecisionChanges) -> Iterator[Action]:
    """Yield the actions that file the issues of a newly approved split, or close those of a newly undone one."""
    for plan in sorted(SPLITS.find_changed_keys(changes.before, changes.after)):
        old_split = SPLITS.of(changes.before).get(plan)
        split = SPLITS.of(changes.after).get(plan)
        if split is None:
            continue
        if old_split is None or old_split.draft != split.draft:
            if split.replaced_title:
                yield RenamePlan(plan, proposal=split.body, over=split.replaced_title)
            yield from (
                FilePart(plan, split.draft, part.key, part.repo) for part in split.parts if not part.is_left_out
            )
        elif split.undone and not old_split.undone:
            for part in reversed(split.parts):
                yield ClosePart(plan, split.draft, part.key, part.repo)


def decide_split_advanced(inbound: Inbound, situation: Situation) -> Decision:
    """Link the newly filed issues of a split. Once no write is pending, settle its dependencies, end it and report."""
    if not isinstance(inbound, SplitAdvanced):
        return EMPTY_DECISION
    plan = inbound.item
    split = SPLITS.of(situation.known).get(inbound.item)
    if split is None or split.draft != inbound.draft or not split.underway:
        return EMPTY_DECISION
    facts = [fact for part in split.parts for fact in _list_link_facts(plan, split, part, situation)]
    if not inbound.idle or inbound.undone != bool(split.undone):
        return Decision(tuple(facts))
    if split.undone:  # the lines of a closed issue are open again
        closed_items = filter(None, (part.item for part in split.parts if part.closed))
        facts += (
            LinkDeclinedByCommand(Link(closed_item, Relation.PART_OF, plan), split.undone)
            for closed_item in closed_items
        )
    dependency_facts = [*sync_dependency_links(split, situation)]
    facts += dependency_facts
    is_untracked = plan not in find_master_issues(situation.known)
    links = tuple(fact.link for fact in dependency_facts)
    report = SplitReported(split.draft, split.parts, inbound.undone, is_untracked, links)
    return Decision((*facts, SplitEnded(plan))) + decide_reply(plan, report, situation)


def _list_link_facts(plan: IssueId, split: Split, part: SplitPart, situation: Situation) -> Iterator[Fact]:
    """Yield the facts that link a newly filed ``part`` to its plan and its blockers, and approve its text for agents.

    The links and the approval come in one decision, so that no runner starts an issue before it is blocked.
    """
    new_issue = part.item
    state = situation.known
    by = split.by
    if new_issue is None or part.linked:
        return
    earlier_issues = filter(None, (earlier.item for earlier in list_awaited_parts(part, split.parts)))
    blockers = (*earlier_issues, *(item for item in part.waits_for if item in state.items))
    links = (Link(new_issue, Relation.DEPENDS_ON, blocker) for blocker in blockers)
    for link in (Link(new_issue, Relation.PART_OF, plan), *links):
        stated_at = plan if part.hides_plan and link.target == plan else new_issue
        yield LinkAddedByCommand(link, Origin(stated_at), by, situation.now)
    existed_before = new_issue in SPLIT_ISSUES.of(state)  # its text may differ from the approved one
    if new_issue not in EDITS.of(state) and not split.undone and not existed_before:
        yield TextApproved(new_issue, AgentWorkApproval(Actor(by.by, by.login), situation.now))
    yield PartLinked(plan, part.key, new_issue)


def _list_state_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys of all items that the decision on a ``SplitAdvanced`` may link."""
    if isinstance(inbound, SplitAdvanced) and (split := SPLITS.of(state).get(inbound.item)):
        items = (item for part in split.parts for item in (part.item, *part.waits_for))
        yield from map(make_item_key, filter(None, items))
        for link in split.list_new_links():
            yield from map(make_item_key, (link.source, link.target))


class SplitWatcher(FeatureWorker):
    """The worker that logs a ``SplitAdvanced`` whenever a split has an issue to link or has finished its writes."""

    @property
    def busy(self) -> bool:
        return bool(self._list_advanced_splits())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(SPLITS.of)
        context.watch_state(
            lambda state: state.applied_index if _list_plans_with_split_underway(state) else None, changed
        )
        while True:
            for advance in self._list_advanced_splits():
                cause = f"split:{advance.draft}@{context.state.applied_index}"
                await context.propose(Received(advance), cause)
            await changed.wait()

    def _list_advanced_splits(self) -> list[SplitAdvanced]:
        """Return a ``SplitAdvanced`` for each split that needs a decision now and is not waiting for one already."""
        context = self._context
        state = self._context.state
        if not (plans := _list_plans_with_split_underway(state)):
            return []
        already_reported = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, SplitAdvanced)}
        pending_actions = (entry.action for entry in state.outbox.values() if entry.settle_at is None)
        plans_being_written = {action.item for action in pending_actions if isinstance(action, FilePart | ClosePart)}
        splits = ((plan, SPLITS.of(state)[plan]) for plan in plans if plan not in already_reported)
        return [
            SplitAdvanced(plan, split.draft, plan not in plans_being_written, bool(split.undone))
            for plan, split in splits
            if plan not in plans_being_written or any(part.item and not part.linked for part in split.parts)
        ]


def _list_plans_with_split_underway(state: State) -> list[IssueId]:
    return sorted(plan for plan, split in SPLITS.of(state).items() if split.underway)


def _list_undoable_split(item: IssueId, state: State) -> Iterator[UndoableAct]:
    """Yield the last split of ``item`` as an act that can be undone, unless it is undone already."""
    if (split := SPLITS.of(state).get(item)) is not None and not split.undone:
        yield UndoableAct(item, "split", split.at)


def _undo_split(act: UndoableAct, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Handle `/ecos undo` for a split by marking it as undone, which has its issues closed and ends its order."""
    split = SPLITS.of(situation.known)[act.item]
    filed = tuple(part.item for part in split.parts if part.item)
    undone = SplitUndone(act.item, speaker.provenance)
    endings = tuple(end_recurring_change_of_split(act.item, split, undone.provenance, situation.known))
    message = SplitUndoing(split.draft, act.item, filed, not split.parts, ends_order=bool(endings))
    return CommandAnswer(message, (undone, *endings))


NEEDS = DecisionNeeds(_list_state_keys)
REVERSAL = UndoHandler(_list_undoable_split, _undo_split, needed=Permission.WRITE, enables=True)
