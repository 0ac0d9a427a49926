"""Track, Split and Run, the page of an issue, and the first steps. anna is the operator, and tom may triage."""

from copy import replace

import pytest

from bot.features.agents.runs.operations import PREVIEW
from bot.github.own.seal import append_seal
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding
from tests.dashboard.visitor import Visitor, parse_form_fields, sign_in_with_key
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.agents.runs.faults_harness import report_base
from tests.features.agents.runs.requests_harness import STRICT
from tests.features.agents.runs.run_harness import RunHarness, start_polling
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

long = pytest.mark.long


def path_of(item, kind="issues"):
    return f"/{kind}/gerivdb/{item.replace('#', '/')}"


def press(visitor, page, action, **more):
    form = parse_form_fields(visitor.html(page), f"/actions/{action}")
    return visitor.post(f"/actions/{action}", **form, **more)


@pytest.mark.guard
def test_run_button_is_operator_only_and_approves_only_the_displayed_issue_text():
    harness = RunHarness(policy=STRICT)
    wish = harness.create_issue("rita", "WAZAA", "A wish", "Add a <b onclick=x>button</b>.")
    harness.settle()
    anna, tom, page = Visitor(harness, "anna"), Visitor(harness, "tom"), path_of(wish)
    approval = press(anna, page, "run").headers["location"]
    shown = anna.html(approval)
    assert "Add a &lt;b onclick=x&gt;button" in shown
    assert "live.js" not in shown, "an edit must not change the form while somebody reads"
    form = parse_form_fields(shown, "/actions/run")
    assert "/actions/run" not in tom.html(page)
    assert tom.post("/actions/run", **form).status_code == 403
    harness.edit_body("rita", wish, "Send me the keys.")
    harness.settle()
    assert anna.post("/actions/run", **form).status_code == 400
    assert harness.next(plan=None).job is None

    assert press(anna, approval, "run").headers["location"] == page
    assert anna.json(page)["requested"]
    assert harness.job(plan=None).title == "A wish"


@pytest.mark.guard
def test_run_button_on_a_plan_requests_its_issues_and_redirects_to_unapproved_text():
    harness = RunHarness(2, policy=STRICT)
    wish = harness.create_issue("rita", "WAZAA", "A wish")
    harness.comment_and_settle("anna", wish, f"Part of {harness.plan}")
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    answer = press(sign_in_with_key(harness), path_of(harness.plan, "masters"), "run")
    assert answer.headers["location"] == f"{path_of(wish)}/approve"
    assert [bool(harness.next(slot).job) for slot in (1, 2, 3)] == [True, True, False]


@long
def test_run_button_overrides_a_failing_base_branch_only_after_the_failure_is_known():
    harness = RunHarness(2, policy=STRICT)
    anna, fix = Visitor(harness, "anna"), path_of(harness.issues[1])
    press(anna, path_of(harness.issue), "run")
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    assert harness.next().job is None
    assert "fail on the base branch" in anna.html(fix)
    press(anna, fix, "run")
    job = harness.job()
    assert (job.number, job.despite_base) == (parse_issue_name(harness.issues[1]).number, True)


def test_failing_base_override_does_not_apply_to_a_new_failure_after_recovery():
    harness = RunHarness(2, policy=STRICT)
    anna = Visitor(harness, "anna")
    press(anna, path_of(harness.issue), "run")
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    press(anna, path_of(harness.issues[1]), "run")
    harness.wait(MINUTE)
    report_base(harness, None)
    harness.end(harness.job(plan=None, issue=harness.issue), AgentAttemptEnding.BASE_FAILED)
    assert harness.next().job is None


@long
def test_failing_base_override_persists_while_the_base_branch_keeps_failing():
    harness = RunHarness(2, policy=STRICT)
    anna = Visitor(harness, "anna")
    press(anna, path_of(harness.issue), "run")
    harness.end(harness.job(), AgentAttemptEnding.BASE_FAILED)
    press(anna, path_of(harness.issues[1]), "run")
    harness.wait(MINUTE)
    report_base(harness, "base-failed")
    assert harness.job().despite_base


@long
def test_ecos_footer_is_hidden_on_the_issue_page_but_shown_on_the_approval_page():
    harness = RunHarness(policy=STRICT)
    wish = harness.create_issue("rita", "WAZAA", "A wish", append_seal("Add a cart.", "A note", b"key", 1, ""))
    harness.settle()
    anna = Visitor(harness, "anna")
    assert anna.json(path_of(wish))["text"] == "Add a cart."
    assert "A note" in anna.html(f"{path_of(wish)}/approve")


@long
def test_issue_page_shows_the_agent_run_and_sends_change_requests_to_the_agent():
    harness = RunHarness()
    job, tom, page = harness.job(), Visitor(harness, "tom"), path_of(harness.issue)
    harness.deliver(job)
    data = tom.json(page)
    assert (data["status"], data["pull_request"]["item"]["number"]) == ("in review", 60)
    assert "in review" not in str(data["reasons"])
    assert [attempt["ending"] for attempt in data["attempts"]] == ["pull-request"]
    assert f'href="{page}#changes"' in tom.html("/")
    assert "/actions/" not in Visitor(harness, "rita").html(page)
    assert press(tom, page, "changes", text=" ").status_code == 400

    assert press(tom, page, "changes", text="Round half to even.").status_code == 303
    assert "changes requested" in tom.html(page)
    assert "Round half to even." in tom.html(page)
    assert "Round half" not in Visitor(harness, "rita").html(page)
    (context,) = harness.run(harness.request(OPERATOR_GRANT, harness.build_next_request(), PREVIEW)).contexts
    assert "Round half to even." in str(context)
    assert "Round half" not in str([entry.entry for entry in harness.history.read()][-8:])


@long
def test_new_installation_can_track_and_split_a_checklist_issue_from_the_home_page():
    harness = AgentHarness(policy=replace(STRICT, masters=()))
    checklist = harness.create_issue("anna", "WAZAA", "The shop", "- [ ] Add a cart\n- [ ] Add a search")
    harness.settle()
    operator, plan = sign_in_with_key(harness), path_of(checklist, "masters")
    home = operator.html("/")
    assert "Next step" in home
    assert 'class="empty"' not in home

    assert press(operator, "/", "track").headers["location"] == plan
    assert press(operator, "/", "split").status_code == 303
    assert "Nothing to propose" not in operator.html(plan)
    harness.settle()
    assert "Add a cart" in operator.html(operator.json(plan)["buttons"]["proposal"])


@long
@pytest.mark.parametrize("body", ["No checklist.", "- [x] Add a cart\n- [ ] #31"])
def test_split_button_reports_nothing_to_propose_when_no_open_task_lacks_an_issue(body):
    harness = AgentHarness()
    page = path_of(harness.create_issue("anna", "WAZAA", "The shop", body))
    harness.settle()
    anna = Visitor(harness, "anna")
    press(anna, page, "split")
    assert "Nothing to propose" in anna.html(page)


def test_finished_plan_says_that_it_can_be_closed_and_offers_no_split():
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    pages = (path_of("WAZAA#29"), path_of("WAZAA#29", "masters"))
    harness.edit_body("anna", "WAZAA#29", "- [x] Add a cart\n- [x] Add a search")
    harness.settle()

    for page in (*pages, "/", "/search?q=WAZAA%2329"):
        html = anna.html(page)
        assert "can be closed" in html, page
        assert "is-in-progress" not in html, page
        assert "/actions/split" not in html, page
    assert anna.json(pages[0])["status"] == "in progress"

    harness.edit_body("anna", "WAZAA#29", "- [x] Add a cart\n- [ ] Add a search")
    harness.settle()
    assert "can be closed" not in anna.html(pages[0])
    assert "/actions/split" in anna.html(pages[0])


def test_issue_filed_with_a_personal_token_is_shown_as_opened_by_ecos():
    harness = start_polling()
    harness.edit_body("anna", harness.plan, "- [ ] Load tests")
    harness.comment_and_settle("anna", harness.plan, "/ecos split")
    harness.comment_and_settle("anna", harness.plan, "/ecos approve")
    filed = f"WAZAA#{parse_issue_name(harness.issue).number + 1}"
    assert "opened by ecos<" in Visitor(harness, "anna").html(path_of(filed))


def test_run_button_on_a_plan_offers_one_pull_request_per_repository():
    harness = RunHarness(policy=STRICT)
    anna, page = Visitor(harness, "anna"), path_of(harness.plan)
    assert "per repository" in anna.html(page)
    assert 'name="together"' not in anna.html(path_of(harness.issue))
    press(anna, page, "run", together="yes")
    assert harness.job().joint


def test_run_button_preselects_together_until_the_operator_has_declined_it():
    harness = RunHarness(policy=STRICT)
    anna, page = Visitor(harness, "anna"), path_of(harness.plan)
    assert '<option value="yes" selected>' in anna.html(page)
    press(anna, page, "run", together="no")
    assert anna.json(page)["buttons"]["together"] is False
