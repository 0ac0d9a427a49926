"""Check runs: written by the App, with GitHub's limits, and asked for again by people."""

import json
from typing import Any

import pytest

from bot.basics.vocabulary import Instant
from bot.lab.sandbox import acts, control
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.wire import Request
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import BUTTON, NOTE, REPO, RUNS, WAZAA, head, written
from tests.lab.sandbox.client import START, Client, events, payloads

pytestmark = pytest.mark.slow


def test_a_check_begins_and_ends(world: World, client: Client) -> None:
    me = client.signed_in()
    run = written(me, status="in_progress")
    assert (run["conclusion"], run["pull_requests"][0]["number"]) == (None, 30)
    assert events(world, START) == [("check_run", "created")]

    output = {"title": "Waits", "summary": "For #29", "annotations": [NOTE] * 50}
    url = f"{RUNS}/{run['id']}"
    me.json("PATCH", url, {"output": output, "actions": [BUTTON]})
    ended = me.json("PATCH", url, {"conclusion": "failure", "output": output})
    assert (ended["status"], ended["output"]["annotations_count"]) == ("completed", 100)
    assert me.json("GET", f"{url}/annotations", per_page="100")[99]["message"] == "Why?"
    assert events(world, START) == [("check_run", "completed")]
    me.json("PATCH", url, {"conclusion": "success"})
    assert events(world, START) == []


def test_the_newest_run_of_each_name_counts(client: Client) -> None:
    me = client.signed_in()
    first, second = (written(me, conclusion=one)["id"] for one in ("failure", "success"))
    other = written(me, name="other")["id"]

    def listed(**query: str) -> list[int]:
        found = me.json("GET", f"{REPO}/commits/{head(me)}/check-runs", **query)
        assert found["total_count"] == len(found["check_runs"])
        return [one["id"] for one in found["check_runs"]]

    assert listed() == [other, second]
    assert listed(filter="all") == [other, second, first]
    assert listed(check_name="other") == listed(status="queued") == [other]
    assert listed(app_id="1") == []


@pytest.mark.parametrize(
    "wrong",
    [
        {"status": "completed"},
        {"conclusion": "stale"},
        {"head_sha": "0" * 40},
        {"output": {"title": "T"}},
        {"output": {"title": "T", "summary": "x" * 65_536}},
        {"output": {"title": "T", "summary": "é" * 32_768}},
        {"output": {"title": "T", "summary": "S", "text": "x" * 65_536}},
        {"output": {"title": "T", "summary": "S", "annotations": [NOTE] * 51}},
        {"actions": [BUTTON] * 4},
        {"actions": [BUTTON | {"label": "x" * 21}]},
        {"actions": [BUTTON | {"description": "x" * 41}]},
        {"actions": [BUTTON | {"identifier": "x" * 21}]},
    ],
)
def test_what_github_does_not_take_is_refused(client: Client, wrong: dict[str, Any]) -> None:
    me = client.signed_in()
    assert me.status("POST", RUNS, {"name": "x", "head_sha": head(me)} | wrong) == 422


def test_only_an_app_with_the_permission_writes_checks(client: Client) -> None:
    me = client.signed_in(permissions={"checks": "read", "pull_requests": "read"})
    assert me.status("POST", RUNS, {"name": "x", "head_sha": head(me)}) == 403


def test_people_ask_for_a_check_again_and_press_its_buttons(world: World, client: Client) -> None:
    me = client.signed_in()
    run = written(me, conclusion="neutral", actions=[BUTTON])
    world.due_webhooks(START)
    world.act(acts.RerunCheck("anna", WAZAA, 30, run["name"]), START)
    world.act(acts.RerunCheck("anna", WAZAA, 30), START)
    world.act(acts.PressButton("anna", WAZAA, 30, run["name"], "Check again"), START)
    one, every, pressed = payloads(world, START)
    assert (one["action"], one["check_run"]["id"]) == ("rerequested", run["id"])
    assert every["check_suite"]["head_sha"] == head(me)
    assert pressed["requested_action"] == {"identifier": "again"}

    with pytest.raises(Refusal, match="has no button Waive; it has: Check again"):
        world.act(acts.PressButton("anna", WAZAA, 30, run["name"], "Waive"), START)
    world.act(acts.Push("tom", WAZAA, 30), START)
    with pytest.raises(Refusal, match="no check ecos / dependencies on its newest commit"):
        world.act(acts.RerunCheck("anna", WAZAA, 30, run["name"]), START)


def test_a_pull_request_from_a_fork_is_not_named(world: World, client: Client) -> None:
    world.act(acts.OpenPull("rita", WAZAA, "From afar", fork=True), START)
    me = client.signed_in()
    assert written(me, 31)["pull_requests"] == []


def test_the_record_says_what_a_check_said_and_when(world: World, client: Client) -> None:
    me = client.signed_in()
    run = written(me, output={"title": "Waits", "summary": "For #29"})
    me.now = Instant(START + 2_000)
    me.json("PATCH", f"{RUNS}/{run['id']}", {"conclusion": "success"})
    journal = json.loads(control.respond(world, Request("GET", "/journal"), START).body)
    told = [(one["at"], one["effect"]) for one in journal if (one.get("effect") or {}).get("check")]
    seen = [(at, effect["number"], effect["check"]["conclusion"]) for at, effect in told]
    assert seen == [(START, 30, None), (START + 2_000, 30, "success")]
    assert told[0][1]["check"]["output"]["title"] == "Waits"
