"""What a person's token lists: the repositories of an owner, and where an item is mentioned."""

import pytest

from bot.basics.vocabulary import Instant, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, Client, person

pytestmark = pytest.mark.slow

WAZAA, VAULT = RepoName("gerivdb", "WAZAA"), RepoName("gerivdb", "Vault")
OPEN = RepoName("elsewhere", "Open")
TIMELINE = "/repos/gerivdb/WAZAA/issues/29/timeline"


def names(client: Client, path: str, **query: str) -> list[str]:
    return [one["name"] for one in client.json("GET", path, **query)]


def sources(client: Client) -> list[str]:
    issues = (one["source"]["issue"] for one in client.json("GET", TIMELINE))
    return [f"{one['repository']['name']}#{one['number']}" for one in issues]


def test_an_organization_lists_what_the_caller_can_see(world: World, client: Client) -> None:
    anna, path = person(world, "anna"), "/orgs/gerivdb/repos"

    assert names(anna, path) == ["Inner", "Vault", "WAZAA"]
    assert names(anna, path, sort="created", direction="asc") == ["WAZAA", "Vault", "Inner"]
    assert names(person(world, "cousin"), path, type="all") == ["Inner", "WAZAA"]
    assert names(client, path) == ["WAZAA"]
    assert anna.status("GET", "/orgs/elsewhere/repos") == 404
    assert anna.status("GET", path, type="forks") == 422


def test_the_list_of_a_user_has_only_public_repositories(world: World) -> None:
    owner = person(world, "elsewhere")

    assert names(owner, "/users/elsewhere/repos", type="owner") == ["Open"]
    assert names(owner, "/users/gerivdb/repos") == ["WAZAA"]
    assert owner.status("GET", "/users/nobody/repos") == 404


def test_ones_own_repositories_are_chosen_by_affiliation(world: World) -> None:
    owner, tom, path = person(world, "elsewhere"), person(world, "tom"), "/user/repos"

    assert names(owner, path, affiliation="owner") == ["Closed", "Open"]
    assert names(owner, path, sort="full_name", direction="desc") == ["Open", "Closed"]
    assert names(tom, path, affiliation="owner") == []
    assert names(tom, path, affiliation="owner,collaborator", sort="pushed") == ["WAZAA"]
    assert tom.status("GET", path, affiliation="friend") == 422


@pytest.mark.parametrize("path", ["collaborators", "collaborators/anna/permission"])
def test_roles_are_shown_only_to_those_who_can_push(world: World, path: str) -> None:
    url = f"/repos/gerivdb/WAZAA/{path}"
    told = [person(world, login).status("GET", url) for login in ("anna", "tom", "stranger")]

    assert told == [200, 403, 403]


def test_a_timeline_has_each_visible_source_once_by_its_first_mention(world: World) -> None:
    world.act(acts.Comment("anna", VAULT, 1, "See gerivdb/wazaa#29."), START)
    world.act(acts.Comment("tom", WAZAA, 30, "For #29"), Instant(START + 1000))
    world.act(acts.Comment("rita", WAZAA, 30, "Yes, #29"), Instant(START + 2000))
    world.act(acts.Comment("rita", WAZAA, 29, "This is #29"), Instant(START + 3000))
    stranger = person(world, "stranger")

    assert sources(person(world, "anna")) == ["Vault#1", "WAZAA#30"]
    (event,) = stranger.json("GET", TIMELINE)
    assert (event["event"], event["actor"]["login"]) == ("cross-referenced", "tom")
    assert event["created_at"] == "2026-03-02T09:00:01Z"
    assert stranger.status("GET", "/repos/gerivdb/WAZAA/issues/99/timeline") == 404


@pytest.mark.parametrize(
    ("body", "counts"),
    [
        ("gerivdb/WAZAA#29", True),
        ("https://github.com/gerivdb/WAZAA/issues/29#issuecomment-1", True),
        ("[the plan](https://github.com/gerivdb/WAZAA/pull/29)", True),
        ("#29", False),
        ("`gerivdb/WAZAA#29`", False),
        ("gerivdb/WAZAA#290", False),
        ("https://example.org/gerivdb/WAZAA/issues/29", False),
    ],
)
def test_a_mention_is_what_github_links(world: World, body: str, counts: bool) -> None:
    world.act(acts.OpenIssue("stranger", OPEN, "Another", body), START)

    assert sources(person(world, "rita")) == ["Open#2"] * counts


def test_a_repository_without_its_owner_is_no_mention(world: World) -> None:
    world.act(acts.Comment("anna", VAULT, 1, "WAZAA#29"), START)

    assert sources(person(world, "anna")) == []
