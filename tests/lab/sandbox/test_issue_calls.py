"""Calls that other clients make: filters, labels and assignees of issues, and the rights of people's tokens."""

import json
import re
from base64 import b64encode

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.routes import ROUTES
from bot.lab.sandbox.web import site
from bot.lab.sandbox.wire import Request
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, events, payloads, person

pytestmark = pytest.mark.slow

REPO = "/repos/gerivdb/WAZAA"
ISSUE = f"{REPO}/issues/29"
WAZAA = RepoName("gerivdb", "WAZAA")


def numbers(client: Client, **query: str) -> list[int]:
    return [one["number"] for one in client.json("GET", f"{REPO}/issues", **query)]


@pytest.mark.parametrize(
    ("query", "found"),
    [
        ({}, [32, 31, 30, 29]),
        ({"labels": "bug"}, [32, 31]),
        ({"labels": "bug,UI"}, [32]),
        ({"labels": "nothing"}, []),
        ({"assignee": "tom"}, [32]),
        ({"assignee": "none"}, [31, 30, 29]),
        ({"assignee": "*", "state": "all"}, [32]),
        ({"creator": "anna"}, [29]),
        ({"creator": "ecos[bot]", "direction": "asc"}, [31, 32]),
        ({"mentioned": "rita"}, [31, 29]),
        ({"mentioned": "anna"}, []),
        ({"milestone": "none", "sort": "comments"}, [29, 32, 31, 30]),
        ({"milestone": "*"}, []),
        ({"since": "2026-03-02T09:00:00Z"}, [32, 31, 29]),
    ],
)
def test_a_list_of_issues_obeys_its_filters(
    world: World, client: Client, query: dict[str, str], found: list[int]
) -> None:
    me = client.signed_in()
    me.json("POST", f"{REPO}/issues", {"title": "One", "labels": ["bug"], "body": "@Rita, @annabel"})
    two = {"title": "Two", "labels": ["bug", {"name": "ui"}], "assignees": ["tom"]}
    me.json("POST", f"{REPO}/issues", two)
    world.act(acts.Comment("tom", WAZAA, 29, "What do you say, @rita?"), START)
    assert numbers(me, **query) == found


@pytest.mark.parametrize("query", [{"assignee": "nobody"}, {"creator": "nobody"}, {"milestone": "1"}, {"type": "bug"}])
def test_a_filter_that_cannot_be_obeyed_is_refused(client: Client, query: dict[str, str]) -> None:
    refused = client.signed_in().call("GET", f"{REPO}/issues", **query)
    assert refused.status == 422
    assert json.loads(refused.body)["errors"][0]["field"] == next(iter(query))


def test_an_issue_is_opened_and_edited_with_labels_and_assignees(world: World) -> None:
    me = person(world, "anna")
    made = me.json("POST", f"{REPO}/issues", {"title": "New", "labels": ["a", "b"], "assignee": "tom"})
    assert [one["name"] for one in made["labels"]] == ["a", "b"]
    assert made["assignee"]["login"] == "tom"
    told = [("label", "created"), ("issues", "labeled")] * 2
    assert events(me.world, START) == [("issues", "opened"), *told, ("issues", "assigned")]

    after = {"labels": ["b"], "assignees": ["anna", "rita"], "state": "closed", "title": None}
    made = me.json("PATCH", f"{REPO}/issues/31", after | {"state_reason": "duplicate"})
    assert [one["name"] for one in made["labels"]] == ["b"]
    assert [one["login"] for one in made["assignees"]] == ["anna", "rita"]
    assert (made["title"], made["state"], made["state_reason"]) == ("New", "closed", "duplicate")
    hooks = payloads(me.world, START)
    said = [(one["action"], one.get("assignee", {}).get("login")) for one in hooks]
    assert said == [
        ("unlabeled", None), ("unassigned", "tom"), ("assigned", "anna"), ("assigned", "rita"), ("closed", None),
    ]  # fmt: skip


@pytest.mark.parametrize(
    "wrong",
    [
        {"assignees": ["stranger"]},
        {"assignees": "tom"},
        {"labels": [{"name": "a", "color": "ff0000"}]},
        {"labels": [7]},
        {"milestone": 1},
        {"type": "Bug"},
        {"body": 7},
    ],
)
def test_what_an_issue_cannot_have_is_refused(client: Client, wrong: dict[str, object]) -> None:
    me = client.signed_in()
    assert me.status("POST", f"{REPO}/issues", {"title": "New"} | wrong) == 422
    assert me.status("PATCH", ISSUE, wrong) == 422
    assert numbers(me) == [30, 29]


def test_labels_are_set_and_removed(client: Client) -> None:
    me = client.signed_in()
    me.json("POST", f"{ISSUE}/labels", {"labels": ["a", "b"]})
    kept = me.json("PUT", f"{ISSUE}/labels", {"labels": ["b", "c"]})
    assert [one["name"] for one in kept] == ["b", "c"]
    assert me.json("GET", f"{REPO}/labels/a")["name"] == "a"
    assert me.status("GET", f"{REPO}/labels/d") == 404
    assert me.status("DELETE", f"{ISSUE}/labels") == 204
    assert me.json("GET", f"{ISSUE}/labels") == []


def test_people_are_assigned_and_unassigned(client: Client) -> None:
    me = client.signed_in()
    assert [one["login"] for one in me.json("GET", f"{REPO}/assignees")] == ["anna", "tom", "rita"]
    assert me.status("GET", f"{REPO}/assignees/tom") == 204
    assert me.status("GET", f"{REPO}/assignees/stranger") == 404
    me.json("POST", f"{ISSUE}/assignees", {"assignees": ["Tom", "anna"]})
    page = site.respond(me.world, Request("GET", "/gerivdb/WAZAA/issues/29"), START).body.decode()
    assert re.search("assigned to <strong>tom</strong>.*<strong>anna</strong>", page)
    kept = me.json("DELETE", f"{ISSUE}/assignees", {"assignees": ["TOM"]})
    assert [one["login"] for one in kept["assignees"]] == ["anna"]


def test_a_persons_token_has_the_rights_of_that_person(world: World) -> None:
    anna, tom, rita = (person(world, login) for login in ("anna", "tom", "rita"))
    assert rita.json("GET", "/user")["login"] == "rita"
    assert rita.status("GET", "/app") == 401
    assert rita.status("GET", "/repos/gerivdb/Vault") == 404
    assert anna.json("GET", "/repos/gerivdb/Vault")["private"]

    said = rita.json("POST", f"{ISSUE}/comments", {"body": "hello"})
    assert (said["user"]["login"], said["performed_via_github_app"]) == ("rita", None)
    comment = f"{REPO}/issues/comments/{said['id']}"
    assert tom.status("PATCH", comment, {"body": "mine"}) == 403
    assert rita.json("PATCH", comment, {"body": "better"})["body"] == "better"
    assert anna.status("DELETE", comment) == 204

    assert rita.status("POST", f"{ISSUE}/labels", {"labels": ["a"]}) == 403
    assert rita.status("PATCH", ISSUE, {"state": "closed"}) == 403
    assert tom.json("PATCH", ISSUE, {"state": "closed"})["closed_by"]["login"] == "tom"
    assert tom.status("POST", f"{REPO}/labels", {"name": "a"}) == 403
    assert anna.status("POST", f"{REPO}/labels", {"name": "a"}) == 201


def test_labels_and_assignees_of_who_may_not_set_them_are_dropped(world: World) -> None:
    rita = person(world, "rita")
    wish = {"title": "Mine", "labels": ["a"], "assignees": ["tom"]}
    made = rita.json("POST", f"{REPO}/issues", wish)
    assert (made["labels"], made["assignees"]) == ([], [])
    assert rita.json("POST", f"{ISSUE}/assignees", {"assignees": ["rita"]})["assignees"] == []


def test_every_write_says_which_right_a_person_needs() -> None:
    writes = [one for one in ROUTES if one.method != "GET" and "{owner}" in one.path]
    assert [one.path for one in writes if one.act is None] == []


def test_no_permissions_named_means_all(client: Client) -> None:
    app = client.as_app()
    number = app.json("GET", "/app/installations")[0]["id"]
    path = f"/app/installations/{number}/access_tokens"
    assert app.json("POST", path, {"permissions": {}})["permissions"]["issues"] == "write"
    assert app.status("POST", path, {"permissions": ["issues"]}) == 422


def test_what_the_sandbox_lacks_says_so(client: Client) -> None:
    lacking = client.signed_in().call("GET", f"{REPO}/releases")
    assert lacking.status == 404
    assert "The sandbox does not have GET" in json.loads(lacking.body)["message"]


def test_pull_requests_and_what_was_said_about_them_come_as_lists(world: World, client: Client) -> None:
    world.act(acts.OpenPull("anna", WAZAA, "Another"), START)
    world.act(acts.Review("anna", WAZAA, 30, "Fine", False), START)
    world.act(acts.Review("anna", WAZAA, 30, "Why?", True), START)
    world.act(acts.Comment("anna", WAZAA, 30, "Soon"), START)
    me, pulls = client.signed_in(), f"{REPO}/pulls"

    def found(path: str, name: str, **query: str) -> list[object]:
        return [one[name] for one in me.json("GET", path, **query)]

    assert found(pulls, "number") == [31, 30]
    assert found(pulls, "number", sort="popularity") == [31, 30]
    assert found(pulls, "number", direction="asc") == [30, 31]
    assert found(pulls, "number", state="closed") == []
    assert "mergeable" not in me.json("GET", pulls)[0]
    assert found(f"{pulls}/30/reviews", "body") == ["Fine"]
    assert found(f"{pulls}/30/comments", "body") == ["Why?"]
    assert found(f"{pulls}/31/comments", "body") == found(f"{pulls}/31/reviews", "body") == []
    assert me.status("GET", f"{pulls}/29/reviews") == 404


def test_people_see_their_repositories_and_who_else_works_there(world: World, client: Client) -> None:
    anna, rita = person(world, "anna"), person(world, "rita")

    own = [one["full_name"] for one in anna.json("GET", "/user/repos")]
    roles = {one["login"]: one["role_name"] for one in anna.json("GET", f"{REPO}/collaborators")}

    assert own == ["gerivdb/Inner", "gerivdb/Vault", "gerivdb/WAZAA"]
    assert roles == {"anna": "admin", "tom": "triage", "rita": "read"}
    assert [one["name"] for one in rita.json("GET", "/user/repos")] == ["WAZAA"]
    assert rita.status("GET", f"{REPO}/collaborators") == 403
    assert client.status("GET", f"{REPO}/collaborators") == 401
    assert client.signed_in().status("GET", "/user/repos") == 403


def test_an_organization_is_found_by_its_name(client: Client) -> None:
    assert client.json("GET", "/orgs/gerivdb")["type"] == "Organization"
    assert client.status("GET", "/orgs/elsewhere") == 404


@pytest.mark.parametrize("written", ["anna:ghp_anna", "ghp_anna:", "ghp_anna:x-oauth-basic"])
def test_a_token_may_come_as_password_or_as_user_name(world: World, written: str) -> None:
    client = person(world, "anna")
    client.headers = {"authorization": f"Basic {b64encode(written.encode()).decode()}"}

    assert client.json("GET", "/user")["login"] == "anna"


@pytest.mark.parametrize("written", ["YW5uYQ==", "anna", "/w==", ""])
def test_basic_authentication_without_a_token_is_refused(client: Client, written: str) -> None:
    client.headers = {"authorization": f"Basic {written}"}

    assert client.status("GET", REPO) == 401
