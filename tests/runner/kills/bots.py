"""Moves the lab's bot, or each member of its Raft group, into a child process that a test can kill with SIGKILL.

When this module is run as a program, it is such a process.
"""

import asyncio
import os
import pickle
import socket
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import structlog

from bot.api.server import get_socket_url, open_listening_socket
from bot.api.shared_socket import SharedSocket
from bot.app.lifecycle import run_replica
from bot.basics.vocabulary import Duration
from bot.cluster.group.local import LOOPBACK, LocalGroup
from bot.config.folder import get_bot_address_path, get_local_group_path, renew_operator_token
from bot.config.group import read_group_file
from bot.config.settings import Settings
from bot.lab.demo.crashable_group import CrashableGroup
from bot.lab.demo.timeouts import TIMEOUTS
from bot.lab.runs.lab import Lab
from bot.system.child_process import ChildProcess
from bot.system.private_files import write_private_file
from bot.system.tasks import cancel_and_wait

ROOT = Path(__file__).parents[3]
SHORT_TIMEOUTS = replace(TIMEOUTS, loop=replace(TIMEOUTS.loop, reconcile=Duration(1_000), grace=Duration(500)))


@dataclass
class BotProcesses:
    """The bot's child processes, each of which is restarted after it has been killed."""

    lab: Lab
    listening: socket.socket
    """The listening socket that all the processes inherit."""
    token: str
    """The operator's token, which all the processes share."""
    leader: ChildProcess | None = None
    faults: list[str] = field(default_factory=list)
    """One message for each process that ended in another way than by SIGKILL."""

    def kill_leader(self) -> bool:
        """Kill the process of the current leader. Return False if there is no leader."""
        leader, self.leader = self.leader, None
        if leader:
            leader.kill()
        return leader is not None

    async def keep_bot_running(self, name: str, settings: Settings) -> None:
        """Run the bot ``name`` in a child process, and restart it whenever it ends, until this task is cancelled."""
        lab, socket_descriptor = self.lab, self.listening.fileno()
        group_file = (
            LocalGroup(get_local_group_path(lab.folder)).group_folder.get_config_path(name) if settings.group else None
        )
        startup_data = (replace(settings, group=None, crews=None), group_file, socket_descriptor, self.token)
        while True:
            with (lab.folder / f"bot-{name}.log").open("ab") as log:
                command = (sys.executable, "-m", __name__)
                process = ChildProcess(command, None, ROOT, errors=log, descriptors=(socket_descriptor,))
                await process.start()
            try:
                process.write(pickle.dumps(startup_data))
                async for line in process.stdout:
                    self.leader = process
                    if not settings.group:
                        lab.stage.box.webhook_url = f"{line.decode().strip()}/webhooks"
                if (code := await process.wait()) != -9:
                    self.faults.append(f"the bot {name} ended with {code}")
            finally:
                await process.stop()


@asynccontextmanager
async def run_bots_in_processes(lab: Lab) -> AsyncIterator[BotProcesses]:
    """Stop the lab's in-process bot, and run it or its group's members in child processes during the block.

    The block begins when a process has become the leader or has failed.
    """
    bot = lab.stage.bot
    members = bot.members if isinstance(bot, CrashableGroup) else {"only": bot}
    await bot.end()
    with open_listening_socket(LOOPBACK, 0) as listening:
        if len(members) > 1:
            write_private_file(get_bot_address_path(lab.folder), f"{get_socket_url(listening)}\n")
            lab.stage.box.webhook_url = f"{get_socket_url(listening)}/webhooks"
        processes = BotProcesses(lab, listening, renew_operator_token(lab.folder))
        tasks = [
            asyncio.create_task(processes.keep_bot_running(name, member.settings)) for name, member in members.items()
        ]
        try:
            while processes.leader is None and not processes.faults:
                await asyncio.sleep(0.05)
                for ended in filter(asyncio.Task.done, tasks):
                    ended.result()
            yield processes
        finally:
            await cancel_and_wait(*tasks, repeat_seconds=10)


async def serve_bot() -> None:
    """Run one bot with the settings from standard input, and print its URL each time that it becomes the leader."""
    parent = os.getppid()
    settings, file, descriptor, token = pickle.load(sys.stdin.buffer)
    settings = replace(settings, group=read_group_file(file) if file else None)
    shared = SharedSocket(socket.socket(fileno=descriptor), token)
    async with run_replica(settings, SHORT_TIMEOUTS, None, shared) as run:
        was_leader = False
        while not run.has_ended and os.getppid() == parent:
            if run.bot.shell.is_leading and not was_leader:
                print(run.url, flush=True)
            was_leader = run.bot.shell.is_leading
            await asyncio.sleep(0.05)
        if run.has_ended:
            await run.wait_for_failure()


if __name__ == "__main__":
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    asyncio.run(serve_bot())
