"""The process of one replica in the demo's PBFT group: ``ecos serve`` on the story's clock.

Arguments: its file, its data folder, the sandbox's API, the clock's file, and ``honest`` or ``lying``. It prints its
address, and ends when its standard input does.
"""

import asyncio
import sys
from pathlib import Path

import structlog

from bot.app.adapters import ReplicaAdapters
from bot.app.lifecycle import run_replica
from bot.config.pbft import PbftFile, read_member_file
from bot.config.settings import Settings
from bot.lab.demo.clock import Clock
from bot.lab.demo.liar import Liar
from bot.lab.demo.timeouts import APP_ID, SECRET, TIMEOUTS
from bot.system.event_loop import new_event_loop
from bot.system.garbage_collector import freeze_and_tune_collector


async def main(path: str, folder: str, api: str, clock: str, character: str) -> None:
    file = read_member_file(Path(path))
    assert isinstance(file, PbftFile)
    settings = Settings(APP_ID, "", (SECRET,), api, Path(folder), "127.0.0.1", 0, pbft=file)
    now = Clock.shared_in(Path(clock))
    adapters = ReplicaAdapters(now, steady=None)
    if character == "lying":
        adapters = ReplicaAdapters(now, agreement=Liar, steady=None)
    async with run_replica(settings, TIMEOUTS, adapters) as run:
        if isinstance(run.bot.agreement, Liar):
            run.bot.agreement.corrupt(run.bot)
        freeze_and_tune_collector()
        sys.stdout.write(f"{run.url}\n")
        sys.stdout.flush()
        parent = asyncio.StreamReader()
        protocol = asyncio.StreamReaderProtocol(parent)
        await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
        ends = asyncio.create_task(parent.read()), asyncio.create_task(run.wait_for_failure())
        for ended in (await asyncio.wait(ends, return_when=asyncio.FIRST_COMPLETED))[0]:
            ended.result()


if __name__ == "__main__":
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(main(*sys.argv[1:]))
