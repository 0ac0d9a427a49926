"""The whole bot on the ledger of ``plans``. Work of master issues is closed or reopened all the time.

SIGUSR1 prints the longest delay of the event loop since the last one, and the length of the log. SIGUSR2 gives
the first master issue the next of the titles "Title 1", "Title 2", and so on.
"""

import asyncio
import os
import signal
import sys
from copy import replace
from itertools import count, cycle
from time import perf_counter

import structlog
import uvloop

from benchmarks.servers.run import until_told
from bot.app.lifecycle import run_replica
from bot.app.wiring import Bot
from bot.basics.vocabulary import DeliveryId, ItemState
from bot.config.settings import read_settings
from bot.log.salts import generate_salt
from bot.record import codec
from bot.record.inbound import ItemChange, ItemWritten, Source
from bot.record.payload import Received
from bot.record.snapshots import ItemSnapshot
from bot.record.text import Place, Text, make_salted_text
from bot.state.repo_settings import list_sorted_masters
from bot.system.clock import wall_clock

PAUSE, TICK = 0.1, 0.005


async def _change(bot: Bot) -> None:
    work = sorted({link.source for link in bot.state.links})[::50]
    for nth, at in enumerate(cycle(work)):
        closes = bot.state.items[at].state is ItemState.OPEN
        item = replace(bot.state.items[at], state=ItemState.CLOSED if closes else ItemState.OPEN)
        await _write(bot, item, ItemChange.CLOSED if closes else ItemChange.REOPENED, f"change:{nth}")
        await asyncio.sleep(PAUSE)


async def _retitle(bot: Bot) -> None:
    asked = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR2, asked.set)
    at = next(list_sorted_masters(bot.state))
    for nth in count(1):
        await asked.wait()
        asked.clear()
        title = make_salted_text(f"Title {nth}", generate_salt(), Place(at.repo, at.number))
        item = replace(bot.state.items[at], title=title.id)
        await _write(bot, item, ItemChange.EDITED, f"title:{nth}", title)


async def _write(bot: Bot, item: ItemSnapshot, change: ItemChange, cause: str, *texts: Text) -> None:
    home = bot.state.repositories[item.id.repo]
    source = Source(DeliveryId(cause), home.installation, home.snapshot, item.author)
    written = ItemWritten(source, replace(item, updated_at=wall_clock()), change)
    await bot.agreement.append([codec.encode_as_proposal(Received(written), cause, texts)])


async def _watch(bot: Bot) -> None:
    delays: list[float] = []

    def tell() -> None:
        print(max(delays, default=0), bot.state.applied_index, flush=True)
        delays.clear()

    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, tell)
    while True:
        start = perf_counter()
        await asyncio.sleep(TICK)
        delays.append(perf_counter() - start - TICK)


async def serve() -> None:
    async with run_replica(read_settings(os.environ)) as replica, asyncio.TaskGroup() as tasks:
        bot = replica.bot
        await bot.messaging.feed.wait_until_current()
        while bot.state.imports or bot.state.waiting_causes:  # noqa: ASYNC110 it has no event
            await asyncio.sleep(PAUSE)
        for work in (replica.wait_for_failure(), _change(bot), _retitle(bot), _watch(bot)):
            tasks.create_task(work)
        await asyncio.sleep(PAUSE)
        await until_told()
        os._exit(0)  # without the last snapshot, which takes long


if __name__ == "__main__":
    structlog.configure(
        # The default prints the locals of a traceback, and with them the whole state.
        processors=[structlog.dev.ConsoleRenderer(colors=False, exception_formatter=structlog.dev.plain_traceback)],
        wrapper_class=structlog.make_filtering_bound_logger("warning"),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    uvloop.run(serve())
