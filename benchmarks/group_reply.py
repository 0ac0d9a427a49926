"""``reply`` with one replica and with three, for ``group``. All processes share all cores."""

import asyncio
import time
from contextlib import AsyncExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

from benchmarks.harness import machine
from benchmarks.harness.process import Process, python
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox
from benchmarks.reply import TIMEOUT, WARM_UP, Play, Watch, beside, latencies, now
from bot.cli.admin.group import send_group_request
from bot.cli.admin.group_init import init_group
from bot.cluster.group.founding import GroupFolder
from bot.lab.sandbox import shell
from bot.record.group import GroupMemberSeat
from tests.programs import find_free_ports

ONE = "reply, one replica"
THREE = ("reply, three replicas, to the leader", "reply, three replicas, to a follower")


async def measure(rows: Rows, size: Size) -> None:
    for names in ("a", "abc"):
        async with AsyncExitStack() as stack:
            folder = Path(stack.enter_context(TemporaryDirectory(prefix="bench-", dir=size.folder)))
            play, listening = await start(stack, folder, names)
            await imported(play)
            for nth, (row, port) in enumerate(listening.items()):
                play.box.webhook_url = f"http://127.0.0.1:{port}/webhooks"
                first = 1 + nth * (WARM_UP + size.commands)
                disk = machine.sync_latency(folder, size.syncs)
                taken, _ = await play.round(first, WARM_UP + size.commands, size.tempo)
                rows.add(row, latencies(taken[WARM_UP:]) | {"fdatasync_p50_ms": disk["p50_ms"]})


async def start(stack: AsyncExitStack, folder: Path, names: str) -> tuple[Play, dict[str, int]]:
    """Also returns the port for the webhooks of each row."""
    watch, files, (floor, *ports) = Watch(), GroupFolder(folder / "group"), find_free_ports(7)
    there = sandbox.found(sandbox.private_key(), watch)
    box = await stack.enter_async_context(shell.running(there.world, None, None, now))
    listening, alone = {name: ports.pop() for name in names}, len(names) == 1
    if not alone:
        seats = [GroupMemberSeat(name, f"127.0.0.1:{ports.pop()}", "") for name in names]
        await asyncio.to_thread(init_group, folder / names[0], files, seats)
    processes = [Process(python("synced", floor, folder / "floor"), core=None)]
    for name, port in listening.items():
        command = python("unpaced_bot") if alone else python("unpaced_bot", files.get_config_path(name))
        environment = there.environment(box.api_url, folder / name, port)
        processes.append(Process(command, environment, core=None))
    for process in processes:
        await stack.enter_async_context(beside(process))
    play = Play(there, box, watch, floor)
    if alone:
        return play, {ONE: listening[names]}
    leader = listening.pop(await asyncio.to_thread(_leader, environment))
    return play, dict(zip(THREE, (leader, listening.popitem()[1]), strict=True))


async def imported(play: Play) -> None:
    """A new replica first imports the repository, which would delay the replies. Wait for a second without requests."""
    journal, seen = play.there.world.journal, -1
    while len(journal) > seen:
        seen = len(journal)
        await asyncio.sleep(1)


def _leader(environment: dict[str, str]) -> str:
    """Waits until all three vote."""
    end = time.monotonic() + TIMEOUT
    while not ((status := send_group_request(environment, "status")).healthy and status.leader):
        if time.monotonic() > end:
            raise RuntimeError(f"the group is not healthy: {status}")
        time.sleep(0.1)
    return status.leader
