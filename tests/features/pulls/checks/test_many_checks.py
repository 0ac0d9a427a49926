"""Thousands of checks are due at once: they are written before comments and labels, within GitHub's limits."""

import pytest

from bot.basics.vocabulary import HOUR
from bot.lab.sandbox import acts
from tests.features.pulls.checks.harness import build_store_with_pulls, count_conclusions
from tests.orchestrator.act.backlog_harness import (
    MINUTE,
    SECOND,
    WAZAA,
    assert_rate_limits_respected,
    list_installation_requests,
    measure_help_latency_ms,
)
from tests.replica.harness import ReplicaHarness, build_test_policy


@pytest.mark.long
@pytest.mark.parametrize("many", [100, 1_000], ids=["some", "thousands"])
def test_many_due_checks_are_written_correctly_before_labels_within_rate_limits(many: int) -> None:
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"), store=build_store_with_pulls(many, many))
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
    written = [call.path for call in list_installation_requests(harness)[seen:] if call.method != "GET"]
    checks = [nth for nth, path in enumerate(written) if "/check-runs" in path]
    labels = [nth for nth, path in enumerate(written) if "/labels" in path]
    assert len(checks) == len(labels) == many
    assert max(checks) < min(labels) + 10
