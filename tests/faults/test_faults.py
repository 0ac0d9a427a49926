"""Groups of real processes under faults: ``make test-faults``. ``SEED`` and ``COMMANDS`` change the large runs."""

import os
import re
from collections.abc import Callable
from copy import replace
from pathlib import Path
from textwrap import indent

import pytest

from tests.faults.faults import ETCD_FAULT_NAMES, NETWORK_FAULTS, PROCESS_FAULTS
from tests.faults.run import FaultTestPlan, run_fault_test

SEED = int(os.environ.get("SEED", "1"))
COMMANDS = int(os.environ.get("COMMANDS", "1000"))
FAULTS = {
    "loopback": (*PROCESS_FAULTS, "SIGKILL", "SIGKILL", "SIGSTOP", "lost disk"),
    "namespaces": (*PROCESS_FAULTS, *NETWORK_FAULTS, "cut off"),
    "etcd": (*PROCESS_FAULTS, *ETCD_FAULT_NAMES, "SIGKILL"),
}
Passes = Callable[[FaultTestPlan], None]


@pytest.fixture
def passes(tmp_path: Path, request: pytest.FixtureRequest) -> Passes:
    def judge(plan: FaultTestPlan) -> None:
        failures, tally = run_fault_test(plan, tmp_path)
        title = f"{plan.scenario}, {plan.members} members, {plan.setting}, seed {plan.seed}"
        request.node.user_properties.append((title, indent(f"\n{tally}", "  ")))
        assert not failures, "\n".join([f"the logs are in {tmp_path}", *failures[:20]])

    return judge


@pytest.mark.long
def test_group_of_three_processes_survives_sigkill_of_the_leader(passes: Passes) -> None:
    passes(FaultTestPlan("faults", ("SIGKILL",), 9))


@pytest.mark.long
@pytest.mark.parametrize(
    ("members", "setting"), [(3, "loopback"), (5, "loopback"), (3, "namespaces"), (5, "namespaces"), (3, "etcd")]
)
def test_group_loses_and_duplicates_nothing_under_random_faults(members: int, setting: str, passes: Passes) -> None:
    passes(FaultTestPlan("faults", FAULTS[setting], COMMANDS, members, setting, SEED))


@pytest.mark.long
@pytest.mark.parametrize(("moment", "wakes"), [("token", "late"), ("confirmed", "late"), ("leaving", "soon")])
def test_frozen_leader_sends_at_most_its_in_flight_github_write_after_waking(
    moment: str, wakes: str, passes: Passes
) -> None:
    passes(FaultTestPlan("frozen", (moment, wakes), 30, setting="namespaces"))


@pytest.mark.long
def test_duplicate_reply_from_a_leader_that_wakes_late_is_not_removed(tmp_path: Path) -> None:
    """A known limit, see docs/dev/consensus.md. Nothing else may go wrong."""
    failures, tally = run_fault_test(FaultTestPlan("frozen", ("leaving", "late"), 5, setting="namespaces"), tmp_path)

    assert "0 lost, 1 twice" in tally, failures
    assert [failure for failure in failures if not re.search("shows 2 times|replies to", failure)] == []


PLANTED = {
    "202 before the commit": (FaultTestPlan("faults", ("SIGSTOP",), 30), "202 and not in the log"),
    "reads without a majority": (FaultTestPlan("faults", ("SIGSTOP",), 30), "not linearizable: Stale"),
    "claims what is taken": (FaultTestPlan("faults", ("SIGKILL",), 30, min_claims=30), "claim held twice"),
    "writes without confirm": (FaultTestPlan("frozen", ("token", "late"), 5, 3, "namespaces"), "former leader"),
    "replies without a look": (FaultTestPlan("frozen", ("leaving", "soon"), 5, 3, "namespaces"), "shows 2 times"),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", PLANTED)
def test_fault_test_checks_detect_each_planted_bug(bug: str, tmp_path: Path) -> None:
    plan, finding = PLANTED[bug]

    failures, _ = run_fault_test(replace(plan, bugs=(bug,)), tmp_path)

    assert any(re.search(finding, failure) for failure in failures), failures
