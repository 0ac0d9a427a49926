"""What the dashboard shows on a laptop: its menu, its home page and its times."""

import re
from copy import replace
from datetime import datetime

import pytest

from bot.basics.vocabulary import CommentId, Permission
from bot.cli.terminal import Terminal
from bot.cli.up.command_editor import LocalCommandEditor
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.config.dashboard_memory import DashboardMemory
from bot.dashboard.web import Dashboard
from bot.lab.sandbox import acts
from bot.record.action import WithdrawOwnComment
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Parked, PermanentWriteRefusal, Received
from bot.runner_api.preflight.report import CommandLines
from bot.state.fold.refusals import record_refusal
from tests.dashboard.night_harness import Work, play_night
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import build_test_policy, parse_issue_name
from tests.time_zone import in_paris as in_paris


def open_on_laptop(harness, folder, **changes):
    memory = DashboardMemory(folder / "dashboard.json")
    settings = DashboardSettings(0, open=AnonymousAccess.EVERYTHING, memory=memory, **changes)
    visitor = Visitor(harness, None, Dashboard(settings, build_dashboard_parts(harness), b"key"))
    visitor.client.base_url = "http://localhost"
    return visitor


def list_links(page, element):
    return re.findall('href="(.*?)"', re.search(f"<{element}.*?</{element}>", page, re.DOTALL)[0])


@pytest.mark.slow
def test_pages_for_servers_move_to_the_footer_only_on_a_laptop(tmp_path):
    harness = AgentHarness()
    laptop = open_on_laptop(harness, tmp_path)
    shared = open_on_laptop(harness, tmp_path, url="https://plans.example.org")

    assert list_links(laptop.html("/"), "nav") == ["/", "/map", "/runs", "/activity"]
    assert list_links(laptop.html("/"), "footer")[1:] == ["/agents", "/related", "/deliveries"]
    assert "single replica" in laptop.html("/replicas")
    assert "/deliveries" in list_links(shared.html("/"), "nav")


@pytest.mark.slow
def test_laptop_shows_and_reads_local_times_and_its_json_keeps_utc(tmp_path, in_paris):
    harness = AgentHarness()
    harness.comment_and_settle("anna", "WAZAA#31", "Part of #29")
    laptop = open_on_laptop(harness, tmp_path)
    at = datetime.fromisoformat(re.findall('datetime="(.*?Z)"', laptop.html("/activity"))[0])
    past = "/masters/gerivdb/WAZAA/29?at=2001-07-01T12:00"

    assert f">{at.astimezone():%Y-%m-%d %H:%M}<" in laptop.html("/activity")
    assert f">{at:%Y-%m-%d %H:%M}<" in Visitor(harness).html("/activity")
    assert laptop.json(past)["as_of"] == "2001-07-01T12:00:00Z"
    assert laptop.json(f"{past}&zone=local")["as_of"] == "2001-07-01T10:00:00Z"


def test_home_tells_only_the_operator_of_a_parked_event_and_a_refused_write(tmp_path):
    harness = AgentHarness()
    harness.propose(Received(ItemRefreshSweepDue(())), "sweep:7/7")
    harness.propose(Parked("sweep:7/7", "trouble"), "sweep:7/7")
    harness.course = replace(harness.course, kept=1)
    harness.crash_and_restart()
    harness.settle()
    write = WithdrawOwnComment(harness.get_item_id("WAZAA#29"), CommentId(1))
    record_refusal(harness.state, write, PermanentWriteRefusal(403, ""))

    page = open_on_laptop(harness, tmp_path).html("/")

    assert '"/queues">ecos could not handle 1 event.' in page
    assert '"/queues">1 write to GitHub has failed.' in page
    assert Visitor(harness, "rita").json("/")["failures"] == {"parked_events": 0, "writes": 0}


@pytest.mark.long
def test_home_after_a_night_has_only_the_needs_and_the_plans_with_their_stage(tmp_path):
    night = play_night([Work("Store"), Work("Sum")])
    night.comment_and_settle("anna", night.plan, "/ecos track")

    page = open_on_laptop(night, tmp_path).html("/")

    assert re.findall('<h2 id="(.*?)"', page)[:2] == ["needs", "plans"]
    assert "2 of 2 ready for review" in page
    assert "Agents at work" not in page


def test_only_the_operator_accepts_test_commands_and_only_those_that_were_shown(tmp_path):
    harness = AgentHarness()
    harness.preflight.editor = LocalCommandEditor(Terminal({"HOME": str(tmp_path)}))
    ritas = Dashboard(replace(SETTINGS, operators=("rita",)), build_dashboard_parts(harness), b"key")

    assert Visitor(harness, "anna", ritas).post("/preflight").status_code == 403
    assert "have changed" in Visitor(harness, "anna").post("/preflight", test_offer="old").text
    assert not [*tmp_path.rglob("tests.yml")]


def test_only_the_operator_of_ecos_up_changes_a_command_and_only_with_the_forms_token(tmp_path):
    harness = AgentHarness()
    anna = Visitor(harness, "anna")
    ritas = Dashboard(replace(SETTINGS, operators=("rita",)), build_dashboard_parts(harness), b"key")
    key = ":gerivdb/WAZAA"
    typed = {f"commands-version:{key}": CommandLines().compute_version(), f"test:{key}": "make check"}
    form = typed | {"commands": f"save:{key}"}

    for action in ("save", "accept", "add", "ask"):
        assert anna.post("/preflight", **form | {"commands": f"{action}:{key}"}).status_code == 403
    assert anna.post("/preflight", commands=f"accept:{key}").status_code == 403
    harness.preflight.editor = LocalCommandEditor(Terminal({"HOME": str(tmp_path)}))
    assert Visitor(harness, "anna", ritas).post("/preflight", **form).status_code == 403
    assert Visitor(harness, "anna", ritas).post("/preflight", commands="ask:ada:gerivdb/WAZAA").status_code == 403
    assert anna.post("/preflight", **form, csrf="old").status_code == 403
    assert anna.post("/preflight", commands=f"accept:{key}").status_code == 400
    assert not [*tmp_path.rglob("tests.yml")]

    assert anna.post("/preflight", **form).is_redirect
    assert "have changed since" in anna.post("/preflight", **form | {f"test:{key}": "make other"}).text
    assert "[make, check]" in next(tmp_path.rglob("tests.yml")).read_text()


def test_adoption_by_the_button_needs_maintain_rights():
    harness = AgentHarness(replace(build_test_policy(), adopted=()))
    harness.act(acts.SetRole("anna", parse_issue_name("WAZAA#29").repo, "rita", Permission.WRITE))
    anna = Visitor(harness, "anna")
    form = {"item": "gerivdb/WAZAA/29"}

    assert Visitor(harness, "rita").post("/actions/adopt", **form).status_code == 403
    assert anna.json("/")["plan_to_adopt"]["number"] == 29
    assert anna.post("/actions/adopt", **form).is_redirect
    assert anna.json("/")["plan_to_adopt"] is None
