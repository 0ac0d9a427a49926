"""Runs ecos against a GitHub server that lacks an endpoint."""

from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.orchestrator.sync.import_harness import build_store_with_history
from tests.replica.harness import ReplicaHarness

FOR_EVER = 10**6
MINUTE = 60_000


def run_with_missing_endpoint(path: str, harness: ReplicaHarness | None = None) -> ReplicaHarness:
    """Make GitHub answer 404 to every request that matches ``path``, wait until all else is done, and return
    the harness.
    """
    harness = harness or ReplicaHarness(store=build_store_with_history(4))
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(404), "*", path, times=FOR_EVER),))
    harness.wait(10 * MINUTE)
    return harness
