"""``pbft``: what the agreement of 4 and 7 replica processes with their executor costs, beside Raft of the same size."""

from typing import Any

from benchmarks.group import under_load
from benchmarks.harness.nodes import System, started
from benchmarks.harness.process import python
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.servers.proposer import PAYLOAD

SIZES, LOADS = (4, 7), (1, 64)


def run(size: Size) -> dict[str, Any]:
    rows, systems = Rows(), {}
    for replicas in SIZES:
        systems[f"PBFT {replicas}"] = System(python("member", "pbft"), replicas + 1)
        systems[f"Raft {replicas}"] = System(python("member", "raft"), replicas)
    for repetition in range(size.repetitions):
        for name in reversed(systems) if repetition % 2 else systems:
            with started(systems[name], size.folder) as nodes:
                for flying in LOADS:
                    rows.add(f"{name}, {flying} in flight", under_load(nodes, flying, size))
    pairs = [
        (f"PBFT {replicas}, {flying} in flight", f"Raft {replicas}, {flying} in flight", measure)
        for replicas in SIZES
        for flying in LOADS
        for measure in ("commits_per_s", "p50_ms")
    ]
    return {
        "name": "pbft",
        "ecos": rows.table(row for row in rows.samples if row.startswith("PBFT")),
        "peers": rows.table(row for row in rows.samples if row.startswith("Raft")),
        "floor": {},
        "ratios": {f"{a} / {b}: {measure}": rows.ratio(a, b, measure) for a, b, measure in pairs},
        "notes": {"payload_bytes": len(PAYLOAD), "floor": "fdatasync_* in each row"},
    }
