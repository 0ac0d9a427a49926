"""One run: a sandbox, a group, agents, a scenario, and the checks.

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

import httpx
import pytest

from bot.feature_list import register_features
from bot.record.payload import make_webhook_cause
from tests.cluster.etcd_servers import EtcdCluster
from tests.end_to_end.process import ROOT
from tests.faults.agents import Agents
from tests.faults.checks import check
from tests.faults.faults import OF_LINKS, OF_PROCESSES, of_etcd
from tests.faults.github import GitHub
from tests.faults.machines import BRIDGE, UNSHARE, Machines, obstacle
from tests.faults.processes import Group
from tests.faults.scenarios import Scenarios
from tests.lab.sandbox.client import APP_ID

AGENTS = ("one", "two", "three", "four")
LOOKS = 100
"""A delivery is lost if an idle leader has read so many pages of GitHub's list, and not asked for it."""


@dataclass(frozen=True)
class Plan:
    """``scenario``: a method of ``Scenarios``. ``setting``: loopback, namespaces or etcd. ``bugs``: patches for all."""

    scenario: str
    arguments: Sequence[str]
    commands: int
    members: int = 3
    setting: str = "loopback"
    seed: int = 1
    bugs: Sequence[str] = ()


def run(plan: Plan, folder: Path) -> tuple[list[str], str]:
    """The failures, and a tally."""
    if plan.setting != "namespaces":
        return asyncio.run(_judged(plan, folder))
    if why := obstacle():
        pytest.skip(why)
    command = (*UNSHARE, sys.executable, "-m", __name__, json.dumps(asdict(plan)), str(folder))
    subprocess.run(command, cwd=ROOT, check=True)
    failures, tally = json.loads((folder / "result.json").read_text())
    return failures, tally


async def _judged(plan: Plan, folder: Path) -> tuple[list[str], str]:
    names, dice = [*"abcde"[: plan.members]], Random(plan.seed)
    machines = Machines(folder, names) if plan.setting == "namespaces" else None
    github = GitHub(folder, plan.commands, plan.seed)
    async with AsyncExitStack() as stack:
        etcd = stack.enter_context(EtcdCluster()) if plan.setting == "etcd" else None
        await stack.enter_async_context(github.serving(BRIDGE if machines else "127.0.0.1", names))
        client = await stack.enter_async_context(httpx.AsyncClient(trust_env=False))
        group = Group(folder, github.urls, machines, plan.bugs)
        stack.push_async_callback(group.kill)
        # ecos asks for a delivery only a few times in a term, so that goes where a proxy would send it.
        github.route = lambda again: group.seen(dice.choice(group.well if again else names)).url
        await group.found(etcd.address() if etcd else None)
        faults = OF_PROCESSES | OF_LINKS | (of_etcd(etcd) if etcd else {})
        scenarios = Scenarios(group, github, faults, plan.commands, Random(plan.seed))
        try:
            return await _play(plan, scenarios, Agents(group, client, dice))
        except* AssertionError as failed:
            failures = [*map(repr, failed.exceptions)]
        finally:
            print(*(one.seen for one in group.members.values() if one.seen.pid), sep="\n")
    return failures, ""


async def _play(plan: Plan, scenarios: Scenarios, agents: Agents) -> tuple[list[str], str]:
    group, github = scenarios.group, scenarios.github
    await settled(group, github)
    for name in AGENTS:
        await agents.add(name)
    await settled(group, github)
    async with asyncio.TaskGroup() as tasks:
        for name in AGENTS:
            tasks.create_task(agents.work(name))
        happened = await getattr(scenarios, plan.scenario)(*plan.arguments)
        await group.until(lambda: plan.bugs or (agents.held and agents.refused))
        agents.stopping = True
    upto = await settled(group, github)
    await group.kill()
    failures, tally = check(group, github, upto)
    claims = f"{len(agents.held)} claims held, {agents.refused} refused"
    return [*failures, *agents.failures()], f"{happened}\n{tally}; {claims}"


async def settled(group: Group, github: GitHub) -> int:
    """Wait until all work is done, and all members are at the same entry. Returns its index."""

    def arrived() -> bool:
        return all(
            make_webhook_cause(APP_ID, one.guid) in group.trace.decided
            or any(attempt.status in (202, 204) for attempt in one.attempts)
            for one in github.world.store.deliveries.values()
        )

    def quiet() -> bool:
        if not github.idle() or any(one.seen.pending for one in group.members.values()):
            github.listed = 0
            return False
        return arrived() or github.listed > LOOKS

    while True:
        await group.until(quiet)
        known, upto = github.world.store, group.seen("a").applied
        states = await asyncio.gather(*(group.ask(name, "hash") for name in group.members))
        if {at for at, _ in states} == {upto} and github.world.store is known:
            assert len({digest for _, digest in states}) == 1, f"the states differ at {upto}"
            return upto


if __name__ == "__main__":
    register_features()
    result = asyncio.run(_judged(Plan(**json.loads(sys.argv[1])), Path(sys.argv[2])))
    Path(sys.argv[2], "result.json").write_text(json.dumps(result))
