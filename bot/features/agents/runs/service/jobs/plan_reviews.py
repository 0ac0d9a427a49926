"""Lists the complete shared runs that lack a review, begins each review, and takes its result."""

import json
from collections.abc import Iterator

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemState
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.plan_review import completion, rules
from bot.features.agents.runs.plan_review.facts import PLAN_REVIEW_KIND, PlanReviewCalled, PlanReviewReported
from bot.features.agents.runs.service.jobs import plan_review_material as material
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.questions import get_item_language
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.pulls.merging.findings.reviewed_heads import is_outdated, list_open_heads
from bot.findings.stored import read_pull_proofs
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness
from bot.orchestrator.jobs.pull_jobs import find_code_origin
from bot.record.plain import to_plain
from bot.record.proof import ModelReview, ReviewFailure, clean_record
from bot.record.snapshots import Actor
from bot.runner_api.plan_reviews import PlanReviewJob
from bot.state.feature_tables.accounts import find_job_booking, get_profile_account
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.consent import Consent, RequestKind
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview, PlanReviewStage, PullHeads
from bot.state.feature_tables.shared_runs import SHARED_RUNS, has_state, list_pull_members
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.work.requests import list_plan_requests
from bot.work.status import WorkModel, can_work_go_on

_STAGE_BY_FAILURE = {
    None: PlanReviewStage.DONE,
    ReviewFailure.BAD_ANSWER: PlanReviewStage.BAD_ANSWER,
    ReviewFailure.LIMIT: PlanReviewStage.LIMIT,
}


class PlanReviewJobs(JobKind[ModelReview]):
    name = PLAN_REVIEW_KIND
    result_type = ModelReview

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        for plan in sorted(SHARED_RUNS.of(state)):
            if not can_work_go_on(plan, state):
                continue
            heads = list_open_heads(plan, state)
            runs = (AGENT_RUNS.of(state).get(issue) for pull, _ in heads for issue in list_pull_members(pull, state))
            attempts = [attempt for run in runs if run for attempt in run.attempts]
            # Turning the reviewer on must not spend money on the plans that were done before.
            was_reviewed = any(attempt.reviews for attempt in attempts) or _was_reviewer_asked(heads, view)
            if was_reviewed and (readiness := _find_readiness(plan, heads, view)):
                authors = tuple(sorted({attempt.profile for attempt in attempts}))
                yield Job(
                    kind=self.name,
                    subject=str(get_issue_ref(state, plan)),
                    item=plan,
                    owners=authors,
                    repos=frozenset([plan.repo, *(pull.repo for pull, _ in heads)]),
                    is_review=True,
                    code=tuple(find_code_origin(author, dict(heads), state) for author in authors),
                    requests=tuple(list_plan_requests(plan, state, _find_approval_of_split(plan, state))),
                    readiness=readiness,
                    version=repr((heads, PLAN_REVIEWS.of(state).get(plan))),
                )

    async def build_input(self, caller: Caller, lease: Lease) -> PlanReviewJob | None:
        budget = build_budget(caller.holder.agent, caller.state, caller.ports.now())
        if lease.item.repo not in caller.sees or budget.is_paused_by_person:
            return None
        if find_job_booking(lease.token, caller.state) is None:
            await self._begin_review(caller, lease)
        return await _build_input(caller, lease.item) if find_job_booking(lease.token, caller.state) else None

    async def _begin_review(self, caller: Caller, lease: Lease) -> None:
        """Book the review, or record why it cannot begin."""
        plan = lease.item
        author = caller.holder.agent
        reviewer = lease.taker.reviewer
        assert reviewer, "no other runner gets a review"
        review = PlanReview(
            # An agent's token must not use up the limits of another agent.
            profile=reviewer.profile if caller.for_terminal else author,
            stage=PlanReviewStage.RUNNING,
            heads=list_open_heads(plan, caller.state),
            repos=material.list_shareable_repos(caller, plan),
            name=lease.token,
        )
        if not any(pull.repo in review.repos for pull, _ in review.heads):
            review = replace(review, stage=PlanReviewStage.CODE_WITHHELD)
        elif await material.read_vouched_text(caller, plan) is None:
            review = replace(review, stage=PlanReviewStage.UNVOUCHED)
        is_own_file = review.profile == reviewer.profile
        declared = reviewer.limits if is_own_file else get_profile_account(author, caller.state).declared
        call = PlanReviewCalled(plan, author, review, declared)
        if rules.decide_start(call, caller.state, caller.ports.now()):
            await self.runner_calls.submit(call)

    async def record_result(self, caller: Caller, lease: Lease, result: ModelReview) -> bool:
        booking = find_job_booking(lease.token, caller.state)
        review = PLAN_REVIEWS.of(caller.state).get(lease.item)
        if booking is None or review is None or review.stage is not PlanReviewStage.RUNNING:
            return False
        stage = _STAGE_BY_FAILURE.get(result.failure, PlanReviewStage.FAILED)
        if stage is PlanReviewStage.FAILED and not booking.use.time and _has_unallowed_push(lease, caller.state):
            stage = PlanReviewStage.UNVOUCHED
        call = PlanReviewReported(booking.use.profile, lease.token, stage, booking.use.time, booking.use.cost)
        if result.failure or not result.findings:
            await self.runner_calls.submit(call)
        else:
            text = self.calls.build_text(json.dumps(to_plain(clean_record(result.findings, str))), lease.item)
            await self.runner_calls.submit(replace(call, findings=text.id), text)
        return True

    def is_wanted(self, caller: Caller, lease: Lease) -> bool:
        state = caller.state
        booking = find_job_booking(lease.token, state)
        heads = list_open_heads(lease.item, state)
        if booking is None or not heads or not has_state(lease.item, ItemState.OPEN, state):
            return False
        # An agent that has begun is paid for, and may finish while the merge waits.
        return bool(booking.use.time) or not rules.is_merge_requested(lease.item, heads, state)


def _has_unallowed_push(lease: Lease, state: State) -> bool:
    """Return whether the runner has found commits of somebody for whom it does not work."""
    requests = list_plan_requests(lease.item, state, None)
    return any(request.kind is RequestKind.PUSH for request in lease.taker.list_unallowed(requests))


def _find_readiness(plan: IssueId, heads: PullHeads, view: JobView) -> Readiness | None:
    """Return whether the review of ``heads`` can begin, or None if none is due."""
    state = view.state
    if rules.is_merge_requested(plan, heads, state):
        return None
    is_unread = any(not head or is_head_unread(pull, head, state) for pull, head in heads)
    if not (is_unread or _lacks_review(plan, heads, view)):
        return None
    work = WorkModel(state, lambda _: True, view.now)
    # A review that is shown already must not stay unfinished or outdated.
    is_wanted = plan in PLAN_REVIEWS.of(state) or completion.has_several_issues(plan, work)
    if not (is_wanted and completion.is_run_complete(plan, work)):
        return None
    if is_unread:
        return Readiness.COMING
    if any(completion.is_about_to_change(pull, work, waits_for_checks=False) for pull, _ in heads):
        return None
    if any(completion.is_repair_due(pull, state) for pull, _ in heads):
        return None
    awaits_checks = any(completion.is_about_to_change(pull, work, waits_for_checks=True) for pull, _ in heads)
    return Readiness.BETTER_LATER if awaits_checks else Readiness.READY


def _lacks_review(plan: IssueId, heads: PullHeads, view: JobView) -> bool:
    earlier = PLAN_REVIEWS.of(view.state).get(plan)
    if not rules.may_review_follow(earlier, heads, view.now):
        return False
    if earlier is None or not earlier.number or rules.is_retry_due(earlier, view.now):
        return True
    if not is_outdated(plan, earlier, view.state, view.get_stored_text):
        return False
    return not completion.stands_despite_repairs(plan, earlier, view.state, view.get_stored_text)


def _find_approval_of_split(plan: IssueId, state: State) -> Consent | None:
    split = SPLITS.of(state).get(plan)
    return Consent(Actor(split.by.by, split.by.login), split.at, split.at) if split else None


def _was_reviewer_asked(heads: PullHeads, view: JobView) -> bool:
    """Return whether any commit was to be reviewed. A review that was refused shows only in its proof."""
    return any(
        proof.review for pull, _ in heads for proof in read_pull_proofs(pull, view.state, view.get_stored_text).values()
    )


async def _build_input(caller: Caller, plan: IssueId) -> PlanReviewJob | None:
    """Return the input of a booked review, unless its plan or its rights have changed since."""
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
    )
