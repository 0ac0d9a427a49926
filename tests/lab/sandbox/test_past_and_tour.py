"""What a demo needs of the sandbox: items with a past, and pages to send visitors to."""

from copy import replace

import pytest

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.vocabulary import CommentId
from bot.lab.sandbox import acts
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.tour import Stop, Tour
from bot.lab.sandbox.world import World
from tests.conformance.observer import GitHubObserver
from tests.lab.sandbox.client import START, Client, world_from
from tests.lab.sandbox.conftest import SMALL
from tests.lab.sandbox.web.site_harness import PAGE, WAZAA, get, post, text

pytestmark = pytest.mark.slow

API = "/repos/gerivdb/WAZAA"


def with_past(issue: str = "", pull: str = "", observer: GitHubObserver | None = None) -> World:
    story = SMALL.replace("The plan of all.}", f"The plan of all., opened: 2026-01-05, {issue}}}")
    story = story.replace("pull: true}", f"pull: true, opened: 2026-01-05, {pull}}}")
    return world_from(parse_story(story, "small.yml"), observer)


def test_items_have_the_past_that_the_story_gives_them(observer: GitHubObserver | None) -> None:
    world = with_past(
        "closed: 2026-01-07, completed: false, labels: [bug, P1], assignees: [tom], "
        "comments: [{at: 2026-01-09, by: rita, body: A pity.}]",
        "merged: 2026-01-06, labels: [bug]",
        observer,
    )
    client = Client(world).signed_in()
    issue, pull = client.json("GET", f"{API}/issues/29"), client.json("GET", f"{API}/pulls/30")
    (comment,) = client.json("GET", f"{API}/issues/29/comments")

    assert (issue["state_reason"], issue["updated_at"]) == ("not_planned", "2026-01-09T00:00:00Z")
    assert [one["name"] for one in issue["labels"]] == ["bug", "P1"]
    assert issue["labels"][0]["id"] == pull["labels"][0]["id"]
    assert issue["assignee"]["login"] == "tom"
    assert (comment["user"]["login"], comment["body"]) == ("rita", "A pity.")
    assert (pull["state"], pull["merged_at"]) == ("closed", "2026-01-06T00:00:00Z")
    assert "closed as not planned" in text(get(world, PAGE))


@pytest.mark.parametrize(
    ("issue", "pull", "sentence"),
    [
        ("merged: 2026-01-06", "", "merged: needs `pull: true`"),
        ("completed: false", "", "completed: is for issues with `closed`"),
        ("", "merged: 2026-01-06, closed: 2026-01-06", "leave out `closed`"),
        ("", "merged: 2026-01-04", "merged: needs an earlier date"),
        ("comments: [{at: 2026-01-04, by: tom, body: Hi}]", "", "at: needs an earlier date"),
        ("comments: [{at: 2026-03-02, by: tom, body: Hi}]", "", "a day before the first act"),
        ("assignees: [zed]", "", "nobody in the ecosystem is called zed"),
    ],
)
def test_an_impossible_past_is_refused(issue: str, pull: str, sentence: str) -> None:
    with pytest.raises((Misconfigured, UserMistake), match=sentence):
        with_past(issue, pull)


def test_while_a_demo_loads_pages_reload_and_forms_change_nothing(world: World) -> None:
    world.tour, before = Tour(loading=True), world.store

    for answer in (get(world, PAGE), post(world, PAGE, do="close", **{"as": "anna"})):
        assert (answer.status, answer.headers["refresh"]) == (503, "1")
        assert "The demo is loading" in text(answer)
    assert world.store is before


def test_a_stop_leads_to_its_page_once_that_exists(world: World) -> None:
    world.tour = Tour((Stop("plan", "The roll-up", "", f"{PAGE}#top"), Stop("draft", "Later", "")))

    assert 'href="/try/plan">The roll-up' in text(get(world, "/"))
    assert get(world, "/try/plan").headers["location"] == f"{PAGE}#top"
    assert get(world, "/try/draft").status == 503
    assert get(world, "/try/other").status == 404


def test_a_minimized_comment_is_folded_and_keeps_its_text(world: World) -> None:
    made = CommentId(world.act(acts.Comment("tom", WAZAA, 29, "An old answer"), START).id)
    assert "outdated" not in text(get(world, PAGE))
    world.store = world.store.with_comment(replace(world.store.comments[made], minimized=True))

    folded = text(get(world, PAGE)).partition("outdated.</summary>")[2].partition("</details>")[0]
    assert "An old answer" in folded
