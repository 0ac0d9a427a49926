"""Builds a plan with many sub-issues or dependencies, and counts its relations and their calls on GitHub."""

from copy import replace

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import IssueRef, RepoName
from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness, build_seeded_store, parse_issue_name

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN, CHORE = "WAZAA#29", "WAZAA#31"


def stated(number: int, text: str, by_hand: int = 0) -> Store:
    """The harness with so many more issues that say ``text``, and some that a person made parts of the plan."""
    world = World(build_seeded_store())
    for _ in range(number):
        world.act(acts.OpenIssue("tom", WAZAA, "A part", text), START)
    for _ in range(by_hand):
        made = world.act(acts.OpenIssue("tom", WAZAA, "By hand", ""), START).number
        assert made is not None
        world.act(acts.AddSubIssue("tom", WAZAA, made, parse_issue_name(PLAN)), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def parts(harness: ReplicaHarness) -> tuple[IssueRef, ...]:
    """The sub-issues of the plan on GitHub."""
    every = harness.world.store.relations.sub_issues(harness.get_item_id(PLAN))
    return tuple(IssueRef(WAZAA, issue.number) for issue in every)


def related(harness: ReplicaHarness, method: str = "POST", status: int | None = None) -> int:
    """How many calls read or wrote a relation, with this answer."""
    return sum(
        isinstance(entry, Requested)
        and (entry.method, entry.status) == (method, status or entry.status)
        and ("/sub_issue" in entry.path or "/dependencies/" in entry.path or "/parent" in entry.path)
        for entry in harness.world.journal
    )
