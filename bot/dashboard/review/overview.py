"""Collects what the first screen of a review adds to its pull requests: the answer, the headline, time and cost."""

from collections.abc import Mapping
from dataclasses import dataclass

from bot.basics.vocabulary import IssueId
from bot.dashboard.page import Viewer
from bot.dashboard.plan_stage import may_see_plan_cost
from bot.dashboard.review.outlook import MergeOutlook, describe_outlook, has_unshown_head, list_stoppable_repairs
from bot.dashboard.review.rows import PullRow
from bot.dashboard.runs.rows import UsageRow
from bot.dashboard.runs.usage import describe_reviews
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.wording import StepDescription, describe_step
from bot.features.oversight.awareness.stage.description import describe_position
from bot.features.oversight.awareness.stage.usage import sum_plan_usage
from bot.features.oversight.review.data import NamedItem, Review
from bot.features.oversight.review.groups import VerdictGroup, group_verdicts
from bot.features.oversight.review.issue_review import name_item
from bot.features.pulls.merging.predicting.prediction import predict_from_state
from bot.features.pulls.merging.tools.service import JudgedListing
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR
from bot.state.feature_tables.repairs import get_right_to_ask
from bot.work.endings import is_done
from bot.work.plan import find_contained_work


@dataclass(frozen=True, kw_only=True)
class Overview:
    """The summary at the top of a review."""

    merge: MergeOutlook
    next_step: StepDescription
    may_repair: bool
    """Whether the viewer may ask for a repair of the item that ``next_step`` names."""
    headline: str
    """Such as "3 of 3 ready for review". It is empty if only people work on the plan."""
    verdict_groups: list[VerdictGroup]
    finished: list[NamedItem]
    """The work that is done already, and so has no open pull request."""
    work_usage: UsageRow | None
    """What the agents have used, without the reviews."""
    review_usage: UsageRow | None


async def build_overview(
    plan: IssueId,
    review: Review,
    rows: Mapping[IssueId, PullRow],
    judged: JudgedListing | None,
    viewer: Viewer,
    *,
    keeps_backticks: bool,
) -> Overview:
    audience = viewer.audience
    state = audience.state
    is_incomplete = any(issue.has_unread_pull for issue in review.missing)
    if judged:
        listing, prediction = judged
        is_incomplete = is_incomplete or has_unshown_head(listing, rows)
    else:
        prediction = predict_from_state(plan, audience)
    finder = StepFinder(audience, viewer.live)
    step = finder.find_step(plan, prediction)
    position = finder.stages.find_position(plan)
    issues = sorted(find_contained_work(plan, audience.work))
    done = (name_item(issue, audience) for issue in issues if is_done(issue, state))
    needless = {issue.item for issue in review.needed_no_change}
    work_usage, review_usage = await _describe_usage(plan, viewer)
    return Overview(
        merge=describe_outlook(
            step.merge,
            prediction,
            rows,
            audience,
            review=review,
            is_incomplete=is_incomplete,
            keeps_backticks=keeps_backticks,
            stoppable=await list_stoppable_repairs(prediction, viewer),
        ),
        next_step=describe_step(step, audience, state.policy.language),
        may_repair=await viewer.has_permission(get_right_to_ask(step.item, state), step.item.repo),
        headline=describe_position(plan, position, audience, state.policy.language).headline if position else "",
        verdict_groups=group_verdicts(review.list_kept_verdicts()),
        finished=[item for item in done if item not in needless],
        work_usage=work_usage,
        review_usage=review_usage,
    )


async def _describe_usage(plan: IssueId, viewer: Viewer) -> tuple[UsageRow | None, UsageRow | None]:
    """Describe what the work and the reviews have used. A sum of costs needs the right to see each part."""
    usage = sum_plan_usage(plan, viewer.audience.work)
    with_cost = await may_see_plan_cost(viewer, usage)
    total = usage.total
    work = UsageRow(
        seconds=(total.time - total.review_time) // 1000,
        dollars=(total.cost - total.review_cost) / MICROS_PER_DOLLAR if with_cost else None,
        estimated=with_cost and usage.has_estimated_attempt,
    )
    return work if total.time else None, describe_reviews(total, with_cost=with_cost)
