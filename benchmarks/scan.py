"""``scan``: ``ecos scan`` on generated repositories, beside an older import and a plain download; and its growth."""

import compileall
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import httpx2

from benchmarks import against
from benchmarks.harness import machine
from benchmarks.harness.process import Process, free_port, python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox
from benchmarks.inputs.generated import OWNER, Shape
from benchmarks.servers.github import TOKEN, Counts

REVISION = "72cb5ce3"
"""The last one without ``ecos scan``."""
FIRST, SECOND, DELAYED = "first scan", "second scan", "scan with delay"
IMPORT, DOWNLOAD = f"import of {REVISION}", "list pages in turn, with delay"
DELAY = 0.1
GLANCE = 0.2
STALLED = 600.0
"""Seconds without a request after which an import has failed. It may pause for a minute, to obey GitHub's limits."""
_WAITING = 'ecos_waiting{what="imports"} '


@dataclass(frozen=True, slots=True)
class Served:
    """The generated GitHub in its own process."""

    shape: Shape
    url: str
    client: httpx2.Client

    @property
    def items(self) -> int:
        return self.shape.repositories * self.shape.items

    def counts(self, *, reset: bool = True) -> Counts:
        method = "DELETE" if reset else "GET"
        return Counts(**self.client.request(method, f"{self.url}/_counts").json())


def run(size: Size) -> dict[str, Any]:
    rows, busy, delay = Rows(), Shape(items=size.scanned), DELAY * size.tempo
    grown = {
        f"{count} repositories": Shape(count, min(size.scanned, 100), 3, 0, authors=12) for count in size.repositories
    }
    with _older_tree() as older:
        for tree in filter(None, (against.ROOT, older)):
            compileall.compile_dir(tree / "bot", quiet=2)  # or the first run would pay for it
        for _ in range(size.repetitions):
            with _github(busy) as github:
                with _folder(size) as folder:
                    rows.add(FIRST, _scan(github, folder)[0])
                    rows.add(SECOND, _scan(github, folder)[0])
                if older is not None:
                    with _folder(size) as folder:
                        rows.add(IMPORT, _import(github, folder, older))
            with _github(busy, delay) as github, _folder(size) as folder:
                measures, pages = _scan(github, folder)
                rows.add(DELAYED, measures)
                rows.add(DOWNLOAD, _download(github, pages))
            for row, shape in grown.items():
                with _github(shape) as github, _folder(size) as folder:
                    rows.add(row, _with_each_item(_scan(github, folder)[0], github.items))
    smallest, *_, largest = grown
    pairs = [
        *((FIRST, IMPORT, measure) for measure in ("cpu_s", "requests", "data_mb")),
        (DELAYED, DOWNLOAD, "wall_s"),
        *((largest, smallest, f"{one}_an_item") for one in ("requests", "cpu_ms", "peak_kb")),
    ]
    missing = {} if older else {IMPORT: "this clone lacks the revision: git fetch --unshallow"}
    return {
        "name": "scan",
        "ecos": rows.table([FIRST, SECOND, DELAYED, *grown]),
        "peers": rows.table([IMPORT]) | missing,
        "floor": rows.table([DOWNLOAD]),
        "ratios": {f"{a} / {b}, {measure}": rows.ratio(a, b, measure) for a, b, measure in pairs},
        "notes": {
            "data": asdict(busy),
            f"data of {largest}": asdict(grown[largest]),
            "delay_s": delay,
            "token": "of a person who can push to all repositories",
            "aims": {
                f"{FIRST} / {IMPORT}, cpu_s": 0.2,
                f"{DELAYED} / {DOWNLOAD}, wall_s": 1,
                f"{DELAYED}, most_at_a_time": 4,
                f"{largest}, requests": 5_000,
            },
        },
    }


def _scan(github: Served, folder: Path) -> tuple[Measures, list[str]]:
    """One whole process, and the list pages that it asked for. Raises if it misses items or tries to write."""
    data, output = folder / "data", folder / "scan.json"
    command = python("usage", output, sys.executable, "-m", "bot", "scan", OWNER, "--json")
    environment = os.environ | {
        "GH_TOKEN": TOKEN,
        "ECOS_GITHUB_API_URL": github.url,
        "ECOS_DATA_DIR": str(data),
        "NO_PROXY": "127.0.0.1",
    }
    github.counts()
    machine.pin(machine.SERVER_CORE)
    told = subprocess.run(command, cwd=against.ROOT, env=environment, stdout=subprocess.PIPE, check=True)
    machine.pin(machine.LOAD_CORE)
    counts, found = github.counts(), json.loads(output.read_bytes())
    if len(found["items"]) != github.items:
        raise RuntimeError(f"the scan knows {len(found['items'])} of {github.items} items")
    if counts.not_get:
        raise RuntimeError(f"the scan sent {counts.not_get} requests that are not GET")
    measures: Measures = json.loads(told.stdout)
    measures |= _traffic(counts) | {"data_mb": _megabytes(data)}
    return measures | {name: len(found[name]) for name in ("items", "links", "plans")}, counts.pages


def _with_each_item(measures: Measures, items: int) -> Measures:
    return measures | {
        "requests_an_item": measures["requests"] / items,
        "cpu_ms_an_item": measures["cpu_s"] * 1000 / items,
        "peak_kb_an_item": measures["peak_mb"] * 1000 / items,
    }


def _download(github: Served, pages: list[str]) -> Measures:
    """Each page once, over one connection, without parsing."""
    start, distinct = time.perf_counter(), dict.fromkeys(pages)
    for page in distinct:
        github.client.get(github.url + page).raise_for_status()
    return {"wall_s": time.perf_counter() - start, "requests": len(distinct)}


def _import(github: Served, folder: Path, tree: Path) -> Measures:
    """``ecos serve`` of ``tree``, from its start until no import waits."""
    data, port, key = folder / "data", free_port(), sandbox.private_key()
    environment = sandbox.found(key).environment(github.url, data, port) | {"PYTHONPATH": str(tree)}
    command = [sys.executable, "-P", "-m", "bot", "serve"]  # -P: not the bot of the current folder
    github.counts()
    start = time.perf_counter()
    with Process(command, environment, says_ready=False) as server:
        _until_imported(github, server, f"http://127.0.0.1:{port}/metrics")
        measures = {"wall_s": time.perf_counter() - start, "cpu_s": server.cpu_seconds()}
        counts = github.counts()
    return measures | _traffic(counts) | {"data_mb": _megabytes(data)}


def _until_imported(github: Served, server: Process, metrics: str) -> None:
    """Reading ``metrics`` costs the server CPU time, so that starts only when it has reached the last repository's
    review comments. Then the number of waiting imports has been above 0, however short the import is.
    """
    requests, moved = 0, time.monotonic()
    while server.running.poll() is None and time.monotonic() < moved + STALLED:
        time.sleep(GLANCE)
        counts = github.counts(reset=False)
        if counts.requests != requests:
            requests, moved = counts.requests, time.monotonic()
        begun = {page.partition("?")[0] for page in counts.pages if "/pulls/comments" in page}
        if len(begun) == github.shape.repositories:
            lines = github.client.get(metrics).text.splitlines()
            if any(one.startswith(_WAITING) and float(one.split()[1]) == 0 for one in lines):
                return
    raise RuntimeError(f"the import stopped after {requests} requests")


def _traffic(counts: Counts) -> Measures:
    return {name: value for name, value in asdict(counts).items() if name != "pages"}


def _megabytes(folder: Path) -> float:
    return sum(one.stat().st_size for one in folder.rglob("*") if one.is_file()) / 1e6


@contextmanager
def _github(shape: Shape, delay: float = 0) -> Iterator[Served]:
    port = free_port()
    command = python("github", port, json.dumps(asdict(shape)), delay)
    with Process(command, core=machine.LOAD_CORE), httpx2.Client(trust_env=False, timeout=STALLED) as client:
        yield Served(shape, f"http://127.0.0.1:{port}", client)


@contextmanager
def _folder(size: Size) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        yield Path(name).resolve()


@contextmanager
def _older_tree() -> Iterator[Path | None]:
    """None in a clone without ``REVISION``, such as the shallow one of CI."""
    command = ["git", "-C", str(against.ROOT), "cat-file", "-e", f"{REVISION}^{{commit}}"]
    known = subprocess.run(command, capture_output=True, check=False).returncode == 0
    with ExitStack() as stack:
        yield stack.enter_context(against.checked_out(REVISION)) if known else None
