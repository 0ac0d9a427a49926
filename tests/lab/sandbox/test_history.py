"""What polling asks for: issue events, who edited a text, and whether a list has changed."""

import pytest

from bot.basics.vocabulary import CommentId, IssueRef, RepoName
from bot.github.changes import EDITORS_QUERY
from bot.lab.sandbox import acts
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, WAZAA
from tests.lab.sandbox.client import START, person

pytestmark = pytest.mark.slow

SECRET = IssueRef(RepoName("gerivdb", "Vault"), 1)


def test_issue_events_are_listed_newest_first_and_hide_what_the_caller_cannot_see(world: World) -> None:
    for act in (
        acts.AddLabel("tom", WAZAA, 29, "bug"),
        acts.Assign("anna", WAZAA, 29, "tom"),
        acts.Block("anna", WAZAA, 29, SECRET),
        acts.AddSubIssue("anna", SECRET.repo, 1, IssueRef(WAZAA, 29)),
        acts.CloseIssue("tom", WAZAA, 29),
    ):
        world.act(act, START)
    closed, child, blocked, assigned, labelled = person(world, "anna").json("GET", f"{REPO}/issues/events")
    assert (closed["event"], closed["actor"]["login"]) == ("closed", "tom")
    assert (child["event"], child["sub_issue"]["number"]) == ("sub_issue_added", 1)
    assert blocked["blocked_by"]["repository"]["name"] == "Vault"
    assert (assigned["assigner"]["login"], assigned["assignee"]["login"]) == ("anna", "tom")
    assert (labelled["label"]["name"], labelled["issue"]["number"]) == ("bug", 29)
    assert b"Vault" not in person(world, "tom").call("GET", f"{REPO}/issues/events").body


def test_the_events_of_one_issue_are_listed_oldest_first(world: World) -> None:
    world.act(acts.Block("anna", WAZAA, 29, SECRET), START)
    world.act(acts.AddLabel("tom", WAZAA, 30, "bug"), START)
    world.act(acts.Unblock("anna", WAZAA, 29, SECRET), START)
    events = person(world, "anna").json("GET", f"{REPO}/issues/29/events")
    assert [event["event"] for event in events] == ["blocked_by_added", "blocked_by_removed"]


def test_graphql_names_the_last_editor_of_the_texts_that_the_caller_sees(world: World) -> None:
    anna = person(world, "anna")
    comment = CommentId(world.act(acts.Comment("tom", WAZAA, 29, "first"), START).id)
    world.act(acts.EditComment("anna", comment, "second"), START)
    paths = (f"{REPO}/issues/comments/{comment}", f"{REPO}/issues/29", f"/repos/{SECRET.repo}/issues/1")
    asked = {"ids": [anna.json("GET", path)["node_id"] for path in paths]}
    answer = person(world, "tom").json("POST", "/graphql", {"query": EDITORS_QUERY, "variables": asked})
    edited, untouched, hidden = answer["data"]["nodes"]
    assert (edited["body"], edited["editor"]["login"]) == ("second", "anna")
    assert (untouched["lastEditedAt"], untouched["editor"], hidden) == (None, None, None)


def test_an_etag_holds_for_one_token(world: World) -> None:
    anna, tom = person(world, "anna"), person(world, "tom")
    etag = anna.call("GET", f"{REPO}/issues").headers["etag"]
    anna.headers = tom.headers = {"if-none-match": etag}
    assert [client.status("GET", f"{REPO}/issues") for client in (anna, tom)] == [304, 200]
