"""Every benchmark runs, in its smallest size, and prints one object of the promised shape. Figures are not judged."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from benchmarks.claimants import Held, doubles
from benchmarks.reading import TEXTS
from tests.cluster import etcd_servers
from tests.messaging import redis_servers

ROOT = Path(__file__).parent.parent
ROWS = {
    "ingest": {"door", "river"},
    "agents": {"3 agents, one a second", "3 agents, no pause"},
    "reply": {"reply"},
    "sessions": {"sync", "conflict", "100 offline edits", "2 notes", "20 notes", "200 notes"},
    "group": {
        *(
            f"{system}, {case}"
            for system in ("Raft", *(("ecos on etcd",) if etcd_servers.program() else ()))
            for case in ("1 in flight", "64 in flight", "256 in flight", "fail-over")
        ),
        "Raft with 5 members, 64 in flight",
        "reply, one replica",
        "reply, three replicas, to the leader",
        "reply, three replicas, to a follower",
    },
    "pbft": {f"PBFT {n}, {flying} in flight" for n in (4, 7) for flying in (1, 64)},
    "fold": {
        "facts in memory",
        "facts in memory, old states stay whole",
        "entries from the ledger",
    },
    "core": {
        "3 members, 1 at once",
        "3 members, 64 at once",
        "3 members, 256 at once",
        "5 members, 64 at once",
        "7 members, 64 at once",
    },
    "crews": {
        "first draft",
        "next drafts",
        "20 drafts at once",
        "door",
        "door, crews beside it",
        "door at ease",
        "door at ease, crews beside it",
    },
    "teams": {"cold", "warm", "greedy", "capacity 3", "capacity 1000", "team", "heuristic"},
    "performance": {"200 entries", "2,000 entries"},
    "dashboard": {"no requests", "all pages in turn", "as of", "as of, again"}
    | {
        first + page + viewer
        for first in ("first ", "")
        for page in ("overview", "master issue")
        for viewer in ("", ", hidden repositories")
    },
    "footprint": {"ecos serve"},
    "reading": set(TEXTS),
    "checks": {"first checks of all", "the issue is closed: checks of its dependants"},
    "growth": {"after 1,000 events", "roll-up of 2,000 children"},
    "messaging": {
        f"{name}, 3 readers"
        for name in (
            "memory, same process",
            "SQLite, same process",
            "SQLite",
            "GET /events",
            "GET /events, from the comment",
            *(("Redis", "Redis Cluster") if redis_servers.program() else ()),
        )
    },
}


def measured(name: str, folder: Path) -> dict[str, Any]:
    command = [
        sys.executable,
        "-m",
        "benchmarks",
        name,
        "--json",
        "--tiny",
        "--folder",
        str(folder),
    ]
    told = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert told.returncode == 0, told.stderr
    report: dict[str, Any] = json.loads(told.stdout)
    return report


@pytest.mark.long
@pytest.mark.parametrize("name", ROWS)
def test_a_benchmark_prints_one_object(name: str, tmp_path: Path) -> None:
    report = measured(name, tmp_path)

    assert report["name"] == name
    assert set(report["ecos"]) == ROWS[name]
    assert {"peers", "floor", "ratios", "machine", "load", "repetitions"} <= report.keys()
    figures = [figure for row in report["ecos"].values() for figure in row.values()]
    assert all(one["min"] <= one["median"] <= one["max"] for one in figures)
    assert list(tmp_path.iterdir()) == [], "a ledger was left behind"


def test_a_claim_is_double_while_another_holds_the_item() -> None:
    apart = [Held("a", 1, 6), Held("a", 7, 8), Held("b", 2, 3)]

    assert doubles(apart) == 0
    assert doubles([*apart, Held("a", 2, 3), Held("a", 4, 5)]) == 2
