"""Defines a replica's interfaces to the outside. Production, the simulation and tests each pass in their own."""

from collections.abc import Awaitable, Callable
from typing import Protocol

import structlog
from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant
from bot.crews.matching import WordMatcher
from bot.crews.port import Crews
from bot.github.own.rival_detector import RivalDetector
from bot.github.pacer import Pacer
from bot.github.port import GitHub
from bot.log.history import HistoryReader
from bot.log.port import Log
from bot.orchestrator.jobs.board import JobBoard
from bot.orchestrator.runtime.paper_library import PaperLibrary
from bot.record.payload import Payload
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import SessionContents
from bot.state.model import State


def _log_warning(text: str) -> None:
    """Log ``text`` as a warning.

    The logger is fetched on each call, since one from before the logs were configured would not redact.
    """
    structlog.get_logger().warning(text)


class SessionReader(Protocol):
    def __call__(self, session: SessionId, until: Instant | None = None, /) -> Awaitable[SessionContents]:
        """Read a session; with ``until``, as it was at that time."""


class Ports(Record):
    """Everything outside of itself that a replica uses: the clock, the log, GitHub, the crews and other services."""

    now: Callable[[], Instant]
    history: HistoryReader
    """The entries that ``log`` has committed, on this replica's disk."""
    log: Log
    github: GitHub
    crews: Crews = field(default_factory=WordMatcher)
    warn: Callable[[str], None] = _log_warning
    folded: Callable[[State, State, Payload | None], None] = lambda *_: None
    """Called for each entry with the state before it, the state after it, and its payload."""
    session: SessionReader | None = None
    """Reads a session with its document, and may raise Outage. Without it, only the log has notes."""
    library: PaperLibrary = PaperLibrary()
    machine: Callable[[], Instant] | None = None
    """The machine's own clock, if ``now`` hides its jumps. It shows that the machine has slept."""
    on_sleep: Callable[[Instant, Instant], None] = lambda *_: None
    """Called with the times before and after a jump of ``now`` that counts as an absence."""
    as_user: bool = False
    """Whether ``github`` has a user's token."""
    attributed: Callable[[bytes], bytes] = lambda payload: payload
    """Rewrites the payload of a webhook in the way in which ``AttributingGitHub`` rewrites an answer of GitHub."""
    pages: str = "https://github.com"
    """The base URL of GitHub's web pages."""
    lookout: RivalDetector = field(default_factory=RivalDetector)
    """The lookout to which ``github`` shows the comments that it reads."""
    copied_upto: Index = Index(0)
    """The last entry that ``history`` has from a backup or another copy."""
    may_have_model: bool = False
    """Whether ``crews`` has a language model, or leaves its jobs to workers, which have their own settings."""
    planning_profile: str = ""
    """The profile whose agent plans the splits that name none."""
    drafting_profile: str = ""
    """The profile whose agent writes the drafts that name none, if there is no model with CrewAI."""
    pacer: Pacer = field(default_factory=Pacer)
    """The count of the calls to GitHub, for operations that cause hundreds of them."""
    job_board: JobBoard = field(default_factory=JobBoard)
