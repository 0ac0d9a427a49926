"""The home page, which shows what needs a person, which agents run, and the plans in the order of recent progress."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from enum import StrEnum
from functools import partial

from bot.dashboard.actions import describe_open_question
from bot.dashboard.cache import PageCache
from bot.dashboard.forecast import forecast_completion
from bot.dashboard.page import BotParts, Page, PageData, Request, Viewer, format_iso_time
from bot.dashboard.pages.agents import build_claim_row
from bot.dashboard.pages.runs import build_run_rows, list_paused_profiles, list_running_agents
from bot.dashboard.plan import PlanPresenter
from bot.dashboard.signals import (
    build_draft_row,
    build_draft_rows,
    build_entry_row,
    build_signal_row,
)
from bot.dashboard.starting.first_steps import add_buttons, find_first_steps, offer_plan_files
from bot.dashboard.starting.preflight import list_base_test_notices
from bot.dashboard.starting.typed_plan import may_type_plan
from bot.dashboard.submitting import format_item_path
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
from bot.features.awareness.reviews import count_doubtful_issues
from bot.features.awareness.signal import BLOCKING_CONCERNS, AwarenessRuleId, AwarenessSignal
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.merging.texts import describe_stage
from bot.orchestrator.say.merge_ordering import MergeStep, compute_merge_order, is_pull
from bot.orchestrator.say.wording import format_day
from bot.record.plain import to_plain
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.ci_runs import list_failed_head_runs
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.merges import MERGE_REQUESTS, find_merge_request
from bot.state.feature_tables.repairs import (
    find_issue_for_repair,
    get_repair_state,
    is_agent_pull,
    name_pull_maker,
)
from bot.state.model import State
from bot.state.repo_settings import list_masters_in_order
from bot.vocabulary import HOUR, DraftId, IssueId
from bot.work.activity import PlanActivity, assess_plan_activity, sort_plans_by_activity

MAX_ROWS_PER_GROUP = 50
"""The most rows that are shown for each kind of need."""
QUIET_WEEKS = 4
NEED_GROUPS: dict[str, str] = {
    AwarenessRuleId.QUESTION: "questions",
    AwarenessRuleId.NOT_PLANNED: "questions",
    AwarenessRuleId.DROPPED: "dropped",
    Wait.STANDS_BACK: "stands_back",
    Wait.OUT_OF_REACH: "out_of_reach",
    Wait.PAUSED: "profiles",
    Wait.STOPPED: "stopped",
    Wait.REVIEW: "reviews",
    Wait.PROPOSAL: "drafts",
}
"""Maps a kind of need to the list of the page's data that has it. All other needs are in ``obstacles``.

The released fields ``signals`` and ``others`` also have those other needs. Pages show ``advice`` instead of
these two fields.
"""


class PlanRisk(StrEnum):
    """What endangers a plan, the worst first."""

    STUCK = "stuck"
    """The plan has open work, but none of it is ready or under way."""
    STALLED = "stalled"
    """The first item of the plan's critical path does not move."""
    GROWING = "growing"
    QUIET = "quiet"
    """Nothing was finished for ``QUIET_WEEKS``."""


async def show_home(viewer: Viewer, request: Request) -> PageData:
    parts = request.parts
    compute = partial(_build_home_data, as_json=request.twin)
    data = await parts.get_shared(PageCache).get_or_compute(
        ("overview", request.twin), viewer, compute
    )
    return await add_viewer_actions(data, viewer, parts) | {
        "first_steps": await add_buttons(data["first_steps"], viewer),
        "plan_files": await offer_plan_files(viewer, parts),
        "can_type_plan": await may_type_plan(viewer),
        "running": to_plain(await list_running_agents(viewer, parts)),
        "paused": to_plain(await list_paused_profiles(viewer, parts)),
        "base_tests": list_base_test_notices(viewer, parts),
        "today": format_day(parts.now()),
    }


async def add_viewer_actions(data: PageData, viewer: Viewer, parts: BotParts) -> PageData:
    """Complete the result of :func:`group_needs` with the rows of questions, stopped runs and paused profiles.

    These rows depend on the viewer's rights, so they are not cached.
    """
    questions = data["questions"]
    stopped = data["stopped"]
    rows = [
        question_row
        for item in questions["rows"]
        if (question_row := await describe_open_question(viewer, item))
    ]
    runs = await build_run_rows(
        viewer, parts, (item for item in stopped["rows"] if is_stopped(item, viewer.audience.state))
    )
    names = data["profiles"]["rows"]
    profiles = (
        [row for row in await list_paused_profiles(viewer, parts) if row.name in names]
        if names
        else []
    )
    return data | {
        "questions": _wrap_rows_with_total(
            rows, questions["total"] - len(questions["rows"]) + len(rows)
        ),
        "stopped": _wrap_rows_with_total(
            to_plain(runs), stopped["total"] - len(stopped["rows"]) + len(runs)
        ),
        "profiles": _wrap_rows_with_total(to_plain(profiles), len(profiles)),
    }


def group_needs(viewer: Viewer, entries: Sequence[Entry]) -> PageData:
    """Sort the ``entries`` of what needs the user into groups of rows, for ``home/needs.html``."""
    groups = defaultdict[str, list[Entry]](list)
    for entry in entries:
        groups[NEED_GROUPS.get(entry.rule, "obstacles")].append(entry)

    def list_items(group: str) -> list[IssueId]:
        return [entry.item for entry in groups[group][:MAX_ROWS_PER_GROUP] if entry.item]

    proposals = (DraftId(entry.name) for entry in groups["drafts"][:MAX_ROWS_PER_GROUP])
    rows: dict[str, Sequence[object]] = {
        "questions": list_items("questions"),
        "obstacles": [
            build_entry_row(entry, viewer) for entry in groups["obstacles"][:MAX_ROWS_PER_GROUP]
        ],
        "profiles": [entry.name for entry in groups["profiles"]],
        "stopped": list_items("stopped"),
        "drafts": [build_draft_row(name, viewer) | {"text": None} for name in proposals],
        "dropped": [
            build_entry_row(entry, viewer) for entry in groups["dropped"][:MAX_ROWS_PER_GROUP]
        ],
    }
    return {
        group: _wrap_rows_with_total(listed, len(groups[group])) for group, listed in rows.items()
    } | {"reviews": _describe_reviews(groups["reviews"], viewer)}


def _describe_reviews(entries: Sequence[Entry], viewer: Viewer) -> PageData:
    """Describe what waits for a review: all pull requests as ``rows``, and the ``plans`` that are reviewed as a whole.

    Pages show a plan in place of the rows that are ``in_plan``.
    """
    pulls = _list_pulls_to_review(entries)
    pulls_in_plans = {pull for entry in entries for pull in entry.pulls}
    shown_pulls = pulls[:MAX_ROWS_PER_GROUP]
    rows = [
        row
        | {
            "in_plan": pull in pulls_in_plans,
            "worth_a_look": count_doubtful_issues([pull], viewer.audience),
        }
        for pull, row in zip(shown_pulls, _build_review_rows(shown_pulls, viewer), strict=True)
    ]
    plans = [
        {
            "item": viewer.describe_item(entry.item),
            "pull_requests": len(entry.pulls),
            "worth_a_look": count_doubtful_issues(entry.pulls, viewer.audience),
            "is_being_merged": False,
        }
        for entry in entries
        if entry.item and entry.pulls
    ]
    return _wrap_rows_with_total(rows, len(pulls)) | {"plans": plans}


def _list_pulls_to_review(entries: Sequence[Entry]) -> list[IssueId]:
    reviews = (entry for entry in entries if entry.rule is Wait.REVIEW)
    return [pull for entry in reviews for pull in entry.pulls or [entry.item] if pull]


def group_plan_needs(plan: PlanPresenter) -> PageData:
    """Group the needs of the plan, of all that it waits for, and of the pull requests that close those."""
    audience = plan.audience
    planned = {plan.master, *plan.rollup.open}
    plan_signals = list_need_signals(planned, audience)
    return group_needs(
        plan.viewer,
        collect_needs(plan_signals, audience, plan.viewer.live, planned | find_open_pulls(plan)),
    )


def find_open_pulls(plan: PlanPresenter) -> set[IssueId]:
    """Find the open pull requests among the plan's work, and those that solve it."""
    audience = plan.audience
    planned = {plan.master, *plan.rollup.open}
    solving = {
        pull
        for item in planned
        for pull in audience.work.get_neighbours(item).closing_or_implementing_items
    }
    return {
        item for item in planned | solving if audience.is_open(item) and is_pull(item, audience)
    }


def _build_home_data(viewer: Viewer, *, as_json: bool) -> PageData:
    """Compute the part of the home page's data that can be cached.

    The plans are computed before the signals: a background refresh can pause between two plans, but not
    during the signals.
    """
    audience = viewer.audience
    state = viewer.audience.state
    known_masters = filter(audience.get_item_state, dict.fromkeys(list_masters_in_order(state)))
    activities = {master: assess_plan_activity(master, audience.work) for master in known_masters}
    ordered = (PlanPresenter(master, viewer) for master in sort_plans_by_activity(activities))
    plans = {
        plan: _build_plan_summary(plan, activities[plan.master], as_json=as_json)
        for plan in ordered
    }
    all_signals = list_signals(audience, viewer.habits)
    advice = select_brief_lines(
        [signal for signal in all_signals if signal.rule not in BLOCKING_CONCERNS]
    )
    others = select_brief_lines(
        [signal for signal in all_signals if signal.rule not in NEED_GROUPS]
    )
    entries = collect_needs(all_signals, audience, viewer.live)
    lines = select_brief_entries(
        [entry for entry in entries if entry.item] + list_advice(all_signals)
    )
    threads = {draft.item for draft in OPEN_DRAFTS.of(state).values()}
    rows = [
        summary
        | {"risk": (risk := _assess_plan_risk(plan, summary, all_signals)) and risk.value}
        | {"drafts": len(build_draft_rows(plan.master, viewer)) if plan.master in threads else 0}
        for plan, summary in plans.items()
    ]
    return {
        "attention": [build_entry_row(entry, viewer, more) for entry, more in lines],
        "stands_back": _describe_wait(Wait.STANDS_BACK, entries, viewer),
        "out_of_reach": _describe_wait(Wait.OUT_OF_REACH, entries, viewer),
        **group_needs(viewer, entries),
        "advice": [build_signal_row(line.signal, viewer, line.more) for line in advice],
        "signals": [build_signal_row(line.signal, viewer, line.more) for line in others],
        "claims": _list_external_agent_claims(viewer),
        "masters": rows,
        "plans_to_review": _list_plans_to_review(plans, entries),
        "first_steps": find_first_steps(viewer),
    }


def _list_plans_to_review(
    plans: Iterable[PlanPresenter], entries: Sequence[Entry]
) -> list[PageData]:
    """List the plans with pull requests whose review is among the needs.

    The key ``is_being_merged`` says that the plan's request to merge waits for each of those pull requests.
    """
    waiting = {*_list_pulls_to_review(entries)}
    pulls_by_plan = {plan: waiting & find_open_pulls(plan) for plan in plans if waiting}
    return [
        {
            "item": plan.viewer.describe_item(plan.master),
            "pull_requests": len(pulls),
            "worth_a_look": count_doubtful_issues(pulls, plan.audience),
            "is_being_merged": pulls <= _find_pulls_being_merged(plan),
        }
        for plan, pulls in pulls_by_plan.items()
        if pulls
    ]


def _find_pulls_being_merged(plan: PlanPresenter) -> set[IssueId]:
    request = MERGE_REQUESTS.of(plan.audience.state).get(plan.master)
    if request is None:
        return set()
    return {pinned.pull for pinned in request.waiting_pulls}


def _describe_wait(wait: Wait, entries: Sequence[Entry], viewer: Viewer) -> str | None:
    """Return the sentence for the first of ``entries`` whose rule is ``wait``, or None if there is no such entry."""
    audience = viewer.audience
    for entry in entries:
        if entry.rule is wait:
            return describe_entry(entry, audience, language=audience.state.policy.language)
    return None


def _wrap_rows_with_total(rows: Sequence[object], total: int) -> PageData:
    return {"rows": rows, "total": total}


def _list_external_agent_claims(viewer: Viewer) -> PageData:
    """List the claims of the agents that work without ``ecos run``, the oldest first."""
    state = viewer.audience.state
    claims = sorted(
        (claim.began, item, claim)
        for item, claim in CLAIMS.of(state).items()
        if claim.holder.agent and claim.expires_at and not _has_running_agent(item, state)
    )
    now = viewer.audience.now or state.recorded_at
    rows = [
        build_claim_row(viewer, item, claim) | {"silent_hours": max(0, now - claim.seen) // HOUR}
        for _, item, claim in claims[:MAX_ROWS_PER_GROUP]
    ]
    return _wrap_rows_with_total(rows, len(claims))


def _has_running_agent(item: IssueId, state: State) -> bool:
    return (run := AGENT_RUNS.of(state).get(item)) is not None and run.is_running


def _build_review_rows(pulls: Sequence[IssueId], viewer: Viewer) -> list[PageData]:
    order = compute_merge_order(pulls, viewer.audience)
    steps = {step.item: step for step in (*order.free, *order.stopped)}
    return [_build_review_row(steps[pull], viewer) for pull in pulls]


def _build_review_row(step: MergeStep, viewer: Viewer) -> PageData:
    """Describe a pull request that waits for a review.

    The key ``waits_for`` has what must be done or merged first. ``unread`` stands for dependencies that ecos
    cannot resolve.
    """
    state = viewer.audience.state
    pull = step.item
    issue = find_issue_for_repair(pull, state) if is_agent_pull(pull, state) else None
    return {
        "item": viewer.describe_item(pull),
        "issue": viewer.describe_item(issue)
        if issue and viewer.audience.can_see_item(issue)
        else None,
        "by": name_pull_maker(pull, state),
        "since": format_iso_time(state.items[pull].created_at),
        "waits_for": [viewer.describe_item(prerequisite) for prerequisite in step.first[:2]],
        "waits": len(step.first),
        "unread": step.unread,
        "failing": bool(list_failed_head_runs(pull, state)),
        "approved": bool(get_repair_state(pull, state).approvers),
        "merge": _describe_merge_request(pull, viewer),
    }


def _describe_merge_request(pull: IssueId, viewer: Viewer) -> PageData | None:
    """Describe what has become of the request to merge ``pull``, or return None if there is no request.

    The key ``page`` is the path of the merge page of the item at which the merge was requested.
    """
    state = viewer.audience.state
    found = find_merge_request(pull, state)
    if found is None:
        return None
    request, pinned = found
    item = next(item for item, stored in MERGE_REQUESTS.of(state).items() if stored == request)
    is_visible = viewer.audience.can_see_item(item)
    return {
        "page": f"/merge/{format_item_path(viewer, item)}" if is_visible else None,
        "by": request.by.login,
        "stage": pinned.stage.value,
        "words": str(describe_stage(pinned, viewer.audience, state.policy.language)),
    }


def _build_plan_summary(plan: PlanPresenter, activity: PlanActivity, *, as_json: bool) -> PageData:
    """Summarize ``plan`` for the home page. Only the JSON version has the track record of the forecast."""
    prediction = forecast_completion(plan.master, plan.audience, plan.language, with_record=as_json)
    return plan.build_summary(prediction) | {
        "activity": activity.liveness.value,
        "last_progress": format_day(activity.progressed_at) if activity.progressed_at else None,
    }


def _assess_plan_risk(
    plan: PlanPresenter, summary: PageData, all_signals: Sequence[AwarenessSignal]
) -> PlanRisk | None:
    if not plan.audience.is_open(plan.master):
        return None
    rollup = plan.rollup
    earlier_week = summary["trend"][-1 - QUIET_WEEKS]
    moving = (
        item
        for item in rollup.in_progress
        if not plan.audience.work.find_open_child_work_items(item)
    )
    if (rollup.waits or rollup.on_hold) and not rollup.ready and not any(moving):
        return PlanRisk.STUCK
    if any(
        signal.rule is AwarenessRuleId.CRITICAL_PATH and signal.evidence[0] == plan.master
        for signal in all_signals
    ):
        return PlanRisk.STALLED
    if any(
        signal.rule is AwarenessRuleId.SCOPE and signal.item == plan.master
        for signal in all_signals
    ):
        return PlanRisk.GROWING
    open_then = (
        earlier_week["total"] - earlier_week["done"] - summary["tasks"]
    )  # a checkbox has no date
    return (
        PlanRisk.QUIET
        if rollup.open and open_then > 0 and earlier_week["done"] == summary["done"]
        else None
    )


PAGES = (Page("/", message("Home"), "home.html", show_home, menu=0),)
