"""Pull requests between branches: opened by an act, a story or the API, listed, and merged."""

import json
from typing import Any

import pytest

from bot.basics.errors import Misconfigured
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.stage import play
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, payloads, person, world_from
from tests.lab.sandbox.commits_harness import REPO, WAZAA
from tests.lab.sandbox.conftest import SMALL

pytestmark = pytest.mark.slow

PULLS = f"{REPO}/pulls"
SIDE = "change-30"


def test_a_merge_into_a_side_branch_moves_only_that(world: World, client: Client) -> None:
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    world.act(acts.OpenPull("anna", WAZAA, "Upper", files={"a.md": "a"}, base=SIDE), START)
    world.act(acts.MergePull("anna", WAZAA, 31), START)
    _, closed, pushed, lower = payloads(world, START)
    upper = closed["pull_request"]
    assert (upper["base"]["ref"], upper["base"]["repo"]["default_branch"]) == (SIDE, "main")
    assert (upper["merged_by"]["login"], pushed["ref"]) == ("anna", f"refs/heads/{SIDE}")
    assert (lower["action"], lower["number"]) == ("synchronize", 30)
    assert lower["pull_request"]["head"]["sha"] == upper["merge_commit_sha"]
    brought = client.json("GET", f"{REPO}/commits/{upper['merge_commit_sha']}/pulls")
    assert [one["number"] for one in brought] == [30, 31]
    assert client.status("GET", f"{REPO}/contents/a.md") == 404

    world.act(acts.CloseIssue("anna", WAZAA, 30), START)
    world.act(acts.OpenPull("anna", WAZAA, "Lower again", head=SIDE), START)
    with pytest.raises(Refusal, match="already exists for gerivdb:change-30"):
        world.act(acts.ReopenIssue("anna", WAZAA, 30), START)
    world.act(acts.RequireCheck("anna", WAZAA, "gate", off=True), START)
    world.act(acts.MergePull("anna", WAZAA, 32), START)
    assert client.status("GET", f"{REPO}/contents/a.md") == 200


def test_a_bot_changes_the_base_of_its_pull_request(world: World) -> None:
    world.act(acts.OpenPull("renobot", WAZAA, "Upper", base=SIDE), START)
    with pytest.raises(Refusal, match="Only main has a merge queue"):
        world.act(acts.QueuePull("anna", WAZAA, 31), START)
    with pytest.raises(Refusal, match="gerivdb/WAZAA has no branch nowhere"):
        world.act(acts.EditIssue("renobot", WAZAA, 31, base="nowhere"), START)
    with pytest.raises(Refusal, match="tom may not"):
        world.act(acts.EditIssue("tom", WAZAA, 31, base="main"), START)
    world.act(acts.EditIssue("renobot", WAZAA, 31, body="Anew", base="main"), START)
    opened, worded, edited = payloads(world, START)
    before = opened["pull_request"]["base"]["sha"]
    assert (worded["sender"]["type"], worded["pull_request"]["body"]) == ("Bot", "Anew")
    assert edited["changes"] == {"base": {"ref": {"from": SIDE}, "sha": {"from": before}}}
    assert edited["pull_request"]["base"]["ref"] == "main"


def test_a_story_names_branches_and_lists_find_them() -> None:
    seeded = "head: lower}\n        - {number: 31, by: rita, title: B, pull: true, base: lower, head: main, fork: true}"
    text = SMALL.replace("pull: true}", f"pull: true, {seeded}").replace(
        'comment: "WAZAA#29", body: hello}',
        "open-pull: WAZAA, title: C, head: upper, base: lower}\n"
        '  - {at: 2026-03-03, by: anna, edit: "WAZAA#32", base: main}',
    )
    story = parse_story(text, "small.yml")
    client = Client(world_from(story, None))

    def listed(**query: str) -> list[int]:
        return [one["number"] for one in client.json("GET", PULLS, **query)]

    play(client.world, story.acts[0], {}, START)
    assert (listed(base="lower"), listed(head="GERIVDB:upper")) == ([32, 31], [32])
    assert (listed(head="rita:main"), listed(head="gerivdb:main")) == ([31], [])
    forked = client.json("GET", f"{PULLS}/31")
    assert forked["head"]["repo"]["id"] != forked["base"]["repo"]["id"]
    play(client.world, story.acts[1], {}, START)
    assert listed(base="main") == [32, 30]
    with pytest.raises(Misconfigured, match="head: needs `pull: true`"):
        parse_story(text.replace("pull: true, head", "head"), "small.yml")


def test_a_pull_request_is_opened_through_the_api(world: World, client: Client) -> None:
    new = {"title": "New", "body": "Why", "head": "rita:main", "base": SIDE, "draft": True}
    made = person(world, "rita").call("POST", PULLS, new)
    shown = json.loads(made.body)
    assert (made.status, shown["draft"], shown["head"]["label"]) == (201, True, "rita:main")
    assert [one["pull_request"] for one in payloads(world, START)] == [shown]
    assert person(world, "anna").status("PUT", f"{PULLS}/31/merge") == 405
    own = new | {"head": "topic"}
    assert person(world, "rita").status("POST", PULLS, own) == 422
    assert client.signed_in(permissions={"issues": "write"}).status("POST", PULLS, own) == 403
    assert client.signed_in().json("POST", PULLS, own)["user"]["login"] == "ecos[bot]"


def test_the_api_refuses_a_pull_request_as_github_does(world: World) -> None:
    anna = person(world, "anna")
    wrong: list[tuple[dict[str, Any], str]] = [
        ({"head": SIDE}, "A pull request already exists for gerivdb:change-30."),
        ({"head": "main"}, "No commits between main and main"),
        ({"head": "rita:topic"}, "head"),
        ({"head": "two words"}, "head"),
        ({"base": "nowhere"}, "base"),
        ({"base": None}, "base"),
        ({"title": ""}, "title"),
        ({"draft": "yes"}, "draft"),
    ]
    for given, told in wrong:
        answer = anna.call("POST", PULLS, {"title": "New", "head": "topic", "base": "main"} | given)
        (error,) = json.loads(answer.body)["errors"]
        assert (answer.status, error.get("message") or error["field"]) == (422, told)


def test_a_deleted_branch_closes_its_pull_requests_for_good(world: World) -> None:
    world.act(acts.OpenPull("anna", WAZAA, "Upper", base=SIDE), START)
    world.act(acts.DeleteBranch("anna", WAZAA, 30), START)

    _, push, *pulls = payloads(world, START)
    assert (push["deleted"], push["head_commit"]) == (True, None)
    assert [(pull["number"], pull["action"]) for pull in pulls] == [(30, "closed"), (31, "closed")]
    with pytest.raises(Refusal, match="has been deleted"):
        world.act(acts.ReopenIssue("anna", WAZAA, 30), START)
    world.act(acts.OpenPull("anna", WAZAA, "Anew", head=SIDE), START)
    with pytest.raises(Refusal, match="force-pushed or recreated"):
        world.act(acts.ReopenIssue("anna", WAZAA, 30), START)


def test_a_branch_deleted_after_its_merge_passes_its_base_on(world: World, client: Client) -> None:
    world.act(acts.OpenPull("anna", WAZAA, "Upper", base=SIDE), START)
    world.act(acts.MergePull("anna", WAZAA, 30, squash=True), START)
    world.act(acts.DeleteBranch("anna", WAZAA, 30), START)

    upper = client.json("GET", f"{PULLS}/31")
    assert (upper["state"], upper["base"]["ref"]) == ("open", "main")
