"""``plan-ranking``: the CPU time in which one new item is compared with all open plans."""

import time
from collections.abc import Sequence
from random import Random
from statistics import median
from typing import Any

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import searched_items
from benchmarks.inputs.tracker import Tracker
from bot.basics.vocabulary import DAY, IssueId, ItemKind, Relation, UserId
from bot.features.plans.suggestions.ranking import PlanRanking, TermCache
from bot.record.snapshots import Actor

REPOSITORY_COUNT_BY_ROW = {"5 repositories": 5, "200 repositories": 200}
ITEMS_PER_PLAN = 50
PARTS_PER_PLAN = 10
AUTHORS = 20
ARRIVALS = 40


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    texts = searched_items.generate_texts(size.items + ARRIVALS).items
    for _ in range(size.repetitions):
        for row, repository_count in REPOSITORY_COUNT_BY_ROW.items():
            rows.add(row, _measure_arrivals(texts, repository_count))
    return {
        "name": "plan-ranking",
        "ecos": rows.table(REPOSITORY_COUNT_BY_ROW),
        "peers": {},
        "floor": {},
        "ratios": {},
        "notes": {"items": size.items, "open plans": size.items // ITEMS_PER_PLAN, "parts of a plan": PARTS_PER_PLAN},
    }


def _measure_arrivals(texts: Sequence[searched_items.ItemText], repository_count: int) -> Measures:
    """File a year of items. For each of the last ones, build a ranking of the new state, and ask for its plan."""
    dice, tracker, cache = Random(0), Tracker(), TermCache()
    repos = [tracker.add_repository(f"part-{nth}") for nth in range(repository_count)]
    authors = [Actor(UserId(100 + nth), f"author-{nth}") for nth in range(AUTHORS)]
    first_arrival = len(texts) - ARRIVALS
    plan = IssueId(repos[0], 1)
    millis = []
    for nth, text in enumerate(texts):
        item = IssueId(repos[nth % len(repos)], 1 + nth // len(repos))
        place = nth % ITEMS_PER_PLAN if nth < first_arrival else ITEMS_PER_PLAN
        kind = ItemKind.PULL_REQUEST if place > PARTS_PER_PLAN and nth % 2 else ItemKind.ISSUE
        opened_at = 365 * DAY * nth // len(texts)
        tracker.open_item(item, text.title, text.body, at=opened_at, author=dice.choice(authors), kind=kind)
        if place == 0:
            plan = item
            tracker.track(plan)
        elif place <= PARTS_PER_PLAN:
            tracker.link(item, Relation.PART_OF, plan)
        if nth >= first_arrival:
            start = time.thread_time()
            PlanRanking(tracker.build_audience(item.repo), cache).find_plan(item)
            millis.append((time.thread_time() - start) * 1000)
    start = time.thread_time()
    PlanRanking(tracker.build_audience(plan.repo), cache).find_existing_work(plan)
    return {
        "cold_cpu_ms": millis[0],
        "median_cpu_ms": median(millis[1:]),
        "max_cpu_ms": max(millis[1:]),
        "new_plan_cpu_ms": (time.thread_time() - start) * 1000,
    }
