"""``review-page``: the review of a large plan with cold caches, beside Pygments rendering the same lines.

Bot and simulated GitHub run in one process, so the times include GitHub's work, but no network.
"""

import gc
import re
import resource
from collections.abc import Callable
from functools import partial
from html import unescape
from multiprocessing import get_context
from time import perf_counter, process_time
from typing import Any

from structlog.testing import capture_logs

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from bot.dashboard.cache_warming import CacheWarmer
from bot.dashboard.web import Dashboard
from tests.dashboard.night_harness import NightHarness, Work, play_night
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.runs.joint_harness import API, WEB

LINES_PER_FILE = 200
FILES_PER_ISSUE = {"plan": 2, "ten times the lines": 20}


def run(size: Size) -> dict[str, Any]:
    ecos = Rows()
    peers = Rows()
    for name, file_count in FILES_PER_ISSUE.items():
        works = [_invent_work(index, file_count) for index in range(2 if size.is_tiny else 50)]
        with capture_logs():
            night = play_night(works)
        for _ in range(size.repetitions):
            ecos.add(name, _run_in_fork(partial(_measure_review, night)))
            if name == "plan":
                peers.add("Pygments", _run_in_fork(partial(_measure_pygments, works)))
    tables = {"ecos": ecos.table(ecos.samples), "peers": peers.table(peers.samples)}
    return {"name": "review-page", "floor": {}, "ratios": {}, "notes": {}, **tables}


def _invent_work(index: int, file_count: int) -> Work:
    files = {
        f"step_{index}/part_{part}.py": "".join(
            f'total_{line} = add_price(order, "item {index}.{part}", {line})\n' for line in range(LINES_PER_FILE)
        )
        for part in range(file_count)
    }
    return Work(f"Step {index}", (API, WEB)[index % 2], files)


def _run_in_fork(measure: Callable[[], Measures]) -> Measures:
    """Measure in a copy of this process, which has served no page: not even its templates are compiled."""
    context = get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    gc.freeze()  # Else the first collection would copy the whole heap.
    child = context.Process(target=lambda: sender.send(measure()))
    child.start()
    sender.close()
    measures: Measures = receiver.recv()
    child.join()
    return measures


def _measure_time(name: str, work: Callable[[], object]) -> Measures:
    start = perf_counter()
    cpu_start = process_time()
    work()
    return {f"{name}_s": perf_counter() - start, f"{name}_cpu_s": process_time() - cpu_start}


def _measure_review(night: NightHarness) -> Measures:
    visitor = Visitor(night, "anna")
    visitor.get("/favicon.ico")  # The harness catches up with its log.
    warmer = CacheWarmer(SETTINGS, visitor.dashboard.parts)
    measures = _measure_time("work_ahead", lambda: night.run(warmer.prepare_review()))
    peak_kb = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    measures |= _measure_time("first_page_of_process", partial(visitor.html, night.path))
    # Another dashboard has empty caches, and shares only the compiled templates.
    visitor = Visitor(night, "anna", Dashboard(SETTINGS, build_dashboard_parts(night), b"key"))
    measures |= _measure_time("first_screen", partial(visitor.html, night.path))
    page = visitor.html(night.path)
    links = [*map(unescape, re.findall(r'href="([^"]*commit=\w+)" data-load', page))]
    measures |= _measure_time("all_diffs", lambda: [len(visitor.html(link)) for link in links])
    growth_kb = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - peak_kb
    return measures | {"diffs": len(links), "page_kb": len(page) / 1000, "growth_mb": growth_kb / 1024}


def _measure_pygments(works: list[Work]) -> Measures:
    from pygments import formatters, highlight, lexers  # noqa: PLC0415 ecos must find it unloaded

    code = "".join(text for work in works for text in work.files.values())
    lexer = lexers.get_lexer_by_name("python")
    formatter = formatters.get_formatter_by_name("html", linenos="inline")
    return _measure_time("all_diffs", partial(highlight, code, lexer, formatter))
