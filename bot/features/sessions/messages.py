"""What ecos answers about sessions. No message contains a note: they are read when the reply is written."""

from enum import StrEnum
from typing import ClassVar

from bot.record.kind import kind
from bot.record.message import Message
from bot.record.session import SessionId
from bot.vocabulary import Instant, IssueId


class Reason(StrEnum):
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
    reason: Reason


class News(StrEnum):
    OPENED = "opened"
    EXISTS = "exists"
    NOTED = "noted"
    CLOSED = "closed"


@kind("session-told")
class SessionReply(Message):
    item: IssueId
    session: SessionId
    news: News


@kind("session-ending")
class SessionEnding(Message):
    waits: ClassVar[bool] = True

    item: IssueId
    session: SessionId
    ends: Instant


@kind("session-shown")
class SessionShown(Message):
    """``until``: show the session as it was at that time."""

    item: IssueId
    session: SessionId
    until: Instant | None = None


@kind("sessions-listed")
class SessionsListed(Message):
    """Without ``item``: all that the readers may see."""

    item: IssueId | None = None
