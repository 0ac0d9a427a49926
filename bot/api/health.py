"""``/livez``, ``/readyz`` and ``/metrics``: for monitoring.

They never change anything, and never name an issue.
"""

from collections.abc import Callable, Mapping
from dataclasses import asdict, dataclass

from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response


@dataclass(frozen=True, slots=True)
class Check:
    """The state of one part; ``detail`` is a sentence without secrets."""

    ok: bool
    detail: str


@dataclass(frozen=True, slots=True)
class Health:
    """``checks`` run at each ``/readyz``, so they must be quick."""

    checks: Mapping[str, Callable[[], Check]]
    registry: CollectorRegistry

    async def live(self, request: Request) -> Response:
        """200 as long as the process answers at all."""
        return PlainTextResponse("alive\n")

    async def ready(self, request: Request) -> Response:
        """200 if every check succeeds, else 503; both with all checks as JSON."""
        found = {name: check() for name, check in self.checks.items()}
        ready = all(check.ok for check in found.values())
        return JSONResponse(
            {"ready": ready, "checks": {name: asdict(check) for name, check in found.items()}},
            200 if ready else 503,
        )

    async def metrics(self, request: Request) -> Response:
        """The registry in the Prometheus text format."""
        return Response(generate_latest(self.registry), media_type=CONTENT_TYPE_LATEST)
