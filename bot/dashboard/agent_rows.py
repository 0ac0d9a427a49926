"""Defines the data of the pages of agents and sessions. The names of the fields are the keys of their JSON."""

from typing import TypedDict

from bot.dashboard.paging import PagedRows
from bot.features.agents.sessions.tools.view import FormattedNote
from bot.features.oversight.review.data import NamedItem
from bot.record.session import SessionId


class WorkerRow(TypedDict):
    name: str
    claims: int
    offers: int
    assigned: int
    """The open issues and pull requests that are assigned to it on GitHub, and that it has not claimed."""


class ClaimRow(TypedDict):
    item: NamedItem
    holder: str
    status: str
    """The stage of the claim."""
    work_status: str
    pull_request: NamedItem | None
    last_seen: str | None
    until: str | None


class OfferRow(TypedDict):
    item: NamedItem
    worker: str
    until: str | None


class SessionRow(TypedDict):
    session: SessionId
    item: NamedItem
    status: str
    sync_strategy: str
    participants: list[str]
    opened: str | None
    ends: str | None


class AgentsPage(TypedDict):
    workers: PagedRows[WorkerRow]
    claims: PagedRows[ClaimRow]
    offers: PagedRows[OfferRow]
    sessions: PagedRows[SessionRow]


class NoteRow(FormattedNote):
    kind: str


class SessionPage(SessionRow):
    decisions: PagedRows[NoteRow]
    findings: PagedRows[NoteRow]
    notes: PagedRows[NoteRow]
    tasks: PagedRows[NoteRow]
    present: list[str]
    complete: bool
    pad: str
    pad_length: int
    """The characters of the whole pad, of which ``pad`` may be only the beginning."""
