"""The first page: what needs a person, which agents run, and the plans, by recent progress."""

import heapq
from collections.abc import Iterable, Sequence
from enum import StrEnum
from functools import partial

from bot.dashboard.actions import question
from bot.dashboard.cache import Cache
from bot.dashboard.forecast import forecast
from bot.dashboard.page import Data, Page, Parts, Request, Viewer, iso
from bot.dashboard.pages.agents import claim_row
from bot.dashboard.pages.runs import paused, run_rows, running
from bot.dashboard.plan import Plan
from bot.dashboard.signals import drafts, signal_row
from bot.dashboard.translation import message
from bot.features.awareness.ranking import brief, signals, waiting_for_people
from bot.features.awareness.signal import Concern, Signal
from bot.features.checks.plan_order import Step, order_of
from bot.features.drafts.table import OPEN
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import day
from bot.state.feature_tables.attempts import AGENT_RUNS, Need, need_of
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import causes, is_agents, open_requests, repair_of
from bot.state.feature_tables.runs import failed_runs
from bot.state.model import State
from bot.state.repo_settings import masters_in_order
from bot.vocabulary import HOUR, IssueId
from bot.work.activity import PlanActivity, assess_activity, order_plans
from bot.work.reasons import Status
from bot.work.status import is_workable

LISTED = 50
"""Rows of each kind of need."""
QUIET_WEEKS = 4
NEEDS = (Concern.QUESTION, Concern.NOT_PLANNED, Concern.DROPPED)
"""The signals under "Needs you". The others are "Worth a look"."""


class Risk(StrEnum):
    """What endangers a plan, the worst first."""

    STUCK = "stuck"
    """It has open work, but none is ready or under way."""
    STALLED = "stalled"
    """The first item of its critical path does not move."""
    GROWING = "growing"
    QUIET = "quiet"
    """Nothing was finished for ``QUIET_WEEKS``."""


async def overview(viewer: Viewer, request: Request) -> Data:
    parts = request.parts
    compute = partial(_overview, twin=request.twin)
    data = await parts.kept(Cache).get(("overview", request.twin), viewer, compute)
    return await with_actions(data, viewer, parts) | {
        "running": await running(viewer, parts),
        "paused": await paused(viewer, parts),
        "today": day(parts.now()),
    }


async def with_actions(data: Data, viewer: Viewer, parts: Parts) -> Data:
    """Completes :func:`needs`. Questions and runs depend on the viewer's rights, so they are not cached."""
    asked, stopped = data["questions"], data["stopped"]
    rows = [one for item in asked["rows"] if (one := await question(viewer, item))]
    runs = await run_rows(
        viewer, parts, (one for one in stopped["rows"] if _is_stopped(one, viewer.audience.state))
    )
    return data | {
        "questions": _listed(rows, asked["total"] - len(asked["rows"]) + len(rows)),
        "stopped": _listed(runs, stopped["total"] - len(stopped["rows"]) + len(runs)),
    }


def needs(
    viewer: Viewer, found: Sequence[Signal], items: set[IssueId], planned: set[IssueId]
) -> Data:
    """What needs a person among ``items``, whose signals are ``found``, for ``home/needs.html``."""
    state = viewer.audience.state
    threads = sorted({one.item for one in OPEN.of(state).values()} & items)
    waiting = [one for item in threads for one in drafts(item, viewer)]
    asked = [one for one in found if one.rule in (Concern.QUESTION, Concern.NOT_PLANNED)]
    dropped = [one for one in found if one.rule is Concern.DROPPED]
    stopped = sorted(
        one for one in AGENT_RUNS.of(state) if one in items and _is_stopped(one, state)
    )
    return {
        "questions": _listed([one.item for one in asked[:LISTED]], len(asked)),
        "stopped": _listed(stopped[:LISTED], len(stopped)),
        "reviews": _reviews(viewer, items - {one.item for one in dropped}, planned),
        "drafts": _listed([one | {"text": None} for one in waiting[:LISTED]], len(waiting)),
        "dropped": _listed([signal_row(one, viewer) for one in dropped[:LISTED]], len(dropped)),
    }


def needs_of(plan: Plan) -> Data:
    """Of the plan, all that it waits for, and the pull requests that close those."""
    planned, near = {plan.master, *plan.rollup.open}, plan.audience.work.near
    pulls = {pull for one in planned for pull in near(one).solved_by}
    found = waiting_for_people(planned, plan.audience)
    return needs(plan.viewer, found, {*filter(plan.audience.state_of, planned | pulls)}, planned)


def _is_stopped(item: IssueId, state: State) -> bool:
    """Until its agent has ended, it is listed among those at work."""
    stopped = need_of(item, state) is Need.STOPPED
    return stopped and is_workable(item, state) and not _is_run(item, state)


def _overview(viewer: Viewer, *, twin: bool) -> Data:
    """Computes the plans before the signals: a renewal can pause between two plans, but not during the signals."""
    audience, state = viewer.audience, viewer.audience.state
    known = filter(audience.state_of, dict.fromkeys(masters_in_order(state)))
    activities = {master: assess_activity(master, audience.work) for master in known}
    ordered = (Plan(master, viewer) for master in order_plans(activities))
    plans = {plan: _summary(plan, activities[plan.master], twin=twin) for plan in ordered}
    found = signals(audience, viewer.habits)
    others = brief([one for one in found if one.rule not in NEEDS])
    planned = {item for plan in plans if audience.open(plan.master) for item in plan.rollup.open}
    threads = {one.item for one in OPEN.of(state).values() if one.item in state.items}
    pulls = (one.id for one in audience.work.all_open if one.is_open_pull)
    rows = [
        summary
        | {"risk": (risk := _risk(one, summary, found)) and risk.value}
        | {"drafts": len([*drafts(one.master, viewer)]) if one.master in threads else 0}
        for one, summary in plans.items()
    ]
    return {
        "attention": [signal_row(one.signal, viewer, one.more) for one in brief(found)],
        **needs(viewer, found, {*threads, *pulls, *AGENT_RUNS.of(state)}, planned),
        "signals": [signal_row(one.signal, viewer, one.more) for one in others],
        "claims": _claims(viewer),
        "masters": rows,
    }


def _listed(rows: Sequence[object], total: int) -> Data:
    return {"rows": rows, "total": total}


def _claims(viewer: Viewer) -> Data:
    """What agents work on without ``ecos run``, the oldest first."""
    state = viewer.audience.state
    held = sorted(
        (claim.began, item, claim)
        for item, claim in CLAIMS.of(state).items()
        if claim.holder.agent and claim.until and not _is_run(item, state)
    )
    now = viewer.audience.now or state.recorded_at
    rows = [
        claim_row(viewer, item, claim) | {"silent_hours": max(0, now - claim.seen) // HOUR}
        for _, item, claim in held[:LISTED]
    ]
    return _listed(rows, len(held))


def _is_run(item: IssueId, state: State) -> bool:
    return (run := AGENT_RUNS.of(state).get(item)) is not None and run.is_running


def _reviews(viewer: Viewer, items: Iterable[IssueId], planned: set[IssueId]) -> Data:
    """In merge order. Where that leaves a choice: those of agents, those for a plan, people's, the newest."""
    audience, state = viewer.audience, viewer.audience.state

    def rank(pull: IssueId) -> tuple[object, ...]:
        known, closes = state.items[pull], audience.work.near(pull).closes
        unplanned = planned.isdisjoint((pull, *closes))
        return not is_agents(pull, state), unplanned, known.author.bot, -known.created_at, pull

    opened = (one for one in items if one in state.items and state.items[one].is_open_pull)
    pulls = {one for one in opened if _awaits_review(one, audience)}
    order = order_of(heapq.nsmallest(LISTED, pulls, key=rank), audience, rank)
    steps = [one for one in (*order.free, *order.stopped) if one.item in pulls]
    return _listed([_review(one, viewer) for one in steps[:LISTED]], len(pulls))


def _awaits_review(pull: IssueId, audience: Audience) -> bool:
    """Not one that is upstream or on hold, nor one that is its author's turn. Agents hand in their work as drafts."""
    state, known = audience.state, audience.state.items[pull]
    served = state.repositories[pull.repo].installation is not None
    unfinished = known.draft and not (known.author.bot or is_agents(pull, state))
    sent_back = causes(pull, state) or any(one.reviewer for one in open_requests(pull, state))
    held = audience.work.status(pull) is Status.ON_HOLD
    return served and not (unfinished or sent_back or held)


def _review(step: Step, viewer: Viewer) -> Data:
    """``waits_for``: what must be done or merged first. ``unread``: dependencies that ecos cannot resolve."""
    state, pull = viewer.audience.state, step.item
    return {
        "item": viewer.item(pull),
        "by": repair_of(pull, state).maker or f"@{state.items[pull].author.login}",
        "since": iso(state.items[pull].created_at),
        "waits_for": [viewer.item(one) for one in step.first[:2]],
        "waits": len(step.first),
        "unread": step.unread,
        "failing": bool(failed_runs(pull, state)),
        "approved": bool(repair_of(pull, state).approvers),
    }


def _summary(plan: Plan, activity: PlanActivity, *, twin: bool) -> Data:
    """Only the JSON twin has the records of the forecasts."""
    expected = forecast(plan.master, plan.audience, plan.language, with_record=twin)
    return plan.summary(expected) | {
        "activity": activity.liveness.value,
        "last_progress": day(activity.progressed_at) if activity.progressed_at else None,
    }


def _risk(plan: Plan, summary: Data, found: Sequence[Signal]) -> Risk | None:
    if not plan.audience.open(plan.master):
        return None
    shown, then = plan.rollup, summary["trend"][-1 - QUIET_WEEKS]
    moving = (one for one in shown.in_progress if not plan.audience.work.open_work(one))
    if (shown.waits or shown.on_hold) and not shown.ready and not any(moving):
        return Risk.STUCK
    if any(one.rule is Concern.CRITICAL_PATH and one.evidence[0] == plan.master for one in found):
        return Risk.STALLED
    if any(one.rule is Concern.SCOPE and one.item == plan.master for one in found):
        return Risk.GROWING
    left = then["total"] - then["done"] - summary["tasks"]  # a checkbox has no date
    return Risk.QUIET if shown.open and left > 0 and then["done"] == summary["done"] else None


PAGES = (Page("/", message("Home"), "home.html", overview, menu=0),)
