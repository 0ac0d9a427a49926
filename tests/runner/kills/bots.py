"""Moves the lab's bot, or its Raft group, into processes that can get a SIGKILL. As a program, it is one of them."""

import asyncio
import os
import pickle
import socket
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path

import structlog

from bot.api.server import get_socket_url, open_listening_socket
from bot.api.shared_socket import Shared
from bot.cluster.group.local import LOOPBACK, LocalGroup
from bot.config.folder import get_bot_address_path, get_local_group_path, renew_operator_token
from bot.config.group import read_group_file
from bot.config.settings import Settings
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.demo.timeouts import TIMEOUTS
from bot.lab.runs.lab import Lab
from bot.running import run_replica
from bot.system.child_process import ChildProcess
from bot.system.private_files import write_private_file
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import Duration

ROOT = Path(__file__).parents[3]
QUICK = replace(
    TIMEOUTS, loop=replace(TIMEOUTS.loop, reconcile=Duration(1_000), grace=Duration(500))
)


@dataclass
class Processes:
    """Each starts again when it was killed."""

    lab: Lab
    listening: socket.socket
    token: str
    leader: ChildProcess | None = None
    faults: list[str] = field(default_factory=list)

    def kill(self) -> bool:
        """False if nobody leads."""
        leader, self.leader = self.leader, None
        if leader:
            leader.kill()
        return leader is not None

    async def keep(self, name: str, settings: Settings) -> None:
        lab, shared = self.lab, self.listening.fileno()
        file = (
            LocalGroup(get_local_group_path(lab.folder)).group_folder.get_config_path(name)
            if settings.group
            else None
        )
        given = replace(settings, group=None, crews=None), file, shared, self.token
        while True:
            with (lab.folder / f"bot-{name}.log").open("ab") as log:
                command = (sys.executable, "-m", __name__)
                process = ChildProcess(command, None, ROOT, errors=log, descriptors=(shared,))
                await process.start()
            try:
                process.write(pickle.dumps(given))
                async for line in process.stdout:
                    self.leader = process
                    if not settings.group:
                        lab.stage.box.webhook_url = f"{line.decode().strip()}/webhooks"
                if (code := await process.wait()) != -9:
                    self.faults.append(f"the bot {name} ended with {code}")
            finally:
                await process.stop()


@asynccontextmanager
async def in_processes(lab: Lab) -> AsyncIterator[Processes]:
    bot = lab.stage.bot
    members = bot.members if isinstance(bot, CrashableGroup) else {"only": bot}
    await bot.end()
    with open_listening_socket(LOOPBACK, 0) as listening:
        if len(members) > 1:
            write_private_file(get_bot_address_path(lab.folder), f"{get_socket_url(listening)}\n")
            lab.stage.box.webhook_url = f"{get_socket_url(listening)}/webhooks"
        processes = Processes(lab, listening, renew_operator_token(lab.folder))
        tasks = [asyncio.create_task(processes.keep(n, one.settings)) for n, one in members.items()]
        try:
            while processes.leader is None and not processes.faults:
                await asyncio.sleep(0.05)
                for ended in filter(asyncio.Task.done, tasks):
                    ended.result()
            yield processes
        finally:
            await cancel_and_wait(*tasks, repeat_seconds=10)


async def serve() -> None:
    """Prints its address each time that it begins to lead."""
    parent = os.getppid()
    settings, file, descriptor, token = pickle.load(sys.stdin.buffer)
    settings = replace(settings, group=read_group_file(file) if file else None)
    shared = Shared(socket.socket(fileno=descriptor), token)
    async with run_replica(settings, QUICK, None, shared) as run:
        led = False
        while not run.has_ended and os.getppid() == parent:
            if run.bot.shell.is_leading and not led:
                print(run.url, flush=True)
            led = run.bot.shell.is_leading
            await asyncio.sleep(0.05)
        if run.has_ended:
            await run.wait_for_failure()


if __name__ == "__main__":
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    asyncio.run(serve())
