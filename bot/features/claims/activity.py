"""What webhooks mean for claims: signs of life, comments for the holder, assignments, and that an issue was closed."""

from collections.abc import Iterator

from bot.features.claims.facts import (
    ClaimEnded,
    ClaimRenewed,
    End,
    HolderAddressed,
    LapsesCleared,
    MarksObserved,
)
from bot.features.claims.inbounds import ClaimDue, WorkCalled
from bot.frozen import dataclass, replace
from bot.github import reader
from bot.orchestrator.decision import NOTHING, Decision
from bot.orchestrator.needs import Asked, Asking, Needs, ask
from bot.orchestrator.situation import Situation
from bot.record.detail import Detail
from bot.record.inbound import CommentWritten, Inbound, ItemWritten, Pushed
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.snapshots import Actor, ItemSnapshot, Marks
from bot.state.claims import CLAIMS, LAPSES, closers, marked
from bot.state.events import state_of
from bot.state.keys import item_key
from bot.state.model import State
from bot.state.visibility import may_know
from bot.vocabulary import IssueId, IssueRef, ItemKind, ItemState, Relation

LINKED = 50
"""So many of the issues that a pull request names are looked at."""


@kind("marks-seen")
@dataclass(frozen=True, slots=True)
class MarksSeen(Detail):
    """What GitHub shows, after two webhooks of the same second that differ."""

    marks: Marks


def noticed(inbound: Inbound, situation: Situation) -> Decision:
    facts = tuple(_facts(inbound, situation))
    return Decision(facts) if facts else NOTHING


def _facts(inbound: Inbound, situation: Situation) -> Iterator[Fact]:
    state = situation.known
    match inbound:
        case ItemWritten(item=ItemSnapshot(kind=ItemKind.ISSUE)) if inbound.item.id in state.items:
            yield from _issue(inbound, situation)
        case ItemWritten(source, item, imported=False):
            yield from _alive(_concerned(item, state), source.sender, state)
        case CommentWritten(source, item, imported=False) if source.sender.id != situation.me:
            items = _concerned(item, state)
            yield from _alive(items, source.sender, state)
            if not inbound.edited and not any(one.reading.placed for one in situation.heard):
                yield from _addressed(items, inbound, state)
        case Pushed(source):
            yield from _alive(_pushed_for(inbound), source.sender, state)
        case _:
            pass


def _concerned(item: ItemSnapshot, state: State) -> list[IssueId]:
    """An issue itself; for a pull request, the issues that it names and whose readers may know of it."""
    if item.kind is ItemKind.ISSUE:
        return [item.id]
    links = (one for one in state.links_of.get(item.id, ()) if one.source == item.id)
    named = dict.fromkeys(one.target for one in links if one.relation is not Relation.DEPENDS_ON)
    return [one for one in named if may_know(state, item.id.repo, one.repo)][:LINKED]


def _pushed_for(pushed: Pushed) -> list[IssueId]:
    home = pushed.source.repository
    return [IssueId(home.id, number) for number in pushed.numbers] if home else []


def _alive(items: list[IssueId], by: Actor, state: State) -> Iterator[Fact]:
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and claim.holder.has_account(by.login):
            yield ClaimRenewed(item)


def _addressed(items: list[IssueId], written: CommentWritten, state: State) -> Iterator[Fact]:
    """An agent also hears from the person that it acts for."""
    by, origin = written.source.sender, Origin(written.item.id, written.comment.id)
    for item in items:
        claim = CLAIMS.of(state).get(item)
        if claim is not None and origin.item in (item, claim.pull):
            own = claim.holder.has_account(by.login) and (by.bot or not claim.holder.agent)
            if not own:
                yield HolderAddressed(item, origin, by.login)


def _issue(written: ItemWritten, situation: Situation) -> Iterator[Fact]:
    """An assignment is a person's unless ecos made it for a claim, and nobody made it again."""
    state, item, login = situation.known, written.item.id, written.assignee
    claim, seen = CLAIMS.of(state).get(item), situation.observed.details.get(MarksSeen)
    known = now = marked(item, state)
    current = written.item.updated_at >= known.at
    if written.marks is not None and current and (written.marks != known.marks or login):
        now = replace(now, marks=seen.marks if seen else written.marks, at=written.item.updated_at)
    by_hand = written.source.sender.id != situation.me
    holds = claim is not None and not claim.holder.agent and claim.holder.has_account(login or "")
    added = written.marks is not None and login in written.marks.assignees
    gone = current and login not in now.marks.assignees
    if (by_hand and added and login in now.marks.assignees) or (gone and (by_hand or not holds)):
        now = replace(now, ours=tuple(one for one in now.ours if one != login))
    elif current and added and login and login in now.marks.assignees:  # ecos's, perhaps late
        now = replace(now, ours=tuple(sorted({*now.ours, login})))
    if closed := state_of(state, item) is not ItemState.OPEN:
        now = replace(now, ours=())  # who stays assigned has the issue if it is reopened
    if now != known:
        yield MarksObserved(item, now)
    if claim is not None and (closed or now.theirs or (holds and by_hand and gone)):
        yield ClaimEnded(
            item, End.CLOSED if closed else End.ASSIGNED if now.theirs else End.REMOVED
        )
    if (closed or now.theirs) and item in LAPSES.of(state):
        yield LapsesCleared(item)


def _keys(inbound: Inbound, state: State) -> Iterator[str]:
    match inbound:
        case ItemWritten(_, item) | CommentWritten(_, item) if item.kind is ItemKind.PULL_REQUEST:
            yield from map(item_key, _concerned(item, state))
        case Pushed():
            yield from map(item_key, _pushed_for(inbound))
        case WorkCalled() | ClaimDue():
            yield from map(item_key, closers(inbound.item, state))
        case _:
            pass


async def _ask(asked: Asked, asking: Asking) -> tuple[tuple[Detail, ...], tuple[()]]:
    written = asked.inbound
    if not isinstance(written, ItemWritten) or asked.own is None or not written.source.repository:
        return (), ()
    known = marked(written.item.id, asked.state)
    if known.at != written.item.updated_at or written.marks in (None, known.marks):
        return (), ()
    ref = IssueRef(written.source.repository.name, written.item.id.number)
    (outcome,) = await ask(asking, (reader.item_call(asked.own, ref),), asked.own)
    found = reader.read_item(outcome)
    return ((MarksSeen(found.marks),) if found else ()), ()


NEEDS = Needs(_keys, ask=_ask)
