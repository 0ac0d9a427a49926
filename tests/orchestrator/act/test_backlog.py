"""Thousands of writes are due at once: GitHub's limits hold, nobody waits behind them, and nothing is lost.

What GitHub allows is counted here from the sandbox's journal, not by the pacer.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

import pytest
from immutables import Map

from bot.github.limits import RateLimits as Allowance
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultPlan, Rule, Status
from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.record.payload import Done, Failed
from bot.vocabulary import HOUR, IssueId, RepoName
from tests.lab.sandbox.client import START
from tests.replica.harness import ReplicaHarness, seeded_store
from tests.replica.virtual import Course

WAZAA = RepoName("gerivdb", "WAZAA")
SECOND, MINUTE = 1_000, 60_000
REFUSED = r"[02468]1/(labels|dependencies/blocked_by)$"
"""Of the issues that wait for another, each has an odd number: these are one in ten."""


def waiting(pairs: int) -> Store:
    """The harness with so many issues that wait for another one: each needs a label, and GitHub's own relation."""
    world = World(seeded_store())
    for _ in range(pairs):
        other = world.act(acts.OpenIssue("tom", WAZAA, "First", ""), START).number
        world.act(acts.OpenIssue("tom", WAZAA, "Then", f"Depends on #{other}"), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


def calls(harness: ReplicaHarness) -> list[Requested]:
    """Those of the installation of most repositories, in the order in which they arrived."""
    every = [one for one in harness.world.journal if isinstance(one, Requested)]
    (caller,) = {one.caller for one in every if "/WAZAA/" in one.path}
    return [one for one in every if one.caller == caller]


def is_content(call: Requested) -> bool:
    return call.method != "GET" and not re.search("/(labels|reactions|check-runs)", call.path)


def most(span: int, weights: Iterator[tuple[int, int]]) -> int:
    """The highest sum of weights within ``span`` ms."""
    spent: list[tuple[int, int]] = []
    highest = 0
    for at, weight in weights:
        spent = [one for one in spent if one[0] > at - span] + [(at, weight)]
        highest = max(highest, sum(one[1] for one in spent))
    return highest


def check_limits(harness: ReplicaHarness) -> None:
    made = calls(harness)
    assert not [one for one in made if one.status in (403, 429)]
    assert most(HOUR, ((one.at, 1) for one in made)) <= 5_000
    assert most(MINUTE, ((one.at, 1 if one.method == "GET" else 5) for one in made)) <= 900
    assert most(MINUTE, ((one.at, 1) for one in made if is_content(one))) <= 80
    assert most(HOUR, ((one.at, 1) for one in made if is_content(one))) <= 500
    assert most(10 * SECOND, ((one.at, 1) for one in made if one.method != "GET")) <= 20


def answered(harness: ReplicaHarness, where: str) -> int:
    """How long (ms) somebody waits for the answer to ``/ecos help``."""
    before, asked = len(harness.said(where)), harness.now
    harness.say("tom", where, "/ecos help")
    while len(harness.said(where)) == before:
        harness.step()
    return harness.now - asked


@pytest.mark.long
def test_nobody_waits_behind_a_backlog_and_each_is_done_or_its_refusal_known() -> None:
    pairs = 1_000  # more than GitHub allows in an hour
    lasting = Rule(Status(410), method="POST", path=REFUSED, times=10_000)
    harness = ReplicaHarness(plan=FaultPlan(rules=(lasting,)), store=waiting(pairs))
    harness.wait(MINUTE)
    assert len(harness.state.outbox) > 2 * pairs - 100
    for minutes in (0, 10, 30):
        harness.wait(minutes * MINUTE)
        assert answered(harness, "WAZAA#31") <= 2 * SECOND
    harness.wait(3 * HOUR)

    assert harness.quiet()
    check_limits(harness)
    refused = [one for one in calls(harness) if one.status == 410]
    assert len(refused) == pairs // 5, "each once"
    ended = [one for one in harness.payloads() if isinstance(one, Done | Failed)]
    assert len([one for one in ended if one.refused is not None]) == pairs // 5
    shown = harness.world.store.relations.blockers
    assert len(shown) == pairs - pairs // 10
    assert sum(
        "blocked" in harness.labels(f"WAZAA#{item.number}") for item in _every(harness)
    ) == len(shown)


def _every(harness: ReplicaHarness) -> list[IssueId]:
    return [item for item in harness.world.store.issues if item.repo == harness.id("WAZAA#29").repo]


@pytest.mark.parametrize("crash", [False, True], ids=["one leader", "another one from the middle"])
def test_what_was_written_within_the_hour_counts_after_a_restart(crash: bool) -> None:
    harness = ReplicaHarness(
        Course(allowance=Allowance(content_per_hour=25)), NO_FAULTS, store=waiting(40)
    )
    harness.wait(10 * MINUTE)
    if crash:
        harness.die()
    harness.wait(3 * HOUR)

    assert harness.quiet()
    made = [one for one in calls(harness) if is_content(one)]
    assert len(made) == 40
    assert most(HOUR, ((one.at, 1) for one in made)) == 20, "a fifth is kept for answers"
