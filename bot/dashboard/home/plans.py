"""Describes the plans for the home page, in the order of recent progress."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId
from bot.dashboard.forecast import forecast_completion
from bot.dashboard.home.needs import find_open_pulls, list_pulls_to_review
from bot.dashboard.home.rows import PlanRisk, PlanRow, PlanToReview
from bot.dashboard.page import Viewer
from bot.dashboard.plan import PlanPresenter
from bot.dashboard.plan_rows import SummaryRow
from bot.dashboard.plan_stage import remove_forbidden_step
from bot.dashboard.signals import build_draft_rows
from bot.features.oversight.awareness.needs import Entry
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.plan_stage import describe_plan_stage
from bot.features.oversight.awareness.next_step.wording import describe_step
from bot.features.oversight.awareness.reviews import count_doubtful_issues
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.features.oversight.review.issue_review import name_item
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.orchestrator.say.wording import format_day
from bot.state.feature_tables.merges import MERGE_REQUESTS
from bot.state.repo_settings import list_sorted_masters
from bot.work.activity import PlanActivity, assess_plan_activity, sort_plans_by_activity

QUIET_WEEKS = 4


@dataclass(frozen=True)
class SummarizedPlan:
    """A plan with what can be said of it before the signals are known."""

    plan: PlanPresenter
    activity: PlanActivity
    summary: SummaryRow


def summarize_plans(viewer: Viewer, *, as_json: bool) -> Iterator[SummarizedPlan]:
    """Summarize each plan. Only the JSON version has the track record of the forecast."""
    audience = viewer.audience
    masters = filter(audience.get_item_state, dict.fromkeys(list_sorted_masters(audience.state)))
    activities = {master: assess_plan_activity(master, audience.work) for master in masters}
    for master in sort_plans_by_activity(activities):
        plan = PlanPresenter(master, viewer)
        prediction = forecast_completion(master, plan.audience, plan.language, with_record=as_json)
        yield SummarizedPlan(plan, activities[master], plan.build_summary(prediction))


def build_plan_row(summarized: SummarizedPlan, all_signals: Sequence[AwarenessSignal], steps: StepFinder) -> PlanRow:
    plan = summarized.plan
    progressed_at = summarized.activity.progressed_at
    drafts = OPEN_DRAFTS.of(plan.audience.state).values()
    has_draft = any(draft.item == plan.master for draft in drafts)
    stage = describe_plan_stage(plan.master, steps, plan.language)
    return PlanRow(
        **summarized.summary,
        activity=summarized.activity.liveness.value,
        last_progress=format_day(progressed_at) if progressed_at else None,
        risk=_assess_plan_risk(plan, summarized.summary, all_signals),
        drafts=len(build_draft_rows(plan.master, plan.viewer)) if has_draft else 0,
        stage=stage,
        next_step=steps.find_step(plan.master).kind if stage else None,
    )


async def offer_next_step(row: PlanRow, viewer: Viewer) -> PlanRow:
    """Return ``row``, without the button of its next step if the viewer may not take that."""
    stage = row["stage"]
    if stage is None or row["next_step"] is None:
        return row
    offered = await remove_forbidden_step(stage, row["next_step"], row["item"], viewer)
    return {**row, "stage": offered}


def list_plans_to_review(
    plans: Iterable[PlanPresenter], entries: Sequence[Entry], steps: StepFinder
) -> list[PlanToReview]:
    """List the plans with pull requests whose review is among the needs."""
    waiting = {*list_pulls_to_review(entries)}
    pulls_by_plan = {plan: waiting & find_open_pulls(plan) for plan in plans if waiting}
    return [
        PlanToReview(
            item=name_item(plan.master, plan.audience),
            pull_requests=len(pulls),
            worth_a_look=count_doubtful_issues(pulls, plan.audience),
            next_step=describe_step(steps.find_step(plan.master), plan.audience, plan.language),
            is_being_merged=pulls <= _find_pulls_being_merged(plan),
            pull_urls=tuple(map(plan.audience.format_item_url, sorted(pulls))),
        )
        for plan, pulls in pulls_by_plan.items()
        if pulls
    ]


def _find_pulls_being_merged(plan: PlanPresenter) -> set[IssueId]:
    request = MERGE_REQUESTS.of(plan.audience.state).get(plan.master)
    if request is None:
        return set()
    return {requested.pull for requested in request.waiting_pulls}


def _assess_plan_risk(
    plan: PlanPresenter, summary: SummaryRow, all_signals: Sequence[AwarenessSignal]
) -> PlanRisk | None:
    if not plan.audience.is_open(plan.master):
        return None
    rollup = plan.rollup
    earlier_week = summary["trend"][-1 - QUIET_WEEKS]
    moving = (item for item in rollup.in_progress if not plan.audience.work.find_open_child_work_items(item))
    if (rollup.waits or rollup.on_hold) and not rollup.ready and not any(moving):
        return PlanRisk.STUCK
    if any(
        signal.rule is AwarenessRuleId.CRITICAL_PATH and signal.evidence[0] == plan.master for signal in all_signals
    ):
        return PlanRisk.STALLED
    if any(signal.rule is AwarenessRuleId.SCOPE and signal.item == plan.master for signal in all_signals):
        return PlanRisk.GROWING
    open_then = earlier_week["total"] - earlier_week["done"] - summary["tasks"]  # a checkbox has no date
    return PlanRisk.QUIET if rollup.open and open_then > 0 and earlier_week["done"] == summary["done"] else None
