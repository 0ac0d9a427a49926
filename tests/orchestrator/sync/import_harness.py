"""Builds a simulated GitHub with issues and comments from before ecos was installed."""

from copy import replace
from functools import cache

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START
from tests.replica.harness import build_seeded_store

MANY = 300
WAZAA = RepoName("gerivdb", "WAZAA")


@cache
def build_store_with_history(issue_count: int = MANY) -> Store:
    """Return a sandbox store with ``issue_count`` more issues, each with a comment, and no record of their webhooks."""
    world = World(build_seeded_store())
    for nth in range(issue_count):
        opened = world.act(acts.OpenIssue("tom", WAZAA, f"Work {nth}", "Part of #29"), START)
        assert opened.number is not None
        text = f"Depends on FLUENCE#20\n\n/ecos link #31 as uses\n\n{nth}"
        by = ("anna", "tom", "rita", "renobot")[nth % 4]
        world.act(acts.Comment(by, WAZAA, opened.number, text), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def drop_webhooks_from_store(world: World) -> Store:
    """Return the store of ``world`` without any pending or recorded webhook deliveries."""
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())
