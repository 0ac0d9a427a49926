"""GitHub's own stacks and a required merge queue refuse the usual merge, and a deletion can name its commit."""

import pytest

from bot.features.pulls.merging.branch_deletion import _DELETE_MUTATION
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, WAZAA
from tests.lab.sandbox.client import START, Client, events, person

pytestmark = pytest.mark.slow

BOTTOM, MIDDLE, TOP = NUMBERS = 101, 102, 103


@pytest.fixture
def anna(world: World) -> Client:
    """Three pull requests are open, each on the branch of the one before."""
    base = "main"
    for number in NUMBERS:
        head = f"part-{number}"
        world.act(acts.OpenPull("anna", WAZAA, "Part", "", number, {head: "1"}, base=base, head=head), START)
        base = head
    return person(world, "anna")


def show(anna: Client, number: int):
    return anna.json("GET", f"{REPO}/pulls/{number}")


def test_stack_is_shown_and_refuses_the_usual_merge_until_it_is_dissolved(world: World, anna: Client) -> None:
    world.act(acts.StackPull("anna", WAZAA, TOP), START)

    stack = show(anna, MIDDLE)["stack"]
    assert (stack["base"]["ref"], stack["position"], stack["size"]) == ("main", 2, 3)
    assert events(world, START).count(("pull_request", "stacked")) == 3
    assert anna.status("PUT", f"{REPO}/pulls/{BOTTOM}/merge", {}) == 403
    with pytest.raises(Refusal, match="part of a stack"):
        world.act(acts.EditIssue("anna", WAZAA, TOP, base="main"), START)

    world.act(acts.StackPull("anna", WAZAA, BOTTOM, off=True), START)
    assert "stack" not in show(anna, TOP)
    assert anna.status("PUT", f"{REPO}/pulls/{BOTTOM}/merge", {}) == 200


def test_person_merges_a_pull_request_with_those_below_it(world: World, anna: Client) -> None:
    world.act(acts.StackPull("anna", WAZAA, TOP), START)

    world.act(acts.MergePull("anna", WAZAA, MIDDLE), START)

    pulls = [show(anna, number) for number in NUMBERS]
    assert [(pull["merged"], pull["base"]["ref"]) for pull in pulls] == [
        (True, "main"),
        (True, "main"),
        (False, "main"),
    ]
    assert pulls[0]["merge_commit_sha"] == pulls[1]["merge_commit_sha"]


def test_squash_of_a_stack_makes_a_commit_for_each_pull_request(world: World, anna: Client) -> None:
    world.act(acts.StackPull("anna", WAZAA, TOP), START)

    world.act(acts.MergePull("anna", WAZAA, TOP, squash=True), START)

    assert len({show(anna, number)["merge_commit_sha"] for number in NUMBERS} - {None}) == 3


@pytest.mark.usefixtures("anna")
def test_single_pull_request_makes_no_stack(world: World) -> None:
    with pytest.raises(Refusal) as refusal:
        world.act(acts.StackPull("anna", WAZAA, BOTTOM), START)

    assert refusal.value.status == 422


def test_required_queue_is_a_rule_and_the_only_way_into_the_default_branch(world: World, anna: Client) -> None:
    world.act(acts.RequireQueue("anna", WAZAA), START)

    assert [rule["type"] for rule in anna.json("GET", f"{REPO}/rules/branches/main")] == ["merge_queue"]
    assert anna.status("PUT", f"{REPO}/pulls/{BOTTOM}/merge", {}) == 405
    assert anna.status("PUT", f"{REPO}/pulls/{TOP}/merge", {}) == 200
    world.act(acts.QueuePull("anna", WAZAA, BOTTOM), START)
    assert show(anna, BOTTOM)["merged"]


def test_branch_is_deleted_only_at_the_commit_that_the_caller_names(world: World, anna: Client) -> None:
    world.act(acts.Push("anna", WAZAA, BOTTOM, {"later": "1"}), START)
    first, last = (commit["sha"] for commit in anna.json("GET", f"{REPO}/pulls/{BOTTOM}/commits"))
    branch = {"repository": anna.json("GET", REPO)["node_id"], "name": f"refs/heads/part-{BOTTOM}"}

    def delete(commit: str):
        return anna.json("POST", "/graphql", {"query": _DELETE_MUTATION, "variables": {**branch, "commit": commit}})

    assert "errors" in delete(first)
    assert anna.status("GET", f"{REPO}/branches/part-{BOTTOM}") == 200
    assert "errors" not in delete(last)
    assert anna.status("GET", f"{REPO}/branches/part-{BOTTOM}") == 404
    assert show(anna, MIDDLE)["state"] == "closed"
