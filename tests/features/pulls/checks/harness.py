"""Builds a simulated GitHub with waiting pull requests, and counts the conclusions of their checks."""

from copy import replace
from functools import cache

from bot.basics.persistent_map import Map
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START
from tests.orchestrator.act.backlog_harness import WAZAA
from tests.replica.harness import ReplicaHarness, build_seeded_store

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
        runs = [check_run for check_run in store.checks_of(pull.branch.head) if check_run.name == NAME]
        told = max(runs, key=lambda check_run: check_run.id).conclusion if runs else None
        found[told] = found.get(told, 0) + 1
    return found
