"""The facts about sessions, and how they change the state."""

from collections.abc import Callable
from itertools import takewhile
from typing import TypeVar

from bot.frozen import replace
from bot.record.kind import Fact, kind
from bot.record.session import Erasure, NoteKind, SessionId, Strategy
from bot.record.text import Span
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.sessions import (
    SESSIONS,
    LoggedNote,
    Participant,
    RestoreSource,
    Session,
)
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("session-opened")
class SessionOpened(Fact):
    item: IssueId
    session: SessionId
    by: Holder
    strategy: Strategy
    replicas: int
    source: RestoreSource | None = None


@kind("session-joined")
class SessionJoined(Fact):
    """``by`` joins the session. ``editors`` are added to its Yjs client ids."""

    item: IssueId
    session: SessionId
    by: Holder
    editors: tuple[int, ...] = ()


@kind("session-noted")
class SessionNoted(Fact):
    item: IssueId
    session: SessionId
    by: Holder
    note_kind: NoteKind
    words: Span


@kind("session-erased")
class SessionErased(Fact):
    item: IssueId
    session: SessionId
    erasures: tuple[Erasure, ...]


@kind("session-warned")
class SessionWarned(Fact):
    item: IssueId
    session: SessionId


@kind("session-closed")
class SessionClosed(Fact):
    """``by`` is ``None`` if the session expired."""

    item: IssueId
    session: SessionId
    by: Holder | None = None


@kind("session-deleted")
class SessionDeleted(Fact):
    item: IssueId
    session: SessionId


Changing = TypeVar(
    "SessionUpdateFact",
    bound=SessionJoined | SessionNoted | SessionErased | SessionWarned | SessionClosed,
)


def _open(branch: State, fact: SessionOpened, index: Index, now: Instant) -> None:
    """A decision sees only the sessions of its own items, so another item may have the id."""
    sessions = SESSIONS.of(branch)
    source = fact.source
    if fact.session in sessions:
        return
    new = Session(fact.item, fact.strategy, fact.replicas, index, now, source=source)
    if source and (old := sessions.get(source.session)):
        logged = tuple(takewhile(lambda one: one.at <= source.at, old.logged))
        new = replace(new, participants=old.participants, logged=logged, erasures=old.erasures)
    SESSIONS.put(branch, fact.session, new, index)


def _joined(old: Session, fact: SessionJoined, now: Instant) -> Session:
    name = str(fact.by)
    everybody = {one.name: one for one in old.participants}
    known = everybody.get(name, Participant(name, now))
    everybody[name] = replace(known, editors=known.editors + fact.editors)
    return replace(old, participants=tuple(everybody.values()))


def _noted(old: Session, fact: SessionNoted, now: Instant) -> Session:
    return replace(
        old, logged=(*old.logged, LoggedNote(str(fact.by), now, fact.note_kind, fact.words))
    )


def _changing(
    sort: type[Changing], change: Callable[[Session, Changing, Instant], Session]
) -> Fold[Changing]:
    def fold(branch: State, fact: Changing, index: Index, now: Instant) -> None:
        old = SESSIONS.of(branch).get(fact.session)
        if old is not None and old.item == fact.item:
            SESSIONS.put(branch, fact.session, change(old, fact, now), index)

    return Fold(sort, fold)


FOLDS = (
    Fold(SessionOpened, _open),
    _changing(SessionJoined, _joined),
    _changing(SessionNoted, _noted),
    _changing(
        SessionErased, lambda old, fact, now: replace(old, erasures=old.erasures + fact.erasures)
    ),
    _changing(SessionWarned, lambda old, fact, now: replace(old, warned=True)),
    _changing(SessionClosed, lambda old, fact, now: replace(old, closed=now, closer=fact.by)),
    Fold(
        SessionDeleted, lambda branch, fact, index, now: SESSIONS.drop(branch, fact.session, index)
    ),
)
