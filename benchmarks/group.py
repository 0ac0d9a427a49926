"""``group``: commits and fail-over of groups of real processes, and what three replicas add to a reply."""

import asyncio
import subprocess
import time
from copy import replace
from typing import Any

from benchmarks import group_reply
from benchmarks.harness import machine, peers
from benchmarks.harness.nodes import Nodes, System, started
from benchmarks.harness.process import python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.servers.proposer import PAYLOAD
from tests.cluster import etcd_servers

QUICK_ETCD = ("--pre-vote", "--heartbeat-interval=10", "--election-timeout=100")
CALM = 0.3
"""Seconds for a restarted member to connect with all others, before the next one is killed."""
THEIRS = ("PySyncObj", "etcd")


def run(size: Size) -> dict[str, Any]:
    rows, (loaded, killed) = Rows(), _systems()
    for repetition in range(size.repetitions):
        for name in reversed(loaded) if repetition % 2 else loaded:
            with started(loaded[name], size.folder) as nodes:
                for flying in loaded[name].loads:
                    rows.add(f"{name}, {flying} in flight", under_load(nodes, flying, size))
        asyncio.run(group_reply.measure(rows, size))
    for name, system in killed.items():
        with started(system, size.folder) as nodes:
            for trial in range(size.kills):
                rows.add(f"{name}, fail-over", _fail_over(nodes, trial))
    return {
        "name": "group",
        "ecos": rows.table(row for row in rows.samples if not row.startswith(THEIRS)),
        "peers": rows.table(row for row in rows.samples if row.startswith(THEIRS)),
        "floor": {},
        "ratios": _ratios(rows),
        "notes": {
            "payload_bytes": len(PAYLOAD),
            "floor": "fdatasync_* in each row",
            "PySyncObj": "its journal is not synced" if peers.pysyncobj() else peers.MISSING,
            "etcd": _etcd_version(),
        },
    }


def _systems() -> tuple[dict[str, System], dict[str, System]]:
    """Those for load, and those for fail-over. There the others have short timeouts, and ecos its usual ones."""
    raft = System(python("member", "raft"))
    loaded = {"Raft": raft, "Raft with 5 members": replace(raft, members=5, loads=(64,))}
    killed = {"Raft": raft}
    if other := peers.pysyncobj():
        command = [str(other), *python("syncobj")[1:]]
        loaded["PySyncObj"] = System([*command, "batched"])
        loaded["PySyncObj without batches"] = System([*command, "unbatched"], loads=(1,))
        killed["PySyncObj"] = System([*command, "quick"])
    if etcd_servers.program():
        for name, mode in (("etcd", "client"), ("ecos on etcd", "etcd")):
            loaded[name] = System(python("member", mode), etcd=())
            killed[name] = System(python("member", mode), etcd=QUICK_ETCD)
    return loaded, killed


def under_load(nodes: Nodes, flying: int, size: Size) -> Measures:
    leader = nodes.leader()
    disk = machine.sync_latency(nodes.folder, size.syncs)
    nodes.ask(leader, "load", flying, 0.2)
    others, before = machine.Others.watch(), nodes.cpu_seconds()
    measures: Measures = nodes.ask(leader, "load", flying, size.seconds)
    spent = nodes.cpu_seconds() - before
    measures["cpu_us_a_commit"] = spent / measures.pop("commits") * 1e6
    measures["cores_used_by_others"] = replace(others, own=others.own - spent).cores()
    return measures | {f"fdatasync_{name}": figure for name, figure in disk.items()}


def _fail_over(nodes: Nodes, trial: int) -> Measures:
    """From SIGKILL of the leader until a proposal that was made after its end is committed."""
    nodes.leader()
    disk = machine.sync_latency(nodes.folder, 20)
    time.sleep(CALM)
    leader = nodes.leader()
    survivor = [nth for nth in nodes.all if nth != leader][trial % 2]
    start = time.monotonic()
    nodes.kill(leader)
    taken = nodes.ask(survivor, "first") - start
    nodes.start(leader)
    return {"ms": taken * 1000, "fdatasync_p50_ms": disk["p50_ms"]}


def _ratios(rows: Rows) -> dict[str, Any]:
    pairs = [
        (f"Raft, {flying} in flight", f"{other}, {flying} in flight", "commits_per_s")
        for other in (*THEIRS, "ecos on etcd")
        for flying in (1, 64, 256)
    ]
    pairs += [(row, group_reply.ONE, "p50_ms") for row in group_reply.THREE]
    return {f"{a} / {b}: {measure}": rows.ratio(a, b, measure) for a, b, measure in pairs}


def _etcd_version() -> str:
    if (program := etcd_servers.program()) is None:
        return etcd_servers.MISSING
    return subprocess.check_output([program, "--version"], text=True).partition("\n")[0]
