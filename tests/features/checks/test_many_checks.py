"""Thousands of checks are due at once: they are written before comments and labels, within GitHub's limits."""

from dataclasses import replace
from functools import cache

import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.vocabulary import HOUR
from tests.lab.sandbox.client import START
from tests.orchestrator.act.test_backlog import MINUTE, SECOND, WAZAA, answered, calls, check_limits
from tests.replica.harness import ReplicaHarness, policy, seeded_store

NAME = "ecos / dependencies"


@cache
def busy(dependants: int, others: int) -> Store:
    """The harness with pull requests that wait for WAZAA#31, and as many that wait for nothing."""
    world = World(seeded_store())
    for _ in range(dependants):
        world.act(acts.OpenPull("tom", WAZAA, "Waits", "Depends-On: #31"), START)
    for _ in range(others):
        world.act(acts.OpenPull("tom", WAZAA, "Free", ""), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def conclusions(harness: ReplicaHarness) -> dict[str | None, int]:
    """How many pull requests have which result on their newest commit."""
    found: dict[str | None, int] = {}
    store = harness.world.store
    for pull in store.issues.values():
        if pull.branch is None or not pull.open:
            continue
        runs = [one for one in store.checks_of(pull.branch.head) if one.name == NAME]
        told = max(runs, key=lambda one: one.id).conclusion if runs else None
        found[told] = found.get(told, 0) + 1
    return found


@pytest.mark.long
@pytest.mark.parametrize("many", [100, 1_000], ids=["some", "thousands"])
def test_checks_go_before_comments_and_each_is_right(many: int) -> None:
    harness = ReplicaHarness(policy=policy(checks="gate"), store=busy(many, many))
    harness.wait(2 * HOUR)
    assert harness.quiet()
    assert conclusions(harness) == {"failure": many, "success": many + 1}

    seen = len(calls(harness))
    harness.act(acts.CloseIssue("tom", WAZAA, 31))
    harness.wait(MINUTE)
    assert answered(harness, "WAZAA#29") <= 2 * SECOND
    harness.wait(HOUR)

    assert harness.quiet()
    assert conclusions(harness) == {"success": 2 * many + 1}
    check_limits(harness)
    written = [one.path for one in calls(harness)[seen:] if one.method != "GET"]
    checks = [nth for nth, path in enumerate(written) if "/check-runs" in path]
    labels = [nth for nth, path in enumerate(written) if "/labels" in path]
    assert len(checks) == len(labels) == many
    assert max(checks) < min(labels) + 10
