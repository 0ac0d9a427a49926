"""Routes a request to a fake, unless it comes too early or a fault is planned."""

from collections import deque
from collections.abc import Iterator, Sequence
from math import ceil

from bot.lab.sandbox.papers import arxiv, crossref
from bot.lab.sandbox.papers.catalogue import Work, shipped
from bot.lab.sandbox.wire import Request, Response

_INTERVALS = {"arxiv": 3_000, "crossref": 1_000}
_JITTER = 20


class FakePaperServices:
    """``faults``: by service, what it answers next. ``seen``: the latest requests, with time and status."""

    def __init__(self) -> None:
        self.catalogue: Sequence[Work] | None = None
        self.faults: dict[str, Iterator[Response]] = {}
        self.seen: deque[tuple[Request, int, int]] = deque(maxlen=1_000)
        self._next: dict[str, int] = {}

    def respond(self, request: Request, now: int) -> Response:
        service, _, path = request.path[1:].partition("/")
        fault = next(self.faults.get(service, iter(())), None)
        response = fault or self._answer(service, path, request, now)
        self.seen.append((request, now, response.status))
        return response

    def _answer(self, service: str, path: str, request: Request, now: int) -> Response:
        route, _, doi = path.partition("/")
        if (service, route) not in (("arxiv", ""), ("crossref", "works")):
            return Response(404, {}, b"No such route.")
        if (early := self._next.get(service, 0) - now) > _JITTER:
            return Response(429, {"retry-after": str(ceil(early / 1000))}, b"Rate exceeded.")
        self._next[service] = now + _INTERVALS[service]
        works = shipped() if self.catalogue is None else self.catalogue
        if service == "arxiv":
            return arxiv.answer(request.query, works)
        return crossref.answer(doi, request.query, works)
