"""When the review of a plan begins, and what its result and its end change."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.bookings.decisions import decide_booking_call
from bot.features.agents.runs.bookings.facts import JobUseCalled
from bot.features.agents.runs.plan_review.facts import PlanReviewCalled, PlanReviewReported
from bot.features.agents.runs.plan_review.rules import (
    MAX_REVIEWS_PER_RUN,
    RETRY_DELAY,
    decide_plan_review,
    may_review_follow,
)
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.state.feature_tables.accounts import ProfilePause, find_job_booking, get_profile_account
from bot.state.feature_tables.bookings import Booking, Charge, JobBooking, Usage
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, RequestedPull
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview
from bot.state.feature_tables.plan_reviews import PlanReviewStage as Stage
from tests.features.agents.runs.booking_harness import PROFILE, build_account_row
from tests.state.harness import API, ISSUE, NOW, OTHER_ISSUE, PULL, apply_facts, build_situation, build_state

OTHER_PULL = IssueId(API, 8)
HEADS = ((PULL, "new"),)
OLD_HEADS = ((PULL, "old"),)
REVIEW = PlanReview("judge", Stage.RUNNING, HEADS, (API,), name="lease")
EARLIER = PlanReview("judge", Stage.DONE, OLD_HEADS, (API,), number=1, total=Usage(cost=3))
START = PlanReviewCalled(ISSUE, PROFILE, REVIEW, (("dollars", 50),))
USE = Booking("other", "judge", NOW, most_time=100, most_cost=50)
RESULT = PlanReviewReported("judge", "lease", Stage.DONE, time=10, cost=5, findings="findings")
END = JobUseCalled("judge", "lease", 20, 7, has_ended=True)


def decide(rows, *calls):
    state = build_state(*rows)
    for call in calls:
        situation = build_situation(state)
        state = apply_facts(
            state, decide_plan_review(call, situation).facts + decide_booking_call(call, situation).facts
        )
    return state


def build_judge_row(limits=None, **fields):
    return build_account_row(limits, "judge", **fields)


@pytest.mark.parametrize(
    ("earlier", "may_follow"),
    [
        ({}, True),
        ({"heads": HEADS}, False),
        ({"heads": HEADS, "stage": Stage.WAITS_FOR_LIMIT, "number": 0}, True),
        ({"stage": Stage.RUNNING}, False),
        ({"heads": HEADS, "stage": Stage.FAILED, "ended": NOW - RETRY_DELAY}, True),
        ({"heads": HEADS, "stage": Stage.FAILED, "ended": NOW - RETRY_DELAY + 1}, False),
        ({"heads": HEADS, "stage": Stage.BAD_ANSWER}, False),
        ({"number": MAX_REVIEWS_PER_RUN - 1}, True),
        ({"number": MAX_REVIEWS_PER_RUN}, False),
        ({"number": MAX_REVIEWS_PER_RUN, "heads": HEADS, "stage": Stage.FAILED}, False),
        ({"number": MAX_REVIEWS_PER_RUN, "heads": ((OTHER_PULL, "old"),)}, True),
    ],
)
def test_same_pull_requests_are_reviewed_again_only_after_a_change_or_a_failure_and_not_often(earlier, may_follow):
    assert may_review_follow(replace(EARLIER, **earlier), HEADS, NOW) == may_follow


@pytest.mark.parametrize(
    ("rows", "call", "stage"),
    [
        ([], START, Stage.RUNNING),
        ([], replace(START, item=IssueId(API, 404)), None),
        ([], replace(START, review=replace(REVIEW, stage=Stage.UNVOUCHED)), Stage.UNVOUCHED),
        ([build_judge_row(pause=ProfilePause())], START, Stage.WAITS_FOR_LIMIT),
        ([build_judge_row(pause=ProfilePause(only=ISSUE))], START, Stage.RUNNING),
        ([build_judge_row({"daily_dollars": 9}, today=Usage(cost=9))], START, Stage.WAITS_FOR_LIMIT),
        ([], replace(START, declared=(("daily_dollars", 0),)), Stage.WAITS_FOR_LIMIT),
        ([build_judge_row({"daily_attempts": 0})], START, Stage.RUNNING),
        ([build_judge_row(jobs=(JobBooking(USE),))], START, Stage.RUNNING),
        ([build_judge_row(jobs=(JobBooking(USE, OTHER_ISSUE),))], START, None),
        ([(PLAN_REVIEWS, ISSUE, replace(EARLIER, heads=HEADS))], START, Stage.DONE),
        ([(PLAN_REVIEWS, ISSUE, EARLIER), build_judge_row(pause=ProfilePause())], START, Stage.DONE),
    ],
)
def test_review_is_booked_only_if_it_is_due_and_its_reviewer_may_work(rows, call, stage):
    state = decide(rows, call)

    review = PLAN_REVIEWS.of(state).get(call.item)
    assert (review and review.stage) is stage
    assert bool(find_job_booking("lease", state)) == (stage is Stage.RUNNING)


@pytest.mark.parametrize(
    ("item", "stages", "begins"),
    [
        (ISSUE, {PULL: MergeStage.WAITING}, False),
        (PULL, {PULL: MergeStage.WAITING}, False),
        (ISSUE, {OTHER_PULL: MergeStage.MERGED, PULL: MergeStage.WAITING}, False),
        (ISSUE, {OTHER_PULL: MergeStage.WAITING}, False),
        (ISSUE, {PULL: MergeStage.MERGED}, False),  # GitHub has yet to tell of it.
        (ISSUE, {PULL: MergeStage.CANCELLED}, True),
        (ISSUE, {OTHER_PULL: MergeStage.MERGED, PULL: MergeStage.CONFLICT}, True),
        (ISSUE, {OTHER_PULL: MergeStage.MERGED}, True),
        (OTHER_PULL, {OTHER_PULL: MergeStage.WAITING}, True),
    ],
)
def test_no_review_begins_while_a_merge_is_requested(item, stages, begins):
    pulls = tuple(RequestedPull(pull, "new", "main", stage) for pull, stage in stages.items())

    state = decide([(MERGE_REQUESTS, item, MergeRequest(DASHBOARD_OPERATOR, NOW, pulls))], START)

    assert bool(find_job_booking("lease", state)) == (ISSUE in PLAN_REVIEWS.of(state)) == begins


def test_review_is_counted_and_booked_on_its_reviewer_with_the_limits_of_its_file():
    state = decide([(PLAN_REVIEWS, ISSUE, EARLIER)], START)

    account = get_profile_account("judge", state)
    assert PLAN_REVIEWS.of(state)[ISSUE] == replace(REVIEW, number=2, total=EARLIER.total)
    assert [(job.reviewed_plan, job.taker, job.use.most_cost) for job in account.jobs] == [(ISSUE, PROFILE, 50)]
    assert account.declared == START.declared


@pytest.mark.parametrize(
    ("calls", "outcome", "is_charged"),
    [
        ([RESULT], (Stage.DONE, "findings", NOW), False),
        ([RESULT, replace(RESULT, findings=None)], (Stage.DONE, "findings", NOW), False),
        ([replace(RESULT, name="other")], (Stage.RUNNING, None, 0), False),
        ([replace(RESULT, stage=Stage.RUNNING)], (Stage.RUNNING, None, 0), False),
        ([replace(END, has_ended=False)], (Stage.RUNNING, None, 0), False),
        ([RESULT, END, END], (Stage.DONE, "findings", NOW), True),
        ([END, RESULT], (Stage.FAILED, None, NOW), True),
        ([replace(END, is_lost=True)], (Stage.FAILED, None, 0), True),
    ],
)
def test_first_result_counts_and_the_end_is_charged_once(calls, outcome, is_charged):
    state = decide([(PLAN_REVIEWS, ISSUE, EARLIER)], START, *calls)

    review = PLAN_REVIEWS.of(state)[ISSUE]
    charge = Charge("judge", 20, 7).review_usage if is_charged else Usage()
    assert (review.stage, review.findings, review.ended) == outcome
    assert (review.total, get_profile_account("judge", state).today) == (EARLIER.total + charge, charge)
