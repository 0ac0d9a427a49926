"""``ingest``: how many signed deliveries are accepted, how fast each is answered, and what one costs.

Probot stores the whole body, and ecos what it has translated. Without ``make bench-peers`` and
``ECOS_CONFORMANCE_DATA``, this runs in the development environment with a made-up payload, and gives other figures.
"""

import sqlite3
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from benchmarks.harness import machine, peers
from benchmarks.harness.load import CONNECTIONS, Load
from benchmarks.harness.process import Process, free_port, python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox as town
from benchmarks.inputs.delivery import Template, template
from bot.log.reader import LedgerReader

STORING = "probot with SQLite"
WARM_UP = 1.0
QUIET = 0.5
"""Seconds without a new entry after which every delivery counts as decided."""


@dataclass(frozen=True, slots=True)
class Bench:
    """What all rows of one run use."""

    town: town.Town
    load: Load
    folder: Path
    size: Size


def run(size: Size) -> dict[str, Any]:
    rows, syncs = Rows(), Rows()
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        folder = Path(name)
        there = town.found(town.private_key())
        deliveries = template(town.SECRET, there.places())
        bench = Bench(there, Load(deliveries, folder, size.prepared), folder, size)
        for _ in range(size.repetitions):
            for row, measure in _rows(bench).items():
                rows.add(row, measure())
            syncs.add("fdatasync-16KB", machine.sync_latency(folder, size.syncs))
    return _report(rows, syncs, bench, deliveries)


def _rows(bench: Bench) -> dict[str, Callable[[], Measures]]:
    rows: dict[str, Callable[[], Measures]] = {
        "door": lambda: endpoint(bench),
        "starlette, signature only": lambda: _served(bench, python("signature")),
        "raw ASGI": lambda: _served(bench, python("raw")),
        "river": lambda: _river(bench),
    }
    probot = peers.probot()
    if probot is not None:
        rows["probot"] = lambda: _served(bench, probot, peers.probot_entry())
        if peers.npm_version("better-sqlite3"):
            rows[STORING] = lambda: _storing(bench, probot)
    return rows


def _report(rows: Rows, syncs: Rows, bench: Bench, deliveries: Template) -> dict[str, Any]:
    missing = {row: peers.MISSING for row in (STORING, "probot") if row not in rows.samples}
    against = (STORING, "probot", "starlette, signature only", "raw ASGI")
    return {
        "name": "ingest",
        "ecos": rows.table(["door", "river"]),
        "peers": rows.table([STORING, "probot", "starlette, signature only"]) | missing,
        "floor": rows.table(["raw ASGI"]) | syncs.table(["fdatasync-16KB"]),
        "ratios": {
            f"{row} / {other}": rows.ratio(row, other, "requests_per_s")
            for row in ("door", "river")
            for other in against
        },
        "notes": {
            "load generator": bench.load.generator,
            "payload": f"issue_comment.created, {len(deliveries.body(0))} bytes, "
            + ("as recorded by GitHub" if deliveries.recorded else "made up"),
            "river decides": "a comment without link or command: item observed once, no action",
            **{package: peers.npm_version(package) for package in ("probot", "better-sqlite3")},
        },
    }


@contextmanager
def _data(bench: Bench) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(dir=bench.folder) as name:
        yield Path(name)


def _served(bench: Bench, command: list[str], *more: str) -> Measures:
    """Measure a peer. Its arguments are the port, then ``more``."""
    port = free_port()
    environment = bench.town.environment("http://127.0.0.1:1", bench.folder, port)
    environment |= {"LOG_LEVEL": "fatal", "NODE_ENV": "production"}
    with Process([*command, str(port), *more], environment) as server:
        return _loaded(bench, server, port)


def _storing(bench: Bench, probot: list[str]) -> Measures:
    """Measure Probot that does the work of the endpoint: each delivery is on disk before it is answered."""
    before = bench.load.answered
    with _data(bench) as data:
        path = data / "webhooks.sqlite"
        measures = _served(bench, probot, peers.probot_entry(), str(path))
        with closing(sqlite3.connect(path)) as database:
            (stored,) = database.execute("SELECT count(*) FROM webhooks").fetchone()
    _check_stored(stored, bench.load.answered - before)
    return measures


def _check_stored(stored: int, answered: int) -> None:
    """At the end of the warm-up and of the run, wrk leaves one request on each connection without its answer."""
    if not answered <= stored <= answered + 2 * CONNECTIONS:
        raise RuntimeError(f"{answered} deliveries were answered and {stored} are stored")


def endpoint(bench: Bench, pause: float = 0.0) -> Measures:
    """Measure the webhook endpoint alone. ``pause``: as in :meth:`Load.run`; without it, at full load."""
    port, before = free_port(), bench.load.answered
    with _data(bench) as data:
        environment = bench.town.environment("http://127.0.0.1:1", data, port)
        with Process(python("endpoint", port), environment) as server:
            measures = _loaded(bench, server, port, pause)
        _check_stored(_kinds(data)["received"], bench.load.answered - before)
        return measures


def _river(bench: Bench) -> Measures:
    """Measure the whole bot. It answers 202 before it decides, so backlog and rate of decisions are reported too."""
    port, github = free_port(), free_port()
    with _data(bench) as data:
        key = data / "key.pem"
        key.write_text(bench.town.key, "ascii")
        environment = bench.town.environment(f"http://127.0.0.1:{github}/api", data, port)
        with (
            Process(python("sandbox", github, key), core=machine.LOAD_CORE),
            Process(python("unpaced_bot"), environment) as server,
        ):
            before = server.cpu_seconds()
            measures = dict(_loaded(bench, server, port))
            kinds = _kinds(data)
            _settle(data)
            spent = server.cpu_seconds() - before
        owed = kinds["received"] - kinds["decided"]
        return measures | {"undecided_when_load_stopped": owed} | _decided(data, spent)


def _decided(data: Path, spent: float) -> Measures:
    """The rate of decisions, from the times in the log, and the CPU time of each delivery."""
    received, times = 0, []
    with LedgerReader(data / "ledger.sqlite") as ledger:
        for committed in ledger.read():
            received += committed.entry.kind == "received"
            if committed.entry.kind == "decided":
                times.append(committed.entry.recorded_at)
    if len(times) < received or not times:
        raise RuntimeError(f"{received} were received and {len(times)} decided")
    return {
        "decided_per_s": len(times) / max(1, times[-1] - times[0]) * 1000,
        "cpu_us_per_decided_request": spent / received * 1e6,
    }


def _loaded(bench: Bench, server: Process, port: int, pause: float = 0.0) -> Measures:
    bench.load.run(port, min(WARM_UP, bench.size.seconds), pause)
    others = machine.Others.watch(server.pid)
    before = server.cpu_seconds()
    outcome = bench.load.run(port, bench.size.seconds, pause)
    spent = server.cpu_seconds() - before
    return {
        "requests_per_s": outcome.requests / outcome.seconds,
        "p50_ms": outcome.p50_ms,
        "p99_ms": outcome.p99_ms,
        "max_ms": outcome.max_ms,
        "cpu_us_per_request": spent / outcome.requests * 1e6,
        "resident_mb": server.resident_mb(),
        "cores_used_by_others": others.cores(),
    }


def _settle(data: Path) -> None:
    with LedgerReader(data / "ledger.sqlite") as ledger:
        last, since = ledger.get_head().index, time.monotonic()
        while time.monotonic() - since < QUIET:
            time.sleep(0.02)
            head = ledger.get_head().index
            if head != last:
                last, since = head, time.monotonic()


def _kinds(data: Path) -> Counter[str]:
    with LedgerReader(data / "ledger.sqlite") as ledger:
        return Counter(one.entry.kind for one in ledger.read())
