"""One request to arXiv or Crossref, with the packages ``arxiv`` and ``habanero``. It blocks, and is not repeated.

https://info.arxiv.org/help/api/user-manual.html, https://github.com/CrossRef/rest-api-doc
"""

import html
import re
import time
from collections.abc import Iterator
from email.utils import mktime_tz, parsedate_tz
from typing import Any
from urllib.parse import quote

import arxiv
import httpx
from habanero import Crossref

from bot.config.research import ResearchSettings
from bot.orchestrator.runtime.library import (
    RESULTS_PER_PAGE,
    IdRefused,
    Paper,
    PaperQuery,
    PaperService,
    ServiceUnavailable,
    extract_keywords,
    split_normalized_words,
)
from bot.system.network.clients import create_blocking_client
from bot.system.network.libraries import explain_library_failure
from bot.text.address import visible
from bot.text.plain import shortened

_DATES = ("issued", "published-print", "published-online")
_FIELDS = ["DOI", "title", "subtitle", "author", *_DATES]
_FACE = re.compile(r"</?(?:i|b|u|em|strong|sub|sup|scp|tt|mml:\w+)\b[^<>]*>")
"""Markup that Crossref allows in titles."""


def fetch(query: PaperQuery, settings: ResearchSettings) -> tuple[Paper, ...]:
    """Raises ServiceUnavailable or IdRefused."""
    try:
        query_service = _arxiv if query.service is PaperService.ARXIV else _crossref
        return tuple(query_service(query, settings))
    except IdRefused:
        raise
    except Exception as error:  # noqa: BLE001 the clients raise errors of many types for odd answers
        response = _response(error)
        if response is None:
            address = settings.arxiv if query.service is PaperService.ARXIV else settings.crossref
            raise ServiceUnavailable(
                explain_library_failure(error, address)
                or f"no usable answer ({type(error.__cause__ or error).__name__})"
            ) from None
        if response.status_code == 404 and query.id and "Resource not found" in response.text:
            return ()
        wait = _seconds(response.headers.get("retry-after", ""))
        raise ServiceUnavailable(f"HTTP {response.status_code}", wait) from None


def _response(error: BaseException | None) -> Any:
    """The HTTP response behind an error: habanero's own errors have no headers."""
    while error is not None and getattr(error, "response", None) is None:
        error = error.__context__
    return getattr(error, "response", None)


def _seconds(retry_after: str) -> float:
    if retry_after.isdecimal():
        return float(retry_after)
    date = parsedate_tz(retry_after)
    return mktime_tz(date) - time.time() if date and date[0] < 10_000 else 0


class _Session:
    """The client's own session has no timeout, and takes an error, a cut feed or a web page for an empty result."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout

    def get(self, url: str, headers: dict[str, str]) -> httpx.Response:
        with create_blocking_client(url, timeout=self._timeout, follow_redirects=True) as client:
            response = client.get(url, headers=headers)
        feed = response.content.rstrip()
        if re.search(rb"<id>[^<]*/api/errors#incorrect_id", feed):
            raise IdRefused
        response.raise_for_status()
        if not feed.endswith(b"</feed>") or re.search(rb"<id>[^<]*/api/errors", feed):
            raise ValueError("no feed of papers")
        return response


def _arxiv(query: PaperQuery, settings: ResearchSettings) -> Iterator[Paper]:
    """Only letters and digits of people's words are sent, so none of them is an operator."""
    terms = " OR ".join(f"ti:{word}" for word in extract_keywords(query.title))
    if query.domain:
        terms = f'all:"{" ".join(split_normalized_words(query.domain))}"'
    elif terms:
        names = split_normalized_words(query.authors[0]) if query.authors else []
        near = f"(au:{names[-1]} AND ({terms}))" if names else f"({terms})"
        terms = f'ti:"{" ".join(split_normalized_words(query.title))}" OR {near}'
    elif not query.id:
        return
    ids = query.id.split(",") if query.id else []
    start = query.page * RESULTS_PER_PAGE
    size = max(RESULTS_PER_PAGE, len(ids))
    client = arxiv.Client(size, num_retries=0)
    client.query_url_format = settings.arxiv + "?{}"
    search = arxiv.Search(terms, ids, start + size)
    client._session = _Session(settings.timeout)  # noqa: SLF001 see _ArxivSession
    for one in client.results(search, start):
        later = re.findall(r"\b(?:19|20)[0-9]{2}\b", f"{one.journal_ref} {one.comment}")
        yield Paper(
            re.sub(r"v[0-9]+$|\.[A-Za-z-]+(?=/)", "", one.get_short_id()),
            _line(one.title, 300),
            tuple(_line(author.name, 60) for author in one.authors[:50]),
            (one.published.year, one.updated.year, *map(int, later)),
        )


def _crossref(query: PaperQuery, settings: ResearchSettings) -> Iterator[Paper]:
    client: Any = Crossref(settings.crossref, mailto=settings.mailto or None, ua_string="ecos")
    client.timeout = settings.timeout
    if query.agency:
        (agency,) = client.registration_agency(quote(query.id))
        yield Paper(query.id, "", agency=_line(agency, 60))
        return
    if query.id:
        works = [client.works(ids=quote(query.id))["message"]]
    else:
        terms = " ".join(
            split_normalized_words(" ".join((query.domain, query.title, *query.authors)))
        )
        works = client.works(
            query_bibliographic=terms,
            limit=RESULTS_PER_PAGE,
            offset=query.page * RESULTS_PER_PAGE,
            select=_FIELDS,
        )["message"]["items"]
    for work in works[:RESULTS_PER_PAGE]:
        title = ": ".join(part[0] for name in ("title", "subtitle") if (part := work.get(name)))
        names = (
            one.get("name") or f"{one.get('given', '')} {one.get('family', '')}"
            for one in work.get("author", ())[:50]
        )
        dates = (date for name in _DATES for date in work.get(name, {}).get("date-parts", ()))
        yield Paper(
            work["DOI"].lower(),
            _line(_FACE.sub("", html.unescape(title)), 300),
            tuple(_line(name, 60) for name in names),
            tuple(int(date[0]) for date in dates if date and date[0]),
        )


def _line(text: str, limit: int) -> str:
    return shortened(visible(" ".join(text.split())).encode(errors="replace").decode(), limit)
