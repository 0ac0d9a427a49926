"""``checks``: one issue with 1,000 dependants, among 2,000 pull requests with a required check.

Time is virtual, with production pacing: it shows how long GitHub's limits let it take. CPU time is real.
"""

import sys
import time
from typing import Any

import structlog

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from tests.features.pulls.checks.harness import build_store_with_pulls, count_conclusions
from tests.replica.harness import ReplicaHarness, build_test_policy

MINUTE = 60_000
FIRST, THEN = "first checks of all", "the issue is closed: checks of its dependants"


def run(size: Size) -> dict[str, Any]:
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    rows, many = Rows(), size.dependants
    for _ in range(size.repetitions):
        harness = ReplicaHarness(policy=build_test_policy(checks="gate"), store=build_store_with_pulls(many, many))
        rows.add(FIRST, _until(harness, {"failure": many, "success": many + 1}))
        harness.act(acts.CloseIssue("tom", RepoName("gerivdb", "WAZAA"), 31))
        rows.add(THEN, _until(harness, {"success": 2 * many + 1}))
    return {
        "name": "checks",
        "ecos": rows.table([FIRST, THEN]),
        "peers": {},
        "floor": {},
        "ratios": {},
        "notes": {"minutes": "virtual; GitHub asks for a second between two writes"},
    }


def _until(harness: ReplicaHarness, wanted: dict[str | None, int]) -> Measures:
    """What it costs until each check is right."""
    began, seen, spent = harness.now, len(harness.world.journal), time.process_time()
    while count_conclusions(harness) != wanted:
        harness.wait(MINUTE)
    made = [one for one in harness.world.journal[seen:] if isinstance(one, Requested)]
    checks = [one for one in made if "/check-runs" in one.path and one.method != "GET"]
    return {
        "minutes": (harness.now - began) / MINUTE,
        "checks": len(checks),
        "requests_a_check": len(made) / len(checks),
        "cpu_ms_a_check": (time.process_time() - spent) * 1_000 / len(checks),
    }
