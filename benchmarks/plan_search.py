"""``plan-search``: time and memory of the search for a plan's unlinked work, and how much it delays webhooks."""

import asyncio
import json
import re
import shutil
import tempfile
import time
from collections.abc import Awaitable, Iterator
from contextlib import closing
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from typing import Any

import apsw
import httpx2

from benchmarks.footprint import wait_until_quiet, wait_until_ready
from benchmarks.harness import machine
from benchmarks.harness.process import Process, free_port, python
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox, searched_items
from benchmarks.inputs.delivery import Template, template
from benchmarks.inputs.searched_items import SearchedTexts
from benchmarks.reply import beside, latencies, now
from bot.config.settings import read_settings
from bot.features.plans.suggestions.plan_search import MATCHES_PER_PASSAGE
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.wire import Request, Response, Webhook
from bot.text.tfidf import MAX_BODY_CHARS
from bot.text.words import STOP_WORDS

HAS_DASHBOARD_BY_ROW = {"without dashboard": False, "with dashboard": True}
PEER = "SQLite FTS5"
WEBHOOKS_PER_SECOND = 20
TIMEOUT_SECONDS = 120
PLAN_NUMBER = 1


def run(size: Size) -> dict[str, Any]:
    return measure_searches(searched_items.generate_texts(size.items), size)


def measure_searches(texts: SearchedTexts, size: Size) -> dict[str, Any]:
    """Return the report for ``texts``. Each search has a new process, so that ecos's caches are cold."""
    rows, key = Rows(), sandbox.private_key()
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        original, data = Path(name, "original"), Path(name, "data")
        original.mkdir()
        there = sandbox.found(key, empty=searched_items.REPOSITORIES)
        settings = read_settings(there.environment("http://127.0.0.1", original, free_port()))
        searched_items.write_ledger(settings.ledger_path, there, texts.items)
        for _ in range(size.repetitions):
            for row, has_dashboard in HAS_DASHBOARD_BY_ROW.items():
                shutil.copytree(original, data)
                rows.add(row, asyncio.run(_measure_draft(texts, key, data, size, has_dashboard=has_dashboard)))
                shutil.rmtree(data)
            rows.add(PEER, _search_with_fts5(texts))
    return {
        "name": "plan-search",
        "ecos": rows.table(HAS_DASHBOARD_BY_ROW),
        "peers": rows.table([PEER]),
        "floor": {},
        "ratios": {
            f"{row} / {PEER}, {measure}": rows.ratio(row, PEER, measure)
            for row in HAS_DASHBOARD_BY_ROW
            for measure in ("search_s", "search_cpu_s")
        },
        "notes": {
            "mean characters of a body": sum(len(item.body) for item in texts.items) // len(texts.items),
            "webhooks a second": WEBHOOKS_PER_SECOND,
            "model": "none",
        },
    }


@dataclass(slots=True)
class _DraftWatch:
    """Watches the simulated GitHub for the comment that has the draft."""

    posted: asyncio.Event = field(default_factory=asyncio.Event)

    def sent(self, webhook: Webhook) -> None:
        """Ignore webhooks."""

    def exchanged(self, request: Request, response: Response) -> None:
        if request.method != "GET" and "/comments" in request.path and b"/ecos approve" in request.body:
            self.posted.set()


async def _measure_draft(texts: SearchedTexts, key: str, data: Path, size: Size, *, has_dashboard: bool) -> Measures:
    """Start ecos on the ledger in ``data``, and send it webhooks: first alone, and then while it writes a draft."""
    watch, port, timings = _DraftWatch(), free_port(), data / "search.json"
    there = sandbox.found(key, watch, empty=searched_items.REPOSITORIES)
    async with shell.running(there.world, None, None, now) as box:
        box.webhook_url = f"http://127.0.0.1:{port}/webhooks"
        sender = _WebhookSender(box.webhook_url, template(sandbox.SECRET, there.places()))
        environment = there.environment(box.api_url, data, port)
        if has_dashboard:
            environment |= {"ECOS_DASHBOARD_PORT": str(free_port()), "ECOS_DASHBOARD_OPEN": "public"}
        process = Process(python("timed_search", timings, "serve"), environment, core=None, says_ready=False)
        async with beside(process) as server, asyncio.timeout(TIMEOUT_SECONDS):
            await wait_until_ready(f"http://127.0.0.1:{port}/readyz")
            there.world.act(acts.OpenIssue(sandbox.SPEAKER, sandbox.REPO, texts.plan_title, texts.render_plan()), now())
            box.touched()
            await wait_until_quiet(there.world)
            await sender.send_during(asyncio.sleep(size.seconds / 4))  # to warm up
            alone = await sender.send_during(asyncio.sleep(size.seconds))

            machine.reset_peak_memory(server.pid)
            resident_mb, others, start = server.resident_mb(), machine.Others.watch(server.pid), time.perf_counter()
            there.world.act(acts.Comment(sandbox.SPEAKER, sandbox.REPO, PLAN_NUMBER, "/ecos docs --link-theory"), now())
            box.touched()
            beside_draft = await sender.send_during(watch.posted.wait())
            return {
                **json.loads(timings.read_bytes()),
                "draft_s": time.perf_counter() - start,
                "added_peak_mb": machine.read_peak_mb(server.pid) - resident_mb,
                "webhooks": len(beside_draft),
                **{f"webhook_{name}": millis for name, millis in latencies(beside_draft).items()},
                **{f"webhook_alone_{name}": millis for name, millis in latencies(alone).items()},
                "cores_used_by_others": others.cores(),
            }


@dataclass(frozen=True, slots=True)
class _WebhookSender:
    """Sends signed webhooks on time, whether or not the last one was answered, each on a new connection."""

    url: str
    deliveries: Template
    numbers: Iterator[int] = field(default_factory=count)

    async def send_during(self, work: Awaitable[object]) -> list[float]:
        """Send webhooks until ``work`` is done, and return the milliseconds until each was answered."""
        waiting, posts = asyncio.ensure_future(work), list[asyncio.Task[float]]()
        limits = httpx2.Limits(max_keepalive_connections=0)
        async with httpx2.AsyncClient(limits=limits, timeout=TIMEOUT_SECONDS, trust_env=False) as client:
            while not waiting.done():
                posts.append(asyncio.create_task(self._time_webhook(client)))
                await asyncio.sleep(1 / WEBHOOKS_PER_SECOND)
            return await asyncio.gather(*posts)

    async def _time_webhook(self, client: httpx2.AsyncClient) -> float:
        nth = next(self.numbers)
        body, headers = self.deliveries.body(nth), self.deliveries.headers(nth)
        start = time.perf_counter()
        answer = await client.post(self.url, content=body, headers=headers)
        answer.raise_for_status()
        return (time.perf_counter() - start) * 1000


def _search_with_fts5(texts: SearchedTexts) -> Measures:
    """Index in memory as much of each item as ecos does, and rank the items for each passage and for the whole plan."""
    select = "SELECT rowid FROM items WHERE items MATCH ? ORDER BY bm25(items, 2, 1) LIMIT ?"
    queries = (texts.plan_title, *texts.passages)
    start, start_cpu = time.perf_counter(), time.thread_time()
    with closing(apsw.Connection(":memory:")) as database:
        database.execute("CREATE VIRTUAL TABLE items USING fts5(title, body, tokenize=porter, content='')")
        with database:
            openings = ((item.title, item.body[:MAX_BODY_CHARS]) for item in texts.items)
            database.executemany("INSERT INTO items VALUES (?, ?)", openings)
        for query in queries:
            database.execute(select, (_build_fts5_query(query), MATCHES_PER_PASSAGE)).fetchall()
        database.execute(select, (_build_fts5_query(" ".join(queries)), len(texts.items))).fetchall()
    return {"search_s": time.perf_counter() - start, "search_cpu_s": time.thread_time() - start_cpu}


def _build_fts5_query(text: str) -> str:
    """Return the query for items that have any word of ``text``, other than ecos's stop words."""
    words = set(re.findall(r"\w+", text.lower())) - STOP_WORDS
    return " OR ".join(f'"{word}"' for word in sorted(words)) or '""'
