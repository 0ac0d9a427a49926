"""With thousands of writes due at once, GitHub's rate limits are respected, replies stay fast, and no write is lost.

The requests are counted from the sandbox's journal, not by the pacer.
"""

from copy import replace

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import HOUR, IssueId
from bot.github.limits import RateLimits as Allowance
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.record.payload import Done, Failed
from tests.choice import mark_long_except
from tests.lab.sandbox.client import START
from tests.orchestrator.act.backlog_harness import (
    MINUTE,
    SECOND,
    WAZAA,
    assert_rate_limits_respected,
    is_content,
    list_installation_requests,
    measure_help_latency_ms,
    most,
)
from tests.replica.harness import ReplicaHarness, build_seeded_store
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

REFUSED = r"[02468]1/(labels|dependencies/blocked_by)$"
"""Of the issues that wait for another, each has an odd number: these are one in ten."""


def waiting(pairs: int) -> Store:
    """The harness with so many issues that wait for another one: each needs a label, and GitHub's own relation."""
    world = World(build_seeded_store())
    for _ in range(pairs):
        other = world.act(acts.OpenIssue("tom", WAZAA, "First", ""), START).number
        world.act(acts.OpenIssue("tom", WAZAA, "Then", f"Depends on #{other}"), START)
    for hook in world.due_webhooks(START):
        world.delivered(hook, 202, START)
    return replace(world.store, deliveries=Map())


@pytest.mark.long
def test_backlog_does_not_delay_replies_and_every_write_is_done_or_logged_as_refused() -> None:
    pairs = 1_000  # more than GitHub allows in an hour
    lasting = Rule(ErrorStatus(410), method="POST", path=REFUSED, times=10_000)
    harness = ReplicaHarness(plan=FaultSchedule(rules=(lasting,)), store=waiting(pairs))
    harness.wait(MINUTE)
    assert len(harness.state.outbox) > 2 * pairs - 100
    for minutes in (0, 10, 30):
        harness.wait(minutes * MINUTE)
        assert measure_help_latency_ms(harness, "WAZAA#31") <= 2 * SECOND
    harness.wait(3 * HOUR)

    assert harness.is_simulation_idle()
    assert_rate_limits_respected(harness)
    refused = [request for request in list_installation_requests(harness) if request.status == 410]
    assert len(refused) == pairs // 5, "each once"
    ended = [payload for payload in harness.list_payloads() if isinstance(payload, Done | Failed)]
    assert len([payload for payload in ended if payload.refused is not None]) == pairs // 5
    shown = harness.world.store.relations.blockers
    assert len(shown) == pairs - pairs // 10
    assert sum("blocked" in harness.list_labels(f"WAZAA#{item.number}") for item in _every(harness)) == len(shown)


def _every(harness: ReplicaHarness) -> list[IssueId]:
    return [item for item in harness.world.store.issues if item.repo == harness.get_item_id("WAZAA#29").repo]


@pytest.mark.parametrize(
    "crash", mark_long_except([False, True], True), ids=["one leader", "another one from the middle"]
)
def test_hourly_write_limit_holds_across_restart(crash: bool) -> None:
    harness = ReplicaHarness(SimulationSettings(allowance=Allowance(content_per_hour=25)), NO_FAULTS, store=waiting(40))
    harness.wait(10 * MINUTE)
    if crash:
        harness.crash_and_restart()
    harness.wait(3 * HOUR)

    assert harness.is_simulation_idle()
    made = [request for request in list_installation_requests(harness) if is_content(request)]
    assert len(made) == 40
    assert most(HOUR, ((request.at, 1) for request in made)) == 20, "a fifth is kept for answers"
