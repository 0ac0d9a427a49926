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
from tests.orchestrator.act.test_backlog import (
    MINUTE,
    SECOND,
    WAZAA,
    assert_rate_limits_respected,
    list_installation_requests,
    measure_help_latency_ms,
)
from tests.replica.harness import ReplicaHarness, build_seeded_store, build_test_policy

NAME = "ecos / dependencies"


@cache
def build_store_with_pulls(dependants: int, others: int) -> Store:
    """Return a GitHub store with ``dependants`` pull requests that wait for WAZAA#31, and ``others`` that do not."""
    world = World(build_seeded_store())
    for _ in range(dependants):
        world.act(acts.OpenPull("tom", WAZAA, "Waits", "Depends-On: #31"), START)
    for _ in range(others):
        world.act(acts.OpenPull("tom", WAZAA, "Free", ""), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def count_conclusions(harness: ReplicaHarness) -> dict[str | None, int]:
    """How many pull requests have which result on their newest commit."""
    found: dict[str | None, int] = {}
    store = harness.world.store
    for pull in store.issues.values():
        if pull.branch is None or not pull.open:
            continue
        runs = [
            check_run for check_run in store.checks_of(pull.branch.head) if check_run.name == NAME
        ]
        told = max(runs, key=lambda check_run: check_run.id).conclusion if runs else None
        found[told] = found.get(told, 0) + 1
    return found


@pytest.mark.long
@pytest.mark.parametrize("many", [100, 1_000], ids=["some", "thousands"])
def test_many_due_checks_are_written_correctly_before_labels_within_rate_limits(many: int) -> None:
    harness = ReplicaHarness(
        policy=build_test_policy(checks="gate"), store=build_store_with_pulls(many, many)
    )
    harness.wait(2 * HOUR)
    assert harness.is_simulation_idle()
    assert count_conclusions(harness) == {"failure": many, "success": many + 1}

    seen = len(list_installation_requests(harness))
    harness.act(acts.CloseIssue("tom", WAZAA, 31))
    harness.wait(MINUTE)
    assert measure_help_latency_ms(harness, "WAZAA#29") <= 2 * SECOND
    harness.wait(HOUR)

    assert harness.is_simulation_idle()
    assert count_conclusions(harness) == {"success": 2 * many + 1}
    assert_rate_limits_respected(harness)
    written = [
        call.path for call in list_installation_requests(harness)[seen:] if call.method != "GET"
    ]
    checks = [nth for nth, path in enumerate(written) if "/check-runs" in path]
    labels = [nth for nth, path in enumerate(written) if "/labels" in path]
    assert len(checks) == len(labels) == many
    assert max(checks) < min(labels) + 10
