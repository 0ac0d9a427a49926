"""Groups of real processes under faults: ``make test-faults``. ``SEED`` and ``COMMANDS`` change the large runs."""

import os
import re
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from textwrap import indent

import pytest

from tests.faults.faults import OF_ETCD, OF_LINKS, OF_PROCESSES
from tests.faults.run import Plan, run

SEED = int(os.environ.get("SEED", "1"))
COMMANDS = int(os.environ.get("COMMANDS", "1000"))
FAULTS = {
    "loopback": (*OF_PROCESSES, "SIGKILL", "SIGKILL", "SIGSTOP", "lost disk"),
    "namespaces": (*OF_PROCESSES, *OF_LINKS, "cut off"),
    "etcd": (*OF_PROCESSES, *OF_ETCD, "SIGKILL"),
}
UPGRADE = Plan("upgrade", ("higher versions", "one more kind"), 140)
Passes = Callable[[Plan], None]


@pytest.fixture
def passes(tmp_path: Path, request: pytest.FixtureRequest) -> Passes:
    def judge(plan: Plan) -> None:
        failures, tally = run(plan, tmp_path)
        title = f"{plan.scenario}, {plan.members} members, {plan.setting}, seed {plan.seed}"
        request.node.user_properties.append((title, indent(f"\n{tally}", "  ")))
        assert not failures, "\n".join([f"the logs are in {tmp_path}", *failures[:20]])

    return judge


@pytest.mark.long
def test_three_processes_outlive_their_leader(passes: Passes) -> None:
    passes(Plan("faults", ("SIGKILL",), 9))


@pytest.mark.long
@pytest.mark.parametrize(
    ("members", "setting"),
    [(3, "loopback"), (5, "loopback"), (3, "namespaces"), (5, "namespaces"), (3, "etcd")],
)
def test_nothing_is_lost_or_done_twice(members: int, setting: str, passes: Passes) -> None:
    passes(Plan("faults", FAULTS[setting], COMMANDS, members, setting, SEED))


@pytest.mark.long
@pytest.mark.parametrize(
    ("moment", "wakes"), [("token", "late"), ("confirmed", "late"), ("leaving", "soon")]
)
def test_a_frozen_leader_finishes_at_most_the_call_in_flight(
    moment: str, wakes: str, passes: Passes
) -> None:
    passes(Plan("frozen", (moment, wakes), 30, setting="namespaces"))


@pytest.mark.long
def test_a_duplicate_that_arrives_after_the_last_check_stays(tmp_path: Path) -> None:
    """A known limit, see docs/dev/consensus.md. Nothing else may go wrong."""
    failures, tally = run(Plan("frozen", ("leaving", "late"), 5, setting="namespaces"), tmp_path)

    assert "0 lost, 1 twice" in tally, failures
    assert [one for one in failures if not re.search("shows 2 times|replies to", one)] == []


@pytest.mark.long
def test_members_are_upgraded_one_by_one_under_load(passes: Passes) -> None:
    passes(UPGRADE)


PLANTED = {
    "202 before the commit": (Plan("faults", ("SIGSTOP",), 30), "202 and not in the log"),
    "reads without a majority": (Plan("faults", ("SIGSTOP",), 30), "not linearizable: Stale"),
    "claims what is taken": (Plan("faults", ("SIGKILL",), 30), "claim held twice"),
    "writes without confirm": (
        Plan("frozen", ("token", "late"), 5, 3, "namespaces"),
        "former leader",
    ),
    "replies without a look": (
        Plan("frozen", ("leaving", "soon"), 5, 3, "namespaces"),
        "shows 2 times",
    ),
    "compares all hashes": (UPGRADE, "differs from that of a"),
    "acts at any version": (
        Plan("upgrade", ("higher versions",), 35),
        "wrong rules|newer ecos .rules",
    ),
}


@pytest.mark.long
@pytest.mark.parametrize("bug", PLANTED)
def test_a_planted_bug_is_found(bug: str, tmp_path: Path) -> None:
    plan, finding = PLANTED[bug]

    failures, _ = run(replace(plan, bugs=(bug,)), tmp_path)

    assert any(re.search(finding, one) for one in failures), failures
