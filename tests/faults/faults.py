"""Each fault lasts for an ``async with`` block. It shows that it took effect before the block ends."""

import asyncio
import re
import shutil
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import partial
from random import Random

from tests.cluster.etcd_servers import EtcdCluster
from tests.faults.processes import KILLED, Group

Fault = Callable[[Group, str, Random], AbstractAsyncContextManager[None]]
SECONDS = (0, 1, 6)
"""How much longer a member stays away. The longest makes connections close, and webhooks get 503."""


@asynccontextmanager
async def _kill(group: Group, name: str, _: Random) -> AsyncIterator[None]:
    assert await group.members[name].end() == KILLED
    yield
    await group.start(name)


@asynccontextmanager
async def _kill_all(group: Group, _: str, __: Random) -> AsyncIterator[None]:
    assert {*await group.kill()} == {KILLED}
    for name in group.members:
        await group.start(name)
    await group.healthy()
    yield


@asynccontextmanager
async def _freeze(group: Group, name: str, dice: Random) -> AsyncIterator[None]:
    member = group.members[name]
    member.freeze()
    member.order("hash")
    yield
    await asyncio.sleep(dice.choice(SECONDS))
    assert not member.results, f"{name} is not frozen"
    member.thaw()
    await group.result(name)


@asynccontextmanager
async def _full_disk(group: Group, name: str, _: Random) -> AsyncIterator[None]:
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
async def _slow_disk(group: Group, name: str, dice: Random) -> AsyncIterator[None]:
    await group.ask(name, "delay_writes", dice.choice((0.2, 0.8, 2.5)))
    yield
    await group.until(lambda: group.seen(name).delayed > 1)
    await group.ask(name, "delay_writes", 0)


@asynccontextmanager
async def _lost_disk(group: Group, name: str, dice: Random) -> AsyncIterator[None]:
    before = group.seen(name).replica
    async with _kill(group, name, dice):
        shutil.rmtree(group.data(name))
        yield
    await group.until(lambda: group.seen(name).replica)
    assert group.seen(name).replica != before


@asynccontextmanager
async def _cut(
    unheard: slice, unreached: slice, group: Group, name: str, dice: Random
) -> AsyncIterator[None]:
    machines, others = group.machines, dice.sample(group.well, len(group.well))
    assert machines is not None
    machines.cut(name, others[unheard], others[unreached])
    yield
    await asyncio.sleep(dice.choice(SECONDS))
    await group.until(lambda: machines.dropped(name))
    machines.connect(name)


def of_etcd(cluster: EtcdCluster) -> dict[str, Fault]:
    @asynccontextmanager
    async def kill(_: Group, __: str, dice: Random) -> AsyncIterator[None]:
        (node := dice.choice(cluster.nodes)).kill()
        yield
        node.start()
        await asyncio.to_thread(node.wait)

    @asynccontextmanager
    async def freeze(_: Group, __: str, dice: Random) -> AsyncIterator[None]:
        (node := dice.choice(cluster.nodes)).freeze()
        yield
        await asyncio.sleep(dice.choice(SECONDS))
        node.thaw()

    return dict(zip(OF_ETCD, (kill, freeze), strict=True))


_ALL, _ONE, _NONE = slice(None), slice(1), slice(0)
OF_PROCESSES: dict[str, Fault] = {
    "SIGKILL": _kill,
    "SIGKILL of all": _kill_all,
    "SIGSTOP": _freeze,
    "full disk": _full_disk,
    "slow disk": _slow_disk,
    "lost disk": _lost_disk,
}
OF_LINKS: dict[str, Fault] = {
    "cut off": partial(_cut, _ALL, _ALL),
    "only sends": partial(_cut, _ALL, _NONE),
    "only receives": partial(_cut, _NONE, _ALL),
    "one link cut": partial(_cut, _ONE, _ONE),
}
OF_ETCD = ("SIGKILL in etcd", "SIGSTOP in etcd")
MAY_LEAD_ON = {"SIGKILL of all", "slow disk", "one link cut", *OF_ETCD}
"""With any other fault at the leader, another member must take over."""
