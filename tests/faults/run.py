"""Runs one fault test: starts a sandbox, a group and agents, plays a scenario, and checks the result.

The seed fixes the faults and the commands, but not the timing of the processes.
"""

import asyncio
import json
import subprocess
import sys
from collections.abc import Sequence
from contextlib import AsyncExitStack
from dataclasses import asdict, dataclass
from pathlib import Path
from random import Random

import httpx2
import pytest

from bot.features.feature_list import register_features
from bot.record.payload import make_webhook_cause
from tests.cluster.etcd_servers import EtcdCluster
from tests.end_to_end.process import ROOT
from tests.faults.agents import Agents
from tests.faults.checks import check_invariants
from tests.faults.faults import NETWORK_FAULTS, PROCESS_FAULTS, build_etcd_faults
from tests.faults.github import GroupSandbox
from tests.faults.machines import BRIDGE_ADDRESS, UNSHARE, Machines, explain_missing_namespaces
from tests.faults.processes import ProcessGroup
from tests.faults.scenarios import Scenarios
from tests.lab.sandbox.client import APP_ID

AGENTS = ("one", "two", "three", "four")
MAX_DELIVERY_PAGES = 100
"""A delivery counts as lost if an idle leader has read this many pages of GitHub's list without asking for it again."""


@dataclass(frozen=True)
class FaultTestPlan:
    """The parameters of one fault test."""

    scenario: str
    """The name of a method of ``Scenarios``."""
    arguments: Sequence[str]
    commands: int
    members: int = 3
    setting: str = "loopback"
    """Where the group runs: ``loopback``, ``namespaces`` or ``etcd``."""
    seed: int = 1
    bugs: Sequence[str] = ()
    """The names of the patches that all members get."""
    min_claims: int = 0
    """The run lasts until agents have held so many claims. On a slow machine, a scenario leaves time for few."""


def run_fault_test(plan: FaultTestPlan, folder: Path) -> tuple[list[str], str]:
    """Run the fault test that ``plan`` describes, and return the failures and a summary with statistics."""
    if plan.setting != "namespaces":
        return asyncio.run(_set_up_and_run(plan, folder))
    if reason := explain_missing_namespaces():
        pytest.skip(reason)
    command = (*UNSHARE, sys.executable, "-m", __name__, json.dumps(asdict(plan)), str(folder))
    subprocess.run(command, cwd=ROOT, check=True)
    failures, tally = json.loads((folder / "result.json").read_text())
    return failures, tally


async def _set_up_and_run(plan: FaultTestPlan, folder: Path) -> tuple[list[str], str]:
    names, dice = [*"abcde"[: plan.members]], Random(plan.seed)
    machines = Machines(folder, names) if plan.setting == "namespaces" else None
    github = GroupSandbox(folder, plan.commands, plan.seed)
    async with AsyncExitStack() as stack:
        etcd = stack.enter_context(EtcdCluster()) if plan.setting == "etcd" else None
        await stack.enter_async_context(github.serve_members(BRIDGE_ADDRESS if machines else "127.0.0.1", names))
        client = await stack.enter_async_context(httpx2.AsyncClient(trust_env=False))
        group = ProcessGroup(folder, github.urls, machines, plan.bugs)
        stack.push_async_callback(group.kill)
        # ecos asks for a delivery only a few times in a term, so that goes where a proxy would send it.
        github.route = lambda again: group.seen(dice.choice(group.members_without_fault if again else names)).url
        await group.create_and_start(etcd.address() if etcd else None)
        faults = PROCESS_FAULTS | NETWORK_FAULTS | (build_etcd_faults(etcd) if etcd else {})
        scenarios = Scenarios(group, github, faults, plan.commands, Random(plan.seed))
        try:
            return await _play_and_check(plan, scenarios, Agents(group, client, dice))
        except* AssertionError as failed:
            failures = [*map(repr, failed.exceptions)]
        finally:
            print(*(member.seen for member in group.members.values() if member.seen.pid), sep="\n")
    return failures, ""


async def _play_and_check(plan: FaultTestPlan, scenarios: Scenarios, agents: Agents) -> tuple[list[str], str]:
    group, github = scenarios.group, scenarios.github
    await wait_until_settled(group, github)
    for name in AGENTS:
        await agents.add(name)
    await wait_until_settled(group, github)
    async with asyncio.TaskGroup() as tasks:
        for name in AGENTS:
            tasks.create_task(agents.claim_until_stopped(name))
        happened = await getattr(scenarios, plan.scenario)(*plan.arguments)
        await group.until(lambda: plan.bugs or (agents.held and agents.refused))
        await group.until(lambda: len(agents.held) >= plan.min_claims)
        agents.stopping = True
    upto = await wait_until_settled(group, github)
    await group.kill()
    failures, tally = check_invariants(group, github, upto)
    claims = f"{len(agents.held)} claims held, {agents.refused} refused"
    return [*failures, *agents.find_claim_failures()], f"{happened}\n{tally}; {claims}"


async def wait_until_settled(group: ProcessGroup, github: GroupSandbox) -> int:
    """Wait until all work is done and all members have applied the same entry, and return the index of that entry."""

    def have_all_webhooks_arrived() -> bool:
        return all(
            make_webhook_cause(APP_ID, delivery.guid) in group.trace.decided
            or any(attempt.status in (202, 204) for attempt in delivery.attempts)
            for delivery in github.world.store.deliveries.values()
        )

    def is_quiet() -> bool:
        if not github.idle() or any(member.seen.pending for member in group.members.values()):
            github.listed = 0
            return False
        return have_all_webhooks_arrived() or github.listed > MAX_DELIVERY_PAGES

    while True:
        await group.until(is_quiet)
        store_before, upto = github.world.store, group.seen("a").applied
        states = await asyncio.gather(*(group.ask(name, "hash") for name in group.members))
        if {at for at, _ in states} == {upto} and github.world.store is store_before:
            assert len({digest for _, digest in states}) == 1, f"the states differ at {upto}"
            return upto


if __name__ == "__main__":
    register_features()
    result = asyncio.run(_set_up_and_run(FaultTestPlan(**json.loads(sys.argv[1])), Path(sys.argv[2])))
    Path(sys.argv[2], "result.json").write_text(json.dumps(result))
