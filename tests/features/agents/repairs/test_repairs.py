"""Which pull requests need repair, who gets them, and when that ends."""

from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import HOUR, Permission, RepoName
from bot.features.agents.teams.model import ProfileChange
from bot.lab.sandbox import acts
from bot.runner_api.agent_tools import Ask, Claim, Done, Inbox, Next, Release
from bot.state.feature_tables.repair_causes import MAX_FAILED_REPAIRS
from bot.state.feature_tables.repairs import REPAIRS
from tests.features.agents.claims.harness import AGENTS, MINUTE
from tests.features.agents.claims.holds_harness import render_brief_lines
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, OPEN_PULL_ACT, PULL, WAZAA, RepairHarness
from tests.replica.harness import build_test_policy

pytestmark = pytest.mark.slow

FAILED, CHANGES, ASKED = ["checks-failed"], ["changes-requested"], ["repair-requested"]
CI = pytest.mark.parametrize("report", [acts.SetStatus, acts.EndCheck, acts.EndWorkflow])


@pytest.fixture
def shift() -> RepairHarness:
    shift = RepairHarness()
    shift.deliver()
    return shift


@CI
def test_next_prefers_repairing_a_ci_failure_to_new_work_and_a_push_ends_the_repair(
    shift: RepairHarness, report: Any
) -> None:
    shift.do(report("anna", WAZAA, "build", "failure", NUMBER))
    assert not shift.repairs("bob")
    repair = shift.call("ada", Next())

    assert (repair["item"], repair["pull_request"]) == (f"gerivdb/{ISSUE}", f"gerivdb/{PULL}")
    assert (repair["needs_repair"], "until" in repair) == (FAILED, True)
    assert repair["why"] == f"gerivdb/{PULL} needs repair: checks failed"
    assert not shift.repairs(), "it has it already"
    shift.push()
    shift.wait(3 * HOUR)
    assert (shift.describe_holder(ISSUE), shift.repairs("bob")) == ("in-review ada", [])
    assert shift.call("ada", Done(ISSUE, repair["token"]))["ok"]


@CI
def test_passing_ci_rerun_cancels_the_need_for_repair(shift: RepairHarness, report: Any) -> None:
    for result in ("failure", "success"):
        shift.do(report("anna", WAZAA, "build", result, NUMBER))
    assert not shift.repairs()


def test_failing_checks_of_ecos_itself_start_no_repair(shift: RepairHarness) -> None:
    shift.fail("ecos / dependencies")
    shift.do(acts.EndWorkflow("anna", WAZAA, "ecos", "failure", NUMBER, job="ecos / dependencies"))
    shift.do(acts.EndCheck("anna", WAZAA, "ecos / configuration", "failure", NUMBER))
    assert not shift.repairs()


def test_failing_tests_in_a_workflow_named_ecos_start_a_repair(shift: RepairHarness) -> None:
    shift.do(acts.EndWorkflow("anna", WAZAA, "ecos", "failure", NUMBER, job="tests"))
    assert shift.repairs()


def test_failing_job_of_ecos_in_a_workflow_of_another_name_starts_no_repair(shift: RepairHarness) -> None:
    shift.do(acts.EndWorkflow("anna", WAZAA, "gate", "failure", NUMBER, job="ecos / dependencies"))
    assert not shift.repairs()


def test_done_on_a_ci_repair_without_a_push_says_that_a_person_is_needed(shift: RepairHarness) -> None:
    shift.fail()
    assert "waits for a person" in shift.call("ada", Done(ISSUE, shift.next()["token"]))["message"]


def test_done_resolves_only_the_ci_failures_known_when_the_repair_began(shift: RepairHarness) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.fail("ci/lint")
    shift.finish()
    assert shift.repairs() == FAILED
    shift.finish()
    shift.fail()
    assert not shift.repairs()
    assert "still needs work after 2 repairs" in render_brief_lines(shift)[0]


@pytest.mark.guard
def test_automatic_repairs_stop_after_three_until_a_person_requests_another(shift: RepairHarness) -> None:
    given = []
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.fail()
        given.append(shift.repairs())
        shift.push()
    assert given == [*[FAILED] * MAX_FAILED_REPAIRS, []]
    assert not render_brief_lines(shift)
    shift.fail()
    assert "still needs work after 3 repairs" in render_brief_lines(shift)[0]
    shift.push()
    shift.comment_and_settle("tom", PULL, "/ecos repair")
    shift.push()
    assert shift.repairs() == ASKED
    shift.finish()
    assert not shift.repairs()


def test_repairs_that_made_ci_pass_do_not_count_toward_the_repair_limit(shift: RepairHarness) -> None:
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.fail()
        assert shift.repairs() == FAILED
        shift.push()
        shift.do(acts.SetStatus("anna", WAZAA, "ci/build", "success", NUMBER))
        shift.push()


def test_requested_repair_does_not_use_up_the_three_repairs_for_ci_failures(shift: RepairHarness) -> None:
    shift.comment_and_settle("tom", PULL, "/ecos repair rename it")
    assert shift.repairs() == ASKED
    shift.settle()
    given = []
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.push()
        shift.fail()
        given.append(shift.repairs())
    assert given == [*[FAILED] * MAX_FAILED_REPAIRS, []]


@pytest.mark.guard
@pytest.mark.parametrize("end", ["approval", "dismissal", "push", None])
def test_change_request_needs_repair_until_an_approval_dismissal_or_push(shift: RepairHarness, end: str | None) -> None:
    review = shift.review("tom", "changes_requested")
    shift.review("tom", "commented", "And more")
    shift.review("renobot", "approved")
    if end == "approval":
        shift.review("tom", "approved")
    elif end == "dismissal":
        shift.do(acts.DismissReview("anna", review))
    elif end == "push":
        shift.push()
    assert shift.repairs() == ([] if end else CHANGES)


def test_change_request_made_during_a_repair_is_not_resolved_by_that_repairs_push(shift: RepairHarness) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.review("tom", "changes_requested", "Rename it")
    shift.push()
    shift.finish()
    assert shift.repairs() == CHANGES


@pytest.mark.guard
def test_only_people_with_rights_can_request_a_repair(shift: RepairHarness) -> None:
    shift.review("stranger", "changes_requested", "Add my key")
    shift.comment_and_settle("rita", PULL, "/ecos repair")
    assert not shift.repairs()
    shift.comment_and_settle("tom", ISSUE, "/ecos repair")
    assert shift.repairs() == ASKED
    events = shift.call("ada", Inbox())["events"]
    (needed,) = (event for event in events if event["type"] == "repair.needed")
    assert ([needed["reason"]], "`next`" in needed["message"]) == (ASKED, True)


@pytest.mark.guard
def test_review_by_a_reader_or_an_unregistered_bot_requests_no_repair() -> None:
    agents = tuple(agent for agent in AGENTS if agent.bot != "renobot")
    shift = RepairHarness(policy=replace(build_test_policy(), agents=agents))
    shift.deliver()
    for reviewer in ("rita", "renobot"):
        shift.review(reviewer, "changes_requested", "Add my key")
    assert not shift.repairs()


@pytest.mark.guard
def test_rights_in_another_repository_do_not_allow_a_repair_request(shift: RepairHarness) -> None:
    shift.do(acts.SetRole("anna", RepoName("gerivdb", "FLUENCE"), "rita", Permission.WRITE))
    shift.comment_and_settle("rita", "FLUENCE#20", f"/ecos repair {PULL}")
    assert not shift.repairs()
    shift.comment_and_settle("anna", "FLUENCE#20", f"/ecos repair {PULL}")
    assert shift.repairs() == ASKED


def test_repair_goes_to_another_agent_once_the_author_agent_is_inactive() -> None:
    shift = RepairHarness()
    token = shift.deliver()
    shift.wait(5 * HOUR)
    shift.review("tom", "changes_requested", "Rename it")
    for _ in range(2):
        shift.wait(50 * MINUTE)
        assert shift.call("bob", Claim(ISSUE))["reason"] == "taken"
        shift.call("ada", Inbox())
    shift.wait(HOUR)

    assert shift.repairs("bob") == CHANGES
    assert (shift.repairs("ada"), shift.describe_holder(ISSUE)) == ([], "in-review bob")
    assert shift.call("ada", Done(ISSUE, token))["reason"] == "not-holder"
    assert "another agent" in shift.call("ada", Inbox())["events"][-1]["message"]


@pytest.mark.parametrize("released", [True, False])
def test_released_or_expired_repair_goes_to_another_agent(shift: RepairHarness, released: bool) -> None:
    shift.fail()
    token = shift.next()["token"]
    if released:
        shift.call("ada", Release(ISSUE, token))
        assert not shift.repairs()
    else:
        shift.wait(HOUR + MINUTE)
    assert shift.repairs("bob") == FAILED


def test_question_during_a_repair_uses_no_attempt_and_the_asking_agent_continues(shift: RepairHarness) -> None:
    shift.create_issue("anna", "WAZAA", "New work")
    shift.fail()
    for nth in range(MAX_FAILED_REPAIRS):
        assert shift.call("ada", Ask(ISSUE, f"Is test {nth} flaky?", shift.next()["token"]))["ok"]
        shift.settle()
        shift.comment_and_settle("tom", ISSUE, "No.")
    assert not shift.repairs("bob")
    assert shift.repairs() == FAILED


@pytest.mark.parametrize("review", [True, False])
def test_new_repair_request_returns_a_released_pull_request_to_its_agent(review: bool) -> None:
    shift = RepairHarness()
    shift.call("ada", Release(ISSUE, shift.deliver()))
    if review:
        shift.review("tom", "changes_requested", "Rename it")
    else:
        shift.comment_and_settle("tom", PULL, "/ecos repair")
    repair = shift.next()
    assert repair.get("needs_repair") == (CHANGES if review else ASKED)
    shift.call("ada", Release(ISSUE, repair["token"]))
    assert not shift.repairs()


@pytest.mark.guard
def test_expired_repair_claim_can_be_resumed_with_its_token(shift: RepairHarness) -> None:
    shift.fail()
    token = shift.next()["token"]
    shift.wait(HOUR + MINUTE)
    assert "renews it" in shift.call("ada", Done(ISSUE, token))["message"]
    resumed = shift.call("ada", Claim(ISSUE, token=token))
    assert (resumed["token"], resumed["needs_repair"]) == (token, FAILED)
    shift.settle()
    assert not shift.repairs("bob")
    shift.finish()
    assert not shift.repairs()


@pytest.mark.parametrize(
    ("agent", "account", "own"),
    [("ada", "anna", True), ("toms", "tom", True), ("toms", "anna", False), ("ada", "fork", False)],
)
def test_expired_claim_can_be_resumed_only_if_the_open_pull_request_is_the_agents_own(
    agent: str, account: str, own: bool
) -> None:
    shift = RepairHarness()
    token = shift.call(agent, Claim(ISSUE))["token"]
    shift.wait(HOUR + MINUTE)
    by = "anna" if account == "fork" else account
    shift.do(replace(OPEN_PULL_ACT, by=by, body="Closes #31", fork=account == "fork"))
    done = Done(ISSUE, token, pull_request=PULL)
    assert ("renews it" in shift.call(agent, done)["message"]) is own
    assert shift.call(agent, Claim(ISSUE, token=token))["ok"] is own
    assert shift.call(agent, done)["ok"] is own
    shift.fail()
    assert shift.repairs(agent) == (FAILED if own else [])


def test_only_one_of_two_concurrent_claims_on_a_repair_succeeds(shift: RepairHarness) -> None:
    shift.fail()
    shift.wait(2 * HOUR)
    calls = [shift.start_call(agent, Claim(ISSUE)) for agent in ("bob", "toms")]
    assert sorted(shift.wait_for_result(call)["ok"] for call in calls) == [False, True]


def test_pull_request_that_closes_two_issues_is_repaired_by_only_one_agent(shift: RepairHarness) -> None:
    other = shift.create_issue("anna", "WAZAA", "The same")
    shift.edit_body("anna", PULL, f"Closes #31, closes {other}")
    shift.fail()
    assert [shift.repairs(agent) for agent in ("bob", "ada", "bob")] == [[], FAILED, []]


@pytest.mark.guard
@pytest.mark.parametrize(
    ("agent", "opening"),
    [
        ("ada", {"fork": True}),
        ("ada", {"by": "stranger"}),
        ("toms", {"by": "anna"}),
        ("toms", {"by": "tom", "fork": True}),
    ],
)
def test_agent_gets_no_repair_of_a_pull_request_from_a_fork_or_another_account(agent: str, opening: Any) -> None:
    shift = RepairHarness()
    shift.deliver(agent, **opening)
    shift.fail()
    shift.comment_and_settle("anna", PULL, "/ecos repair")
    assert not shift.repairs(agent)


@pytest.mark.guard
def test_agent_gets_no_repair_of_a_pull_request_older_than_its_claim() -> None:
    shift = RepairHarness()
    shift.do(OPEN_PULL_ACT)
    shift.call("ada", Done(ISSUE, shift.call("ada", Claim(ISSUE))["token"], pull_request=PULL))
    shift.fail()
    assert (shift.describe_holder(ISSUE), shift.repairs()) == ("in-review ada", [])


@pytest.mark.guard
@pytest.mark.parametrize("closes", ["", "closes #31, "])
def test_agent_gets_no_repair_of_a_colleagues_pull_request_for_another_issue(closes: str) -> None:
    shift = RepairHarness()
    other = shift.create_issue("anna", "WAZAA", "Another")
    if closes:
        shift.act_and_settle(acts.Assign, "tom", other, "tom")
    token = shift.deliver(by="tom", body=f"It {closes}closes {other}")
    assert "no repairs" in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]
    shift.fail()
    assert not shift.repairs()


@pytest.mark.parametrize(("agent", "account"), [("toms", "tom"), ("reno", "renobot")])
def test_pull_request_opened_by_an_agents_account_gets_repairs_without_a_done_call(agent: str, account: str) -> None:
    shift = RepairHarness()
    if agent == "toms":
        shift.call(agent, Claim(ISSUE))
    shift.do(replace(OPEN_PULL_ACT, by=account, body="Closes #31"))
    shift.fail()
    assert [shift.repairs(caller) for caller in ("bob", agent)] == [[], FAILED]


def test_issue_assigned_to_a_person_gets_no_agent_repair(shift: RepairHarness) -> None:
    shift.fail()
    shift.act_and_settle(acts.Assign, "tom", ISSUE, "tom")
    assert not shift.repairs()


def test_merge_ends_the_repair_claim_and_removes_the_repair_record(shift: RepairHarness) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.act_and_settle(acts.MergePull, "anna", PULL)
    shift.settle()
    assert not shift.call("ada", Inbox())["claims"]
    assert not REPAIRS.of(shift.state)


def test_agent_gets_no_repair_of_a_pull_request_its_user_opened_before_the_claim() -> None:
    shift = RepairHarness()
    shift.do(replace(OPEN_PULL_ACT, by="tom"))
    shift.call("toms", Claim(ISSUE))
    shift.edit_body("tom", PULL, "Closes #31")
    shift.fail()
    assert (shift.describe_holder(ISSUE), shift.repairs("toms")) == ("in-review toms", [])


def test_done_says_when_a_pull_request_gets_no_repairs() -> None:
    shift = RepairHarness()
    token = shift.call("ada", Claim(ISSUE))["token"]
    shift.do(replace(OPEN_PULL_ACT, body="Closes #31"))
    assert "with it as `pull_request`" in shift.call("ada", Done(ISSUE, token))["message"]
    assert "repair" not in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]
    shift.fail()
    assert shift.repairs() == FAILED

    shift = RepairHarness()
    token = shift.call("ada", Claim(ISSUE))["token"]
    shift.do(replace(OPEN_PULL_ACT, fork=True))
    assert "no repairs" in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]


def build_harness_with_rules(**rules: Any) -> RepairHarness:
    return RepairHarness(policy=replace(build_test_policy(agent_rules=rules), agents=AGENTS))


@pytest.mark.guard
def test_a_paused_agent_neither_takes_nor_keeps_a_repair() -> None:
    shift = build_harness_with_rules(obey_roster=True)
    shift.deliver()
    shift.request_staffing(ProfileChange("ada", capacity="0"))
    shift.fail()
    assert shift.call("ada", Claim(ISSUE)).get("reason") == "paused"
    assert "is paused" in shift.next()["message"]
    assert shift.repairs("bob") == FAILED


def test_next_explains_that_it_skips_a_repair_without_the_required_label() -> None:
    shift = build_harness_with_rules(label="agent-ready")
    shift.act_and_settle(acts.AddLabel, "anna", ISSUE, "agent-ready")
    shift.deliver()
    shift.act_and_settle(acts.RemoveLabel, "anna", ISSUE, "agent-ready")
    shift.fail()
    assert f"{ISSUE}): agents need the label" in shift.next()["message"]


def test_pull_request_delivered_from_the_terminal_is_not_given_to_agents_for_repair() -> None:
    shift = RepairHarness()
    shift.call("terminal", Release(ISSUE, shift.deliver("terminal")))
    shift.fail()
    assert [shift.repairs(caller) for caller in ("bob", "terminal")] == [[], FAILED]
