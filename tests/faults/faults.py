"""The faults that tests inject into a group of processes.

Each fault lasts for an ``async with`` block, and verifies that it took effect before the block ends.
"""

import asyncio
import re
import shutil
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import partial
from random import Random

from tests.cluster.etcd_servers import EtcdCluster
from tests.faults.processes import KILLED_EXIT_CODE, ProcessGroup

Fault = Callable[[ProcessGroup, str, Random], AbstractAsyncContextManager[None]]
EXTRA_DOWNTIMES_S = (0, 1, 6)
"""The choices for how much longer a member stays unreachable. With the longest, connections close and
webhooks get 503.
"""


@asynccontextmanager
async def _kill_member(group: ProcessGroup, name: str, _: Random) -> AsyncIterator[None]:
    assert await group.members[name].end() == KILLED_EXIT_CODE
    yield
    await group.start(name)


@asynccontextmanager
async def _kill_and_restart_all(group: ProcessGroup, _: str, __: Random) -> AsyncIterator[None]:
    assert {*await group.kill()} == {KILLED_EXIT_CODE}
    for name in group.members:
        await group.start(name)
    await group.wait_until_all_healthy()
    yield


@asynccontextmanager
async def _freeze_member(group: ProcessGroup, name: str, dice: Random) -> AsyncIterator[None]:
    member = group.members[name]
    member.freeze()
    member.order("hash")
    yield
    await asyncio.sleep(dice.choice(EXTRA_DOWNTIMES_S))
    assert not member.results, f"{name} is not frozen"
    member.thaw()
    await group.result(name)


@asynccontextmanager
async def _fill_disk(group: ProcessGroup, name: str, _: Random) -> AsyncIterator[None]:
    member = group.members[name]
    member.may_end = True
    filler = group.machines.fill(name) if group.machines else None
    if filler is None:
        member.order("limit_files")
    await group.until(member.ended.done)
    assert member.ended.result() != 0, member.said
    assert re.search("disk is full|disk I/O error", member.said.splitlines()[-1]), member.said
    yield
    if filler is not None:
        filler.unlink()
    await group.start(name)


@asynccontextmanager
async def _slow_down_disk(group: ProcessGroup, name: str, dice: Random) -> AsyncIterator[None]:
    await group.ask(name, "delay_writes", dice.choice((0.2, 0.8, 2.5)))
    yield
    await group.until(lambda: group.seen(name).delayed > 1)
    await group.ask(name, "delay_writes", 0)


@asynccontextmanager
async def _erase_disk(group: ProcessGroup, name: str, dice: Random) -> AsyncIterator[None]:
    before = group.seen(name).replica
    async with _kill_member(group, name, dice):
        shutil.rmtree(group.data(name))
        yield
    await group.until(lambda: group.seen(name).replica)
    assert group.seen(name).replica != before


@asynccontextmanager
async def _cut_links(
    unheard: slice, unreached: slice, group: ProcessGroup, name: str, dice: Random
) -> AsyncIterator[None]:
    """Drop the packets between the member ``name`` and other members.

    The two slices select from the members without a fault, in random order: ``unheard`` those whose packets
    do not arrive, and ``unreached`` those that get no packets.
    """
    machines, others = (group.machines, dice.sample(group.members_without_fault, len(group.members_without_fault)))
    assert machines is not None
    machines.cut(name, others[unheard], others[unreached])
    yield
    await asyncio.sleep(dice.choice(EXTRA_DOWNTIMES_S))
    await group.until(lambda: machines.count_dropped_packets(name))
    machines.connect(name)


def build_etcd_faults(cluster: EtcdCluster) -> dict[str, Fault]:
    """Return the faults that kill or freeze a random node of ``cluster``, by name."""

    @asynccontextmanager
    async def kill(_: ProcessGroup, __: str, dice: Random) -> AsyncIterator[None]:
        (node := dice.choice(cluster.nodes)).kill()
        yield
        node.start()
        await asyncio.to_thread(node.wait)

    @asynccontextmanager
    async def freeze(_: ProcessGroup, __: str, dice: Random) -> AsyncIterator[None]:
        (node := dice.choice(cluster.nodes)).freeze()
        yield
        await asyncio.sleep(dice.choice(EXTRA_DOWNTIMES_S))
        node.thaw()

    return dict(zip(ETCD_FAULT_NAMES, (kill, freeze), strict=True))


_ALL, _ONE, _NONE = slice(None), slice(1), slice(0)
PROCESS_FAULTS: dict[str, Fault] = {
    "SIGKILL": _kill_member,
    "SIGKILL of all": _kill_and_restart_all,
    "SIGSTOP": _freeze_member,
    "full disk": _fill_disk,
    "slow disk": _slow_down_disk,
    "lost disk": _erase_disk,
}
NETWORK_FAULTS: dict[str, Fault] = {
    "cut off": partial(_cut_links, _ALL, _ALL),
    "only sends": partial(_cut_links, _ALL, _NONE),
    "only receives": partial(_cut_links, _NONE, _ALL),
    "one link cut": partial(_cut_links, _ONE, _ONE),
}
ETCD_FAULT_NAMES = ("SIGKILL in etcd", "SIGSTOP in etcd")
FAULTS_WITHOUT_FAILOVER = {"SIGKILL of all", "slow disk", "one link cut", *ETCD_FAULT_NAMES}
"""The faults under which the leader may stay the leader. With any other fault at the leader, another member
must take over.
"""
