"""The inbounds besides comments: calls of agents and of the terminal, and timers of sessions."""

from enum import StrEnum

from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.session import Erasure, NoteKind, SessionId, Strategy
from bot.record.text import Span
from bot.state.feature_tables.claims import Holder
from bot.state.feature_tables.sessions import RestoreSource
from bot.vocabulary import IssueId


class SessionVerb(StrEnum):
    OPEN = "open"
    JOIN = "join"
    NOTE = "note"
    ERASE = "erase"
    CLOSE = "close"


@kind("session-called")
class SessionCalled(FeatureInbound):
    """A call by somebody who may work on ``item``. The fields after ``by`` belong to the verbs, in their order.

    To open: ``session`` is the new one's id. Without a ``source``, an open session of ``item`` is joined instead.
    To join: ``editors`` become the caller's, unless they are somebody else's.
    """

    item: IssueId
    verb: SessionVerb
    session: SessionId
    by: Holder
    strategy: Strategy = Strategy.EVENTUAL
    replicas: int = 1
    source: RestoreSource | None = None
    editors: tuple[int, ...] = ()
    note_kind: NoteKind = NoteKind.NOTE
    words: Span | None = None
    erasures: tuple[Erasure, ...] = ()


@kind("session-due")
class SessionDue(FeatureInbound):
    """It is time to announce the session's end, to close it, or to delete it."""

    item: IssueId
    session: SessionId
