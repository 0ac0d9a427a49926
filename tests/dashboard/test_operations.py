"""The pages of agents, sessions, activity, deliveries, queues and replicas."""

import re
from copy import replace

import pytest

from bot.basics.vocabulary import CommentId, Term
from bot.dashboard import paging
from bot.dashboard.pages import activity, deliveries
from bot.dashboard.web import Dashboard
from bot.features.agents.sessions.tools import arguments as session_tools
from bot.features.agents.teams.model import AssignTasks
from bot.lab.sandbox import acts
from bot.messaging.events.event import list_event_types
from bot.orchestrator.why.cause_history import find_term_leader
from bot.record.action import WithdrawOwnComment
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Parked, PermanentWriteRefusal, Received
from bot.runner_api import agent_tools as tools
from bot.state.fold import refusals
from tests.dashboard.visitor import SETTINGS, Visitor, build_dashboard_parts
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import parse_issue_name


@pytest.fixture(scope="module")
def harness() -> AgentHarness:
    harness = AgentHarness()
    harness.crash_and_restart()
    harness.comment_and_settle("anna", "Vault#7", "Part of WAZAA#29")
    harness.call("ada", tools.Claim("WAZAA#31"))
    harness.call("ada", session_tools.SessionCreate("WAZAA#31"))
    for kind, text in (("todo", "Test"), ("done", "test"), *(("note", letter) for letter in "abc")):
        harness.call("ada", session_tools.SessionNote("WAZAA#31", text, kind))  # type: ignore[arg-type]
        harness.wait(10)
    harness.request_staffing(AssignTasks(apply=True))
    harness.comment_and_settle("anna", "WAZAA#29", "/ecos link FLUENCE#20 as uses")
    return harness


@pytest.mark.slow
def test_agent_pages_show_claims_offers_and_paginated_session_notes(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(paging, "ROWS_PER_PAGE", 2)
    guest = Visitor(harness)
    page = guest.json("/agents")
    (claim,), (session,) = page["claims"]["rows"], page["sessions"]["rows"]
    assert (claim["item"]["name"], claim["holder"]) == ("WAZAA#31", "ada")
    assert page["offers"]["rows"]
    assert page["workers"]["total"] < Visitor(harness, "anna").json("/agents")["workers"]["total"]

    first = guest.json(path := f"/sessions/{session['session']}")
    second = guest.json(path + first["notes"]["next"])
    assert [task["kind"] for task in first["tasks"]["rows"]] == ["done"]
    assert [note["text"] for note in first["notes"]["rows"] + second["notes"]["rows"]] == [*"cba"]
    assert second["notes"]["next"] is None


def test_activity_feed_is_paginated_and_filters_by_repository_and_type(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    anna = Visitor(harness, "anna")
    whole = anna.json("/activity")["events"]
    assert whole == sorted(whole, key=lambda event: event["at"], reverse=True)
    monkeypatch.setattr(activity, "EVENTS_PER_PAGE", 2)
    path, found = "/activity?repository=wazaa", list[object]()
    while path:
        page = anna.json(path)
        path, found = page["older"], [*found, *page["events"]]
    assert found[2:]
    assert found == [event for event in whole if event["item"]["repository"] == "gerivdb/WAZAA"]

    linked = anna.json("/activity?type=linked")["events"]
    assert [event["item"]["name"] for event in linked] == ["WAZAA#29", "Vault#7"]
    assert Visitor(harness).get(f"/activity?before={linked[1]['id']}").status_code == 400


def test_delivery_page_traces_a_webhook_to_the_resulting_github_write(harness: AgentHarness) -> None:
    anna = Visitor(harness, "anna")
    row = next(delivery for delivery in anna.json("/deliveries")["deliveries"] if "anna wrote" in delivery["what"])
    guid = row["cause"].partition(":")[2]

    assert anna.json(f"/deliveries?guid={guid}")["deliveries"] == [row]
    told = anna.html(f"/deliveries/{guid}")
    assert "WAZAA#29 uses FLUENCE#20" in told
    assert "term 2 of replica replica; GitHub answered 201" in told
    assert find_term_leader(Term(3), harness.history) is None
    assert Visitor(harness, "tom").get(row["url"]).status_code == 403


def test_paginated_delivery_list_covers_every_received_event(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(deliveries, "MAX_SCANNED_ENTRIES", 25)
    anna, path, counts = Visitor(harness, "anna"), "/deliveries", []
    while path:
        page = anna.json(path)
        path = page["older"]
        counts.append(len(page["deliveries"]))
    assert max(counts) < sum(counts) == sum(isinstance(payload, Received) for payload in harness.list_payloads())


@pytest.mark.slow
def test_queues_page_shows_parked_events_rejected_writes_and_rate_limits_but_hides_private_repositories() -> None:
    harness = AgentHarness()
    harness.propose(Received(ItemRefreshSweepDue(())), "sweep:7/7")
    harness.propose(Parked("sweep:7/7", "trouble in Vault"), "sweep:7/7")
    harness.course = replace(harness.course, kept=1)
    harness.crash_and_restart()
    harness.settle()
    anna = Visitor(harness, "anna")
    harness.comment_and_settle("anna", "Vault#7", "/ecos help")
    refusals.record_refusal(
        harness.state, WithdrawOwnComment(harness.get_item_id("Vault#7"), CommentId(1)), PermanentWriteRefusal(422, "")
    )

    page = anna.json("/queues")
    assert [(row["what"], row["count"]) for row in page["waiting"]["rows"]] == [("parked", 1)]
    assert "parked: trouble in Vault" in anna.html(page["parked"]["rows"][0]["url"])
    assert [row["status"] for row in page["refusals"]["rows"]] == [422]
    limits = {row["limit"]: row for row in page["limits"]["rows"] if row["account"] == "gerivdb"}
    assert limits["content per hour"]["left"] < limits["content per hour"]["most"]
    assert 0 < limits["requests per hour"]["left"] < limits["requests per hour"]["most"]
    assert "trouble in Vault" in anna.html("/queues")
    ritas = Dashboard(replace(SETTINGS, operators=("rita",)), build_dashboard_parts(harness), b"key")
    assert "Vault" not in Visitor(harness, "rita", ritas).html("/queues")

    harness.act(acts.DeleteRepository("anna", parse_issue_name("Vault#7").repo))
    harness.settle()
    assert "Vault" not in anna.html("/deliveries")


@pytest.mark.slow
@pytest.mark.guard
@pytest.mark.parametrize("choice", ["retry", "drop"])
def test_only_whoever_runs_ecos_can_retry_or_drop_a_parked_event(choice: str) -> None:
    harness = AgentHarness()
    harness.propose(Received(ItemRefreshSweepDue(())), "sweep:7/7")
    harness.propose(Parked("sweep:7/7", "trouble"), "sweep:7/7")
    harness.course = replace(harness.course, kept=1)
    harness.crash_and_restart()
    harness.settle()
    anna, action = Visitor(harness, "anna"), f"/actions/{choice}-parked"
    assert Visitor(harness, "rita").post(action, cause="sweep:7/7").status_code == 403
    assert f'action="{action}"' in anna.html("/queues")

    assert anna.post(action, cause="sweep:7/7").status_code == 303
    harness.settle()

    assert anna.json("/queues")["parked"]["rows"] == []
    assert anna.post(action, cause="sweep:7/7").status_code == 400


def test_activity_is_filtered_by_title_or_number(harness: AgentHarness) -> None:
    anna = Visitor(harness, "anna")

    events = anna.json("/activity?q=WAZAA%2331")["events"]

    assert 0 < len(events) < len(anna.json("/activity")["events"])
    assert all("WAZAA#31" in (event["item"]["name"], (event["other"] or {}).get("name")) for event in events)
    assert "No event matches" in anna.html("/activity?q=nothing")


@pytest.mark.slow
def test_agents_page_lists_assignees_of_the_issues_that_the_viewer_sees() -> None:
    harness = AgentHarness()
    for issue in ("WAZAA#31", "Vault#7"):
        harness.act_and_settle(acts.Assign, "anna", issue, "anna")

    for viewer, count in (("anna", 2), ("rita", 1)):
        rows = Visitor(harness, viewer).json("/agents")["workers"]["rows"]
        assert {row["name"]: row["assigned"] for row in rows}["@anna"] == count


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("/activity?type=none", 400),
        ("/activity?before=é", 400),
        ("/activity?repository=none", 400),
        ("/agents?claims=0", 400),
        ("/agents?claims=99", 200),
        ("/deliveries?before=-1", 400),
        ("/deliveries/none", 404),
        ("/sessions/none", 404),
    ],
)
def test_bad_parameters_and_unknown_ids_return_the_expected_http_status(
    harness: AgentHarness, path: str, status: int
) -> None:
    assert Visitor(harness, "anna").get(path).status_code == status


def test_activity_page_shows_readable_labels_instead_of_type_identifiers(harness: AgentHarness) -> None:
    html = Visitor(harness, "anna").html("/activity")
    options = dict(re.findall(r'<option value="(.+?)">(.*?)<', html))
    assert [type_name for type_name in list_event_types() if options[type_name] == type_name] == []
    assert "is part of" in html
    assert "part-of" not in html
