"""Makes one request to arXiv, or to Crossref with the package ``habanero``. It blocks, and is not retried.

https://info.arxiv.org/help/api/user-manual.html, https://github.com/CrossRef/rest-api-doc
"""

import html
import re
import time
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote, urlencode
from xml.etree import ElementTree as ET

from habanero import Crossref

from bot.config.research import ResearchSettings
from bot.orchestrator.runtime.paper_library import (
    RESULTS_PER_PAGE,
    IdRefused,
    Paper,
    PaperQuery,
    PaperService,
    ServiceUnavailable,
    extract_keywords,
    split_normalized_words,
)
from bot.system.http_date import parse_http_date
from bot.system.network.clients import create_blocking_client
from bot.system.network.libraries import explain_library_failure
from bot.text.bot_address import strip_hidden_characters
from bot.text.plain import truncate_line

_ARXIV_NAMESPACES = {"": "http://www.w3.org/2005/Atom", "arxiv": "http://arxiv.org/schemas/atom"}
_CROSSREF_DATE_FIELDS = ("issued", "published-print", "published-online")
_CROSSREF_FIELDS = ["DOI", "title", "subtitle", "author", *_CROSSREF_DATE_FIELDS]
_TITLE_MARKUP = re.compile(r"</?(?:i|b|u|em|strong|sub|sup|scp|tt|mml:\w+)\b[^<>]*>")
"""Matches the markup that Crossref allows in titles."""


def fetch_papers(query: PaperQuery, settings: ResearchSettings) -> tuple[Paper, ...]:
    """Send ``query`` to its service, and return the papers that it finds. Raises ServiceUnavailable or IdRefused."""
    try:
        query_service = _query_arxiv if query.service is PaperService.ARXIV else _query_crossref
        return tuple(query_service(query, settings))
    except IdRefused:
        raise
    except Exception as error:  # noqa: BLE001 the clients raise errors of many types for odd answers
        response = _find_http_response(error)
        if response is None:
            address = settings.arxiv if query.service is PaperService.ARXIV else settings.crossref
            raise ServiceUnavailable(
                explain_library_failure(error, address)
                or f"no usable answer ({type(error.__cause__ or error).__name__})"
            ) from None
        if response.status_code == 404 and query.id and "Resource not found" in response.text:
            return ()
        wait_seconds = _parse_retry_after(response.headers.get("retry-after", ""))
        raise ServiceUnavailable(f"HTTP {response.status_code}", wait_seconds) from None


def _find_http_response(error: BaseException | None) -> Any:
    """Return the HTTP response in ``error`` or in the errors that led to it, since habanero's own errors have
    no headers.
    """
    while error is not None and getattr(error, "response", None) is None:
        error = error.__context__
    return getattr(error, "response", None)


def _parse_retry_after(retry_after: str) -> float:
    """Return the seconds to wait that a Retry-After header gives as a number or a date, or 0 if it is invalid."""
    if retry_after.isdecimal():
        return float(retry_after)
    date = parse_http_date(retry_after)
    return date.timestamp() - time.time() if date else 0


def _fetch_arxiv_entries(url: str, timeout: float) -> list[ET.Element]:
    """Fetch one page of arXiv's feed, and return the entries that have an id and dates."""
    with create_blocking_client(url, timeout=timeout, follow_redirects=True) as client:
        response = client.get(url, headers={"user-agent": "ecos"})
    feed = response.content.rstrip()
    if re.search(rb"<id>[^<]*/api/errors#incorrect_id", feed):
        raise IdRefused
    response.raise_for_status()
    is_feed = feed.endswith(b"</feed>") and b"<!DOCTYPE" not in feed  # a DTD could declare entities that fill memory
    if not is_feed or re.search(rb"<id>[^<]*/api/errors", feed):
        raise ValueError("no feed of papers")
    entries = ET.fromstring(feed).findall("entry", _ARXIV_NAMESPACES)  # noqa: S314 it has no DTD
    return [entry for entry in entries if all(_get_text(entry, name) for name in ("id", "published", "updated"))]


def _get_text(element: ET.Element, name: str) -> str:
    return element.findtext(name, "", _ARXIV_NAMESPACES).strip()


def _parse_arxiv_entry(entry: ET.Element) -> Paper:
    short_id = _get_text(entry, "id").rpartition("arxiv.org/abs/")[2]
    authors = entry.findall("author", _ARXIV_NAMESPACES)[:50]
    years = [_get_text(entry, name)[:4] for name in ("published", "updated")]
    for name in ("arxiv:journal_ref", "arxiv:comment"):
        years += re.findall(r"\b(?:19|20)[0-9]{2}\b", _get_text(entry, name))
    return Paper(
        re.sub(r"v[0-9]+$|\.[A-Za-z-]+(?=/)", "", short_id),
        _clean_single_line(_get_text(entry, "title"), 300),
        tuple(_clean_single_line(_get_text(author, "name"), 60) for author in authors),
        tuple(map(int, years)),
    )


def _query_arxiv(query: PaperQuery, settings: ResearchSettings) -> Iterator[Paper]:
    """Yield the papers that arXiv finds for ``query``.

    Only the letters and digits of people's words are sent, so none of them acts as a search operator.
    """
    terms = " OR ".join(f"ti:{word}" for word in extract_keywords(query.title))
    if query.domain:
        terms = f'all:"{" ".join(split_normalized_words(query.domain))}"'
    elif terms:
        names = split_normalized_words(query.authors[0]) if query.authors else []
        loose_terms = f"(au:{names[-1]} AND ({terms}))" if names else f"({terms})"
        terms = f'ti:"{" ".join(split_normalized_words(query.title))}" OR {loose_terms}'
    elif not query.id:
        return
    ids = query.id.split(",") if query.id else []
    start = query.page * RESULTS_PER_PAGE
    size = max(RESULTS_PER_PAGE, len(ids))
    parameters = {"search_query": terms, "id_list": ",".join(ids), "start": start, "max_results": size}
    url = f"{settings.arxiv}?{urlencode(parameters)}&sortBy=relevance&sortOrder=descending"
    yield from map(_parse_arxiv_entry, _fetch_arxiv_entries(url, settings.timeout)[:size])


def _query_crossref(query: PaperQuery, settings: ResearchSettings) -> Iterator[Paper]:
    """Yield the papers that Crossref finds for ``query``, or only the registration agency of a DOI if that is asked."""
    client: Any = Crossref(settings.crossref, mailto=settings.mailto or None, ua_string="ecos")
    client.timeout = settings.timeout
    if query.agency:
        (agency,) = client.registration_agency(quote(query.id))
        yield Paper(query.id, "", agency=_clean_single_line(agency, 60))
        return
    if query.id:
        works = [client.works(ids=quote(query.id))["message"]]
    else:
        terms = " ".join(split_normalized_words(" ".join((query.domain, query.title, *query.authors))))
        works = client.works(
            query_bibliographic=terms,
            limit=RESULTS_PER_PAGE,
            offset=query.page * RESULTS_PER_PAGE,
            select=_CROSSREF_FIELDS,
        )["message"]["items"]
    for work in works[:RESULTS_PER_PAGE]:
        title = ": ".join(part[0] for name in ("title", "subtitle") if (part := work.get(name)))
        names = (
            author.get("name") or f"{author.get('given', '')} {author.get('family', '')}"
            for author in work.get("author", ())[:50]
        )
        dates = (date for name in _CROSSREF_DATE_FIELDS for date in work.get(name, {}).get("date-parts", ()))
        yield Paper(
            work["DOI"].lower(),
            _clean_single_line(_TITLE_MARKUP.sub("", html.unescape(title)), 300),
            tuple(_clean_single_line(name, 60) for name in names),
            tuple(int(date[0]) for date in dates if date and date[0]),
        )


def _clean_single_line(text: str, limit: int) -> str:
    """Return ``text`` as one line of visible characters, shortened to ``limit``."""
    return truncate_line(strip_hidden_characters(" ".join(text.split())).encode(errors="replace").decode(), limit)
