"""The merge queue: pull requests merge one behind the other, once the required check of each passed."""

from typing import Any

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.world import World
from tests.lab.sandbox.checks_harness import REPO, RUNS, WAZAA, head
from tests.lab.sandbox.client import START, Client, payloads

pytestmark = pytest.mark.slow


def groups(world: World) -> list[tuple[str, int, str | None, Any]]:
    """The action, number, reason and group of each event about the queue."""
    told = [one for one in payloads(world, START) if "merge_group" in one]
    return [
        (
            one["action"],
            int(one["merge_group"]["head_ref"].split("/pr-")[1].split("-")[0]),
            one.get("reason"),
            one["merge_group"],
        )
        for one in told
    ]


@pytest.fixture
def me(world: World, client: Client) -> Client:
    """Numbers 30 and 31 are in the queue, and ``gate`` is required."""
    me = client.signed_in()
    world.act(acts.OpenPull("anna", WAZAA, "Another", files={"b.md": "b"}), START)
    world.act(acts.RequireCheck("anna", WAZAA, "gate"), START)
    for number in (30, 31):
        conclude(me, head(me, number))
        world.act(acts.QueuePull("anna", WAZAA, number), START)
    return me


def conclude(me: Client, sha: str, conclusion: str = "success") -> None:
    me.json("POST", RUNS, {"name": "gate", "head_sha": sha, "conclusion": conclusion})


def test_each_group_is_based_on_the_one_before(world: World, me: Client) -> None:
    (_, _, _, first), (_, _, _, second) = groups(world)
    assert first["head_ref"] == f"refs/heads/gh-readonly-queue/main/pr-30-{first['base_sha']}"
    assert (second["base_sha"], second["base_ref"]) == (first["head_sha"], "refs/heads/main")

    conclude(me, second["head_sha"])
    assert groups(world) == []
    conclude(me, first["head_sha"])
    assert [one[:3] for one in groups(world)] == [
        ("destroyed", 30, "merged"), ("destroyed", 31, "merged"),
    ]  # fmt: skip
    merged = me.json("GET", f"{REPO}/pulls/31")
    assert (merged["merged"], merged["merge_commit_sha"]) == (True, second["head_sha"])
    assert me.status("GET", f"{REPO}/contents/b.md") == 200


@pytest.mark.parametrize("how", ["failed", "removed", "pushed"])
def test_what_leaves_the_queue_lets_the_next_start_anew(world: World, me: Client, how: str) -> None:
    (_, _, _, first), _ = groups(world)
    match how:
        case "failed":
            conclude(me, first["head_sha"], "failure")
        case "removed":
            world.act(acts.QueuePull("anna", WAZAA, 30, off=True), START)
        case _:
            world.act(acts.Push("tom", WAZAA, 30), START)
    left, stale, anew = groups(world)
    assert left[:3] == ("destroyed", 30, "dequeued")
    assert stale[:3] == ("destroyed", 31, "invalidated")
    assert (anew[:3], anew[3]["base_sha"]) == (("checks_requested", 31, None), first["base_sha"])
