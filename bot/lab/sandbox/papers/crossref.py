"""Crossref's ``/works``: https://github.com/CrossRef/rest-api-doc."""

import json
from collections.abc import Mapping, Sequence
from html import escape

from bot.lab.sandbox.papers.catalogue import Work, tokens
from bot.lab.sandbox.wire import Response

_LIMITS = {"x-rate-limit-limit": "1", "x-rate-limit-interval": "1s"}


def answer(doi: str, query: Mapping[str, str], catalogue: Sequence[Work]) -> Response:
    """A search ranks all works, so it finds something for any words."""
    works = [one for one in catalogue if one.doi and one.agency == "Crossref"]
    if doi:
        for one in catalogue:
            if f"{one.doi}/agency".lower() == doi.lower():
                agency = {"id": one.agency.lower(), "label": one.agency}
                return _message("work-agency", {"DOI": one.doi.lower(), "agency": agency})
        for one in works:
            if one.doi.lower() == doi.lower():
                return _message("work", _work(one, 1))
        return Response(404, {"content-type": "text/plain", **_LIMITS}, b"Resource not found.")
    rows, offset = query.get("rows", "20"), query.get("offset", "0")
    for value, most in ((rows, 1_000), (offset, 10_000)):
        if not value.isdecimal() or int(value) > most:
            fault = {"type": "integer-not-valid", "value": value, "message": f"0 to {most}"}
            return _message("validation-failure", [fault], 400)
    wanted = {*tokens(query.get("query.bibliographic") or query.get("query", ""))}
    ranked = sorted(((one, _score(wanted, one)) for one in works), key=lambda pair: -pair[1])
    page = {
        "facets": {},
        "total-results": len(works),
        "items": [_work(*pair) for pair in ranked[int(offset) :][: int(rows)]],
        "items-per-page": int(rows),
        "query": {"start-index": int(offset), "search-terms": query.get("query")},
    }
    return _message("work-list", page)


def _score(wanted: set[str], work: Work) -> float:
    known = {*tokens(f"{work.title} {' '.join(work.authors)} {work.year}")}
    return 100 * len(wanted & known) / len(wanted | known)


def _work(work: Work, score: float) -> object:
    title, *subtitle = escape(work.title, quote=False).split(": ", 1)
    names = (name.rpartition(" ") for name in work.authors)
    return {
        "DOI": work.doi.lower(),
        "title": [title],
        "subtitle": subtitle,
        "author": [{"given": given, "family": family} for given, _, family in names],
        "issued": {"date-parts": [[work.year or None]]},
        "score": score,
    }


def _message(kind: str, message: object, status: int = 200) -> Response:
    head = {"status": "ok" if status == 200 else "failed", "message-version": "1.0.0"}
    body = json.dumps({**head, "message-type": kind, "message": message}).encode()
    return Response(status, {"content-type": "application/json", **_LIMITS}, body)
