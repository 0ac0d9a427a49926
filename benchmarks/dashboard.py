"""``dashboard``: pages over HTTP, from a whole bot with 100,000 items that keep changing."""

import json
import signal
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing, contextmanager
from itertools import takewhile
from pathlib import Path
from typing import Any

import httpx2

from benchmarks.harness import machine
from benchmarks.harness.process import Process, free_port, python
from benchmarks.harness.report import Measures, Rows, percentile
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox, year_of_work
from bot.config.folder import get_events_path
from bot.config.settings import read_settings
from bot.dashboard.cookies import SignedCookies
from bot.dashboard.service import derive_cookie_key
from bot.log.reader import LedgerReader
from bot.messaging.events.store import EventStore
from bot.system.clock import wall_clock
from bot.system.garbage_collector import pause_garbage_collector

MASTER = f"/masters/{sandbox.SPEAKER}/{year_of_work.REPOSITORIES[0]}/1"
PAGES = {
    "overview": "/",
    "master issue": MASTER,
    "board": f"{MASTER}?view=board",
    "graph": f"{MASTER}?view=graph",
    "map": "/map",
    "search": "/search?q=step+4711",
}
HIDDEN = ("overview", "master issue")
SEARCHES = (
    *("q=interface", "q=move+9999", "q=12", "q=part-1%23400", "q=nothing"),
    *("status=blocked", "status=ready&repository=part-2", "status=done&q=step", "worker=ada"),
)
CHANGING = {**{name: PAGES[name] for name in ("overview", "master issue", "map")}, "search": "/search?q=title"}
AFTER_CHANGES = "overview after changes"
FROM_SCRATCH = "overview from scratch"
HOME_ROUNDS = 9
OUTDATED_SECONDS = 6
"""The time of changes between two requests. Unless the machine is slow, it outdates the result of the first."""
BARE = "Starlette and Jinja"
PAUSE, TIMEOUT = 0.02, 90
Asked = tuple[str, dict[str, str]]
"""An address, and headers."""


def run(size: Size) -> dict[str, Any]:
    rows, port = Rows(), free_port()
    with (
        _bot(size, adopted=True) as (bot, url, owner),
        Process(python("bare_page", port)),
        httpx2.Client(timeout=TIMEOUT, trust_env=False) as client,
    ):
        pages = {name: (url + path, owner) for name, path in PAGES.items()}
        pages |= {f"{name}, hidden repositories": (url + PAGES[name], {}) for name in HIDDEN}
        with _watched(bot, rows, "no requests"):
            time.sleep(size.seconds / 2)
        for name, asked in pages.items():
            with _watched(bot, rows, f"first {name}") as measures:
                measures["ms"] = _get(client, asked)
        yesterday = f"{url}{MASTER}?at={int(time.time()) - 86_400}"
        for name in ("as of", "as of, again"):
            time.sleep(size.seconds / 5)
            with _watched(bot, rows, name) as measures:
                measures["ms"] = _get(client, (yesterday, owner))
        with _watched(bot, rows, "new searches") as measures:
            took = [_get(client, (f"{url}/search?{one}", owner)) for one in SEARCHES]
            measures |= {"p50_ms": percentile(sorted(took), 0.5), "longest_ms": max(took)}
        for nth, (name, path) in enumerate(CHANGING.items(), 1):
            with _watched(bot, rows, f"a change on {name}") as measures:
                measures["ms"] = _shown(client, (url + path, owner), bot, f"Title {nth}")
        for _ in range(size.repetitions):
            with _watched(bot, rows, "all pages in turn"):
                _in_turn(client, pages | {BARE: (f"http://127.0.0.1:{port}/", {})}, rows, size)
        _compare_homes(client, url, owner, rows, size)
        seen = [client.get(f"{url}/index.json", headers=one).json()["masters"] for one in (owner, {})]
    with _bot(size, adopted=False) as (bot, _, _), _watched(bot, rows, "before adoption"):
        time.sleep(size.seconds / 2)
    assert [*map(len, seen)] == [20, 15]
    return {
        "name": "dashboard",
        "ecos": rows.table(one for one in rows.samples if one != BARE),
        "peers": {},
        "floor": rows.table([BARE]),
        "ratios": {f"{one} / {BARE}": rows.ratio(one, BARE, "p50_ms") for one in pages}
        | {
            f"{name}, hidden repositories / all": rows.ratio(f"{name}, hidden repositories", name, "p50_ms")
            for name in ("overview", AFTER_CHANGES, FROM_SCRATCH)
        },
        "notes": {
            "items": size.items,
            "work": sum(one["total"] for one in seen[0]),
            "forecasts": sum(bool(one["forecast"]["p85"]) for one in seen[0]),
        },
    }


@contextmanager
def _bot(size: Size, *, adopted: bool) -> Iterator[tuple[Process, str, dict[str, str]]]:
    """Also yields the dashboard's address, and the headers of the owner, who sees everything.

    Before adoption GitHub lacks the master issues. So the proposal is never written, and is rendered after each change.
    """
    served = (*year_of_work.REPOSITORIES, "--plans") if adopted else year_of_work.REPOSITORIES
    there = sandbox.found(sandbox.private_key(), empty=year_of_work.REPOSITORIES, plans=adopted)
    port, api = free_port(), free_port()
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        folder, masters = (Path(name), [f"{sandbox.SPEAKER}/{one}#1" for one in year_of_work.REPOSITORIES])
        (folder / "key").write_text(there.key, "ascii")
        (folder / "ecosystem.yml").write_text(
            json.dumps(
                {"master_issues": masters, "owners": [sandbox.SPEAKER], "adopted": [sandbox.SPEAKER] if adopted else []}
            )
        )
        environment = there.environment(f"http://127.0.0.1:{api}/api", folder, free_port()) | {
            "ECOS_ECOSYSTEM": str(folder / "ecosystem.yml"),
            "ECOS_DASHBOARD_PORT": str(port),
            "ECOS_DASHBOARD_OPEN": "public",
            "ECOS_CLIENT_ID": "benchmark",
            "ECOS_CLIENT_SECRET": sandbox.SECRET,
        }
        settings = read_settings(environment)
        with pause_garbage_collector():
            year_of_work.write_ledger(settings.ledger_path, there, size.items)
        with LedgerReader(settings.ledger_path) as log, closing(EventStore(get_events_path(folder), log)) as events:
            events.find_resume_index()
            events.add_records((), log.get_head().index)  # the bot need not publish the past year
        cookies = SignedCookies(derive_cookie_key(settings), wall_clock, secure=False)
        session = cookies.build_session_value(year_of_work.get_owner(there), "visit")
        owner = f"{cookies.get_cookie_name('user')}={session}"
        with (
            Process(python("sandbox", api, folder / "key", *served), core=machine.LOAD_CORE),
            Process(python("dashboard"), environment) as bot,
        ):
            yield bot, f"http://127.0.0.1:{port}", {"cookie": owner}


@contextmanager
def _watched(bot: Process, rows: Rows, name: str) -> Iterator[Measures]:
    def ask() -> list[float]:
        assert bot.running.stdout is not None
        bot.running.send_signal(signal.SIGUSR1)
        return [*map(float, bot.running.stdout.readline().split())]

    measures: Measures = {}
    (_, before), cpu = ask(), bot.cpu_seconds()
    yield measures
    delay, after = ask()
    measures |= {"longest_loop_delay_ms": delay * 1000, "new_entries": after - before}
    rows.add(name, measures | {"bot_cpu_s": bot.cpu_seconds() - cpu})


def _get(client: httpx2.Client, asked: Asked) -> float:
    start = time.perf_counter()
    client.get(asked[0], headers=asked[1]).raise_for_status()
    return (time.perf_counter() - start) * 1000


def _shown(client: httpx2.Client, asked: Asked, bot: Process, title: str) -> float:
    """Milliseconds from a change of a title until an open page has it. It is fetched as ``live.js`` does."""
    address, headers = asked
    with client.stream("GET", address, headers=headers | {"accept": "text/event-stream"}) as stream:
        end = time.monotonic() + TIMEOUT
        lines = takewhile(lambda _: time.monotonic() < end, stream.iter_lines())
        versions = (line for line in lines if line.startswith("data:"))
        next(versions)
        start = time.perf_counter()
        bot.running.send_signal(signal.SIGUSR2)
        next(one for one in versions if title in client.get(address, headers=headers).text)
    return (time.perf_counter() - start) * 1000


def _compare_homes(client: httpx2.Client, url: str, owner: dict[str, str], rows: Rows, size: Size) -> None:
    """Time the home page with and without hidden repositories, each time after many changes without a request."""
    viewers = [("", owner), (", hidden repositories", {})]
    times = defaultdict[str, list[float]](list)
    for _ in range(1 if size.is_tiny else HOME_ROUNDS):
        time.sleep(OUTDATED_SECONDS * size.tempo)
        viewers.reverse()
        for suffix, headers in viewers:
            times[AFTER_CHANGES + suffix].append(_get(client, (url, headers)))
    # The JSON twin is not computed ahead. Only its first request is sure to find nothing in the cache.
    for suffix, headers in viewers:
        times[FROM_SCRATCH + suffix].append(_get(client, (f"{url}/index.json", headers)))
    for name, took in times.items():
        rows.add(name, {"p50_ms": percentile(sorted(took), 0.5), "longest_ms": max(took)})
    assert "private-" in client.get(url, headers=owner).text
    assert "private-" not in client.get(url).text


def _in_turn(client: httpx2.Client, pages: dict[str, Asked], rows: Rows, size: Size) -> None:
    """The first round is counted apart: after a pause, the cache has no result that is recent enough."""
    first = {name: _get(client, asked) for name, asked in pages.items()}
    times: dict[str, list[float]] = {name: [] for name in pages}
    end = time.monotonic() + size.seconds
    while time.monotonic() < end:
        for name, asked in pages.items():
            times[name].append(_get(client, asked))
        time.sleep(PAUSE)
    for name, took in times.items():
        shares = {"p50_ms": 0.5, "p99_ms": 0.99, "longest_ms": 1}
        found = {what: percentile(sorted(took), share) for what, share in shares.items()}
        rows.add(name, found | {"requests": len(took), "after_a_pause_ms": first[name]})
