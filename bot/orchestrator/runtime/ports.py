"""The interfaces of a replica to the outside. Production, the simulation and tests each pass in their own."""

from collections.abc import Awaitable, Callable
from typing import Protocol

import structlog

from bot.crews.matching import WordMatcher
from bot.crews.port import Crews
from bot.frozen import dataclass, field
from bot.github.own.lookout import Lookout
from bot.github.port import GitHub
from bot.log.history import Reading
from bot.log.port import Log
from bot.orchestrator.runtime.library import Library
from bot.record.payload import Payload
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import SessionContents
from bot.state.model import State
from bot.vocabulary import Index, Instant


def _warn(text: str) -> None:
    """Gets the logger on each call: one from before ``configure_logs`` would not redact."""
    structlog.get_logger().warning(text)


class SessionReader(Protocol):
    def __call__(
        self, session: SessionId, until: Instant | None = None, /
    ) -> Awaitable[SessionContents]:
        """Read a session; with ``until``, as it was at that time."""


@dataclass(frozen=True, slots=True)
class Ports:
    """``history``: what ``log`` committed, on this replica's disk. ``folded`` gets the states around each entry.

    ``session`` reads a session with its document, and may raise Outage. Without it, only the log has notes.
    ``machine``: the machine's own clock, if ``now`` hides its jumps. It shows that the machine has slept.
    ``as_user``: ``github`` has a user's token. ``attributed`` does to a webhook what ``Attributed`` does to an answer.
    ``pages``: the address of GitHub's web pages. ``lookout``: the one to which ``github`` shows comments.
    ``copied_upto``: the last entry that ``history`` has from a backup or another copy.
    """

    now: Callable[[], Instant]
    history: Reading
    log: Log
    github: GitHub
    crews: Crews = field(default_factory=WordMatcher)
    warn: Callable[[str], None] = _warn
    folded: Callable[[State, State, Payload | None], None] = lambda *_: None
    session: SessionReader | None = None
    library: Library = Library()
    machine: Callable[[], Instant] | None = None
    as_user: bool = False
    attributed: Callable[[bytes], bytes] = lambda payload: payload
    pages: str = "https://github.com"
    lookout: Lookout = field(default_factory=Lookout)
    copied_upto: Index = Index(0)
