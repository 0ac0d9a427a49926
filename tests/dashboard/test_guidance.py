"""Pages say why work stands still, what an action did, and how to go on."""

import re

import pytest

from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.runner_api import agent_tools as tools
from bot.runner_api import runs
from tests.dashboard.visitor import URL, Visitor, parse_form_fields
from tests.features.agents.claims.harness import MINUTE, AgentHarness
from tests.features.agents.runs.run_harness import CHORE, PROFILE, WAZAA, RunHarness

pytestmark = pytest.mark.slow

long = pytest.mark.long
PLAN = "/masters/gerivdb/WAZAA/29"


def strip_html_tags(page: str) -> str:
    return " ".join(re.sub("<[^>]*>", "", page).split())


def test_stopped_issue_shows_as_on_hold_and_needs_attention_until_released() -> None:
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    job, tom = harness.job(), Visitor(harness, "tom")
    harness.comment_and_settle("tom", harness.issue, "/ecos stop")
    harness.end(job, AgentAttemptEnding.STOPPED)

    assert harness.issue not in tom.html("/search?status=ready")
    plan = tom.html(f"/masters/gerivdb/{harness.plan.replace('#', '/')}?status=on+hold")
    assert "a person stopped its run" in plan
    home = tom.html("/")
    assert "Needs you 2 stopped" in strip_html_tags(home)
    tom.post("/actions/release", **parse_form_fields(home, "/actions/release"))
    assert "Needs you 1 " in strip_html_tags(tom.html("/"))
    assert f"ready {harness.issue} A part last attempt: stopped" in strip_html_tags(tom.html("/runs"))


@long
def test_home_page_offers_to_resume_a_paused_agent_profile() -> None:
    harness = RunHarness()
    harness.end(harness.job(), AgentAttemptEnding.CRASHED)
    anna = Visitor(harness, "anna")
    anna.post("/actions/pause", profile=PROFILE)
    home = anna.html("/")
    assert "starts agents" not in home
    anna.post("/actions/resume", **parse_form_fields(home, "/actions/resume"))
    assert "starts agents" in anna.html("/")
    assert "While <code>ecos up</code> or" in anna.html("/")


@long
def test_run_page_distinguishes_zero_cost_from_unreported_cost() -> None:
    harness = RunHarness()
    harness.end(job := harness.job(), AgentAttemptEnding.CRASHED, dollars=None)
    anna, page = Visitor(harness, "anna"), f"/runs/gerivdb/WAZAA/{job.number}"
    assert "cost not reported" in anna.html(page)
    assert "cost not reported" not in Visitor(harness, "tom").html(page)
    harness.ask(runs.Beat(PROFILE, harness.job().token, 1, 0.0))
    assert anna.html(page).count("$0.00") == 2


@long
def test_home_page_flags_an_agent_silent_for_two_hours() -> None:
    harness = AgentHarness()
    harness.call("ada", tools.Claim(CHORE, lasting="1d"))
    assert "last seen" in Visitor(harness).html("/")
    harness.wait(125 * MINUTE)
    assert "silent for 2 hours" in Visitor(harness).html("/")


def test_saved_answer_is_confirmed_once_and_error_pages_link_back() -> None:
    harness = AgentHarness()
    harness.call("ada", tools.Ask(CHORE, "Which?", harness.call("ada", tools.Claim(CHORE))["token"]))
    anna = Visitor(harness, "anna")
    home = anna.html("/")
    assert "“ada” asks: Which?" in strip_html_tags(home)
    form = parse_form_fields(home, "/actions/answer") | {"csrf": anna.csrf, "text": " "}
    refused = anna.send("POST", "/actions/answer", data=form, headers={"referer": f"{URL}/runs"})
    assert 'href="/runs">Go back' in refused.text
    assert f'href="{PLAN}">Go back' in anna.get(f"{PLAN}?at=yesterday").text
    assert "Go back" not in anna.get("/nowhere?a=1").text
    anna.post("/actions/answer", **form | {"text": "This"})
    assert ["Your answer is saved" in anna.html("/") for _ in range(2)] == [True, False]


@long
def test_plan_history_page_explains_its_available_time_range() -> None:
    harness = AgentHarness()
    visitor = Visitor(harness)
    assert "Its history begins on" in visitor.html(f"{PLAN}?at=2001-01-01")
    assert "is in the future" in visitor.html(f"{PLAN}?at=2999-01-01")
    assert "is in the future" not in (page := visitor.html(PLAN))
    assert "1 day ago" not in page
    assert re.search(r'name="at" type="datetime-local" value="\d', page)
    harness.wait(2 * 24 * 60 * MINUTE)
    assert visitor.json(f"{PLAN}?at={visitor.json(PLAN)['history_from'][:16]}")["known"]
    (link,) = re.findall(r'href="([^"]*)">\d+ days? ago', visitor.html(PLAN))
    assert "This is what ecos knew" in visitor.html(link.replace("&amp;", "&"))


@long
def test_needs_you_list_on_a_plan_page_is_the_home_page_list_limited_to_the_plan() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    harness.edit_body("anna", "WAZAA#30", "Closes #31")
    harness.act(acts.OpenPull("anna", WAZAA, "In no plan", ""))
    harness.settle()
    visitor = Visitor(harness)
    home_page = strip_html_tags(visitor.html("/"))
    plan_page = strip_html_tags(visitor.html(PLAN))

    assert "Needs you 2 " in home_page
    assert "Plan WAZAA#29" not in home_page
    assert visitor.html("/").count('href="/review/gerivdb/WAZAA/29"') == 1
    assert "Pull request WAZAA#30" in home_page
    assert "Pull request WAZAA#32" in home_page
    assert "Needs you 1 " in plan_page
    assert "Pull request WAZAA#30" in plan_page
    assert "WAZAA#32" not in plan_page


@long
def test_stop_and_release_commands_affect_the_runner_and_the_rollup() -> None:
    harness = RunHarness()
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    harness.comment_and_settle("tom", harness.issue, "/ecos stop")
    assert harness.next().job is None
    assert "a person stopped its run" in "".join(harness.list_roll_up_texts(harness.plan))
    harness.comment_and_settle("tom", harness.issue, "/ecos release")
    assert "a person stopped its run" not in "".join(harness.list_roll_up_texts(harness.plan))
    assert harness.next().job is not None
