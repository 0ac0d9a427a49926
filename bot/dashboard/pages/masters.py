"""The pages of a master issue: its main page, its graph as an SVG file, and the lists of its work."""

from collections.abc import Callable, Hashable
from copy import replace
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Index, Instant, IssueId, Permission
from bot.dashboard.cache import PageCache
from bot.dashboard.filters import ItemFilters
from bot.dashboard.graphs.plan import build_plan_graph
from bot.dashboard.home.needs import add_viewer_actions, find_open_pulls, group_plan_needs
from bot.dashboard.home.rows import FoundNeeds
from bot.dashboard.issue.links import describe_change
from bot.dashboard.page import BotParts, NotFound, Page, Request, Viewer, format_iso_time
from bot.dashboard.paging import parse_page_number
from bot.dashboard.past_states import PastStates, build_past_viewer
from bot.dashboard.plan import INDIRECT_LIST, LIST_STATUSES, MAX_PLAN_ROWS, PlanPresenter
from bot.dashboard.plan_page_data import (
    ChosenView,
    PlanBody,
    PlanControls,
    PlanHead,
    PlanPage,
    PresentDetails,
    WorkList,
    WorkListPage,
)
from bot.dashboard.plan_stage import StageCard, build_stage_card
from bot.dashboard.plan_views.board import build_board
from bot.dashboard.plan_views.burn_up import build_burn_up_chart
from bot.dashboard.plan_views.contents import PlanContents
from bot.dashboard.plan_views.counts import count_plan_contents
from bot.dashboard.plan_views.tree import build_tree
from bot.dashboard.runs.activities import list_plan_rows
from bot.dashboard.signals import build_draft_rows, build_signal_row, offer_controls
from bot.dashboard.starting.buttons import offer_buttons
from bot.dashboard.starting.preflight import list_base_test_notices
from bot.dashboard.suggestions import list_suggestion_rows
from bot.dashboard.translation import message
from bot.features.agents.claims.barriers import find_runner_barrier
from bot.features.oversight.awareness.ranking import list_plan_signals
from bot.features.oversight.awareness.signal import BLOCKING_CONCERNS
from bot.features.oversight.awareness.stage.position import PlanCondition
from bot.features.oversight.review.reverts import describe_reverts
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.say.wording import format_day
from bot.state.repo_settings import find_master_issues
from bot.system.local_time import to_local_time
from bot.work.runnable import list_issues_to_request

PLAN_VIEWS = ("tree", "board", "graph")
WORK_ROWS_PER_PAGE = 100
"""The number of rows on one page of a list of work."""
WORK_LISTS = (*LIST_STATUSES, INDIRECT_LIST)
HISTORY_LINK_DAYS = (1, 7, 30)
"""How many days back the links under "History" lead. Their targets move once an hour."""


@dataclass(frozen=True, slots=True)
class _ViewOptions:
    """The options for a plan's page that the URL asks for."""

    view: str
    filters: ItemFilters
    under: IssueId | None
    """The item whose parts the tree shows."""
    page: int


async def show_plan(viewer: Viewer, request: Request) -> PlanPage:
    item, as_of = _parse_master_and_time(viewer, request)
    options = _parse_view_options(viewer, request)
    head, (body, needs) = await _compute_cached_plan_page(options, viewer, request, partial(_build_plan_data, options))
    card = StageCard() if as_of else await build_stage_card(viewer, request.parts, item)
    start = max(viewer.audience.state.items[item].created_at, request.parts.get_shared(_read_log_start_time)) // 1000
    now = request.parts.now() // 1000
    controls = PlanControls()
    if needs is not None:
        controls["needs"] = await add_viewer_actions(needs, viewer, request.parts)
        advice_rows = await offer_controls(body["advice"]["rows"], viewer, request.parts)
        body = {**body, "advice": {"rows": advice_rows, "more": body["advice"]["more"]}}
        has_work = body["has_work_to_run"] and not _is_all_under_way(item, card, viewer)
        controls["buttons"] = await offer_buttons(viewer, item, has_work_to_run=has_work)
        controls["change"] = await describe_change(request.query, viewer)
        controls["may_link"] = await viewer.has_permission(Permission.TRIAGE, item.repo)
    return {
        **head,
        **body,
        **controls,
        "stage": card.stage,
        "usage": card.usage,
        "programs": [] if as_of else await list_plan_rows(viewer, request.parts, item),
        "base_tests": await list_base_test_notices(viewer, request.parts) if card.stage else [],
        "history_from": format_iso_time(60_000 * (min(start, now) // 60 + 1)),  # pages show minutes
        "earlier": [
            {"days": days, "at": format_iso_time(1000 * past_time)}
            for days in HISTORY_LINK_DAYS
            if (past_time := (now // 3_600 - 24 * days) * 3_600) > start
        ],
        "future": as_of is None and bool(request.query.get("at")),
        "today": format_day(request.parts.now()),
    }


async def show_plan_graph(viewer: Viewer, request: Request) -> PlanPage:
    return await show_plan(viewer, replace(request, query={**request.query, "view": "graph"}))


def _parse_view_options(viewer: Viewer, request: Request) -> _ViewOptions:
    view = request.query.get("view") or PLAN_VIEWS[0]
    under = request.query.get("under")
    if view not in PLAN_VIEWS:
        raise UserMistake(message("The view must be tree, board or graph."))
    repository, _, item_number = (under or "").partition("#")
    owner, _, repo = repository.partition("/")
    root = viewer.find_item(owner, repo, item_number) if under else None
    return _ViewOptions(view, ItemFilters.from_query(request.query), root, parse_page_number(request, "page", 1))


def _read_log_start_time(parts: BotParts) -> Instant:
    return get_entry_time(parts.ledger, Index(1))


def _build_plan_data(
    options: _ViewOptions, plan: PlanPresenter, as_of: str | None
) -> tuple[PlanBody, FoundNeeds | None]:
    """Compute the part of a plan's page that can be cached. ``as_of`` is set for a view of the past.

    A view of the past has no texts except today's titles, since their authors may have taken them back.
    """
    contents = PlanContents(plan, options.filters, with_texts=not as_of)
    repos = {item.repo for item in (plan.master, *contents.parent, *contents.outside_items)}
    data: PlanBody = {
        "view": options.view,
        "page": options.page,
        "filters": options.filters.build_form_data(plan.audience, repos),
        "summary": plan.build_summary(),
        "counts": count_plan_contents(contents),
        "burn_up": build_burn_up_chart(plan),
        **_build_view_data(options, contents, as_of),
        **(PresentDetails() if as_of else _build_present_details(plan)),
    }
    return data, None if as_of else group_plan_needs(plan)


def _build_present_details(plan: PlanPresenter) -> PresentDetails:
    plan_signals = list_plan_signals(plan.master, plan.audience, plan.viewer.habits)
    advice = [signal for signal in plan_signals if signal.rule not in BLOCKING_CONCERNS]
    advice_rows = [build_signal_row(signal, plan.viewer) for signal in advice[:MAX_PLAN_ROWS]]
    return {
        "advice": {"rows": advice_rows, "more": len(advice) - len(advice_rows)},
        "has_work_to_run": bool(list_issues_to_request(plan.master, plan.audience.work)),
        "open_pull_requests": len(find_open_pulls(plan)),
        "reverts": describe_reverts(plan.master, plan.audience, plan.audience.state.policy.language),
        "checks": plan.build_check_rows(),
        "silences": plan.build_silence_rows(),
        "drafts": build_draft_rows(plan.master, plan.viewer),
        "suggested": list_suggestion_rows(plan.master, plan.viewer),
    }


def _build_view_data(options: _ViewOptions, contents: PlanContents, as_of: str | None) -> ChosenView:
    """Build the data of the chosen view: the graph, the tree or the board."""
    data = ChosenView()
    filters = options.filters
    if options.view == "graph":
        query = filters.query | ({"at": as_of} if as_of else {})
        data["graph"] = build_plan_graph(contents, query)
    if options.view == "tree":
        data["tree"] = build_tree(contents, options.under, options.page)
    if options.view == "board":
        data["board"] = build_board(contents, options.page)
    return data


async def show_work_list(viewer: Viewer, request: Request) -> WorkListPage:
    status = request.query.get("status", LIST_STATUSES[0])
    page = parse_page_number(request, "page", 1)
    if status not in WORK_LISTS:
        raise UserMistake(message("The list must be waiting, in progress, on hold, ready, done, dropped or indirect."))

    def build_list_data(plan: PlanPresenter, _: str | None) -> WorkList:
        items = plan.list_items_with_status(status)[(page - 1) * WORK_ROWS_PER_PAGE :]
        contents = PlanContents(plan, ItemFilters())
        return {
            "status": status,
            "page": page,
            "counts": {list_name: len(plan.list_items_with_status(list_name)) for list_name in WORK_LISTS},
            "rows": [
                {**plan.build_row(item), "line": contents.describe_part(item)} for item in items[:WORK_ROWS_PER_PAGE]
            ],
            "more": len(items[WORK_ROWS_PER_PAGE:]),
        }

    head, work_list = await _compute_cached_plan_page((status, page), viewer, request, build_list_data)
    return {**head, **work_list}


async def _compute_cached_plan_page[Body](
    cache_key: Hashable, viewer: Viewer, request: Request, build_data: Callable[[PlanPresenter, str | None], Body]
) -> tuple[PlanHead, Body]:
    """Return what ``build_data`` makes of the requested master issue, now or at the requested time, through
    the page cache.
    """
    item, as_of = _parse_master_and_time(viewer, request)
    past_state = None if as_of is None else await request.parts.get_shared(PastStates).load_state_at(item, as_of)

    def compute(current_viewer: Viewer) -> tuple[PlanHead, Body]:
        effective_viewer = (
            build_past_viewer(current_viewer, past_state, as_of) if past_state and as_of else current_viewer
        )
        plan = PlanPresenter(item, effective_viewer, current_viewer.audience.state.policy.language)
        is_known = item in plan.audience.state.items
        head: PlanHead = {
            "item": current_viewer.describe_item(item),
            "path": plan.path,
            "as_of": format_iso_time(as_of),
            "known": is_known,
        }
        return head, build_data(plan, format_iso_time(as_of))

    is_default_view = isinstance(cache_key, _ViewOptions) and not (
        cache_key.filters or cache_key.under or cache_key.page > 1 or as_of
    )
    kind = "master" if is_default_view else "lists and history"
    return await request.parts.get_shared(PageCache).get_or_compute((cache_key, item, as_of), viewer, compute, kind)


def _is_all_under_way(plan: IssueId, card: StageCard, viewer: Viewer) -> bool:
    """Tell whether agents work on ``plan``, and may take the rest of it without a press of Run."""
    if card.stage is None or card.stage.condition is not PlanCondition.AT_WORK:
        return False
    work = viewer.audience.work
    waiting = list_issues_to_request(plan, work)
    return not any(find_runner_barrier(issue, work.state) for issue in waiting)


def _parse_master_and_time(viewer: Viewer, request: Request) -> tuple[IssueId, Instant | None]:
    """Return the master issue that the request names, and the requested time if that is in the past."""
    item = viewer.find_item(**request.path)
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
        if request.query.get("zone") == "local":
            when = to_local_time(when)
        milliseconds = 1000 * max(1, int(when.replace(tzinfo=when.tzinfo or UTC).timestamp()))
    except ValueError, OverflowError, OSError:
        raise UserMistake(
            message("Give the time as 2026-03-02, as 2026-03-02T09:30, or in seconds since 1970.")
        ) from None
    return item, Instant(milliseconds) if milliseconds < request.parts.now() else None


_PLAN_ROUTE = "/masters/{owner}/{repo}/{number:int}"
PAGES = (
    Page(_PLAN_ROUTE, message("Plan"), "master.html", show_plan),
    Page(f"{_PLAN_ROUTE}.svg", message("Graph"), "graph.svg", show_plan_graph),
    Page(f"{_PLAN_ROUTE}/work", message("Work as lists"), "work.html", show_work_list),
)
