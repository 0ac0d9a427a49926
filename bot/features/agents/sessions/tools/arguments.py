"""The arguments and results of the tools for sessions."""

from typing import Annotated, Literal, TypedDict

from msgspec import Meta

from bot.api.arguments import Arguments, Item, JsonObject

SessionReference = Annotated[str, Meta(max_length=300, description="its id, or its issue")]
Timestamp = Annotated[str, Meta(max_length=40, description="2025-11-05T20:00:00Z")]
Size = Annotated[int, Meta(ge=2_000, le=10_000_000, description="characters")]
DEFAULT_REPORT_SIZE = 16_000
"""The default limit for the size of a session's report, in characters."""


class SessionCreate(Arguments, frozen=True):
    """Start shared notes and tasks for a goal's issue, or join its open session."""

    item: Item
    sync_strategy: Literal["eventual-consistency", "strong"] | None = None
    replicas: Annotated[int, Meta(ge=1, le=100)] = 1


class SessionJoin(Arguments, frozen=True):
    """Join a session, and read it."""

    session: SessionReference
    size: Size = DEFAULT_REPORT_SIZE


class SessionNote(Arguments, frozen=True):
    """Write in a session. With todo, doing or done, the text names a task."""

    session: SessionReference
    text: str
    kind: Literal["note", "finding", "decision", "todo", "doing", "done"] = "note"


class SessionShow(Arguments, frozen=True):
    """Read a session, as it is or as it was."""

    session: SessionReference
    timestamp: Timestamp | None = None
    size: Size = DEFAULT_REPORT_SIZE


class SessionList(Arguments, frozen=True):
    """List sessions."""

    item: Item | None = None


class SessionRestore(Arguments, frozen=True):
    """Copy a session as it was into a new one."""

    session: SessionReference
    timestamp: Timestamp


class SessionErase(Arguments, frozen=True):
    """Erase a note of yours for good."""

    session: SessionReference
    note: Annotated[str, Meta(max_length=20, description="its id")]


class SessionClose(Arguments, frozen=True):
    """Close a session for everybody. Its findings are proposed for the issue."""

    session: SessionReference


class SessionHead(TypedDict, total=False):
    """The fields that identify a session and give its status and lifetime."""

    session: str
    item: str
    status: str
    sync_strategy: str
    opened: str
    ends: str


class SessionOutcome(SessionHead, total=False):
    ok: bool
    message: str
    warnings: list[str]


class SessionNoted(SessionOutcome, total=False):
    id: str


class SessionEntry(TypedDict, total=False):
    """One note or task in the report of a session."""

    id: str
    by: str
    origin: str
    at: str
    text: str
    status: str
    """The status of a task. Other notes have none."""
    cut: bool
    """Whether the text was shortened."""


class SessionReport(SessionOutcome, total=False):
    """The result of a tool that returns the contents of a session."""

    as_of: str
    """The time at which the session is shown, if the report is of its past."""
    since: str
    """A sentence on what has happened since, if the report is of the session's past or of a restored copy."""
    sync: JsonObject
    path: str
    """The URL path at which Yjs editors connect."""
    participants: list[JsonObject]
    tasks: list[SessionEntry]
    decisions: list[SessionEntry]
    findings: list[SessionEntry]
    notes: list[SessionEntry]
    pad: str
    pad_origin: str
    counts: dict[str, int]
    left_out: dict[str, int]
    cut: bool


class SessionRow(SessionHead, total=False):
    participants: list[str]


class SessionRows(TypedDict):
    ok: bool
    message: str
    sessions: list[SessionRow]
