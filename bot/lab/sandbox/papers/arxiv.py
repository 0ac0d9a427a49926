"""arXiv's query interface: https://info.arxiv.org/help/api/user-manual.html."""

import re
from collections.abc import Mapping, Sequence
from html import escape
from textwrap import fill

from bot.lab.sandbox.papers.catalogue import Work, tokens
from bot.lab.sandbox.wire import Response

_ID = re.compile(r"((?:0[7-9]|1[0-4])\d\d\.\d{4}|(?:1[5-9]|[2-9]\d)\d\d\.\d{5}|[a-z-]+/\d{7})(?:v\d+)?")
"""Numbers have four digits until 2014, and five since."""
_TOKEN = re.compile(r'\w+:"[^"]*"|[()]|[^\s()]+')


def answer(query: Mapping[str, str], catalogue: Sequence[Work]) -> Response:
    """Always in the order of relevance."""
    works = [one for one in catalogue if one.arxiv]
    start, size = query.get("start", "0"), query.get("max_results", "10")
    ids = [_ID.fullmatch(one) for one in query.get("id_list", "").split(",") if one]
    terms = _TOKEN.findall(query.get("search_query", ""))
    if not (start.isdecimal() and size.isdecimal()):
        return error("start and max_results must be integers")
    if not all(ids):
        return error("incorrect id format")
    if ids or not terms:
        works = [one for one in works if any(id_ and id_[1] == one.arxiv for id_ in ids)]
    try:
        scored = [(_score([*terms, ")"], one) if terms else 1, one) for one in works]
    except LookupError:
        return error("invalid query")
    found = [one for score, one in sorted(scored, key=lambda pair: -pair[0]) if score]
    entries = "".join(map(_entry, found[int(start) :][: int(size)]))
    return _feed(200, entries, len(found), int(start), int(size))


def _score(terms: list[str], work: Work) -> int:
    """How many words match, or 0 if the expression is false. Takes the ``terms`` up to the closing bracket."""
    score, operator = 0, "OR"
    while operator != ")":
        term = terms.pop(0)
        right = _score(terms, work) if term == "(" else _matched(term, work)
        is_met = {"OR": True, "AND": score and right, "ANDNOT": not right}[operator]
        score, operator = score + right if is_met else 0, terms.pop(0)
    return score


def _matched(term: str, work: Work) -> int:
    fields = {"ti": work.title, "au": " ".join(work.authors), "abs": work.abstract}
    name, _, phrase = term.partition(":")
    text, wanted = " ".join(fields.values()) if name == "all" else fields[name], tokens(phrase)
    return len(wanted) * (f" {' '.join(wanted)} " in f" {' '.join(tokens(text))} ")


def _entry(work: Work) -> str:
    page, date = escape(f"http://arxiv.org/abs/{work.arxiv}v1"), f"{work.year}-06-01T00:00:00Z"
    title = fill(work.title, subsequent_indent="  ", break_on_hyphens=False)
    authors = "".join(f"<author><name>{escape(name)}</name></author>" for name in work.authors)
    return (
        f"<entry><id>{page}</id><updated>{date}</updated><published>{date}</published>"
        f"<title>{escape(title)}</title><summary>{escape(work.abstract)}</summary>{authors}"
        f'<link href="{page}" rel="alternate" type="text/html"/></entry>'
    )


def error(message: str, status: int = 400) -> Response:
    """A feed with one entry."""
    id_ = f"http://arxiv.org/api/errors#{message.replace(' ', '_')}"
    entry = f"<entry><id>{id_}</id><title>Error</title><summary>{message}</summary></entry>"
    return _feed(status, entry, 1, 0, 1)


def _feed(status: int, entries: str, total: int, start: int, size: int) -> Response:
    feed = (
        '<?xml version="1.0" encoding="UTF-8"?>\n'
        '<feed xmlns="http://www.w3.org/2005/Atom" xmlns:opensearch="http://a9.com/-/spec/opensearch/1.1/">'
        f"<title>arXiv Query</title><opensearch:totalResults>{total}</opensearch:totalResults>"
        f"<opensearch:startIndex>{start}</opensearch:startIndex>"
        f"<opensearch:itemsPerPage>{size}</opensearch:itemsPerPage>{entries}</feed>\n"
    )
    return Response(status, {"content-type": "application/atom+xml; charset=utf-8"}, feed.encode())
