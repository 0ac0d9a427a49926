"""A master issue, and the lists of its work."""

from collections import Counter
from collections.abc import Callable, Hashable
from datetime import UTC, datetime

from bot.dashboard.cache import Cache
from bot.dashboard.graphs.plan import graph
from bot.dashboard.page import Data, NotFound, Page, Parts, Request, Viewer, iso
from bot.dashboard.paging import number
from bot.dashboard.past import Past, looking_back
from bot.dashboard.plan import INDIRECT, ROWS, STATUSES, Plan
from bot.dashboard.signals import drafts, signal_row
from bot.errors import UserMistake
from bot.features.awareness.ranking import signals_of
from bot.orchestrator.runtime.recovery import recorded_at
from bot.orchestrator.say.wording import day
from bot.state.repo_settings import masters
from bot.vocabulary import Index, Instant, IssueId

LISTED = 100
"""Rows on a page of a list."""
LISTS = (*STATUSES, INDIRECT)
STEPS = (86_400, 3_600, 60)
"""Seconds between the positions of the slider: the longest that gives it more than a few."""


async def master(viewer: Viewer, request: Request) -> Data:
    item, at = _asked(viewer, request)
    data = await _of_plan("master", viewer, request, _master)
    start = max(viewer.audience.state.items[item].created_at, request.parts.kept(_began)) // 1000
    now = request.parts.now() // 1000
    step = next((one for one in STEPS if now - start > 7 * one), STEPS[-1])
    low, high = ((one // step + 1) * step for one in (min(start, now), now))
    value = high if at is None else at // 1000
    slider = {"min": low, "max": high, "step": step, "value": value, "from": iso(low * 1000)}
    return data | {"slider": slider, "today": day(request.parts.now())}


def _began(parts: Parts) -> Instant:
    return recorded_at(parts.ledger, Index(1))


def _master(plan: Plan, as_of: str | None) -> Data:
    """The past has no texts but today's titles: their authors may have taken them back."""
    shown, viewer = plan.picture, plan.viewer
    tasks = [] if as_of else shown.task_words(plan.audience)[1][:ROWS]
    data = {
        "summary": plan.summary(),
        "graph": graph(plan, {"at": as_of} if as_of else {}),
        "ready": plan.ready(),
        "tasks": {"rows": tasks, "more": shown.counts()["tasks"] - len(tasks)},
        "working": plan.working(),
    }
    if as_of:
        return data
    found = signals_of(plan.master, plan.audience)
    return data | {
        "checks": plan.checks(),
        "silences": plan.silences(),
        "drafts": [*drafts(plan.master, viewer)],
        "signals": {
            "rows": [signal_row(one, viewer) for one in found[:ROWS]],
            "more": dict(Counter(one.rule.value for one in found[ROWS:])),
        },
    }


async def work(viewer: Viewer, request: Request) -> Data:
    status, page = request.query.get("status", STATUSES[0]), number(request, "page", 1)
    if status not in LISTS:
        raise UserMistake(f"Choose one of these as the status: {', '.join(LISTS)}.")

    def listed(plan: Plan, _: str | None) -> Data:
        items = plan.having(status)[(page - 1) * LISTED :]
        return {
            "status": status,
            "page": page,
            "counts": {one: len(plan.having(one)) for one in LISTS},
            "rows": [*map(plan.row, items[:LISTED])],
            "more": len(items[LISTED:]),
        }

    return await _of_plan((status, page), viewer, request, listed)


async def _of_plan(
    name: Hashable, viewer: Viewer, request: Request, make: Callable[[Plan, str | None], Data]
) -> Data:
    item, at = _asked(viewer, request)
    then = None if at is None else await request.parts.kept(Past).state(item, at)

    def compute(today: Viewer) -> Data:
        plan = Plan(item, looking_back(today, then, at) if then and at else today)
        known = item in plan.audience.state.items
        head = {"item": today.item(item), "path": plan.path, "as_of": iso(at), "known": known}
        return (
            head | make(plan, iso(at)) | {"erased": False}
        )  # kept for programs: counts need no texts

    kind = "master" if name == "master" and at is None else "lists and history"
    return await request.parts.kept(Cache).get((name, item, at), viewer, compute, kind)


def _asked(viewer: Viewer, request: Request) -> tuple[IssueId, Instant | None]:
    """The master issue, and the time if that is past."""
    item, moment = viewer.find(**request.path), request.query.get("at", "")
    if item not in masters(viewer.audience.state):
        raise NotFound
    if not moment:
        return item, None
    try:
        when = (
            datetime.fromtimestamp(int(moment), UTC)
            if moment.isdecimal() and len(moment) > len("20260302")
            else datetime.fromisoformat(moment)
        )
        at = 1000 * max(1, int(when.replace(tzinfo=when.tzinfo or UTC).timestamp()))
    except (ValueError, OverflowError, OSError):
        raise UserMistake(
            "Give the time as 2026-03-02, as 2026-03-02T09:30, or in seconds since 1970."
        ) from None
    return item, Instant(at) if at < request.parts.now() else None


_ONE = "/masters/{owner}/{repo}/{number:int}"
PAGES = (
    Page(_ONE, "Master issue", "master.html", master),
    Page(f"{_ONE}.svg", "Graph", "graph.svg", master),
    Page(f"{_ONE}/work", "Work", "work.html", work),
)
