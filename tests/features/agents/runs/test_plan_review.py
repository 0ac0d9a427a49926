"""When the bot gives out the review of a whole plan, what the reviewer gets, and how the result is described."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language
from bot.cli.plans.review import show_review
from bot.features.agents.runs.plan_review.facts import PlanReviewReported
from bot.features.agents.runs.service.jobs.plan_reviews import PlanReviewJobs
from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.lab.sandbox import acts
from bot.orchestrator.jobs.job import JobView
from bot.record.clients import AgentAttemptEnding
from bot.record.proof import ModelReview, ReviewFailure
from bot.runner_api import runs
from bot.state.feature_tables.accounts import list_job_bookings
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from bot.work.manual_steps import MANUAL_STEP_LABEL
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.runs.joint_harness import API
from tests.features.agents.runs.plan_review_harness import FINDING, PlanHarness
from tests.features.agents.runs.review_harness import get_profile_row
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, build_store
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY


def test_complete_run_is_reviewed_once_also_across_restarts():
    harness = PlanHarness(parts=2)
    harness.do_issue()
    assert harness.take() is None
    pull = harness.do_issue()

    [checkout] = harness.take().checkouts

    assert checkout.commit == harness.state.head_commits[harness.get_item_id(pull)]
    assert harness.take() is None
    harness.crash_and_restart()
    harness.settle()
    harness.report()
    harness.crash_and_restart()
    harness.settle()
    assert harness.take() is None
    report = harness.describe()
    assert (report.status, report.findings, report.is_outdated) == ("worth-a-look", (FINDING,), False)
    assert "et a des objections" in harness.describe(Language.FRENCH).words
    row = get_profile_row(harness)
    assert (row.attempts, row.review_seconds, row.review_dollars) == (2, 240, 0.25)


def test_plan_of_one_issue_gets_no_review_until_it_has_another():
    harness = PlanHarness()
    harness.do_issue()
    assert not any(job.is_coming for job in harness.ask_for_review().waiting)
    assert (harness.take(), harness.describe()) == (None, None)

    harness.add(API)
    harness.settle()
    harness.do_issue()

    assert harness.take()


def test_each_push_outdates_the_review_but_there_are_at_most_three():
    harness = PlanHarness()
    pull = harness.do_plan()

    for number in range(3):
        assert harness.take()
        harness.report()
        harness.act_and_settle(acts.Push, "anna", pull, {"more.py": str(number)})
        assert harness.describe().words.startswith("Outdated")

    assert harness.take() is None


@pytest.mark.parametrize(
    ("change", "is_due"),
    [
        ("repair", False),
        ("repair after findings", True),
        ("unreviewed repair", True),
        ("repair after a push", True),
        ("repair after another issue", True),
    ],
)
def test_reviewed_repair_brings_no_second_review_of_a_plan_without_findings(change, is_due):
    harness = PlanHarness()
    harness.add_dropped_issue()
    pull = harness.push_reviewed_work()
    assert harness.take()
    harness.report(ModelReview(PROFILE, findings=(FINDING,) if "findings" in change else ()))
    if "push" in change:
        harness.act_and_settle(acts.Push, "anna", pull, {"more.py": "pass"})
    if "another issue" in change:
        harness.add(API)
        harness.settle()
        harness.push_reviewed_work()
    harness.comment_and_settle("anna", pull, "/ecos repair")

    harness.push_reviewed_work(ModelReview(PROFILE, ReviewFailure.FAILED if "unreviewed" in change else None))

    assert harness.describe().is_outdated
    assert harness.describe().words.startswith("Outdated" if is_due else "Before the latest repairs")
    assert harness.describe(Language.FRENCH).words.startswith("Périmé" if is_due else "Avant les dernières")
    assert bool(harness.take()) == is_due


def set_status(harness, pull, state):
    ref = parse_issue_name(pull)
    harness.act(acts.SetStatus("anna", ref.repo, "ci", state, ref.number))
    harness.settle()


def request_waiting_merge(harness, pull):
    """Ask for a merge that waits, since a check still runs."""
    set_status(harness, pull, "pending")
    harness.comment_and_settle("anna", pull, "/ecos merge")
    assert is_awaiting_merge(harness.get_item_id(pull), harness.state), harness.list_reply_texts(pull)[-1]


def test_review_is_not_even_announced_during_a_merge_and_begins_once_that_is_cancelled():
    harness = PlanHarness(policy=MERGE_ENABLED_POLICY, store=build_store())
    pull = harness.do_plan()
    harness.settle()
    request_waiting_merge(harness, pull)
    inspections = BRANCH_INSPECTIONS.of(harness.state).set(harness.get_item_id(pull), BranchInspection())
    unread = replace(harness.state, tables=harness.state.tables.set(BRANCH_INSPECTIONS.name, inspections))

    assert not [*PlanReviewJobs(None, None).list_jobs(JobView(unread, lambda _: None, harness.now))]
    assert (harness.take(), harness.describe()) == (None, None)
    harness.comment_and_settle("anna", pull, "/ecos merge --cancel")
    assert harness.take()


def test_review_waits_for_the_repair_after_a_merge_has_stopped():
    harness = PlanHarness(policy=MERGE_ENABLED_POLICY, store=build_store())
    pull = harness.do_plan()
    harness.settle()
    request_waiting_merge(harness, pull)
    set_status(harness, pull, "failure")
    harness.wait(5 * MINUTE)
    assert not is_awaiting_merge(harness.get_item_id(pull), harness.state)

    assert harness.take() is None
    harness.push_reviewed_work()
    assert harness.take()


@pytest.mark.parametrize("seconds", [0, 5])
def test_merge_request_stops_a_review_only_if_its_agent_has_not_begun(seconds):
    harness = PlanHarness(policy=MERGE_ENABLED_POLICY, store=build_store())
    pull = harness.do_plan()
    harness.settle()
    set_status(harness, pull, "pending")
    assert harness.take()
    ref = parse_issue_name(pull)
    harness.act(acts.Comment("anna", ref.repo, ref.number, "/ecos merge"))
    harness.wait(10_000)

    assert harness.report(None, dollars=0, seconds=seconds) == bool(seconds)


@pytest.mark.long
def test_review_of_the_plan_is_quoted_on_the_page_and_in_the_terminal(capsys):
    harness = PlanHarness()
    harness.do_plan()
    harness.take()
    harness.report()
    path = f"/review/gerivdb/{harness.plan.replace('#', '/')}"

    show_review(Visitor(harness, "anna").json(path))

    cost = "All reviews of this plan so far took 120 s and cost $0.25."
    assert f"  > {FINDING.text}\n  {cost}" in capsys.readouterr().out
    assert FINDING.text in Visitor(harness, "tom").html(path)
    assert Visitor(harness, "tom").json(path)["plan_review"]["dollars"] is None


def test_run_that_was_done_without_a_reviewer_gets_no_review():
    harness = PlanHarness(parts=2)
    harness.join(harness.job())
    harness.settle()
    harness.join(harness.job())

    assert harness.take() is None
    assert harness.describe() is None


def test_review_of_a_lost_runner_is_charged_and_goes_to_the_next():
    harness = PlanHarness()
    harness.do_plan()
    harness.limit(dollars=2)
    harness.take()
    assert harness.report(None, dollars=None)

    harness.wait(5 * MINUTE)

    report = harness.describe()
    assert (report.status, report.seconds, report.dollars) == ("not-reviewed", 150, 2)
    assert not harness.report()
    assert harness.take()


def test_failed_review_is_tried_again_later_but_only_twice():
    harness = PlanHarness()
    harness.do_plan()

    for _ in range(3):
        assert harness.take()
        harness.report(ModelReview(PROFILE, ReviewFailure.FAILED))
        assert harness.take() is None
        harness.wait(11 * MINUTE)

    assert harness.take() is None


def test_review_waits_for_the_daily_limit_and_reserves_what_it_gets():
    harness = PlanHarness()
    harness.do_plan()
    harness.limit(daily_minutes=2)

    assert harness.take() is None
    assert "daily limit" in harness.describe().words
    applied = harness.state.applied_index
    harness.ask_for_review()
    assert harness.state.applied_index == applied
    harness.limit(daily_minutes=12)
    assert harness.take()
    assert harness.leased_review.seconds == 600
    harness.add(API)
    assert harness.next().reason == "daily_minutes"


@pytest.mark.parametrize(
    ("author", "mark"), [("rita", ""), ("anna", render_agent_mark(hash_text("")))], ids=["outsider", "agent"]
)
def test_plan_of_an_outsider_or_an_agent_is_reviewed_only_after_its_text_is_approved(author, mark):
    harness = PlanHarness()
    harness.plan = harness.create_issue(author, API, "A plan", f"Sell gift cards.\n\n{mark}")
    harness.add(API)
    harness.settle()
    harness.ask(runs.Together(harness.plan))
    harness.do_plan()

    assert harness.take() is None
    assert "approve-text" in harness.describe().words
    harness.comment_and_settle("anna", harness.plan, "/ecos approve-text")
    assert harness.take().text == "Sell gift cards."


def test_code_of_a_profile_that_may_have_a_wrapper_goes_only_to_a_wrapped_reviewer():
    harness = PlanHarness()
    harness.ask(runs.Enroll("boxed"))
    job = harness.ask(runs.Next("boxed", "laptop", EVERYBODY, plan=harness.plan)).job
    harness.ask(runs.End("boxed", job.token, AgentAttemptEnding.TESTS_FAILED))
    harness.settle()
    harness.do_plan()

    assert harness.take() is None
    assert harness.take(has_wrapper=True)


@pytest.mark.long
def test_dropped_issue_and_manual_step_hold_up_no_review_and_are_named():
    harness = PlanHarness(parts=3)
    harness.act_and_settle(acts.CloseIssue, "anna", harness.issues[1], False)
    harness.act_and_settle(acts.AddLabel, "anna", harness.issues[2], MANUAL_STEP_LABEL)
    harness.do_issue()

    assert [issue.standing for issue in harness.take().issues] == ["in these changes", "dropped", "elsewhere"]


@pytest.mark.long
def test_polling_bot_tells_the_runner_to_wait_until_it_has_read_the_last_push():
    harness = PlanHarness(parts=2, polls=True)
    harness.do_issue()
    harness.settle()
    harness.do_issue()

    result = harness.ask_for_review()

    assert (result.job, [job.is_coming for job in result.waiting if job.kind == "plan_review"]) == (None, [True])
    assert harness.take()


@pytest.mark.long
def test_merge_does_not_wait_for_a_running_review_and_stops_it():
    harness = PlanHarness(policy=MERGE_ENABLED_POLICY, store=build_store())
    pull = harness.do_plan()
    harness.take()

    harness.comment_and_settle("anna", pull, "/ecos merge --despite-checks")

    assert not harness.is_open(pull), harness.list_reply_texts(pull)[-1]
    assert not harness.report(None)


@pytest.mark.parametrize(
    ("stage", "last_stage"),
    [(PlanReviewStage.RUNNING, PlanReviewStage.FAILED), (PlanReviewStage.DONE, PlanReviewStage.DONE)],
)
def test_undecided_report_of_a_plans_review_is_charged_once_with_its_cost(stage, last_stage):
    harness = PlanHarness()
    harness.do_plan()
    harness.take()

    call = PlanReviewReported(PROFILE, harness.leased_review.lease, stage, time=9_000, cost=750_000)
    harness.run(harness.log_calls.submit_and_await_decision(call))
    harness.wait(5 * MINUTE)

    review = PLAN_REVIEWS.of(harness.state)[harness.get_item_id(harness.plan)]
    assert (review.stage, review.total.cost) == (last_stage, 750_000)
    assert not list_job_bookings(harness.state)
