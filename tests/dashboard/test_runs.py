"""The pages of runs, and their forms. In WAZAA, anna is admin, tom may triage and rita may read."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import Permission, TextId
from bot.config.dashboard import AnonymousAccess, DashboardSettings, derive_dashboard_key, format_dashboard_addresses
from bot.dashboard.actions import FORM_HANDLERS
from bot.dashboard.issue.link_forms import LINK_FORMS
from bot.dashboard.web import Dashboard
from bot.features.agents.claims.hold_facts import AnswerSubmitted
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.inbound import DashboardCommandSubmitted
from bot.record.policy import Agent
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from bot.state.feature_tables.holds import find_open_question
from tests.dashboard.visitor import SETTINGS, URL, Visitor, build_dashboard_parts, parse_form_fields, sign_in_with_key
from tests.features.agents.claims.harness import AgentHarness
from tests.features.agents.runs.review_harness import begin_review, report_review
from tests.features.agents.runs.run_harness import CHORE, PROFILE, WAZAA, RunHarness
from tests.replica.harness import build_test_policy, parse_issue_name

long = pytest.mark.long


def test_agent_output_and_cost_are_visible_only_with_write_access() -> None:
    harness = RunHarness()
    job = harness.job()
    page, anna = f"/runs/gerivdb/WAZAA/{job.number}", Visitor(harness, "anna")
    for seconds, output in ((1, "first words"), (3, "later words")):
        harness.ask(runs.Beat(PROFILE, job.token, seconds, 0.25, output))
        data = anna.json(page)
        assert (data["output"], data["run"]["seconds"], data["run"]["dollars"]) == (output, seconds, 0.25)
    assert "later words" in anna.html(page)
    for visitor in (Visitor(harness, "tom"), Visitor(harness)):
        for text in (visitor.html(page), str(visitor.json(page)), visitor.html("/runs")):
            assert "running" in text
            assert "words" not in text
            assert "0.25" not in text
    everything = Dashboard(replace(SETTINGS, open=AnonymousAccess.EVERYTHING), build_dashboard_parts(harness), b"key")
    assert Visitor(harness, None, everything).json(page)["output"] is None
    harness.end(job, AgentAttemptEnding.TESTS_FAILED, output="last words")
    assert anna.json(page)["output"] == "last words"
    assert "the tests failed" in anna.html("/runs")
    assert "words" not in str([record.entry for record in harness.history.read()][-8:])


@pytest.mark.slow
def test_running_attempt_shows_no_time_until_its_agent_has_used_some() -> None:
    harness = RunHarness()
    job, anna = harness.job(), Visitor(harness, "anna")
    pages = "/", f"/runs/gerivdb/WAZAA/{job.number}"
    harness.ask(runs.Beat(PROFILE, job.token, 0.4, None, ""))
    for page in pages:
        assert not re.search(r"\b0 s<", anna.html(page))
    harness.ask(runs.Beat(PROFILE, job.token, 7, None, ""))
    for page in pages:
        assert "agent: 7 s<" in anna.html(page)


def test_user_with_triage_rights_can_stop_and_release_an_agent_run() -> None:
    harness = RunHarness()
    job, tom, rita = harness.job(), Visitor(harness, "tom"), Visitor(harness, "rita")
    form = parse_form_fields(tom.html("/runs"), "/actions/stop")
    assert "/actions/" not in rita.html("/runs")
    assert rita.post("/actions/stop", **form).status_code == 403
    assert tom.post("/actions/stop", **form, csrf="").status_code == 403
    assert tom.post("/actions/release", **form).status_code == 400, "it would end the agent's claim"
    assert harness.beat(job).stop is None
    sent = tom.send("POST", "/actions/stop", data={**form, "csrf": tom.csrf}, headers={"referer": f"{URL}/runs?a=1"})
    assert sent.headers["location"].startswith("/runs?a=1#")
    assert harness.beat(job).message == "a person stopped it"
    harness.end(job, AgentAttemptEnding.STOPPED)
    assert [row["state"] for row in tom.json("/runs")["waiting"]["rows"]] == ["stopped"]
    assert harness.next().job is None
    tom.post("/actions/release", **parse_form_fields(tom.html("/runs"), "/actions/release"))
    assert harness.job().attempt == 2


def test_dashboard_action_rechecks_the_user_role_on_github() -> None:
    harness = RunHarness()
    job, tom = harness.job(), Visitor(harness, "tom")
    form = parse_form_fields(tom.html("/runs"), "/actions/stop")
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.READ))
    assert tom.post("/actions/stop", **form).status_code == 403
    assert harness.beat(job).stop is None
    harness.call("terminal", tools.Claim(CHORE))
    harness.call("terminal", tools.Ask(CHORE, "Which?"))
    item, asked = harness.get_item_id(CHORE), find_open_question(harness.get_item_id(CHORE), harness.state)
    anna = Visitor(harness, "anna")
    assert asked and tom.user and anna.user  # noqa: PT018
    for late in (
        AnswerSubmitted(item, tom.user, asked.text, asked.text),
        AnswerSubmitted(item, anna.user, TextId("another"), asked.text),
        DashboardCommandSubmitted(item, tom.user, ("release",)),
    ):
        assert harness.run(harness.log_calls.submit_and_await_decision(late))[1][0].failed
    assert find_open_question(item, harness.state)


@pytest.mark.slow
def test_dashboard_answer_is_posted_on_the_issue_and_passed_to_the_agent() -> None:
    harness = RunHarness()
    harness.limit(attempts=1)
    harness.end(job := harness.job(), AgentAttemptEnding.NO_CHANGE)
    tom, page = Visitor(harness, "tom"), f"/runs/gerivdb/WAZAA/{job.number}"
    form = parse_form_fields(tom.html(page), "/actions/answer")
    for wrong in ({"text": " "}, {"text": "x" * 4_001}, {"text": "No", "version": "old"}):
        assert tom.post("/actions/answer", **form | wrong).status_code == 400
    assert Visitor(harness, "rita").post("/actions/answer", **form, text="No").status_code == 403
    assert tom.post("/actions/answer", **form, text="Use SQLite\r\n/ecos stop").status_code == 303
    assert tom.post("/actions/answer", **form, text="Twice").status_code == 400
    assert [row["state"] for row in tom.json("/runs")["continuing"]["rows"]] == ["continuing"]
    assert "Ended" not in tom.html("/runs")
    harness.settle()
    assert any(
        "`tom` answered on the dashboard:\n\n> Use SQLite" in comment
        for comment in harness.list_reply_texts(harness.issue)
    )
    answer = harness.call("terminal", tools.Context(harness.issue))["questions"][1]
    assert (answer["by"], answer["text"]) == ("tom", "Use SQLite\n/ecos stop")
    assert harness.job().attempt == 2
    harness.act_and_settle(acts.TransferIssue, "anna", harness.issue, parse_issue_name("FLUENCE#1").repo)
    assert answer in harness.call("terminal", tools.Context("FLUENCE#21"))["questions"]


def test_writers_can_pause_an_agent_profile_but_only_operators_can_resume() -> None:
    harness = RunHarness(policy=replace(build_test_policy(), agents=(Agent(PROFILE, (WAZAA,)),)))
    harness.act(acts.SetRole("anna", WAZAA, "rita", Permission.WRITE))
    job, (anna, tom, rita) = (harness.job(), (Visitor(harness, login) for login in ("anna", "tom", "rita")))
    assert tom.json("/runs")["profiles"] == []
    assert tom.post("/actions/pause", profile=PROFILE).status_code == 403
    assert anna.post("/actions/pause", profile="nobody").status_code == 404
    rita.post("/actions/pause", **parse_form_fields(rita.html("/runs"), "/actions/pause"))
    assert harness.beat(job).message == "the profile is paused"
    assert rita.post("/actions/resume", profile=PROFILE).status_code == 403
    anna.post("/actions/resume", **parse_form_fields(anna.html("/runs"), "/actions/resume"))
    assert harness.beat(job).stop is None


def test_pausing_a_profile_needs_write_rights_in_each_of_its_repositories() -> None:
    repos = (WAZAA, parse_issue_name("FLUENCE#1").repo)
    harness = RunHarness(policy=replace(build_test_policy(), agents=(Agent(PROFILE, repos),)))
    job, rita = harness.job(), Visitor(harness, "rita")
    for writable, other in (repos, repos[::-1]):
        harness.act(acts.SetRole("anna", writable, "rita", Permission.WRITE))
        harness.act(acts.SetRole("anna", other, "rita", Permission.TRIAGE))
        assert rita.post("/actions/pause", profile=PROFILE).status_code == 403
    assert harness.beat(job).stop is None


def test_every_form_about_an_issue_or_a_profile_refuses_a_reader_and_logs_nothing() -> None:
    harness = RunHarness()
    rita, applied = Visitor(harness, "rita"), harness.state.applied_index
    form = {"item": "gerivdb/WAZAA/31", "profile": PROFILE, "text": "Do it in WAZAA"}
    form |= {"review": form["item"], "remark:{}": "Do it again"}
    link = {"text": "FLUENCE#20", "relation": "uses", "link": f"{form['item']} uses gerivdb/FLUENCE/20"}
    # A similar item must be one that the page offers: test_related.py has its reader.
    for path in sorted(LINK_FORMS.keys() - {"/actions/similar"}):
        assert rita.post(path, **form | link).status_code == 403, path
    for path in sorted(FORM_HANDLERS.keys() - {"/actions/split-file", *LINK_FORMS}):
        assert rita.post(path, **form).status_code in (403, 404), path
    for name in ("remarks", "save-remarks", "viewed", "read", "drop"):
        assert rita.post(f"/actions/{name}", **form).status_code == 403, name
    assert harness.state.applied_index == applied


@pytest.mark.slow
@pytest.mark.parametrize("how", [AnonymousAccess.NO, pytest.param(AnonymousAccess.EVERYTHING, marks=long)])
def test_dashboard_key_signs_in_as_operator_and_is_removed_from_the_url(how: AnonymousAccess) -> None:
    harness = RunHarness()
    job, settings = harness.job(), replace(SETTINGS, client_id="", open=how, key="right")
    visitor = Visitor(harness, None, Dashboard(settings, build_dashboard_parts(harness), b"key"))
    target = f"gerivdb/WAZAA/{job.number}"
    assert visitor.get("/runs").status_code == (401 if how is AnonymousAccess.NO else 200)
    for refused in (
        visitor.get("/?key=wröng"),
        visitor.get("/?key="),
        visitor.post("/actions/stop?key=right", item=target),
    ):
        assert (refused.status_code, "address with the key" in refused.text) == (401, True)
    assert visitor.get("/runs?key=right&ended=1").headers["location"] == "/runs?ended=1"
    assert visitor.post("/actions/stop", item=target).status_code == 403, "it lacks the form's token"
    assert sign_in_with_key(harness).post("/actions/stop", item=target).status_code == 303
    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED


def test_dashboard_key_is_issued_only_without_oauth_and_on_localhost_or_https() -> None:
    alone = DashboardSettings(8040)
    assert "" != derive_dashboard_key(alone, "token") != derive_dashboard_key(alone, "another")
    assert derive_dashboard_key(replace(alone, url="https://a.test"), "token")
    assert not derive_dashboard_key(replace(alone, url="http://a.test"), "token")
    assert not derive_dashboard_key(replace(alone, client_id="id"), "token")
    assert format_dashboard_addresses(alone, "http://h", "k") == "http://h/?key=k"
    assert format_dashboard_addresses(replace(alone, open=AnonymousAccess.PUBLIC), "http://h", "k").startswith(
        "http://h\n"
    )


@long
def test_agent_proposal_to_drop_an_issue_can_be_released_but_not_answered() -> None:
    harness = AgentHarness()
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.call("ada", tools.Done(CHORE, token, note="Nobody needs it", not_planned=True))
    asked, operator = (find_open_question(harness.get_item_id(CHORE), harness.state), sign_in_with_key(harness))
    assert asked is not None
    form = {"item": "gerivdb/WAZAA/31", "version": asked.text, "text": "Yes"}
    assert parse_form_fields(operator.html("/"), "/actions/release")["version"] == asked.text
    assert operator.post("/actions/answer", **form).status_code == 400
    assert operator.post("/actions/release", **form).status_code == 303
    assert find_open_question(harness.get_item_id(CHORE), harness.state) is None


@pytest.mark.slow
def test_stale_release_form_cannot_end_a_newer_claim_or_question() -> None:
    harness = RunHarness()
    job, anna, item = harness.job(), Visitor(harness, "anna"), harness.get_item_id(harness.issue)
    anna.post("/actions/stop", **parse_form_fields(anna.html("/runs"), "/actions/stop"))
    harness.end(job, AgentAttemptEnding.STOPPED)
    old = parse_form_fields(anna.html("/runs"), "/actions/release")
    assert anna.user is not None
    overtaken = DashboardCommandSubmitted(item, anna.user, ("release",), TextId(""))

    def refused() -> bool:
        answers = harness.run(harness.log_calls.submit_and_await_decision(overtaken))[1]
        return anna.post("/actions/release", **old).status_code == 400 and answers[0].failed

    assert not harness.call("ada", tools.Claim(harness.issue))["ok"], "it is on hold"
    harness.comment_and_settle("tom", harness.issue, "/ecos release")
    token = harness.call("ada", tools.Claim(harness.issue))["token"]
    assert refused(), "it would take the issue from ada"
    assert "/actions/release" not in anna.html("/runs")
    assert harness.call("ada", tools.Ask(harness.issue, "Which?", token))["ok"]
    assert refused(), "it would end a question that anna has not seen"
    anna.post("/actions/stop", **old)
    anna.post("/actions/release", **parse_form_fields(anna.html("/runs"), "/actions/release"))
    assert harness.job().attempt == 2


@pytest.mark.slow
def test_agent_is_notified_of_a_human_answer_and_its_account_cannot_answer() -> None:
    harness = RunHarness(policy=replace(build_test_policy(), agents=(Agent("ada", (WAZAA,), bot="tom"),)))
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.call("ada", tools.Ask(CHORE, "May I?", token))
    form = parse_form_fields(Visitor(harness, "anna").html("/"), "/actions/answer")
    assert Visitor(harness, "tom").post("/actions/answer", **form, text="Yes").status_code == 403
    Visitor(harness, "anna").post("/actions/answer", **form, text="No")
    assert "A question about it was answered" in harness.call("ada", tools.Claim(CHORE))["message"]


def test_dashboard_open_to_everyone_grants_no_extra_rights_for_actions() -> None:
    harness = RunHarness()
    harness.job()
    opened = Dashboard(replace(SETTINGS, open=AnonymousAccess.EVERYTHING), build_dashboard_parts(harness), b"key")
    rita, anna = Visitor(harness, "rita", opened), Visitor(harness, "anna", opened)
    assert rita.post("/actions/pause", profile=PROFILE).status_code == 403
    assert "/actions/" not in rita.html("/runs")
    anna.post("/actions/pause", profile=PROFILE)
    assert rita.post("/actions/resume", profile=PROFILE).status_code == 403
    assert "/actions/" not in rita.html("/runs")
    assert anna.post("/actions/resume", profile=PROFILE).status_code == 303


@long
def test_writer_sees_profiles_of_own_repositories_when_the_newest_run_is_elsewhere() -> None:
    other = parse_issue_name("FLUENCE#1").repo
    team = Agent(PROFILE, (WAZAA,)), Agent("ada", (other,))
    harness = RunHarness(policy=replace(build_test_policy(), agents=team))
    harness.act(acts.SetRole("anna", other, "rita", Permission.WRITE))
    harness.job()
    harness.ask(Set("ada", runs.ProfileLimits(slots=2)))
    assert [profile["name"] for profile in Visitor(harness, "rita").json("/runs")["profiles"]] == ["ada"]


def test_reviews_are_shown_apart_and_their_cost_only_with_write_access() -> None:
    harness = RunHarness()
    job = harness.job()
    begin_review(harness, job)
    report_review(harness, job, 120, 0.37)

    for page in ("/runs", f"/runs/gerivdb/WAZAA/{job.number}"):
        assert "reviews included: 2 min, $0.37" in Visitor(harness, "anna").html(page)
        assert "0.37" not in str(Visitor(harness, "tom").json(page))
