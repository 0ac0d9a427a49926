"""A master issue, and the lists of its work."""

from collections import Counter
from collections.abc import Callable, Hashable
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial

from bot.dashboard.cache import Cache
from bot.dashboard.filters import Filters
from bot.dashboard.graphs.plan import graph, with_all_items
from bot.dashboard.page import Data, NotFound, Page, Parts, Request, Viewer, iso
from bot.dashboard.pages.home import GROUPS, find_open_pulls, needs_of, with_actions
from bot.dashboard.paging import number
from bot.dashboard.past import Past, looking_back
from bot.dashboard.plan import INDIRECT, ROWS, STATUSES, Plan
from bot.dashboard.plan_views.board import board
from bot.dashboard.plan_views.burn_up import burn_up
from bot.dashboard.plan_views.contents import Contents
from bot.dashboard.plan_views.counts import counts
from bot.dashboard.plan_views.tree import tree
from bot.dashboard.signals import drafts, signal_row
from bot.dashboard.starting.offers import list_issues_to_request, offer_buttons
from bot.dashboard.translation import message
from bot.errors import UserMistake
from bot.features.awareness.ranking import list_plan_signals
from bot.features.awareness.signal import BLOCKING_CONCERNS, Signal
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.wording import format_day
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import Index, Instant, IssueId

VIEWS = ("tree", "board", "graph")
LISTED = 100
"""Rows on a page of a list."""
LISTS = (*STATUSES, INDIRECT)
DAYS_AGO = (1, 7, 30)
"""The links of "History". They move once an hour."""
STEPS = (86_400, 3_600, 60)
"""Seconds between the times that the released field ``slider`` offers."""


@dataclass(frozen=True, slots=True)
class _Choice:
    """What the address asks for. ``under``: the item whose parts the tree shows. ``twin``: it is read as JSON."""

    view: str
    filters: Filters
    under: IssueId | None
    page: int
    twin: bool


async def master(viewer: Viewer, request: Request) -> Data:
    item, at = _asked(viewer, request)
    choice = _chosen(viewer, request)
    data = await _of_plan(choice, viewer, request, partial(_master, choice))
    if "needs" in data:
        data = data | {"needs": await with_actions(data["needs"], viewer, request.parts)}
    if "has_work_to_run" in data:
        buttons = await offer_buttons(viewer, item, has_work_to_run=data["has_work_to_run"])
        data = data | {"buttons": buttons}
    start = max(viewer.audience.state.items[item].created_at, request.parts.kept(_began)) // 1000
    now = request.parts.now() // 1000
    step = next((one for one in STEPS if now - start > 7 * one), STEPS[-1])
    low, high = ((one // step + 1) * step for one in (min(start, now), now))
    value = high if at is None else at // 1000
    slider = {"min": low, "max": high, "step": step, "value": value, "from": iso(low * 1000)}
    return data | {
        "history_from": iso(60_000 * (min(start, now) // 60 + 1)),  # pages show minutes
        "earlier": [
            {"days": days, "at": iso(1000 * then)}
            for days in DAYS_AGO
            if (then := (now // 3_600 - 24 * days) * 3_600) > start
        ],
        "future": at is None and bool(request.query.get("at")),
        "today": format_day(request.parts.now()),
        **({"slider": slider} if choice.twin else {}),
    }


async def drawing(viewer: Viewer, request: Request) -> Data:
    return await master(viewer, replace(request, query={**request.query, "view": "graph"}))


def _chosen(viewer: Viewer, request: Request) -> _Choice:
    view = request.query.get("view") or VIEWS[0]
    under = request.query.get("under")
    if view not in VIEWS:
        raise UserMistake(message("The view must be tree, board or graph."))
    repository, _, nth = (under or "").partition("#")
    owner, _, repo = repository.partition("/")
    root = viewer.find(owner, repo, nth) if under else None
    return _Choice(view, Filters.of(request.query), root, number(request, "page", 1), request.twin)


def _began(parts: Parts) -> Instant:
    return get_entry_time(parts.ledger, Index(1))


def _master(choice: _Choice, plan: Plan, as_of: str | None) -> Data:
    """The past has no texts but today's titles: their authors may have taken them back."""
    contents = Contents(plan, choice.filters, texts=not as_of)
    repos = {one.repo for one in (plan.master, *contents.parent, *contents.outside)}
    data = {
        "view": choice.view,
        "page": choice.page,
        "filters": choice.filters.data(plan.audience, repos),
        "summary": plan.summary(),
        "counts": counts(contents),
        "burn_up": burn_up(plan),
        **_view(choice, contents, as_of),
        **(_lists(plan, as_of) if choice.twin else {}),
    }
    if as_of:
        return data
    found = list_plan_signals(plan.master, plan.audience, plan.viewer.habits)
    return data | {
        "needs": needs_of(plan),
        "advice": _list_signals(
            [signal for signal in found if signal.rule not in BLOCKING_CONCERNS], plan
        ),
        "others": _list_signals([signal for signal in found if signal.rule not in GROUPS], plan),
        "has_work_to_run": bool(list_issues_to_request(plan.master, plan.audience.work)),
        "open_pull_requests": len(find_open_pulls(plan)),
        "checks": plan.checks(),
        "silences": plan.silences(),
        "drafts": drafts(plan.master, plan.viewer),
        "signals": {
            "rows": [signal_row(one, plan.viewer) for one in found[:ROWS]],
            "more": dict(Counter(one.rule.value for one in found[ROWS:])),
        },
    }


def _list_signals(found: list[Signal], plan: Plan) -> Data:
    rows = [signal_row(signal, plan.viewer) for signal in found[:ROWS]]
    return {"rows": rows, "more": len(found) - len(rows)}


def _view(choice: _Choice, contents: Contents, as_of: str | None) -> Data:
    data = Data()
    filters = choice.filters
    plan = contents.plan
    if choice.view == "graph" or choice.twin:
        query = filters.query | ({"at": as_of} if as_of else {})
        drawn = graph(contents, query)
        data["graph"] = (
            with_all_items(drawn, plan, query, contents.passes) if choice.twin else drawn
        )
    if choice.view == "tree":
        data["tree"] = tree(contents, choice.under, choice.page)
    if choice.view == "board":
        data["board"] = board(contents, choice.page)
    return data


def _lists(plan: Plan, as_of: str | None) -> Data:
    """Only programs read these."""
    shown = plan.rollup
    tasks = [] if as_of else shown.list_task_texts(plan.audience)[1][:ROWS]
    return {
        "ready": plan.ready(),
        "tasks": {"rows": tasks, "more": shown.count_by_status()["tasks"] - len(tasks)},
        "working": plan.working(),
    }


async def work(viewer: Viewer, request: Request) -> Data:
    status = request.query.get("status", STATUSES[0])
    page = number(request, "page", 1)
    if status not in LISTS:
        raise UserMistake(
            message(
                "The list must be waiting, in progress, on hold, ready, done, dropped or indirect."
            )
        )

    def listed(plan: Plan, _: str | None) -> Data:
        items = plan.having(status)[(page - 1) * LISTED :]
        contents = Contents(plan, Filters())
        return {
            "status": status,
            "page": page,
            "counts": {one: len(plan.having(one)) for one in LISTS},
            "rows": [plan.row(one) | {"line": contents.line(one)} for one in items[:LISTED]],
            "more": len(items[LISTED:]),
        }

    return await _of_plan((status, page), viewer, request, listed)


async def _of_plan(
    name: Hashable, viewer: Viewer, request: Request, make: Callable[[Plan, str | None], Data]
) -> Data:
    item, at = _asked(viewer, request)
    then = None if at is None else await request.parts.kept(Past).state(item, at)

    def compute(today: Viewer) -> Data:
        seen = looking_back(today, then, at) if then and at else today
        plan = Plan(item, seen, today.audience.state.policy.language)
        known = item in plan.audience.state.items
        head = {"item": today.item(item), "path": plan.path, "as_of": iso(at), "known": known}
        # The released field "erased" stays for programs. It is always false, since counts need no texts.
        return head | make(plan, iso(at)) | {"erased": False}

    usual = isinstance(name, _Choice) and not (name.filters or name.under or name.page > 1 or at)
    kind = "master" if usual else "lists and history"
    return await request.parts.kept(Cache).get((name, item, at), viewer, compute, kind)


def _asked(viewer: Viewer, request: Request) -> tuple[IssueId, Instant | None]:
    """The master issue, and the time if that is past."""
    item = viewer.find(**request.path)
    moment = request.query.get("at", "")
    if item not in find_master_issues(viewer.audience.state):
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
            message("Give the time as 2026-03-02, as 2026-03-02T09:30, or in seconds since 1970.")
        ) from None
    return item, Instant(at) if at < request.parts.now() else None


_ONE = "/masters/{owner}/{repo}/{number:int}"
PAGES = (
    Page(_ONE, message("Plan"), "master.html", master),
    Page(f"{_ONE}.svg", message("Graph"), "graph.svg", drawing),
    Page(f"{_ONE}/work", message("Work as lists"), "work.html", work),
)
