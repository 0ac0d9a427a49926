"""The first page: what needs a person, which agents run, and the plans, by recent progress."""

from collections import defaultdict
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
from bot.dashboard.signals import draft_row, drafts, entry_row, signal_row
from bot.dashboard.starting.first_steps import add_buttons, find_first_steps, offer_files
from bot.dashboard.translation import message
from bot.features.awareness.needs import (
    Entry,
    Wait,
    collect_needs,
    describe_entry,
    is_stopped,
    list_advice,
    select_brief_entries,
)
from bot.features.awareness.ranking import list_need_signals, list_signals, select_brief_lines
from bot.features.awareness.signal import BLOCKING_CONCERNS, Concern, Signal
from bot.features.drafts.table import OPEN_DRAFTS
from bot.orchestrator.say.plan_order import MergeStep, compute_merge_order, is_pull
from bot.orchestrator.say.wording import format_day
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import find_issue_for_repair, get_repair_state, is_agent_pull
from bot.state.feature_tables.runs import list_failed_head_runs
from bot.state.model import State
from bot.state.repo_settings import list_masters_in_order
from bot.vocabulary import HOUR, DraftId, IssueId
from bot.work.activity import PlanActivity, assess_activity, sort_plans_by_activity

LISTED = 50
"""Rows of each kind of need."""
QUIET_WEEKS = 4
GROUPS: dict[str, str] = {
    Concern.QUESTION: "questions",
    Concern.NOT_PLANNED: "questions",
    Concern.DROPPED: "dropped",
    Wait.STANDS_BACK: "stands_back",
    Wait.OUT_OF_REACH: "out_of_reach",
    Wait.PAUSED: "profiles",
    Wait.STOPPED: "stopped",
    Wait.REVIEW: "reviews",
    Wait.PROPOSAL: "drafts",
}
"""The list of the page's data in which a need is. All others are ``obstacles``.

The released fields ``list_signals`` and ``others`` have those too; pages show ``advice`` in their place.
"""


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
        "first_steps": await add_buttons(data["first_steps"], viewer),
        "plan_files": await offer_files(viewer, parts),
        "running": await running(viewer, parts),
        "paused": await paused(viewer, parts),
        "today": format_day(parts.now()),
    }


async def with_actions(data: Data, viewer: Viewer, parts: Parts) -> Data:
    """Complete :func:`needs`. Questions, runs and profiles depend on the viewer's rights, so they are not cached."""
    asked = data["questions"]
    stopped = data["stopped"]
    rows = [one for item in asked["rows"] if (one := await question(viewer, item))]
    runs = await run_rows(
        viewer, parts, (item for item in stopped["rows"] if is_stopped(item, viewer.audience.state))
    )
    names = data["profiles"]["rows"]
    profiles = [row for row in await paused(viewer, parts) if row["name"] in names] if names else []
    return data | {
        "questions": _listed(rows, asked["total"] - len(asked["rows"]) + len(rows)),
        "stopped": _listed(runs, stopped["total"] - len(stopped["rows"]) + len(runs)),
        "profiles": _listed(profiles, len(profiles)),
    }


def needs(viewer: Viewer, entries: Sequence[Entry]) -> Data:
    """Group the ``entries`` of what needs the user, for ``home/needs.html``."""
    groups = defaultdict[str, list[Entry]](list)
    for entry in entries:
        groups[GROUPS.get(entry.rule, "obstacles")].append(entry)

    def list_items(group: str) -> list[IssueId]:
        return [entry.item for entry in groups[group][:LISTED] if entry.item]

    proposals = (DraftId(entry.name) for entry in groups["drafts"][:LISTED])
    rows: dict[str, Sequence[object]] = {
        "questions": list_items("questions"),
        "obstacles": [entry_row(entry, viewer) for entry in groups["obstacles"][:LISTED]],
        "profiles": [entry.name for entry in groups["profiles"]],
        "stopped": list_items("stopped"),
        "reviews": _build_reviews(list_items("reviews"), viewer),
        "drafts": [draft_row(name, viewer) | {"text": None} for name in proposals],
        "dropped": [entry_row(entry, viewer) for entry in groups["dropped"][:LISTED]],
    }
    return {group: _listed(listed, len(groups[group])) for group, listed in rows.items()}


def needs_of(plan: Plan) -> Data:
    """Group the needs of the plan, of all that it waits for, and of the pull requests that close those."""
    audience = plan.audience
    planned = {plan.master, *plan.rollup.open}
    found = list_need_signals(planned, audience)
    return needs(plan.viewer, collect_needs(found, audience, planned | find_open_pulls(plan)))


def find_open_pulls(plan: Plan) -> set[IssueId]:
    """Find the open pull requests among the plan's work, and those that solve it."""
    audience = plan.audience
    planned = {plan.master, *plan.rollup.open}
    solving = {
        pull for item in planned for pull in audience.work.get_neighbours(item).solving_items
    }
    return {
        item for item in planned | solving if audience.is_open(item) and is_pull(item, audience)
    }


def _overview(viewer: Viewer, *, twin: bool) -> Data:
    """Computes the plans before the signals: a renewal can pause between two plans, but not during the signals."""
    audience = viewer.audience
    state = viewer.audience.state
    known = filter(audience.get_item_state, dict.fromkeys(list_masters_in_order(state)))
    activities = {master: assess_activity(master, audience.work) for master in known}
    ordered = (Plan(master, viewer) for master in sort_plans_by_activity(activities))
    plans = {plan: _summary(plan, activities[plan.master], twin=twin) for plan in ordered}
    found = list_signals(audience, viewer.habits)
    advice = select_brief_lines(
        [signal for signal in found if signal.rule not in BLOCKING_CONCERNS]
    )
    others = select_brief_lines([signal for signal in found if signal.rule not in GROUPS])
    entries = collect_needs(found, audience)
    lines = select_brief_entries([entry for entry in entries if entry.item] + list_advice(found))
    threads = {draft.item for draft in OPEN_DRAFTS.of(state).values()}
    rows = [
        summary
        | {"risk": (risk := _risk(one, summary, found)) and risk.value}
        | {"drafts": len(drafts(one.master, viewer)) if one.master in threads else 0}
        for one, summary in plans.items()
    ]
    return {
        "attention": [entry_row(entry, viewer, more) for entry, more in lines],
        "stands_back": _describe_wait(Wait.STANDS_BACK, entries, viewer),
        "out_of_reach": _describe_wait(Wait.OUT_OF_REACH, entries, viewer),
        **needs(viewer, entries),
        "advice": [signal_row(line.signal, viewer, line.more) for line in advice],
        "signals": [signal_row(one.signal, viewer, one.more) for one in others],
        "claims": _claims(viewer),
        "masters": rows,
        "plans_to_review": _list_plans_to_review(plans, entries),
        "first_steps": find_first_steps(viewer),
    }


def _list_plans_to_review(plans: Iterable[Plan], entries: Sequence[Entry]) -> list[Data]:
    """List the plans with pull requests whose review is among the needs."""
    waiting = {entry.item for entry in entries if entry.rule is Wait.REVIEW}
    counts = {plan: len(waiting & find_open_pulls(plan)) for plan in plans if waiting}
    return [
        {"item": plan.viewer.item(plan.master), "pull_requests": count}
        for plan, count in counts.items()
        if count
    ]


def _describe_wait(wait: Wait, entries: Sequence[Entry], viewer: Viewer) -> str | None:
    audience = viewer.audience
    for entry in entries:
        if entry.rule is wait:
            return describe_entry(entry, audience, language=audience.state.policy.language)
    return None


def _listed(rows: Sequence[object], total: int) -> Data:
    return {"rows": rows, "total": total}


def _claims(viewer: Viewer) -> Data:
    """What agents work on without ``ecos run``, the oldest first."""
    state = viewer.audience.state
    held = sorted(
        (claim.began, item, claim)
        for item, claim in CLAIMS.of(state).items()
        if claim.holder.agent and claim.expires_at and not _is_run(item, state)
    )
    now = viewer.audience.now or state.recorded_at
    rows = [
        claim_row(viewer, item, claim) | {"silent_hours": max(0, now - claim.seen) // HOUR}
        for _, item, claim in held[:LISTED]
    ]
    return _listed(rows, len(held))


def _is_run(item: IssueId, state: State) -> bool:
    return (run := AGENT_RUNS.of(state).get(item)) is not None and run.is_running


def _build_reviews(pulls: Sequence[IssueId], viewer: Viewer) -> list[Data]:
    order = compute_merge_order(pulls, viewer.audience)
    steps = {step.item: step for step in (*order.free, *order.stopped)}
    return [_review(steps[pull], viewer) for pull in pulls]


def _review(step: MergeStep, viewer: Viewer) -> Data:
    """``waits_for``: what must be done or merged first. ``unread``: dependencies that ecos cannot resolve."""
    state = viewer.audience.state
    pull = step.item
    issue = find_issue_for_repair(pull, state) if is_agent_pull(pull, state) else None
    return {
        "item": viewer.item(pull),
        "issue": viewer.item(issue) if issue and viewer.audience.can_see_item(issue) else None,
        "by": get_repair_state(pull, state).maker or f"@{state.items[pull].author.login}",
        "since": iso(state.items[pull].created_at),
        "waits_for": [viewer.item(one) for one in step.first[:2]],
        "waits": len(step.first),
        "unread": step.unread,
        "failing": bool(list_failed_head_runs(pull, state)),
        "approved": bool(get_repair_state(pull, state).approvers),
    }


def _summary(plan: Plan, activity: PlanActivity, *, twin: bool) -> Data:
    """Only the JSON twin has the records of the forecasts."""
    expected = forecast(plan.master, plan.audience, plan.language, with_record=twin)
    return plan.summary(expected) | {
        "activity": activity.liveness.value,
        "last_progress": format_day(activity.progressed_at) if activity.progressed_at else None,
    }


def _risk(plan: Plan, summary: Data, found: Sequence[Signal]) -> Risk | None:
    if not plan.audience.is_open(plan.master):
        return None
    shown = plan.rollup
    then = summary["trend"][-1 - QUIET_WEEKS]
    moving = (one for one in shown.in_progress if not plan.audience.work.find_open_work(one))
    if (shown.waits or shown.on_hold) and not shown.ready and not any(moving):
        return Risk.STUCK
    if any(one.rule is Concern.CRITICAL_PATH and one.evidence[0] == plan.master for one in found):
        return Risk.STALLED
    if any(one.rule is Concern.SCOPE and one.item == plan.master for one in found):
        return Risk.GROWING
    left = then["total"] - then["done"] - summary["tasks"]  # a checkbox has no date
    return Risk.QUIET if shown.open and left > 0 and then["done"] == summary["done"] else None


PAGES = (Page("/", message("Home"), "home.html", overview, menu=0),)
