"""The messages with which ecos answers about sessions.

No message contains a note, since the notes are read when the reply is written.
"""

from enum import StrEnum
from typing import ClassVar

from bot.basics.vocabulary import Instant, IssueId
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.session import SessionId


class SessionRefusalReason(StrEnum):
    NO_ITEM = "no-item"
    NO_SESSION = "no-session"
    CLOSED = "closed"
    ID_TAKEN = "id-taken"
    EDITOR_TAKEN = "editor-taken"
    EMPTY = "empty"
    TOO_LONG = "too-long"
    BAD_TIME = "bad-time"
    BAD_REPLICAS = "bad-replicas"
    BAD_STRATEGY = "bad-strategy"
    NOTES_FULL = "notes-full"
    SESSIONS_FULL = "sessions-full"
    PARTICIPANTS_FULL = "participants-full"
    EDITORS_FULL = "editors-full"


@kind("session-refused")
class SessionRefused(Message):
    failed: ClassVar[bool] = True

    item: IssueId
    reason: SessionRefusalReason


class SessionReplyKind(StrEnum):
    """What a reply reports about a session."""

    OPENED = "opened"
    EXISTS = "exists"
    NOTED = "noted"
    CLOSED = "closed"


@kind("session-told")
class SessionReply(Message):
    item: IssueId
    session: SessionId
    news: SessionReplyKind


@kind("session-ending")
class SessionEnding(Message):
    """The notice that a session will close at the time ``ends``."""

    waits: ClassVar[bool] = True

    item: IssueId
    session: SessionId
    ends: Instant


@kind("session-shown")
class SessionShown(Message):
    """The reply that shows the contents of a session."""

    item: IssueId
    session: SessionId
    until: Instant | None = None
    """If set, the session is shown as it was at this time."""

    @property
    def session_to_read(self) -> tuple[SessionId, Instant | None]:
        return self.session, self.until


@kind("sessions-listed")
class SessionsListed(Message):
    """The reply that lists the sessions of ``item``, or without an item all sessions that the readers may see."""

    item: IssueId | None = None
