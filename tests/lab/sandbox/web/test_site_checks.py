"""The checks on the page of a pull request, and the buttons below them."""

from urllib.parse import urlencode

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.web import site
from bot.lab.sandbox.wire import Request, Response
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import BUTTON, NOTE, REPO, WAZAA, head, written
from tests.lab.sandbox.client import START, Client, events
from tests.lab.sandbox.web.site_checks_harness import PAGE, get

pytestmark = pytest.mark.slow


def press(world: World, do: str, by: str = "anna", body: str = "") -> Response:
    form = urlencode({"do": do, "as": by, "body": body}).encode()
    return site.respond(world, Request("POST", f"{PAGE}/checks", body=form), START)


@pytest.fixture
def run(world: World, client: Client) -> int:
    output = {"title": "Waits", "summary": "For **#29** <img>", "annotations": [NOTE]}
    made = written(client.signed_in(), conclusion="failure", output=output, actions=[BUTTON])
    world.due_webhooks(START)
    number: int = made["id"]
    return number


def test_the_page_shows_what_a_check_says(world: World, run: int) -> None:
    page = get(world)
    link = '<strong><a href="/gerivdb/WAZAA/issues/29">#29</a></strong>'
    for part in ("failing — Waits", link, "&lt;img&gt;", "Why?", "Check again", "This can be merged"):
        assert part in page
    assert 'id="checks"' not in get(world, "/gerivdb/WAZAA/issues/29")
    answer = site.respond(world, Request("GET", f"/gerivdb/WAZAA/runs/{run}"), START)
    assert answer.headers["location"] == f"{PAGE}#check-{run}"


def test_the_page_says_why_merging_is_blocked(world: World, run: int) -> None:
    world.act(acts.RequireCheck("anna", WAZAA, "ecos / dependencies"), START)
    world.act(acts.RequireCheck("anna", WAZAA, "lint"), START)
    page = get(world)
    assert "Required check “ecos / dependencies” is failing." in page
    assert "Required check “lint” is expected." in page
    refused = press(world, "merge")
    assert (refused.status, b"is failing" in refused.body) == (422, True)


def test_the_buttons_act(world: World, client: Client, run: int) -> None:
    before = head(client.signed_in())
    for do in (f"rerun {run}", "rerun", f"press {run} again", "push", "merge"):
        assert press(world, do).status == 303
    told = [one for one in events(world, START) if one[0] != "push"]
    assert told == [
        ("check_run", "rerequested"), ("check_suite", "rerequested"),
        ("check_run", "requested_action"), ("pull_request", "synchronize"), ("pull_request", "closed"),
    ]  # fmt: skip
    assert client.signed_in().json("GET", f"{REPO}/pulls/30")["head"]["sha"] != before


def test_a_button_keeps_a_comment_that_is_not_sent_yet(world: World, run: int) -> None:
    assert b"half a thought" in press(world, f"rerun {run}", body="half a thought").body
    assert press(world, f"rerun {run}", by="rita").status == 422
    assert press(world, "rerun 1").status == 422


def test_the_page_of_a_repository_changes_its_default_branch(world: World) -> None:
    def send(do: str, **fields: str) -> str:
        form = urlencode({"do": do, "as": "anna", **fields}).encode()
        answer = site.respond(world, Request("POST", "/gerivdb/WAZAA/branch", body=form), START)
        return answer.headers.get("location", str(answer.status))

    assert send("write", path="a.md", text="<b>A</b>") == "/gerivdb/WAZAA"
    assert send("require", check="lint") == "/gerivdb/WAZAA"
    page = get(world, "/gerivdb/WAZAA")
    assert "<pre>&lt;b&gt;A&lt;/b&gt;</pre>" in page
    assert "Nothing merges before <strong>lint</strong> passed." in page
    assert send("pull", title="B", path="b.md", text="B") == "/gerivdb/WAZAA/pull/31"
    assert send("workflow", check="lint", conclusion="success", pull="31").endswith("/pull/31")
    assert "This can be merged" in get(world, "/gerivdb/WAZAA/pull/31")
    world.act(acts.QueuePull("anna", WAZAA, 31), START)
    assert "In the merge queue" in get(world, "/gerivdb/WAZAA/pull/31")
    assert send("write", text="no path") == send("workflow", check="x", conclusion="y") == "422"
