"""Derives facts about claims from webhooks: signs of life, comments for the holder, assignments and closed issues."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, IssueRef, ItemKind, ItemState, Relation
from bot.features.agents.claims.capacity import list_capacity_keys
from bot.features.agents.claims.facts import (
    ClaimEnded,
    ClaimRenewed,
    End,
    HolderAddressed,
    LapsesCleared,
    MarksObserved,
    has_lapses,
)
from bot.features.agents.claims.inbounds import ClaimDue, WorkCalled, WorkCallVerb
from bot.features.agents.claims.offers import StaffingChanged
from bot.github import reader
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentWritten, CommitsPushed, Inbound, ItemChange, ItemWritten
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.snapshots import Actor, ItemSnapshot, Marks
from bot.state.events import get_item_state
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.claims import (
    CLAIMS,
    ClaimStage,
    StoredMarks,
    find_closing_items,
    find_closing_pull,
    get_stored_marks,
)
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know

MAX_LINKED_ISSUES_PER_PULL = 50
"""The maximum number of issues named by one pull request that are considered."""


@kind("marks-seen")
class MarksSeen(FeatureDetail):
    """An issue's current assignees and labels, fetched from GitHub because two webhooks of the same second differ."""

    marks: Marks


def track_claim_activity(inbound: Inbound, situation: Situation) -> Decision:
    """Record what a webhook means for claims, such as a sign of life, a new assignee or a closed issue."""
    facts = tuple(_list_activity_facts(inbound, situation))
    return Decision(facts) if facts else EMPTY_DECISION


def _list_activity_facts(inbound: Inbound, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    yield from _record_not_planned_from_lookup(situation)
    match inbound:
        case CommentWritten():
            yield from _record_not_planned_from_comment(inbound, state)
            claims = CLAIMS.of(state)
            items = [issue for issue in _list_affected_issues(inbound.item, state) if issue in claims]
            if inbound.imported:  # The comment may be older than the last sign of life.
                items = [issue for issue in items if claims[issue].seen < inbound.comment.updated_at]
            if items and inbound.source.sender.id != situation.own_user:
                yield from _renew_claims_of_actor(items, inbound.source.sender, state)
                is_new = not (inbound.edited or inbound.imported)
                if is_new and not any(text.parsed.placed for text in situation.heard):
                    yield from _notify_holders_of_comment(items, inbound, state)
        case ItemWritten(item=ItemSnapshot(kind=ItemKind.ISSUE)) if inbound.item.id in state.items:
            yield from _list_issue_change_facts(inbound, situation)
        case ItemWritten(source, item, imported=False):
            yield from _renew_claims_of_actor(_list_affected_issues(item, state), source.sender, state)
        case CommitsPushed(source):
            yield from _renew_claims_of_actor(_list_issues_of_push(inbound), source.sender, state)
        case _:
            pass


def _record_not_planned_from_lookup(situation: Situation) -> Iterator[Fact]:
    """Yield the facts that record whether fetched issues were closed as "not planned".

    Without them, a dropped issue would count as done.
    """
    for fetched in situation.observed.items:
        if fetched.item is not None and situation.known.items.get(fetched.item.id) == fetched.item:
            stored = get_stored_marks(fetched.item.id, situation.known)
            if stored.marks.not_planned != fetched.not_planned:
                marks = replace(stored.marks, not_planned=fetched.not_planned)
                yield MarksObserved(fetched.item.id, replace(stored, marks=marks))


def _record_not_planned_from_comment(written: CommentWritten, state: State) -> Iterator[Fact]:
    """Yield a fact if a comment's webhook is the first to show that its issue was closed as "not planned".

    This way the dropped issue never counts as done.
    """
    item = written.item.id
    stored = get_stored_marks(written.item.id, state)
    is_closed = get_item_state(state, item) is ItemState.CLOSED and written.item.updated_at >= stored.at
    if written.not_planned and is_closed and not stored.marks.not_planned:
        yield MarksObserved(item, replace(stored, marks=replace(stored.marks, not_planned=True)))


def _list_affected_issues(item: ItemSnapshot, state: State) -> list[IssueId]:
    """Return the issues for which activity at ``item`` counts.

    For an issue, that is the issue itself. For a pull request, these are the issues that it names and whose
    readers may know of it.
    """
    if item.kind is ItemKind.ISSUE:
        return [item.id]
    links = (link for link in state.links_of.get(item.id, ()) if link.source == item.id)
    named = dict.fromkeys(link.target for link in links if link.relation is not Relation.DEPENDS_ON)
    return [issue for issue in named if may_readers_know(state, item.id.repo, issue.repo)][:MAX_LINKED_ISSUES_PER_PULL]


def _list_issues_of_push(pushed: CommitsPushed) -> list[IssueId]:
    repository = pushed.source.repository
    return [IssueId(repository.id, number) for number in pushed.numbers] if repository else []


def _renew_claims_of_actor(items: list[IssueId], actor: Actor, state: State) -> Iterator[Fact]:
    """Yield a renewal for each claim on ``items`` that is held by the account of ``actor``."""
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and claim.holder.has_login(actor.login):
            yield ClaimRenewed(item)


def _notify_holders_of_comment(items: list[IssueId], written: CommentWritten, state: State) -> Iterator[Fact]:
    """Yield a fact for each holder of ``items`` who should see this comment.

    Holders are not told of their own comments, but an agent is told of those of the person for whom it acts.
    """
    sender = written.source.sender
    origin = Origin(written.item.id, written.comment.id)
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and origin.item in (item, claim.pull):
            is_own_comment = claim.holder.has_login(sender.login) and (sender.bot or not claim.holder.agent)
            if not is_own_comment:
                yield HolderAddressed(item, origin, sender.login)


def _list_issue_change_facts(written: ItemWritten, situation: Situation) -> Iterator[Fact]:
    """Yield the facts for a changed issue: its new marks, and the end of its claim if it was closed or reassigned."""
    state = situation.known
    item = written.item.id
    claim = CLAIMS.of(state).get(item)
    old_marks = get_stored_marks(item, state)
    is_closed = get_item_state(state, item) is not ItemState.OPEN
    holder_login = claim.holder.login if claim and not claim.holder.agent else None
    new_marks = _update_marks(written, old_marks, holder_login, situation)
    if is_closed:
        new_marks = replace(new_marks, ours=())  # Whoever stays assigned holds the issue if it is reopened.
    if new_marks != old_marks:
        yield MarksObserved(item, new_marks)
    if (is_closed or new_marks.manual_assignees) and has_lapses(item, state):
        yield LapsesCleared(item)
    if claim is None:
        return
    if is_closed or (claim.stage is ClaimStage.DONE and written.change is ItemChange.REOPENED):
        pull = find_closing_pull(item, state) if is_closed else None
        yield ClaimEnded(item, End.MERGED if pull and not pull.is_open_pull else End.CLOSED)
    elif new_marks.manual_assignees:
        yield ClaimEnded(item, End.ASSIGNED)
    elif holder_login is not None and holder_login not in new_marks.ours:  # somebody unassigned the holder
        yield ClaimEnded(item, End.REMOVED)


def _update_marks(written: ItemWritten, stored: StoredMarks, holder: str | None, situation: Situation) -> StoredMarks:
    """Return the issue's newest marks (assignees and labels) after this webhook.

    An assignment counts as ecos's own if ecos made it last, or is about to make it for the ``holder``.
    """
    login = written.assignee
    marks = written.marks
    updated_at = written.item.updated_at
    if marks is None:
        return stored
    is_current = updated_at >= stored.at
    fetched = situation.observed.details.get(MarksSeen)
    # The webhook of a removal may arrive before that of the addition, and then changes no marks.
    # Its time must be stored all the same, so that the addition is recognised as outdated.
    may_remove = written.change is ItemChange.OTHER and not written.imported
    if is_current and (marks != stored.marks or login or may_remove):
        stored = replace(stored, marks=fetched.marks if fetched else marks, at=updated_at)
    by_ecos = written.source.sender.id == situation.own_user
    is_assigned = login in stored.marks.assignees
    if login and is_assigned and login in marks.assignees and (is_current or not by_ecos):
        return stored.set_assigned_by_ecos(login, by_ecos)
    if login and is_current and not is_assigned:
        return stored.set_assigned_by_ecos(login, by_ecos and login == holder)
    return stored


def _list_read_keys(inbound: Inbound, state: State) -> Iterator[str]:
    """Yield the state keys that a decision about claims reads, besides that of the inbound's own item."""
    if agent := _find_agent_that_may_claim(inbound, state):
        yield from list_capacity_keys(agent, state)
    match inbound:
        case CommentWritten() | ItemWritten():
            if inbound.item.kind is ItemKind.PULL_REQUEST:
                yield from map(make_item_key, _list_affected_issues(inbound.item, state))
            elif inbound.item.state is not ItemState.OPEN and inbound.item.id in CLAIMS.of(state):
                yield from map(make_item_key, find_closing_items(inbound.item.id, state))
        case CommitsPushed():
            yield from map(make_item_key, _list_issues_of_push(inbound))
        case StaffingChanged(offers):
            yield from (make_item_key(offer.item) for offer in offers)
        case WorkCalled() | ClaimDue():
            yield from map(make_item_key, find_closing_items(inbound.item, state))
            if isinstance(inbound, WorkCalled) and inbound.pull is not None:
                yield make_item_key(inbound.pull)
        case _:
            pass


def _find_agent_that_may_claim(inbound: Inbound, state: State) -> str | None:
    """Return the name of the agent for which ``inbound`` may make a claim, by a call or by a command in a text."""
    match inbound:
        case WorkCalled(verb=WorkCallVerb.CLAIM):
            return inbound.by.agent
        case CommentWritten(source) | ItemWritten(source):
            agent = find_agent_by_bot_login(source.sender.login, state)
            return agent.name if agent else None
        case _:
            return None


async def _fetch_marks_on_conflict(
    request: GatherRequest, fetcher: GatherSources
) -> tuple[tuple[FeatureDetail, ...], tuple[()]]:
    """Fetch the issue's current marks if the webhook differs from stored marks of the same second."""
    written = request.inbound
    if not isinstance(written, ItemWritten) or request.own is None or not written.source.repository:
        return (), ()
    stored = get_stored_marks(written.item.id, request.state)
    if stored.at != written.item.updated_at or written.marks in (None, stored.marks):
        return (), ()
    ref = IssueRef(written.source.repository.name, written.item.id.number)
    (outcome,) = await ask_github(fetcher, (reader.build_item_call(request.own, ref),), request.own)
    fetched = reader.read_item(outcome)
    return ((MarksSeen(fetched.marks),) if fetched else ()), ()


NEEDS = DecisionNeeds(_list_read_keys, ask=_fetch_marks_on_conflict)
