"""What webhooks mean for claims: signs of life, comments for the holder, assignments, and that an issue was closed."""

from collections.abc import Iterator

from bot.features.claims.facts import (
    ClaimEnded,
    ClaimRenewed,
    End,
    HolderAddressed,
    LapsesCleared,
    MarksObserved,
    has_lapses,
)
from bot.features.claims.inbounds import ClaimDue, WorkCalled
from bot.features.claims.teams.offers import StaffingChanged
from bot.frozen import replace
from bot.github import reader
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.needs import DecisionNeeds, GatherRequest, GatherSources, ask_github
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import Detail
from bot.record.inbound import CommentWritten, Inbound, ItemChange, ItemWritten, Pushed
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.snapshots import Actor, ItemSnapshot, Marks
from bot.state.events import get_item_state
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
from bot.vocabulary import IssueId, IssueRef, ItemKind, ItemState, Relation

LINKED = 50
"""The most issues named by one pull request that are considered."""


@kind("marks-seen")
class MarksSeen(Detail):
    """What GitHub shows, after two webhooks of the same second that differ."""

    marks: Marks


def noticed(inbound: Inbound, situation: Situation) -> Decision:
    facts = tuple(_facts(inbound, situation))
    return Decision(facts) if facts else EMPTY_DECISION


def _facts(inbound: Inbound, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    yield from _looked_up(situation)
    match inbound:
        case CommentWritten():
            yield from _given_up(inbound, state)
            claims = CLAIMS.of(state)
            items = [one for one in _concerned(inbound.item, state) if one in claims]
            if inbound.imported:  # The comment may be older than the last sign of life.
                items = [one for one in items if claims[one].seen < inbound.comment.updated_at]
            if items and inbound.source.sender.id != situation.own_user:
                yield from _alive(items, inbound.source.sender, state)
                new = not (inbound.edited or inbound.imported)
                if new and not any(one.reading.placed for one in situation.heard):
                    yield from _addressed(items, inbound, state)
        case ItemWritten(item=ItemSnapshot(kind=ItemKind.ISSUE)) if inbound.item.id in state.items:
            yield from _issue(inbound, situation)
        case ItemWritten(source, item, imported=False):
            yield from _alive(_concerned(item, state), source.sender, state)
        case Pushed(source):
            yield from _alive(_pushed_for(inbound), source.sender, state)
        case _:
            pass


def _looked_up(situation: Situation) -> Iterator[Fact]:
    """Record "not planned" for a fetched issue, so that a dropped one does not count as done."""
    for seen in situation.observed.items:
        if seen.item is not None and situation.known.items.get(seen.item.id) == seen.item:
            known = get_stored_marks(seen.item.id, situation.known)
            if known.marks.not_planned != seen.not_planned:
                marks = replace(known.marks, not_planned=seen.not_planned)
                yield MarksObserved(seen.item.id, replace(known, marks=marks))


def _given_up(written: CommentWritten, state: State) -> Iterator[Fact]:
    """If a comment's webhook is the first to show an issue as dropped, record that, so it never counts as done."""
    item = written.item.id
    known = get_stored_marks(written.item.id, state)
    closed = get_item_state(state, item) is ItemState.CLOSED and written.item.updated_at >= known.at
    if written.not_planned and closed and not known.marks.not_planned:
        yield MarksObserved(item, replace(known, marks=replace(known.marks, not_planned=True)))


def _concerned(item: ItemSnapshot, state: State) -> list[IssueId]:
    """An issue itself; for a pull request, the issues that it names and whose readers may know of it."""
    if item.kind is ItemKind.ISSUE:
        return [item.id]
    links = (one for one in state.links_of.get(item.id, ()) if one.source == item.id)
    named = dict.fromkeys(one.target for one in links if one.relation is not Relation.DEPENDS_ON)
    return [one for one in named if may_readers_know(state, item.id.repo, one.repo)][:LINKED]


def _pushed_for(pushed: Pushed) -> list[IssueId]:
    home = pushed.source.repository
    return [IssueId(home.id, number) for number in pushed.numbers] if home else []


def _alive(items: list[IssueId], by: Actor, state: State) -> Iterator[Fact]:
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and claim.holder.has_login(by.login):
            yield ClaimRenewed(item)


def _addressed(items: list[IssueId], written: CommentWritten, state: State) -> Iterator[Fact]:
    """Facts for a comment that the holder should see. For an agent, that includes those of the person it acts for."""
    by = written.source.sender
    origin = Origin(written.item.id, written.comment.id)
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and origin.item in (item, claim.pull):
            own = claim.holder.has_login(by.login) and (by.bot or not claim.holder.agent)
            if not own:
                yield HolderAddressed(item, origin, by.login)


def _issue(written: ItemWritten, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    item = written.item.id
    claim = CLAIMS.of(state).get(item)
    known = get_stored_marks(item, state)
    closed = get_item_state(state, item) is not ItemState.OPEN
    person = claim.holder.login if claim and not claim.holder.agent else None
    now = _marked(written, known, person, situation)
    if closed:
        now = replace(now, ours=())  # Whoever stays assigned holds the issue if it is reopened.
    if now != known:
        yield MarksObserved(item, now)
    if (closed or now.manual_assignees) and has_lapses(item, state):
        yield LapsesCleared(item)
    if claim is None:
        return
    if closed or (claim.stage is ClaimStage.DONE and written.change is ItemChange.REOPENED):
        pull = find_closing_pull(item, state) if closed else None
        yield ClaimEnded(item, End.MERGED if pull and not pull.is_open_pull else End.CLOSED)
    elif now.manual_assignees:
        yield ClaimEnded(item, End.ASSIGNED)
    elif person is not None and person not in now.ours:  # somebody unassigned the holder
        yield ClaimEnded(item, End.REMOVED)


def _marked(
    written: ItemWritten, known: StoredMarks, holder: str | None, situation: Situation
) -> StoredMarks:
    """The newest marks. An assignment is ecos's if ecos made it last, or is about to make it for the ``holder``."""
    login = written.assignee
    marks = written.marks
    at = written.item.updated_at
    if marks is None:
        return known
    current = at >= known.at
    seen = situation.observed.details.get(MarksSeen)
    # The webhook of a removal may arrive before that of the addition, and then changes no marks.
    # Its time must be stored all the same, so that the addition is recognised as outdated.
    may_remove = written.change is ItemChange.OTHER and not written.imported
    if current and (marks != known.marks or login or may_remove):
        known = replace(known, marks=seen.marks if seen else marks, at=at)
    by_ecos = written.source.sender.id == situation.own_user
    stands = login in known.marks.assignees
    if login and stands and login in marks.assignees and (current or not by_ecos):
        return known.set_assigned_by_ecos(login, by_ecos)
    if login and current and not stands:
        return known.set_assigned_by_ecos(login, by_ecos and login == holder)
    return known


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    match inbound:
        case CommentWritten() | ItemWritten():
            if inbound.item.kind is ItemKind.PULL_REQUEST:
                yield from map(make_item_key, _concerned(inbound.item, state))
            elif inbound.item.state is not ItemState.OPEN and inbound.item.id in CLAIMS.of(state):
                yield from map(make_item_key, find_closing_items(inbound.item.id, state))
        case Pushed():
            yield from map(make_item_key, _pushed_for(inbound))
        case StaffingChanged(offers):
            yield from (make_item_key(one.item) for one in offers)
        case WorkCalled() | ClaimDue():
            yield from map(make_item_key, find_closing_items(inbound.item, state))
            if isinstance(inbound, WorkCalled) and inbound.pull is not None:
                yield make_item_key(inbound.pull)
        case _:
            pass


async def _ask(asked: GatherRequest, asking: GatherSources) -> tuple[tuple[Detail, ...], tuple[()]]:
    written = asked.inbound
    if not isinstance(written, ItemWritten) or asked.own is None or not written.source.repository:
        return (), ()
    known = get_stored_marks(written.item.id, asked.state)
    if known.at != written.item.updated_at or written.marks in (None, known.marks):
        return (), ()
    ref = IssueRef(written.source.repository.name, written.item.id.number)
    (outcome,) = await ask_github(asking, (reader.item_call(asked.own, ref),), asked.own)
    found = reader.read_item(outcome)
    return ((MarksSeen(found.marks),) if found else ()), ()


NEEDS = DecisionNeeds(_keys, ask=_ask)
