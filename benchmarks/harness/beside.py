"""How much crews that draft without a pause slow down the webhook endpoint, beside any other work on idle cores."""

import tempfile
from pathlib import Path
from typing import Any

from benchmarks import ingest
from benchmarks.harness import machine
from benchmarks.harness.load import CONNECTIONS, Load
from benchmarks.harness.process import Process, python
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox
from benchmarks.inputs.delivery import template

PAUSE = 0.025
EASE = f"{CONNECTIONS} connections that pause {PAUSE * 1000:.0f} ms in the mean after each answer"
"""About a seventh of the endpoint's capacity: at full load, waiting in the queue would hide a delay."""

_PAUSES = {"door": 0.0, "door at ease": PAUSE}
_CREWS, _LOOPS = "crews", "two idle loops"
OURS = [row for endpoint in _PAUSES for row in (endpoint, f"{endpoint}, {_CREWS} beside it")]
FLOOR = [f"{endpoint}, {_LOOPS} beside it" for endpoint in _PAUSES]


def endpoints(rows: Rows, size: Size) -> None:
    machine.pin(machine.LOAD_CORE)
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        there, folder = sandbox.found(sandbox.private_key()), Path(name)
        load = Load(template(sandbox.SECRET, there.places()), folder, size.prepared)
        bench = ingest.Bench(there, load, folder, size)
        _both(rows, bench, "")
        for beside, server in ((_CREWS, "crews"), (_LOOPS, "loops")):
            with Process(python(server), core=machine.LOAD_CORE):
                _both(rows, bench, f", {beside} beside it")


def _both(rows: Rows, bench: ingest.Bench, beside: str) -> None:
    for endpoint, pause in _PAUSES.items():
        rows.add(endpoint + beside, ingest.endpoint(bench, pause))


def ratios(rows: Rows) -> dict[str, Any]:
    return {
        f"{endpoint}, {beside} / alone": rows.ratio(f"{endpoint}, {beside} beside it", endpoint, "p99_ms")
        for endpoint in _PAUSES
        for beside in (_CREWS, _LOOPS)
    }
