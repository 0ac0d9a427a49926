"""``messaging``: time from publishing a message to its arrival at each of 1, 100 and 1,000 readers."""

import json
import resource
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import uvloop

from benchmarks import event_stream
from benchmarks.harness import machine, peers
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.reply import latencies
from tests.messaging import redis_servers
from tests.messaging.redis_servers import RedisServer

REDIS, TASKIQ = "Redis", "taskiq-redis"
FILES = 8_192
"""Open files that 1,000 readers of ``/events`` need: ecos gives readers a quarter."""


def run(size: Size) -> dict[str, Any]:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, min(hard, FILES)), hard))
    rows, program = Rows(), redis_servers.program()
    with ExitStack() as stack:
        machine.pin(machine.SERVER_CORE)
        servers = {}
        if program:
            servers[REDIS] = [stack.enter_context(RedisServer())]
            servers["Redis Cluster"] = stack.enter_context(redis_servers.run_redis_cluster())
        machine.pin(machine.LOAD_CORE)
        for readers, messages in size.fanouts * size.repetitions:
            with TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
                for name, taken in _all(servers, Path(folder), readers, messages):
                    rows.add(row(name, readers), latencies(taken))
    return {
        "name": "messaging",
        "ecos": rows.table(one for one in rows.samples if not one.startswith(TASKIQ)),
        "peers": rows.table(one for one in rows.samples if one.startswith(TASKIQ)),
        "floor": {},
        "ratios": {
            row(f"{REDIS} / {TASKIQ}, {measure}", n): rows.ratio(row(REDIS, n), row(TASKIQ, n), measure)
            for n, _ in size.fanouts
            for measure in ("p50_ms", "p99_ms")
        },
        "notes": {
            "readers": "all in one process on one core; the publisher and Redis share the other, unless `same process`",
            "messages, by readers": dict(size.fanouts),
            REDIS: subprocess.check_output([program, "-v"], text=True).strip() if program else redis_servers.MISSING,
            TASKIQ: "RedisStreamBroker alone" if peers.taskiq() else peers.MISSING,
        },
    }


def row(name: str, readers: int) -> str:
    return f"{name}, {readers:,} reader{'s' * (readers > 1)}"


def _all(
    servers: dict[str, list[RedisServer]], folder: Path, readers: int, messages: int
) -> Iterator[tuple[str, list[float]]]:
    def fanout(kind: str, address: object, place: object = machine.SERVER_CORE) -> Any:
        for nodes in servers.values():
            for node in nodes:
                node.flush()
        python = peers.taskiq() if kind == "taskiq" else sys.executable
        command = (python, "-m", "benchmarks.servers.fanout", kind, address, place, readers, messages)
        return json.loads(subprocess.check_output([*map(str, command)]))

    yield "memory, same process", fanout("memory", "", "here")
    yield "SQLite, same process", fanout("sqlite", folder / "same", "here")
    yield "SQLite", fanout("sqlite", folder / "other")
    if servers and peers.taskiq():
        yield TASKIQ, fanout("taskiq", servers[REDIS][0].url)
    for name, nodes in servers.items():
        yield name, fanout("redis", nodes[0].url)
    stored, said = uvloop.run(event_stream.delays(folder, readers, messages))
    yield "GET /events", stored
    yield "GET /events, from the comment", said
