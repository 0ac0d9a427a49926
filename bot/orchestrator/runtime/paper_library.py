"""Defines research papers, and the port that looks them up in arXiv and Crossref by id, title or domain."""

import re
from collections.abc import Awaitable, Callable
from enum import StrEnum
from urllib.parse import quote

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.config.research import ResearchSettings
from bot.text.relations import strip_accents

ARXIV_ID = re.compile(r"[0-9]{2}(?:0[1-9]|1[0-2])\.[0-9]{4,5}|[a-z-]{2,10}/[0-9]{7}")
DOI = re.compile(r"(?!\S*/\.\.?(?:/|$))10\.[0-9]{4,9}/[\w.;:()<>/+-]{1,150}", re.ASCII)
"""Matches a DOI that has no dot segments, which would lead to another path in a URL."""

_ASCII_REPLACEMENTS = str.maketrans({"ł": "l", "ø": "o", "đ": "d", "ı": "i", "æ": "ae", "œ": "oe"})
_STOP_WORDS = re.compile("an?|the|of|in|on|for|to|and|or|not|andnot|with|by|via|l[ae]?|les|d[eu]?|des|et")


class Paper(Record):
    """A research paper, as arXiv or Crossref describes it."""

    id: str
    """A DOI in lower case, or an arXiv id."""
    title: str
    authors: tuple[str, ...] = ()
    years: tuple[int, ...] = ()
    """The year of each edition that is known, the main one first."""
    agency: str = ""
    """The agency that registered the DOI, if nothing else is known of the paper."""

    @property
    def url(self) -> str | None:
        """The URL of the paper at arxiv.org or doi.org, or None if its id is not valid."""
        if ARXIV_ID.fullmatch(self.id):
            return f"https://arxiv.org/abs/{self.id}"
        return f"https://doi.org/{quote(self.id)}" if DOI.fullmatch(self.id) else None


def split_normalized_words(text: str) -> list[str]:
    """Split ``text`` into words in lower case, without accents and punctuation."""
    return re.findall(r"[^\W_]+", strip_accents(text).casefold().translate(_ASCII_REPLACEMENTS))


def extract_keywords(text: str) -> list[str]:
    """Return the normalized words of ``text``, without English and French stop words."""
    return [word for word in split_normalized_words(text) if not _STOP_WORDS.fullmatch(word)]


RESULTS_PER_PAGE = 20


class PaperService(StrEnum):
    CROSSREF = "Crossref"
    ARXIV = "arXiv"


REQUEST_INTERVAL_SECONDS = {PaperService.CROSSREF: 1.0, PaperService.ARXIV: 3.0}
"""The seconds to wait between two requests to each service."""


class PaperQuery(Record):
    """One request to a paper service: for an ``id``, for a ``title`` with ``authors``, or for a ``page``
    about a ``domain``.
    """

    service: PaperService
    id: str = ""
    """The id of the paper. arXiv takes several ids, separated by commas."""
    title: str = ""
    authors: tuple[str, ...] = ()
    domain: str = ""
    page: int = 0
    agency: bool = False
    """Whether the request asks only who registered the DOI."""


class ServiceUnavailable(Outage):
    """Raised when a paper service gives no usable answer. The message quotes no query."""

    def __init__(self, reason: str, wait: float = 0) -> None:
        super().__init__(reason)
        self.wait = wait
        """The number of seconds that the service asked ecos to wait."""


class IdRefused(Exception):
    """Raised when arXiv says that one of the ids is malformed, and so answers for none of them."""


PaperLookup = Callable[[PaperQuery], Awaitable[tuple[Paper, ...]]]
"""A function that sends a query and returns the papers found. It raises ServiceUnavailable or IdRefused."""


async def _raise_not_configured(query: PaperQuery) -> tuple[Paper, ...]:
    raise ServiceUnavailable("no address is set")


class PaperLibrary(Record):
    """A replica's access to arXiv and Crossref: the function that queries them, and its settings."""

    ask: PaperLookup = _raise_not_configured
    settings: ResearchSettings = ResearchSettings("", "")
