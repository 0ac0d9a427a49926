"""What GitHub answers around a merge."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, person, world_from

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
PULL = "/repos/gerivdb/WAZAA/pulls/30"


def configure(world, **settings):
    store, repo = world.store, world.store.repository_named(WAZAA)
    repositories = store.repositories.set(repo.id, replace(repo, **settings))
    return World(replace(store, repositories=repositories))


def test_a_merge_right_after_a_push_to_the_base_needs_a_retry(world):
    anna = person(world, "anna")
    world.act(acts.WriteFile("anna", WAZAA, "b.py", "2"), START)
    assert anna.json("GET", PULL)["mergeable"] is None
    refusal = anna.call("PUT", f"{PULL}/merge", {})
    assert refusal.status == 405
    assert json.loads(refusal.body)["message"].startswith("Base branch was modified")
    assert anna.status("GET", f"{PULL}/merge") == 404

    anna.now += 1_000
    world.act(acts.SetStatus("anna", WAZAA, "ci", "failure", 30), anna.now)
    assert anna.json("GET", PULL)["mergeable_state"] == "unstable"
    assert anna.status("PUT", f"{PULL}/merge", {}) == 200
    assert anna.status("GET", f"{PULL}/merge") == 204


@pytest.mark.parametrize(("admins_pass", "status"), [(True, 200), (False, 405)])
def test_an_administrator_passes_protection_that_does_not_include_them(world, admins_pass, status):
    world = configure(world, admins_pass=admins_pass)
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    assert person(world, "anna").status("PUT", f"{PULL}/merge", {}) == status


def test_only_an_allowed_method_merges(world):
    anna = person(configure(world, merge_methods=("squash",)), "anna")
    assert anna.status("PUT", f"{PULL}/merge", {}) == 405
    assert anna.status("PUT", f"{PULL}/merge", {"merge_method": "squash"}) == 200


def test_a_person_cannot_squash_where_the_story_allows_other_methods(observer):
    story = """
name: rebase
ecosystem:
  app: ecos
  owners: {gerivdb: {}}
  users: {anna: {}}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin}
      merge-methods: [rebase]
"""
    world = world_from(parse_story(story, "rebase.yml", needs_acts=False), observer)
    world.act(acts.OpenPull("anna", WAZAA, "A change"), START)
    with pytest.raises(Refusal, match="squash is not allowed"):
        world.act(acts.MergePull("anna", WAZAA, 1, squash=True), START)
    assert world.act(acts.MergePull("anna", WAZAA, 1), START).kind == "issue-merged"


def test_branch_whose_earlier_commit_conflicts_is_mergeable_but_not_rebaseable(world):
    anna = person(world, "anna")
    anna.now += 60_000
    assert anna.json("GET", PULL)["rebaseable"] is True
    world.act(acts.Push("anna", WAZAA, 30, {"b.py": "1"}), START)
    world.act(acts.WriteFile("anna", WAZAA, "b.py", "2"), START)
    world.act(acts.Push("anna", WAZAA, 30, {"b.py": "2"}), START)

    answers = [anna.json("GET", PULL) for _ in range(2)]

    assert [(shown["mergeable"], shown["rebaseable"]) for shown in answers] == [(None, None), (True, False)]
    assert (
        "can't be rebased" in json.loads(anna.call("PUT", f"{PULL}/merge", {"merge_method": "rebase"}).body)["message"]
    )
    assert anna.status("PUT", f"{PULL}/merge", {"merge_method": "squash"}) == 200


@pytest.mark.parametrize(
    ("is_signed", "method", "state", "status"),
    [
        (True, "merge", "clean", 200),
        (True, "squash", "clean", 200),
        (True, "rebase", "clean", 405),
        (False, "merge", "blocked", 405),
        (False, "squash", "blocked", 405),
    ],
)
def test_rule_for_signatures_refuses_a_rebase_and_each_unsigned_commit(world, is_signed, method, state, status):
    commits = {sha: replace(made, is_signed=is_signed) for sha, made in world.store.commits.items()}
    world.store = replace(world.store, commits=world.store.commits.update(commits))
    anna = person(configure(world, needs_signatures=True), "anna")
    anna.now += 60_000

    assert [rule["type"] for rule in anna.json("GET", f"/repos/{WAZAA}/rules/branches/main")] == ["required_signatures"]
    assert [row["commit"]["verification"]["verified"] for row in anna.json("GET", f"{PULL}/commits")] == [is_signed]
    assert anna.json("GET", PULL)["mergeable_state"] == state
    assert anna.status("PUT", f"{PULL}/merge", {"merge_method": method}) == status


def test_ruleset_shows_its_merge_methods_and_refuses_the_others(world):
    anna = person(configure(world, rule_merge_methods=("squash",)), "anna")
    [rule] = anna.json("GET", "/repos/gerivdb/WAZAA/rules/branches/main")
    assert rule["parameters"]["allowed_merge_methods"] == ["squash"]
    assert anna.status("PUT", f"{PULL}/merge", {}) == 405
    assert anna.status("PUT", f"{PULL}/merge", {"merge_method": "squash"}) == 200


@pytest.mark.parametrize(
    ("scopes", "files", "status"),
    [
        (("repo",), {".github/workflows/tests.yml": "on: pull_request"}, 403),
        (("repo",), {".github/workflows/tests.yml": None}, 200),
        (("repo",), {".github/dependabot.yml": "version: 2"}, 200),
        (("repo", "workflow"), {".github/workflows/tests.yml": "on: pull_request"}, 200),
    ],
)
def test_merge_needs_the_scope_workflow_only_to_write_a_workflow(world, scopes, files, status):
    world.store = replace(world.store, token_scopes=scopes)
    world.act(acts.WriteFile("anna", WAZAA, ".github/workflows/tests.yml", "on: push"), START)
    world.act(acts.OpenPull("anna", WAZAA, "A change", number=900, files=files), START)
    assert person(world, "anna").status("PUT", f"/repos/{WAZAA}/pulls/900/merge", {}) == status


@pytest.mark.parametrize(
    "path",
    ["branches/{}", "rules/branches/{}", "git/trees/{}"]
    + [f"commits/{{}}/{part}" for part in ("check-runs", "status", "statuses", "pulls")],
)
def test_branch_with_a_slash_is_found_in_each_route(world, path):
    world.act(acts.OpenPull("anna", WAZAA, "A change", number=900, files={"a.py": "1"}, head="fix/tax/rates"), START)
    assert person(world, "anna").status("GET", f"/repos/{WAZAA}/{path.format('fix/tax/rates')}") == 200


def test_first_read_after_a_push_to_head_or_base_does_not_know_whether_it_can_merge(world):
    anna = person(world, "anna")
    anna.now += 60_000
    assert anna.json("GET", PULL)["mergeable"] is True
    for push in (acts.Push("anna", WAZAA, 30), acts.WriteFile("anna", WAZAA, "b.py", "2")):
        world.act(push, START)
        assert [anna.json("GET", PULL)["mergeable"] for _ in range(2)] == [None, True]
