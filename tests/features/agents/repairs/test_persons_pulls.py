"""The repair of a person's pull request on the simulated GitHub, where the test plays the runner."""

from copy import replace

import pytest

from bot.basics.vocabulary import Language, Permission
from bot.features.agents.repairs.persons_pulls import PushObstacle, fetch_push_obstacle
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.agents.runs.turn import TurnCause
from bot.features.oversight.review.issue_review import describe_issue
from bot.features.pulls.merging.request.repair_advice import may_offer_repair
from bot.features.pulls.merging.testing.testers import describe_test_job
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import runs
from bot.runner_api.agent_tools import Context, Next
from bot.state.feature_tables.accounts import get_profile_account
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.merge_tests import MergedFiles, MergeTest, MergeTestOutcome, NamedFailures
from bot.work.pulls import list_issues_worked_on
from tests.dashboard.visitor import Visitor
from tests.features.agents.repairs.persons_harness import PULL, Desk
from tests.features.agents.runs.run_harness import NUMBER, PROFILE, WAZAA

pytestmark = pytest.mark.slow


@pytest.mark.guard
@pytest.mark.parametrize(
    ("opening", "role", "words"),
    [
        ({"fork": True}, Permission.WRITE, "it comes from a fork"),
        ({}, Permission.TRIAGE, "its author is a bot or has no write access"),
    ],
)
def test_code_of_a_fork_or_an_outsider_is_refused_with_the_reason(opening, role, words):
    desk = Desk(**opening)
    desk.set_role(role)
    desk.request_repair()
    assert words in desk.list_reply_texts(PULL)[-1]
    assert desk.next().job is None
    assert not may_offer_repair(desk.pull, desk.state)


@pytest.mark.guard
def test_default_and_protected_branches_get_no_push():
    desk = Desk()

    def find_obstacle(change):
        async def send(call):
            answer = await desk.log_calls.ports.github.send(call)
            return replace(answer, body=change(answer.body))

        return desk.run(fetch_push_obstacle(desk.pull, desk.state, send))

    def come_from_default(body):
        return {**body, "head": {**body["head"], "ref": body["base"]["ref"]}} if "head" in body else body

    assert find_obstacle(lambda body: body) is None
    assert find_obstacle(lambda body: {**body, "protected": True}) is PushObstacle.PROTECTED_BRANCH
    assert find_obstacle(come_from_default) is PushObstacle.DEFAULT_BRANCH


@pytest.mark.guard
def test_command_that_an_edit_adds_allows_no_push():
    desk = Desk()
    comment = desk.comment("anna", PULL, "Hm.")
    desk.settle()
    desk.edit_comment("anna", comment, "/ecos repair")
    desk.settle()
    assert "Write the command in a new comment." in desk.list_reply_texts(PULL)[-1]
    assert desk.next().job is None


@pytest.mark.guard
def test_author_who_loses_their_rights_after_the_request_gets_no_push_and_no_further_attempt():
    desk = Desk()
    desk.request_repair()
    job = desk.job()
    desk.set_role(Permission.TRIAGE)
    answer = desk.ask(runs.Beat(PROFILE, job.token, 1, 0, text_digest=job.text_digest))
    assert answer.stop is AgentAttemptEnding.STOPPED
    desk.end(job, answer.stop)
    desk.wait(11 * 60_000)
    assert "has no write access" in desk.next().message


@pytest.mark.guard
def test_agent_gets_the_failed_test_of_the_merge_and_no_text_of_an_outsider():
    desk = Desk()
    issue = desk.create_issue("stranger", "WAZAA", "Outside title", "Outside words")
    desk.edit_body("tom", PULL, f"Own words. Closes {issue.removeprefix('WAZAA')}")
    desk.comment_and_settle("stranger", PULL, "Outside remark")
    name = desk.log_calls.build_text("test_totals", desk.pull)
    files = MergedFiles(desk.pull.repo, ("base", desk.state.head_commits[desk.pull]))
    test = MergeTest(MergeTestOutcome.FAILED, (files,), failures=NamedFailures((name.id,), 1, (desk.pull.repo,)))
    desk.run(desk.log_calls.submit_and_await_decision(MergeTestCalled(desk.pull, test), name))
    desk.request_repair("round it")
    context = desk.call("ada", Context(desk.job().item))
    assert len(context["joined_issues"]) == 1
    assert all(words in str(context) for words in ("Own words", "round it", "test_totals"))
    assert "Outside" not in str(context)


def test_one_request_gives_one_repair_and_later_failures_start_no_agent():
    desk = Desk()
    desk.act(acts.SetStatus("anna", WAZAA, "ci", "failure", NUMBER))
    desk.request_repair()
    assert desk.find_turn_cause() is TurnCause.NO_RUNNER
    assert not desk.call("ada", Next(repository="WAZAA")).get("needs_repair")
    job = desk.job()
    assert (job.is_persons_pull, job.branch) == (True, "tom/totals")
    assert job.needs_repair == ("checks-failed", "repair-requested")
    desk.act_and_settle(acts.Push, "tom", PULL)
    assert desk.beat(job).stop is None
    assert desk.job().resumed
    desk.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=NUMBER)
    desk.act(acts.SetStatus("anna", WAZAA, "ci", "failure", NUMBER))
    desk.settle()
    assert (desk.next().job, desk.find_turn_cause()) == (None, None)
    assert desk.pull not in CLAIMS.of(desk.state)
    assert "no repair of gerivdb/WAZAA#60 is due now" in desk.next(issue=PULL).message
    assert get_profile_account(PROFILE, desk.state).opened == 0
    desk.request_repair()
    assert desk.job(issue=PULL).is_persons_pull


@pytest.mark.guard
def test_plain_comment_answers_no_question_and_stop_calls_the_repair_off():
    desk = Desk()
    desk.request_repair()
    for _ in range(2):
        desk.end(desk.job(), AgentAttemptEnding.TESTS_FAILED)
    desk.settle()
    desk.comment_and_settle("anna", PULL, "I will do it myself.")
    assert desk.next().job is None
    assert "/actions/answer" in Visitor(desk, "anna").html(f"/issues/gerivdb/WAZAA/{NUMBER}")
    desk.comment_and_settle("anna", PULL, "/ecos stop")
    assert find_open_question(desk.pull, desk.state) is None
    assert desk.next().job is None
    assert any("needs no answer any more" in text for text in desk.list_reply_texts(PULL))


@pytest.mark.parametrize(
    "act", [acts.CloseIssue("tom", WAZAA, NUMBER), acts.Comment("tom", WAZAA, NUMBER, "/ecos stop")]
)
def test_closing_or_stopping_ends_the_attempt_and_leaves_no_work(act):
    desk = Desk()
    desk.request_repair()
    job = desk.job()
    desk.act(act)
    desk.settle()
    assert desk.beat(job).stop is AgentAttemptEnding.STOPPED
    desk.end(job, AgentAttemptEnding.STOPPED)
    assert (desk.next().job, desk.find_turn_cause()) == (None, None)
    assert desk.pull not in CLAIMS.of(desk.state)


@pytest.mark.parametrize(("act", "words"), [(acts.CloseIssue, "it is closed"), (acts.MergePull, "it is merged")])
def test_repair_of_a_pull_request_that_has_ended_is_refused_with_its_state(act, words):
    desk = Desk()
    desk.act(act("anna", WAZAA, NUMBER))
    desk.settle()
    desk.request_repair()
    assert words in desk.list_reply_texts(PULL)[-1]


def test_repaired_pull_request_with_an_issue_has_one_verdict_and_its_jobs_know_the_agents_code():
    desk = Desk(body="Closes #32")
    desk.push_repair()
    audience = Audience(desk.state, desk.log_calls.ports.history.get_text, "", None, desk.now)

    [issue] = list_issues_worked_on(desk.pull, desk.state, with_inferred=True)
    assert issue != desk.pull
    assert len(describe_issue(issue, desk.pull, audience, Language.ENGLISH).deliveries) == 1
    assert Visitor(desk, "anna").html(f"/review/gerivdb/WAZAA/{NUMBER}").count("Mended it.") == 1
    assert [origin.profile for origin in describe_test_job(desk.pull, "other", desk.state).code] == [PROFILE]
