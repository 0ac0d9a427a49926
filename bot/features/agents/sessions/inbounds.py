"""The inbounds about sessions other than comments: calls of agents and of the terminal, timers, and copied notes."""

from enum import StrEnum

from bot.basics.vocabulary import IssueId, TextId
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.session import NoteConsistencyStrategy, NoteKind, SessionId, YjsRangeErasure
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.sessions import RestoreSource


class SessionVerb(StrEnum):
    OPEN = "open"
    JOIN = "join"
    NOTE = "note"
    ERASE = "erase"
    CLOSE = "close"


@kind("session-called")
class SessionCalled(FeatureInbound):
    """A request to open, join, write in, erase from or close a session, by somebody who may work on ``item``.

    Each field after ``by`` belongs to one verb, in the order of the verbs.
    """

    item: IssueId
    verb: SessionVerb
    session: SessionId
    """The id of the session. For the verb ``OPEN``, it is the id of the new one."""
    by: ClaimHolder
    strategy: NoteConsistencyStrategy = NoteConsistencyStrategy.EVENTUAL
    replicas: int = 1
    source: RestoreSource | None = None
    """The session to copy when opening. Without a source, an open session of ``item`` is joined instead, if
    there is one.
    """
    editors: tuple[int, ...] = ()
    """The Yjs client ids that become the caller's when joining, unless they are somebody else's."""
    note_kind: NoteKind = NoteKind.NOTE
    words: Span | None = None
    erasures: tuple[YjsRangeErasure, ...] = ()

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} called session {self.verb} for {log.format_item(self.item)}"


@kind("session-notes-copied")
class SessionNotesCopied(FeatureInbound):
    """The inbound that brings copies of logged notes of ``item``'s sessions, since a transfer erases their texts."""

    item: IssueId
    copies: tuple[tuple[Span, TextId], ...]
    """The words of each note, paired with the id of their copy."""

    def describe(self, log: LogFormatter) -> str:
        return f"session notes of {log.format_item(self.item)} were copied after a transfer"


@kind("session-due")
class SessionDue(FeatureInbound):
    """The inbound that says that it is time to announce the session's end, to close it, or to delete it."""

    item: IssueId
    session: SessionId

    def describe(self, log: LogFormatter) -> str:
        return f"session {self.session} has reached an age limit"
