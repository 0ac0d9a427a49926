"""Serves ``/livez``, ``/readyz`` and ``/metrics`` for monitoring.

These routes never change anything, and never name an issue.
"""

from collections.abc import Callable, Mapping

from msgspec.structs import asdict
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response

from bot.basics.record import Record
from bot.log.port import ConsensusLog, ReplicaRole
from bot.system.supervisor import TaskSupervisor


class Check(Record):
    """Whether one part of the bot is healthy."""

    ok: bool
    detail: str
    """A sentence about the part's state, without secrets."""


class HealthEndpoints(Record):
    """Answers the requests for liveness, readiness and metrics."""

    checks: Mapping[str, Callable[[], Check]]
    """The checks by name. They run at each ``/readyz``, so they must be quick."""
    registry: CollectorRegistry

    async def serve_liveness(self, request: Request) -> Response:
        """Answer with 200, as long as the process answers at all."""
        return PlainTextResponse("alive\n")

    async def serve_readiness(self, request: Request) -> Response:
        """Answer with 200 if every check succeeds, and else with 503. The body has the results of all checks
        as JSON.
        """
        results = {name: check() for name, check in self.checks.items()}
        is_ready = all(check.ok for check in results.values())
        return JSONResponse(
            {"ready": is_ready, "checks": {name: asdict(check) for name, check in results.items()}},
            200 if is_ready else 503,
        )

    async def serve_metrics(self, request: Request) -> Response:
        """Answer with the registry's metrics in the Prometheus text format."""
        return Response(generate_latest(self.registry), media_type=CONTENT_TYPE_LATEST)


def check_log_health(log: ConsensusLog) -> Check:
    """Return the health check of the log, which fails once the log has stopped."""
    status = log.get_status()
    return Check(status.role is not ReplicaRole.STOPPED, status.fault or f"index {status.committed}")


def check_task_health(supervisor: TaskSupervisor) -> Check:
    """Return the health check of the background tasks, which fails only if one has ended for good.

    A part that is being restarted does not hold up webhooks. Its name is cut at the colon, since the name
    of a token follows there.
    """
    if ended := supervisor.ended_tasks:
        return Check(ok=False, detail=f"ended: {', '.join(ended)}")
    failing = ", ".join(dict.fromkeys(part_name.partition(":")[0] for part_name in supervisor.faults))
    detail = f"those for webhooks run; being restarted: {failing}" if failing else "all run"
    return Check(ok=True, detail=detail)
