"""Decides a drop, the reports of its revert, and the reopening of a dropped issue. Pure."""

from collections.abc import Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId, ItemState, Permission, Relation
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.runs.drops.facts import (
    BasisDropped,
    DropCalled,
    DropChanged,
    DropEffects,
    DroppedPart,
    PlanEffects,
    RevertCalled,
)
from bot.features.agents.runs.pin_facts import CommitTested
from bot.features.agents.runs.removals.facts import WorkRemoved
from bot.features.agents.runs.removals.rules import decide_work_removal
from bot.features.agents.runs.shared_run_facts import MemberChanged, MemberLeft
from bot.features.agents.runs.shared_run_rules import build_retest_request, list_shared_run_items
from bot.features.agents.split_drafts.facts import SPLITS, SplitUndone
from bot.features.plans.drafts.facts import DraftEnded, DraftEndReason
from bot.features.plans.drafts.table import list_open_drafts
from bot.features.pulls.merging.observed.dropped_work import build_drop_note
from bot.features.pulls.merging.request.facts import MergeEnded
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.situation import Situation
from bot.record.draft import DraftPurpose
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemChange, ItemWritten
from bot.record.kind import Fact
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.batches import find_pull_of_script
from bot.state.feature_tables.drops import DROPS, DropStage, IssueDrop, is_drop_pending
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeStage
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.repairs import RepairReason, get_repair_state
from bot.state.feature_tables.shared_runs import (
    SHARED_RUN_MEMBERS,
    SHARED_RUNS,
    find_joined_pull,
    has_state,
    list_needed_pulls,
    list_pull_members,
)
from bot.state.keys import make_item_key
from bot.state.model import State


def decide_drops(inbound: Inbound, situation: Situation) -> Decision:
    state = situation.known
    match inbound:
        case DropCalled(_, person, effects):
            facts = begin_drop(effects, person, state, situation.now)
            return Decision((*facts, TerminalCommandAnswered(())))
        case RevertCalled():
            facts = _decide_revert(inbound, situation)
            return Decision((*facts, TerminalCommandAnswered(())))
        case ItemWritten(change=ItemChange.REOPENED) if inbound.item.id in DROPS.of(state):
            return Decision(tuple(_decide_reopening(inbound.item.id, state)))
        case _:
            return EMPTY_DECISION


def begin_drop(effects: DropEffects, person: Actor, state: State, now: Instant) -> Iterator[Fact]:
    """Yield the facts with which ``person`` drops an issue, whether on the terminal or in a comment."""
    issue = effects.item
    if effects.plan:
        yield from _begin_plan_drop(effects, effects.plan, person, state, now)
        return
    run = AGENT_RUNS.of(state).get(issue)
    drop = IssueDrop(
        by=person,
        at=now,
        stage=DropStage.DUE if effects.pull else DropStage.OUT,
        pull=effects.pull,
        profile=run.attempts[-1].profile if run and run.attempts else "",
        pulls_to_close=effects.pulls_to_close,
    )
    yield DropChanged(issue, drop)
    note = build_drop_note([issue])
    for requested_item, request in sorted(MERGE_REQUESTS.of(state).items()):
        for requested in request.waiting_pulls:
            if requested.pull in (drop.pull, *drop.pulls_to_close):
                yield MergeEnded(requested_item, requested.pull, MergeStage.CANCELLED, note)
    joined_pulls = (find_joined_pull(dependent, state) for dependent in effects.built_on_it)
    pulls = sorted(set(filter(None, (drop.pull, *joined_pulls))))
    yield from (BasisDropped(item, issue) for item in (*effects.built_on_it, *pulls))
    for pull in pulls:
        if drop.pull and drop.pull in list_needed_pulls(pull, state):
            yield _keep_merge_sequence(pull, drop.pull, drop)
    yield from _hand_down_needs(effects, drop, state)


def _begin_plan_drop(
    effects: DropEffects, whole: PlanEffects, person: Actor, state: State, now: Instant
) -> Iterator[Fact]:
    """Yield the facts that end a plan with its issues, its merges, its drafts and the filing of its issues."""
    plan = effects.item
    parts = (*whole.parts, DroppedPart(plan, effects.pulls_to_close))
    for part in parts:
        yield DropChanged(part.issue, IssueDrop(person, now, DropStage.OUT, pulls_to_close=part.pulls, plan=plan))
    issues = {part.issue for part in parts}
    pulls = {*effects.list_all_pulls_to_close()}
    for requested_item, request in sorted(MERGE_REQUESTS.of(state).items()):
        for requested in request.waiting_pulls:
            if requested_item in issues or requested.pull in pulls:
                note = build_drop_note(sorted(issue for issue in issues if issue.repo == requested.pull.repo) or [plan])
                yield MergeEnded(requested_item, requested.pull, MergeStage.CANCELLED, note)
    by = Provenance(person.id, person.login, Permission.WRITE)
    for draft in list_open_drafts(plan, state, DraftPurpose.SPLIT):
        yield DraftEnded(draft, DraftEndReason.REJECTED, by)
    split = SPLITS.of(state).get(plan)
    if whole.filing_in and split and not split.undone:
        yield SplitUndone(plan, by)


def _hand_down_needs(effects: DropEffects, drop: IssueDrop, state: State) -> Iterator[Fact]:
    """Yield the facts with which the dependents in the same pull request build on what the issue was built on."""
    members = list_pull_members(drop.pull, state) if drop.pull else {}
    needs = members[effects.item].needs if effects.item in members else ()
    heirs = sorted(members.keys() & effects.built_on_it)
    if not (drop.pull and needs and heirs):
        return
    for heir in heirs:
        all_needs = tuple(sorted({*members[heir].needs, *needs}))
        yield MemberChanged(heir, replace(members[heir], needs=all_needs))
    yield from (_keep_merge_sequence(drop.pull, needed, drop) for needed in needs)


def _keep_merge_sequence(pull: IssueId, needed_pull: IssueId, drop: IssueDrop) -> Fact:
    """Return the link that keeps ``pull`` behind ``needed_pull``, as the dropped issue did until now."""
    return LinkAddedByCommand(
        link=Link(pull, Relation.DEPENDS_ON, needed_pull),
        provenance=Provenance(drop.by.id, drop.by.login, Permission.WRITE),
        origin=None,
        at=drop.at,
    )


def _decide_revert(call: RevertCalled, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    issue = call.item
    drop = DROPS.of(state).get(issue)
    if drop is None or drop.pull is None or not is_drop_pending(drop, state):
        return
    pull = drop.pull
    # A runner's word alone must not close a pull request with the work of others.
    is_empty = call.is_empty and list_pull_members(pull, state).keys() <= {issue}
    pulls_to_close = (*drop.pulls_to_close, pull) if is_empty else drop.pulls_to_close
    yield DropChanged(issue, replace(drop, stage=call.stage, head=call.head, pulls_to_close=pulls_to_close))
    if call.stage is DropStage.CONFLICT:
        yield build_retest_request(pull, situation.cause, state, situation.now)
    if call.stage is not DropStage.OUT:
        return
    yield from decide_work_removal(issue, pull, situation)
    if call.result:
        yield CommitTested(pull, call.result)
    if not call.needs_repair:
        yield _withdraw_retest_request(pull, state)
    if is_empty:
        yield from _bypass_empty_pull(issue, pull, drop, state)


def _withdraw_retest_request(pull: IssueId, state: State) -> Fact:
    repair = get_repair_state(pull, state)
    others = (row for row in repair.requests if row.flaw is not RepairReason.DEPENDENCY_CHANGED)
    return RepairNoted(pull, replace(repair, requests=tuple(others)))


def _list_pulls_built_on(basis: IssueId, state: State) -> list[IssueId]:
    members = SHARED_RUN_MEMBERS.of(state).values()
    pulls = {member.pull for member in members if member.pull and basis in member.needs}
    return sorted(pull for pull in pulls if has_state(pull, ItemState.OPEN, state))


def _bypass_empty_pull(last_issue: IssueId, pull: IssueId, drop: IssueDrop, state: State) -> Iterator[Fact]:
    """Yield the facts with which the work that was built on ``pull`` builds on what that needed."""
    removed = REMOVED_WORK.of(state).get(last_issue)
    last_member = removed.member if removed else SHARED_RUN_MEMBERS.of(state).get(last_issue)
    inherited = last_member.needs if last_member else ()
    for issue, member in sorted(SHARED_RUN_MEMBERS.of(state).items()):
        if pull in member.needs:
            needs = tuple(sorted({*member.needs, *inherited} - {pull}))
            yield MemberChanged(issue, replace(member, needs=needs))
    for dependent in _list_pulls_built_on(pull, state):
        yield BasisDropped(dependent, pull)
        yield from (_keep_merge_sequence(dependent, needed, drop) for needed in inherited)


def _decide_reopening(issue: IssueId, state: State) -> Iterator[Fact]:
    """Yield the facts that end the drop of ``issue``. Work that is not out yet stays."""
    drop = DROPS.of(state)[issue]
    # GitHub's times are whole seconds. An earlier reopening may be read after the drop.
    is_later = state.items[issue].updated_at >= drop.at - drop.at % 1000
    if not (is_later and has_state(issue, ItemState.OPEN, state)):
        return
    yield DropChanged(issue, None)
    if removed := REMOVED_WORK.of(state).get(issue):
        yield WorkRemoved(issue, replace(removed, is_released=True))
    if drop.stage is DropStage.OUT:  # Otherwise ecos would ask why its pull request was closed.
        yield MemberLeft(issue)


def list_drop_read_keys(issue: IssueId, state: State) -> Iterable[str]:
    """List the keys of the state that a decision about the drop of ``issue`` reads."""
    items = {issue}
    if (drop := DROPS.of(state).get(issue)) and drop.pull:
        items.add(drop.pull)
    for plan, run in SHARED_RUNS.of(state).items():
        if issue in run.members:
            items |= list_shared_run_items(plan, state)
    return map(make_item_key, sorted(items))


def list_effect_read_keys(effects: DropEffects) -> Iterable[str]:
    """List the keys of the further items that a drop with ``effects`` changes."""
    parts = effects.plan.parts if effects.plan else ()
    return map(make_item_key, (*effects.built_on_it, *(part.issue for part in parts)))


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, DropCalled | RevertCalled):
        yield from list_drop_read_keys(inbound.item, state)
    if isinstance(inbound, DropCalled):
        yield from list_effect_read_keys(inbound.effects)
    # If this closes the issue of a script, its pull request may end too.
    if isinstance(inbound, ItemWritten | CommentWritten) and (pull := find_pull_of_script(inbound.item.id, state)):
        yield make_item_key(pull)


NEEDS = DecisionNeeds(_list_read_keys)
