"""Papers, and the port that looks them up in arXiv and Crossref by id, title or domain."""

import re
from collections.abc import Awaitable, Callable
from enum import StrEnum
from urllib.parse import quote

from bot.config.research import ResearchSettings
from bot.errors import Outage
from bot.frozen import dataclass
from bot.text.relations import unaccented

ARXIV_ID = re.compile(r"[0-9]{2}(?:0[1-9]|1[0-2])\.[0-9]{4,5}|[a-z-]{2,10}/[0-9]{7}")
DOI = re.compile(r"(?!\S*/\.\.?(?:/|$))10\.[0-9]{4,9}/[\w.;:()<>/+-]{1,150}", re.ASCII)
"""Without dot segments, which would lead to another path."""

_LETTERS = str.maketrans({"ł": "l", "ø": "o", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe"})
_FILLER = re.compile(
    "an?|the|of|in|on|for|to|and|or|not|andnot|with|by|via|l[ae]?|les|d[eu]?|des|et"
)


@dataclass(frozen=True, slots=True)
class Paper:
    """``id``: a DOI in lower case or an arXiv id. ``years``: of each edition that is known, the main one first.

    ``agency``: who registered the DOI, if nothing else is known of it.
    """

    id: str
    title: str
    authors: tuple[str, ...] = ()
    years: tuple[int, ...] = ()
    agency: str = ""

    @property
    def link(self) -> str | None:
        """``None`` if the id is not valid."""
        if ARXIV_ID.fullmatch(self.id):
            return f"https://arxiv.org/abs/{self.id}"
        return f"https://doi.org/{quote(self.id)}" if DOI.fullmatch(self.id) else None


def words(text: str) -> list[str]:
    """In lower case, without accents and punctuation."""
    return re.findall(r"[^\W_]+", unaccented(text).casefold().translate(_LETTERS))


def keywords(text: str) -> list[str]:
    return [word for word in words(text) if not _FILLER.fullmatch(word)]


PAGE = 20


class Service(StrEnum):
    CROSSREF = "Crossref"
    ARXIV = "arXiv"


INTERVALS = {Service.CROSSREF: 1.0, Service.ARXIV: 3.0}
"""Seconds between two requests."""


@dataclass(frozen=True, slots=True)
class Query:
    """One request: for an ``id``, for a ``title`` with ``authors``, or for a ``page`` about a ``domain``.

    arXiv takes several ids, separated by commas. ``agency``: it asks only who registered the DOI.
    """

    service: Service
    id: str = ""
    title: str = ""
    authors: tuple[str, ...] = ()
    domain: str = ""
    page: int = 0
    agency: bool = False


class ServiceUnavailable(Outage):
    """A service gave no usable answer. It quotes no query. ``wait``: the seconds that the service asked for."""

    def __init__(self, why: str, wait: float = 0) -> None:
        super().__init__(why)
        self.wait = wait


class IdRefused(Exception):
    """arXiv says that one of the ids is malformed, and so answers for none of them."""


Ask = Callable[[Query], Awaitable[tuple[Paper, ...]]]
"""Raises ServiceUnavailable or IdRefused."""


async def _absent(query: Query) -> tuple[Paper, ...]:
    raise ServiceUnavailable("no address is set")


@dataclass(frozen=True, slots=True)
class Library:
    """Both services, as a replica uses them."""

    ask: Ask = _absent
    settings: ResearchSettings = ResearchSettings("", "")
