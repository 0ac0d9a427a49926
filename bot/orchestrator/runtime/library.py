"""What can be asked of arXiv and Crossref: papers, by id, title or domain."""

from collections.abc import Awaitable, Callable
from enum import StrEnum

from bot.config.research import ResearchSettings
from bot.errors import Outage
from bot.frozen import dataclass
from bot.orchestrator.runtime.papers import Paper

PAGE = 20


class Service(StrEnum):
    CROSSREF = "Crossref"
    ARXIV = "arXiv"


INTERVALS = {Service.CROSSREF: 1.0, Service.ARXIV: 3.0}
"""Seconds between two requests."""


@dataclass(frozen=True, slots=True)
class Query:
    """One request: for an ``id``, for a ``title`` with ``authors``, or for a ``page`` about a ``domain``."""

    service: Service
    id: str = ""
    title: str = ""
    authors: tuple[str, ...] = ()
    domain: str = ""
    page: int = 0


class Away(Outage):
    """A service gave no usable answer. It quotes no query. ``wait``: the seconds that the service asked for."""

    def __init__(self, why: str, wait: float = 0) -> None:
        super().__init__(why)
        self.wait = wait


Ask = Callable[[Query], Awaitable[tuple[Paper, ...]]]
"""Raises Away."""


async def _absent(query: Query) -> tuple[Paper, ...]:
    raise Away("no address is set")


@dataclass(frozen=True, slots=True)
class Library:
    """Both services, as a replica uses them."""

    ask: Ask = _absent
    settings: ResearchSettings = ResearchSettings("", "")
