"""Only failed repairs count toward a run's repair limit, and a run's hold ends when its cause is gone."""

import pytest

from bot.features.agents.claims.of_repairs.counting import MAX_COUNT_RESETS
from bot.features.agents.claims.of_repairs.facts import ConflictSeen
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask
from bot.state.feature_tables.attempts import MAX_REPAIRS
from bot.state.feature_tables.claims import CLAIMS, list_issues_closed_by
from bot.state.feature_tables.taken import find_taken_reason
from tests.choice import mark_long_except
from tests.features.agents.claims.harness import MINUTE
from tests.features.agents.claims.holds_harness import render_brief_lines
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA, RunHarness

PULL = f"WAZAA#{NUMBER}"


class Repairs(RunHarness):
    """A run whose pull request is open."""

    def __init__(self):
        super().__init__()
        self.deliver(self.job())

    def report(self, result, check="tests"):
        self.act(acts.SetStatus("anna", WAZAA, check, result, NUMBER))
        self.settle()

    def conflict(self):
        pull = self.get_item_id(PULL)
        self.run(self.log_calls.submit_and_await_decision(ConflictSeen(pull, self.state.head_commits[pull])))

    def push(self):
        self.act_and_settle(acts.Push, "anna", PULL)

    def repair(self, *, pushes=True, **ending):
        """Deliver the next repair. Returns whether one started."""
        if (job := self.next().job) is None:
            return False
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER, **ending)
        if pushes:
            self.push()
        return True

    def count_repairs(self, cause, most=5, **how):
        """Count the repairs that start while ``cause`` keeps coming back."""
        for count in range(most):
            cause()
            if not self.repair(**how):
                self.settle()
                return count
        return most

    def use_up_repairs(self, **how):
        assert self.count_repairs(lambda: self.report("failure"), **how) == MAX_REPAIRS
        assert self.need == "turns"

    @property
    def need(self):
        return self.listing().runs[0].needs


@pytest.fixture
def run():
    return Repairs()


def test_resolved_merge_conflicts_do_not_count_toward_the_repair_limit(run):
    assert run.count_repairs(run.conflict) == 5
    run.use_up_repairs()


@pytest.mark.slow
def test_pull_request_stays_the_agents_work_while_a_question_has_ended_its_claim(run):
    (issue,) = list_issues_closed_by(run.get_item_id(PULL), run.state)
    run.report("failure")
    run.call(PROFILE, Ask(run.issue, "Which one?", run.job().token))
    run.settle()

    assert issue not in CLAIMS.of(run.state)
    assert find_taken_reason(issue, run.state).by == PROFILE


def test_conflict_that_recurs_without_a_new_commit_counts_toward_the_repair_limit(run):
    assert run.count_repairs(run.conflict, pushes=False) == MAX_REPAIRS


@pytest.mark.slow
def test_resolved_conflict_does_not_reset_the_count_of_failed_ci_repairs(run):
    run.report("failure")
    assert run.repair()
    assert run.count_repairs(run.conflict, most=2) == 2
    assert run.count_repairs(lambda: run.report("failure")) == MAX_REPAIRS - 1


@pytest.mark.slow
def test_conflict_repair_counts_as_successful_even_if_its_push_fails_ci(run):
    run.conflict()
    job = run.job()
    run.push()
    run.report("failure")
    run.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    assert not run.job().is_last


def test_completed_repair_requests_of_a_person_do_not_count_toward_the_repair_limit(run):
    assert run.count_repairs(lambda: run.comment_and_settle("anna", PULL, "/ecos repair once more")) == 5
    run.use_up_repairs()


def test_unfinished_repairs_count_toward_the_repair_limit(run):
    run.comment_and_settle("anna", PULL, "/ecos repair rename it")
    assert run.count_repairs(lambda: None, broke_off=True) == MAX_REPAIRS


@pytest.mark.parametrize("by_review", [True, False])
def test_repairs_requested_by_an_agent_always_count_toward_the_repair_limit(run, by_review):
    def request():
        run.report("success")
        if by_review:
            run.act(acts.Review("renobot", WAZAA, NUMBER, "No", verdict="changes_requested"))
        else:
            run.comment("renobot", PULL, "/ecos repair once more")
        run.settle()

    assert run.count_repairs(request) == MAX_REPAIRS


@pytest.mark.slow
def test_passing_fast_check_does_not_reset_the_repair_count_of_a_failing_slow_check(run):
    def report_both():
        run.report("success", "lint")
        run.report("failure")

    assert run.count_repairs(report_both) == MAX_REPAIRS


@pytest.mark.slow
def test_green_checks_reset_the_repair_count_a_limited_number_of_times(run):
    def pass_then_fail():
        run.report("success")
        run.report("failure")

    assert run.count_repairs(pass_then_fail, most=20) == MAX_COUNT_RESETS + MAX_REPAIRS


@pytest.mark.parametrize("place", mark_long_except(["pull request", "issue", "terminal", "review", "answer"], "issue"))
def test_request_by_a_person_with_rights_resets_the_exhausted_repair_limit(run, place):
    run.use_up_repairs()
    if place == "terminal":
        run.run_terminal_command("repair", PULL, "use the cache")
    elif place == "review":
        run.act(acts.Review("tom", WAZAA, NUMBER, "Use the cache", verdict="changes_requested"))
    elif place == "answer":
        run.comment("anna", run.issue, "Use the cache")
    else:
        run.comment("anna", run.issue if place == "issue" else PULL, "/ecos repair use the cache")
    run.settle()
    assert run.need is None
    run.use_up_repairs()


@pytest.mark.parametrize("writer", ["rita", "renobot"])
def test_outsider_or_bot_cannot_reset_the_exhausted_repair_limit(run, writer):
    run.use_up_repairs()
    run.comment_and_settle(writer, PULL, "/ecos repair use the cache")
    assert (run.next().job, run.need) == (None, "turns")


@pytest.mark.slow
@pytest.mark.parametrize("wait", ["stop", "question"])
def test_repair_command_resumes_a_run_that_was_stopped_or_waits_for_an_answer(run, wait):
    run.report("failure")
    job = run.job()
    if wait == "stop":
        run.comment_and_settle("anna", PULL, "/ecos stop")
    else:
        run.call(PROFILE, Ask(run.issue, "Which one?", job.token))
    run.end(job, AgentAttemptEnding.STOPPED)
    assert run.next().job is None
    run.comment_and_settle("anna", PULL, "/ecos repair take the second")
    assert run.repair()


def test_repair_command_does_not_lift_an_exhausted_time_limit(run):
    run.limit(minutes=10)
    run.use_up_repairs(seconds=300)
    run.comment_and_settle("anna", PULL, "/ecos repair use the cache")
    assert (run.next().job, run.need) == (None, "minutes")
    run.comment_and_settle("anna", PULL, "/ecos repair please")
    assert (run.next().job, run.need) == (None, "minutes")
    assert run.list_reply_texts(PULL)[-1].startswith("The repair waits")
    run.comment_and_settle("anna", run.issue, "Yes")
    assert run.repair()


def read_comments(run):
    run.wait(10 * MINUTE)
    return [comment.body for comment in run.world.store.comments_on(run.get_item_id(run.issue))]


def test_run_held_at_the_repair_limit_is_released_when_ci_passes(run):
    run.use_up_repairs()
    run.push()
    run.report("success", "lint")
    assert run.need == "turns"
    assert any("still needs work" in line for line in render_brief_lines(run))
    assert any("asked for a person" in comment for comment in read_comments(run))

    run.report("success")

    assert run.need is None
    assert not any("still needs work" in line for line in render_brief_lines(run))
    assert not any("asked for a person" in comment for comment in read_comments(run))
    run.use_up_repairs()


@pytest.mark.slow
def test_run_held_by_a_closed_pull_request_is_released_when_it_is_reopened(run):
    run.act_and_settle(acts.CloseIssue, "anna", PULL)
    assert (run.next().job, run.need) == (None, "rejected")
    run.act_and_settle(acts.ReopenIssue, "anna", PULL)
    assert (run.next().job, run.need) == (None, None)
    run.report("failure")
    assert run.job().pull_request == NUMBER


def test_run_held_at_the_repair_limit_resumes_when_the_base_branch_is_fixed(run):
    def fail_workflow():
        run.act(acts.EndWorkflow("anna", WAZAA, "build", "failure", NUMBER))
        run.settle()

    assert run.count_repairs(fail_workflow) == MAX_REPAIRS
    for result in ("failure", "success"):
        run.act(acts.WriteFile("anna", WAZAA, "base.txt", result))
        run.act(acts.EndWorkflow("anna", WAZAA, "build", result))
        run.settle()
    assert run.job().needs_repair == ("base-fixed",)


@pytest.mark.slow
def test_run_stopped_by_a_person_stays_stopped_when_ci_passes(run):
    run.comment_and_settle("anna", PULL, "/ecos stop")
    run.report("success")
    assert run.need == "stopped"
