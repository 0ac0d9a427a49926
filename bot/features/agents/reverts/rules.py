"""Decides that a revert begins, that its issues are filed, and that the work is dropped or restored. Pure."""

from collections.abc import Collection, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.features.agents.reverts.facts import (
    REVERT_PLANS,
    RevertAdvanced,
    RevertConfirmed,
    RevertList,
    RevertMerged,
    RevertMergeSeen,
    RevertPlan,
    RevertPlanChanged,
    RevertReversalSeen,
    RevertReversed,
    RevertStage,
)
from bot.features.agents.reverts.listing import is_being_filed
from bot.features.agents.reverts.opening import OpenRevert
from bot.features.agents.reverts.texts import RevertOpened, WorkReverted
from bot.features.agents.runs.drops.facts import DropChanged
from bot.features.agents.split_drafts.facts import SplitApproved, SplitPart
from bot.features.plans.drafts.handlers import make_draft_id
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.link import Provenance
from bot.record.reverts import REVERT_PROFILE
from bot.record.snapshots import Actor
from bot.state.feature_tables.drops import DropStage, IssueDrop
from bot.state.feature_tables.reverts import REVERT_ISSUES, find_revert_task
from bot.state.feature_tables.shared_runs import TogetherChosen
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.work.revert_states import list_items_read_to_restore, list_restored_issues


def decide_reverts(inbound: Inbound, situation: Situation) -> Decision:
    match inbound:
        case RevertConfirmed():
            return begin_revert(inbound.listed, inbound.by, situation) + Decision((TerminalCommandAnswered(()),))
        case RevertAdvanced():
            return _decide_advance(inbound, situation)
        case RevertMergeSeen():
            return _decide_merge(inbound, situation)
        case RevertReversalSeen():
            return _decide_reversal(inbound, situation)
        case _:
            return EMPTY_DECISION


def begin_revert(listed: RevertList, person: Actor, situation: Situation) -> Decision:
    """Decide to open the plan of ``listed``, unless a request for the same work came first."""
    item = listed.item
    if listed.home is None or is_being_filed(item, listed.list_pulls(), situation.known):
        return EMPTY_DECISION
    draft = make_draft_id(situation.cause, item)
    revert = RevertPlan(person, situation.now, draft, listed.home, listed.parts)
    return Decision((RevertPlanChanged(item, revert),), (OpenRevert(IssueId(listed.home, 0), draft),))


def _decide_advance(news: RevertAdvanced, situation: Situation) -> Decision:
    item = news.item
    revert = REVERT_PLANS.of(situation.known).get(item)
    if revert is None or revert.draft != news.draft or revert.stage is news.stage or not revert.parts:
        return EMPTY_DECISION
    if news.stage is RevertStage.FILING:
        decision = Decision((RevertPlanChanged(item, replace(revert, stage=news.stage)),))
        return decision + _approve_issues(revert, situation.known)
    decision = Decision((RevertPlanChanged(item, replace(revert, stage=news.stage, parts=())),))
    if item not in situation.known.items:
        return decision
    master = revert.master if news.stage is RevertStage.FILED else None
    return decision + decide_reply(item, RevertOpened(master), situation)


def _approve_issues(revert: RevertPlan, state: State) -> Decision:
    """Approve an issue for each repository. They run together, so that no pull request waits for a merge to be made."""
    master = revert.master
    body = state.items[master].body if master and master in state.items else None
    if master is None or body is None:
        return EMPTY_DECISION
    entries = {part.repo: f"N{position}" for position, part in enumerate(revert.parts, start=1)}
    parts = tuple(
        SplitPart(
            key=f"{entries[part.repo]}.1",  # As a batch of its own, it is closed if it needs no change.
            repo=part.repo,
            after=tuple(entries[user] for user in part.users),
            script=REVERT_PROFILE,
            hides_plan=not may_readers_know(state, master.repo, part.repo),
            revert=part.task,
        )
        for part in revert.parts
    )
    by = Provenance(revert.by.id, revert.by.login, Permission.WRITE)
    approved = SplitApproved(item=master, draft=revert.draft, body=body, provenance=by, parts=parts)
    return Decision((approved, TogetherChosen(master, revert.by, True)))


def _decide_merge(news: RevertMergeSeen, situation: Situation) -> Decision:
    row = REVERT_ISSUES.of(situation.known).get(news.item)
    if row is None or row.is_merged:
        return EMPTY_DECISION
    drop = IssueDrop(row.by, situation.now, DropStage.OUT, is_reverted=True)
    reverted = (DropChanged(pull, drop) for pull in _list_pulls_of_revert(news.item, situation.known))
    restored = (DropChanged(pull, None) for pull in _list_restored_pulls(news, situation.known))
    decision = Decision((RevertMerged(news.item), *reverted, *restored))
    for issue in news.undone:
        # GitHub changes no reason of a closed issue, so only a comment can show the drop there.
        notice = WorkReverted(news.item, item=issue)
        decision += Decision((DropChanged(issue, drop),)) + decide_reply(issue, notice, situation)
    return decision + _restore_issues(news.undone, news.item, situation)


def _decide_reversal(news: RevertReversalSeen, situation: Situation) -> Decision:
    row = REVERT_ISSUES.of(situation.known).get(news.item)
    if row is None or not row.is_merged:
        return EMPTY_DECISION
    restored = (DropChanged(pull, None) for pull in _list_pulls_of_revert(news.item, situation.known))
    return Decision((RevertReversed(news.item), *restored)) + _restore_issues([news.item], news.by, situation)


def _restore_issues(undone: Collection[IssueId], by: IssueId, situation: Situation) -> Decision:
    """Decide that the issues which the reverts among ``undone`` have dropped count as done again."""
    decision = EMPTY_DECISION
    for issue in list_restored_issues(undone, situation.known):
        decision += Decision((DropChanged(issue, None),))
        decision += decide_reply(issue, WorkReverted(by, is_back=True), situation)
    return decision


def _list_pulls_of_revert(issue: IssueId, state: State) -> list[IssueId]:
    """List the pull requests that ``issue`` reverts."""
    task = find_revert_task(issue, state)
    return [IssueId(issue.repo, number) for number in task.list_pull_numbers()] if task else []


def _list_restored_pulls(news: RevertMergeSeen, state: State) -> list[IssueId]:
    """List the pull requests whose work is back, since the merge has reverted their revert."""
    task = find_revert_task(news.item, state)
    return [pull for issue in (task.issues if task else ()) for pull in _list_pulls_of_revert(issue, state)]


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    if isinstance(inbound, RevertMergeSeen):
        pulls = (*_list_pulls_of_revert(inbound.item, state), *_list_restored_pulls(inbound, state))
        yield from map(make_item_key, (*pulls, *list_items_read_to_restore(inbound.undone, state)))
    if isinstance(inbound, RevertReversalSeen):
        yield from map(make_item_key, _list_pulls_of_revert(inbound.item, state))
        yield from map(make_item_key, list_items_read_to_restore([inbound.item], state))
    if isinstance(inbound, RevertAdvanced) and (revert := REVERT_PLANS.of(state).get(inbound.item)) and revert.master:
        yield make_item_key(revert.master)


NEEDS = DecisionNeeds(_list_read_keys)
