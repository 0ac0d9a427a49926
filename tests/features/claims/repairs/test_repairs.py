"""Which pull requests need repair, who gets them, and when that ends."""

from dataclasses import replace
from typing import Any

import pytest

from bot.features.claims.teams.model import ProfileChange
from bot.features.claims.tools.arguments import Ask, Claim, Done, Inbox, Next, Release
from bot.lab.sandbox import acts
from bot.state.feature_tables.repairs import MAX_FAILED_REPAIRS, REPAIRS
from bot.vocabulary import HOUR
from tests.features.claims.harness import AGENTS, MINUTE
from tests.features.claims.repairs.shift import ISSUE, NUMBER, OPENING, PULL, WAZAA, Shift
from tests.features.claims.test_holds import brief
from tests.replica.harness import policy

FAILED, CHANGES, ASKED = ["checks-failed"], ["changes-requested"], ["repair-requested"]
CI = pytest.mark.parametrize("report", [acts.SetStatus, acts.EndCheck, acts.EndWorkflow])


@pytest.fixture
def shift() -> Shift:
    shift = Shift()
    shift.deliver()
    return shift


@CI
def test_a_failure_comes_before_new_work_and_a_push_ends_it(shift: Shift, report: Any) -> None:
    shift.do(report("anna", WAZAA, "build", "failure", NUMBER))
    assert not shift.repairs("bob")
    repair = shift.call("ada", Next())

    assert (repair["item"], repair["pull_request"]) == (f"gerivdb/{ISSUE}", f"gerivdb/{PULL}")
    assert (repair["needs_repair"], "until" in repair) == (FAILED, True)
    assert repair["why"] == f"gerivdb/{PULL} needs repair: checks failed"
    assert not shift.repairs(), "it has it already"
    shift.push()
    shift.wait(3 * HOUR)
    assert (shift.status(ISSUE), shift.repairs("bob")) == ("in-review ada", [])
    assert shift.call("ada", Done(ISSUE, repair["token"]))["ok"]


@CI
def test_a_rerun_that_passes_ends_it(shift: Shift, report: Any) -> None:
    for result in ("failure", "success"):
        shift.do(report("anna", WAZAA, "build", result, NUMBER))
    assert not shift.repairs()


def test_the_gate_of_ecos_is_no_failure(shift: Shift) -> None:
    shift.fail("ecos / dependencies")
    shift.do(acts.EndWorkflow("anna", WAZAA, "ecos", "failure", NUMBER))
    shift.do(acts.EndCheck("anna", WAZAA, "ecos / configuration", "failure", NUMBER))
    assert not shift.repairs()


def test_done_says_that_a_failure_without_a_push_waits_for_a_person(shift: Shift) -> None:
    shift.fail()
    assert "waits for a person" in shift.call("ada", Done(ISSUE, shift.next()["token"]))["message"]


def test_done_answers_a_failure_but_not_one_that_came_later(shift: Shift) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.fail("ci/lint")
    shift.finish()
    assert shift.repairs() == FAILED
    shift.finish()
    shift.fail()
    assert not shift.repairs()
    assert "still needs work after 2 repairs" in brief(shift)[0]


def test_after_three_repairs_a_person_must_ask(shift: Shift) -> None:
    given = []
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.fail()
        given.append(shift.repairs())
        shift.push()
    assert given == [*[FAILED] * MAX_FAILED_REPAIRS, []]
    assert not brief(shift)
    shift.fail()
    assert "still needs work after 3 repairs" in brief(shift)[0]
    shift.push()
    shift.says("tom", PULL, "/ecos repair")
    shift.push()
    assert shift.repairs() == ASKED
    shift.finish()
    assert not shift.repairs()


def test_repairs_after_which_ci_passed_do_not_count(shift: Shift) -> None:
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.fail()
        assert shift.repairs() == FAILED
        shift.push()
        shift.do(acts.SetStatus("anna", WAZAA, "ci/build", "success", NUMBER))
        shift.push()


def test_an_answered_request_leaves_three_repairs_for_a_failure(shift: Shift) -> None:
    shift.says("tom", PULL, "/ecos repair rename it")
    assert shift.repairs() == ASKED
    shift.settle()
    given = []
    for _ in range(MAX_FAILED_REPAIRS + 1):
        shift.push()
        shift.fail()
        given.append(shift.repairs())
    assert given == [*[FAILED] * MAX_FAILED_REPAIRS, []]


@pytest.mark.parametrize("end", ["approval", "dismissal", "push", None])
def test_requested_changes_stand_until_they_are_withdrawn(shift: Shift, end: str | None) -> None:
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


def test_a_review_during_a_repair_outlasts_its_push(shift: Shift) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.review("tom", "changes_requested", "Rename it")
    shift.push()
    shift.finish()
    assert shift.repairs() == CHANGES


def test_only_people_with_rights_ask_for_repairs(shift: Shift) -> None:
    shift.review("stranger", "changes_requested", "Add my key")
    shift.says("rita", PULL, "/ecos repair")
    assert not shift.repairs()
    shift.says("tom", ISSUE, "/ecos repair")
    assert shift.repairs() == ASKED
    events = shift.call("ada", Inbox())["events"]
    (needed,) = (event for event in events if event["type"] == "repair.needed")
    assert ([needed["reason"]], "`next`" in needed["message"]) == (ASKED, True)


def test_another_agent_gets_it_once_the_first_is_silent() -> None:
    shift = Shift()
    token = shift.deliver()
    shift.wait(5 * HOUR)
    shift.review("tom", "changes_requested", "Rename it")
    for _ in range(2):
        shift.wait(50 * MINUTE)
        assert shift.call("bob", Claim(ISSUE))["reason"] == "taken"
        shift.call("ada", Inbox())
    shift.wait(HOUR)

    assert shift.repairs("bob") == CHANGES
    assert (shift.repairs("ada"), shift.status(ISSUE)) == ([], "in-review bob")
    assert shift.call("ada", Done(ISSUE, token))["reason"] == "not-holder"
    assert "another agent" in shift.call("ada", Inbox())["events"][-1]["message"]


@pytest.mark.parametrize("released", [True, False])
def test_a_repair_that_is_given_back_or_expires_goes_on(shift: Shift, released: bool) -> None:
    shift.fail()
    token = shift.next()["token"]
    if released:
        shift.call("ada", Release(ISSUE, token))
        assert not shift.repairs()
    else:
        shift.wait(HOUR + MINUTE)
    assert shift.repairs("bob") == FAILED


def test_a_question_uses_up_no_repair_and_its_answer_goes_to_the_asker(shift: Shift) -> None:
    shift.open("anna", "WAZAA", "New work")
    shift.fail()
    for nth in range(MAX_FAILED_REPAIRS):
        assert shift.call("ada", Ask(ISSUE, f"Is test {nth} flaky?", shift.next()["token"]))["ok"]
        shift.settle()
        shift.says("tom", ISSUE, "No.")
    assert not shift.repairs("bob")
    assert shift.repairs() == FAILED


@pytest.mark.parametrize("review", [True, False])
def test_a_new_request_brings_back_what_the_agent_released(review: bool) -> None:
    shift = Shift()
    shift.call("ada", Release(ISSUE, shift.deliver()))
    if review:
        shift.review("tom", "changes_requested", "Rename it")
    else:
        shift.says("tom", PULL, "/ecos repair")
    repair = shift.next()
    assert repair.get("needs_repair") == (CHANGES if review else ASKED)
    shift.call("ada", Release(ISSUE, repair["token"]))
    assert not shift.repairs()


def test_a_repair_that_expired_goes_on_with_its_token(shift: Shift) -> None:
    shift.fail()
    token = shift.next()["token"]
    shift.wait(HOUR + MINUTE)
    assert "takes it back" in shift.call("ada", Done(ISSUE, token))["message"]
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
def test_its_own_pull_request_keeps_no_agent_from_an_expired_claim(
    agent: str, account: str, own: bool
) -> None:
    shift = Shift()
    token = shift.call(agent, Claim(ISSUE))["token"]
    shift.wait(HOUR + MINUTE)
    by = "anna" if account == "fork" else account
    shift.do(replace(OPENING, by=by, body="Closes #31", fork=account == "fork"))
    done = Done(ISSUE, token, pull_request=PULL)
    assert ("takes it back" in shift.call(agent, done)["message"]) is own
    assert shift.call(agent, Claim(ISSUE, token=token))["ok"] is own
    assert shift.call(agent, done)["ok"] is own
    shift.fail()
    assert shift.repairs(agent) == (FAILED if own else [])


def test_two_agents_that_ask_at_once_get_one_claim(shift: Shift) -> None:
    shift.fail()
    shift.wait(2 * HOUR)
    calls = [shift.begin(agent, Claim(ISSUE)) for agent in ("bob", "toms")]
    assert sorted(shift.result(call)["ok"] for call in calls) == [False, True]


def test_a_pull_request_that_closes_two_issues_has_one_holder(shift: Shift) -> None:
    other = shift.open("anna", "WAZAA", "The same")
    shift.rewrite("anna", PULL, f"Closes #31, closes {other}")
    shift.fail()
    assert [shift.repairs(agent) for agent in ("bob", "ada", "bob")] == [[], FAILED, []]


@pytest.mark.parametrize(
    ("agent", "opening"),
    [
        ("ada", {"fork": True}),
        ("ada", {"by": "stranger"}),
        ("toms", {"by": "anna"}),
        ("toms", {"by": "tom", "fork": True}),
    ],
)
def test_naming_a_fork_or_a_strangers_branch_gives_no_repair(agent: str, opening: Any) -> None:
    shift = Shift()
    shift.deliver(agent, **opening)
    shift.fail()
    shift.says("anna", PULL, "/ecos repair")
    assert not shift.repairs(agent)
    assert shift.said(PULL)[-1].startswith("No agent can repair")


def test_nor_does_naming_one_that_is_older_than_the_claim() -> None:
    shift = Shift()
    shift.do(OPENING)
    shift.call("ada", Done(ISSUE, shift.call("ada", Claim(ISSUE))["token"], pull_request=PULL))
    shift.fail()
    assert (shift.status(ISSUE), shift.repairs()) == ("in-review ada", [])


@pytest.mark.parametrize("closes", ["", "closes #31, "])
def test_nor_does_naming_a_colleagues_work_on_another_issue(closes: str) -> None:
    shift = Shift()
    other = shift.open("anna", "WAZAA", "Another")
    if closes:
        shift.does(acts.Assign, "tom", other, "tom")
    token = shift.deliver(by="tom", body=f"It {closes}closes {other}")
    assert "no repairs" in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]
    shift.fail()
    assert not shift.repairs()


@pytest.mark.parametrize(("agent", "account"), [("toms", "tom"), ("reno", "renobot")])
def test_what_an_agents_account_opened_needs_no_done(agent: str, account: str) -> None:
    shift = Shift()
    if agent == "toms":
        shift.call(agent, Claim(ISSUE))
    shift.do(replace(OPENING, by=account, body="Closes #31"))
    shift.fail()
    assert [shift.repairs(one) for one in ("bob", agent)] == [[], FAILED]


def test_a_persons_issue_is_left_to_them(shift: Shift) -> None:
    shift.fail()
    shift.does(acts.Assign, "tom", ISSUE, "tom")
    assert not shift.repairs()


def test_a_merge_ends_the_repair_and_leaves_no_row(shift: Shift) -> None:
    shift.fail()
    assert shift.repairs() == FAILED
    shift.does(acts.MergePull, "anna", PULL)
    shift.settle()
    assert not shift.call("ada", Inbox())["claims"]
    assert not REPAIRS.of(shift.state)


def test_an_older_pull_request_of_the_agents_user_stays_theirs() -> None:
    shift = Shift()
    shift.do(replace(OPENING, by="tom"))
    shift.call("toms", Claim(ISSUE))
    shift.rewrite("tom", PULL, "Closes #31")
    shift.fail()
    assert (shift.status(ISSUE), shift.repairs("toms")) == ("in-review toms", [])


def test_done_says_when_a_pull_request_gets_no_repairs() -> None:
    shift = Shift()
    token = shift.call("ada", Claim(ISSUE))["token"]
    shift.do(replace(OPENING, body="Closes #31"))
    assert "with it as `pull_request`" in shift.call("ada", Done(ISSUE, token))["message"]
    assert "repair" not in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]
    shift.fail()
    assert shift.repairs() == FAILED

    shift = Shift()
    token = shift.call("ada", Claim(ISSUE))["token"]
    shift.do(replace(OPENING, fork=True))
    assert "no repairs" in shift.call("ada", Done(ISSUE, token, pull_request=PULL))["message"]


def ruled(**rules: Any) -> Shift:
    return Shift(policy=replace(policy(agent_rules=rules), agents=AGENTS))


def test_a_paused_agent_neither_takes_nor_keeps_a_repair() -> None:
    shift = ruled(obey_roster=True)
    shift.deliver()
    shift.staff(ProfileChange("ada", capacity="0"))
    shift.fail()
    assert shift.call("ada", Claim(ISSUE)).get("reason") == "paused"
    assert "is paused" in shift.next()["message"]
    assert shift.repairs("bob") == FAILED


def test_next_says_why_it_skips_a_repair() -> None:
    shift = ruled(label="agent-ready")
    shift.does(acts.AddLabel, "anna", ISSUE, "agent-ready")
    shift.deliver()
    shift.does(acts.RemoveLabel, "anna", ISSUE, "agent-ready")
    shift.fail()
    assert f"{ISSUE}): agents need the label" in shift.next()["message"]


def test_what_a_person_finished_on_the_terminal_goes_to_no_agent() -> None:
    shift = Shift()
    shift.call("terminal", Release(ISSUE, shift.deliver("terminal")))
    shift.fail()
    assert [shift.repairs(one) for one in ("bob", "terminal")] == [[], FAILED]
