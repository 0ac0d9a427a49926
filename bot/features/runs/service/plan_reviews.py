"""Gives the review of a complete joint run to one of its runners, and takes the result."""

import json
from contextlib import suppress

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.errors import Outage
from bot.features.runs.limits import build_budget
from bot.features.runs.plan_review import completion, rules
from bot.features.runs.plan_review.arguments import PlanReviewJob, PlanReviewOffer, ReportPlanReview, TakePlanReview
from bot.features.runs.plan_review.facts import PlanReviewCalled, PlanReviewReported
from bot.features.runs.readings.facts import LOG_INTERVAL
from bot.features.runs.service import plan_review_material as material
from bot.features.runs.service.questions import get_item_language
from bot.features.runs.service.runner_calls import RunnerCalls
from bot.features.runs.service.units import compute_remaining, convert_dollars_to_cost, convert_limits_to_settings
from bot.features.runs.verdicts.stored import read_pull_proofs
from bot.frozen import replace
from bot.record.plain import to_plain
from bot.record.proof import ModelReview, ReviewFailure, clean_record
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    MICROS_PER_DOLLAR,
    PlanReviewBooking,
    ProfilePause,
    get_profile_account,
)
from bot.state.feature_tables.branch_readings import is_head_unread
from bot.state.feature_tables.joint_runs import JOINT_RUNS, has_state, list_pull_members
from bot.state.feature_tables.merge_tests import MERGE_TEST_OFFERS
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage, PullHeads
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.views import get_issue_ref
from bot.vocabulary import IssueId, ItemState
from bot.work.status import is_open_issue_in_served_repo

_STAGE_BY_FAILURE = {
    None: PlanReviewStage.DONE,
    ReviewFailure.BAD_ANSWER: PlanReviewStage.BAD_ANSWER,
    ReviewFailure.LIMIT: PlanReviewStage.LIMIT,
}


class PlanReviewService:
    """The handlers of the operations for the reviews of plans. The caller is the author's agent. They raise Outage."""

    def __init__(self, calls: Calls, runner_calls: RunnerCalls) -> None:
        self._calls = calls
        self._runner_calls = runner_calls

    async def take_review(self, caller: Caller, params: TakePlanReview) -> PlanReviewOffer:
        """Book the first review that is due, and return its job."""
        is_coming = False
        plans = [caller.resolve_item(params.plan)] if params.plan else sorted(JOINT_RUNS.of(caller.state))
        for plan in plans:
            if _find_booking(caller, params.name) or is_standing_back(caller.state):
                break
            state = caller.state
            if plan.repo not in caller.sees or not is_open_issue_in_served_repo(plan, state):
                continue
            heads = completion.list_open_heads(plan, state)
            is_unread = any(not head or is_head_unread(pull, head, state) for pull, head in heads)
            if not (is_unread or _lacks_review(caller, plan, heads)) or not _may_review(caller, params, heads):
                continue
            work = caller.build_work_model()
            if not completion.is_run_complete(plan, work):
                continue
            if is_unread:
                is_coming = True
            elif not any(
                completion.is_about_to_change(pull, work, waits_for_checks=params.waits_for_checks) for pull, _ in heads
            ):
                with suppress(Outage):  # The runner asks again, and other plans need not wait.
                    await self._begin_review(caller, params, plan, heads)
        booking = _find_booking(caller, params.name)
        return PlanReviewOffer(await _build_job(caller, booking) if booking else None, is_coming)

    async def _begin_review(self, caller: Caller, params: TakePlanReview, plan: IssueId, heads: PullHeads) -> None:
        """Book the review, or record why it cannot begin."""
        author = caller.holder.agent
        review = PlanReview(
            # An agent's token must not use up the limits of another agent.
            profile=params.reviewer if caller.for_terminal else author,
            stage=PlanReviewStage.RUNNING,
            heads=heads,
            repos=material.list_shareable_repos(caller, plan),
            name=params.name,
        )
        if not any(pull.repo in review.repos for pull, _ in heads):
            review = replace(review, stage=PlanReviewStage.CODE_WITHHELD)
        elif await material.read_vouched_text(caller, plan) is None:
            review = replace(review, stage=PlanReviewStage.UNVOUCHED)
        declared = convert_limits_to_settings(params.limits)
        if review.profile != params.reviewer:
            declared = get_profile_account(author, caller.state).declared
        call = PlanReviewCalled(plan, author, review, declared)
        if rules.decide_start(call, caller.state, caller.ports.now()):
            await self._runner_calls.submit(call)

    async def record_report(self, caller: Caller, params: ReportPlanReview) -> bool:
        """Record a review's use or result, and return whether it may go on."""
        if (booking := _find_booking(caller, params.name)) is None:
            return False
        logged = booking.review
        call = PlanReviewReported(
            profile=logged.profile,
            name=logged.name,
            stage=PlanReviewStage.RUNNING,
            time=round(params.seconds * 1000),
            cost=convert_dollars_to_cost(params.dollars),
        )
        if params.review:
            await self._record_result(caller, call, booking.plan, params.review)
            return False
        has_news = (bool(call.time), call.cost) != (bool(logged.time), logged.cost)
        if has_news or not 0 <= caller.ports.now() - logged.seen < LOG_INTERVAL:
            await self._runner_calls.submit(call)
        state = caller.state
        pauses = [build_budget(name, state, caller.ports.now()).pause for name in (logged.profile, booking.author)]
        is_wanted = has_state(booking.plan, ItemState.OPEN, state) and bool(
            completion.list_open_heads(booking.plan, state)
        )
        return is_wanted and ProfilePause() not in pauses

    async def _record_result(
        self, caller: Caller, call: PlanReviewReported, plan: IssueId, review: ModelReview
    ) -> None:
        call = replace(call, stage=_STAGE_BY_FAILURE.get(review.failure, PlanReviewStage.FAILED))
        if review.failure or not review.findings or plan not in caller.state.items:
            await self._runner_calls.submit(call)
            return
        text = self._calls.build_text(json.dumps(to_plain(clean_record(review.findings, str))), plan)
        await self._runner_calls.submit(replace(call, findings=text.id), text)


def _find_booking(caller: Caller, name: str) -> PlanReviewBooking | None:
    own = (booking for booking in rules.list_bookings(caller.state) if booking.author == caller.holder.agent)
    return next((booking for booking in own if booking.review.name == name), None)


def _lacks_review(caller: Caller, plan: IssueId, heads: PullHeads) -> bool:
    earlier = PLAN_REVIEWS.of(caller.state).get(plan)
    now = caller.ports.now()
    if not rules.may_review_follow(earlier, heads, now):
        return False
    if earlier is None or not earlier.number or rules.is_retry_due(earlier, now):
        return True
    return completion.is_outdated(plan, earlier, caller.state, caller.get_stored_text)


def _was_reviewer_asked(caller: Caller, heads: PullHeads) -> bool:
    """Return whether any commit was to be reviewed. A review that was refused shows only in its proof."""
    return any(
        proof.review
        for pull, _ in heads
        for proof in read_pull_proofs(pull, caller.state, caller.get_stored_text).values()
    )


def _may_review(caller: Caller, params: TakePlanReview, heads: PullHeads) -> bool:
    """Return whether the review of ``heads`` is for the caller's runner."""
    state = caller.state
    author = caller.holder.agent
    if build_budget(author, state, caller.ports.now()).pause == ProfilePause():
        return False
    runs = (AGENT_RUNS.of(state).get(issue) for pull, _ in heads for issue in list_pull_members(pull, state))
    attempts = [attempt for run in runs if run for attempt in run.attempts]
    own_attempts = [attempt for attempt in attempts if attempt.profile == author]
    if not own_attempts:
        return False
    # Turning the reviewer on must not spend money on the plans that were done before.
    if not (any(attempt.reviews for attempt in own_attempts) or _was_reviewer_asked(caller, heads)):
        return False
    # The reviewer may run the code, which must not get out of another profile's wrapper that way.
    offers = MERGE_TEST_OFFERS.of(state).values()
    unwrapped = {offer.profile for offer in offers if offer.has_wrapper is False}
    unwrapped -= {offer.profile for offer in offers if offer.has_wrapper}
    return params.has_wrapper or {attempt.profile for attempt in attempts} <= {author, *unwrapped}


async def _build_job(caller: Caller, booking: PlanReviewBooking) -> PlanReviewJob | None:
    """Return the job of a booked review, unless its plan or its rights have changed since."""
    plan = booking.plan
    if (review := PLAN_REVIEWS.of(caller.state).get(plan)) is None:
        return None
    issues = await material.list_issues(caller, plan, review)
    vouched = await material.read_vouched_text(caller, plan)
    if vouched is None or not {*review.repos} <= {*material.list_shareable_repos(caller, plan)}:
        return None
    return PlanReviewJob(
        item=str(get_issue_ref(caller.state, plan)),
        title=vouched.title,
        text=vouched.text,
        language=get_item_language(caller, plan).value,
        issues=issues,
        checkouts=material.list_checkouts(review, caller.state),
        has_withheld_code=any(pull.repo not in review.repos for pull, _ in review.heads),
        seconds=booking.review.most_time / 1000,
        dollars=compute_remaining(booking.review.most_cost, 0, MICROS_PER_DOLLAR),
    )
