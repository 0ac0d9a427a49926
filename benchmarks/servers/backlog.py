"""The whole bot with ``argv[1]`` linked issues, for ``agents``.

They enter the log as in an import, but many at once, which saves minutes. GitHub has only their repositories.
Then they keep changing.
"""

import asyncio
import os
import random
import sys
from collections import Counter

import structlog
import uvloop

from benchmarks.servers.run import until_told
from benchmarks.servers.unpaced_bot import UNPACED
from bot.app.lifecycle import run_replica
from bot.app.wiring import Bot
from bot.basics.vocabulary import DeliveryId, IssueId, ItemKind, ItemState
from bot.config.settings import read_settings
from bot.features.feature_list import register_features
from bot.log.salts import generate_salt
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.inbound import ItemChange, ItemWritten, Source
from bot.record.payload import Received
from bot.record.snapshots import Actor, ItemSnapshot
from bot.record.text import Place, make_salted_text
from bot.state.model import Repository
from bot.system.clock import wall_clock

REPOSITORIES = tuple(f"part-{nth}" for nth in range(10))
CHANGES = 10
"""A second."""


def ready(items: int) -> int:
    """Of ten issues, the first has four parts, and two wait for an issue of another repository."""
    return items * 7 // 10


def _issue(home: Repository, other: Repository, number: int, change: int = 0) -> Proposal:
    """An odd ``change`` closes the sixth issue of ten, and takes the dependency from the seventh."""
    repo, words, last = home.snapshot, "To do.", number % 10
    if last in (2, 3, 4, 5):
        words = f"Part of #{number - last + 1}"
    elif last == 6 or (last == 7 and not change % 2):
        words = f"Depends on {other.snapshot.name}#{number - 1}"
    title, body = (make_salted_text(one, generate_salt(), Place(repo.id, number)) for one in (f"Step {number}", words))
    at, by, now = IssueId(repo.id, number), Actor(repo.owner, repo.name.owner), wall_clock()
    state = ItemState.CLOSED if last == 6 and change % 2 else ItemState.OPEN
    item = ItemSnapshot(at, ItemKind.ISSUE, state, title.id, body.id, by, now, now)
    source = Source(DeliveryId("import"), home.installation, repo, by)
    written = ItemWritten(source, item, ItemChange.OTHER, imported=True)
    return codec.encode_as_proposal(Received(written), f"import:{repo.id}/{number}/{change}", (title, body))


async def _decided(bot: Bot) -> None:
    while not bot.state.repositories or bot.state.imports or bot.state.waiting_causes:  # noqa: ASYNC110 it has no event
        await asyncio.sleep(0.01)


async def _fill(bot: Bot, items: int) -> None:
    """Each issue comes after the one that it names."""
    await _decided(bot)
    homes = [home for _, home in sorted(bot.state.repositories.items())]
    for first in range(1, 11):
        for nth, home in enumerate(homes):
            numbers = range(first, items // len(homes) + 1, 10)
            await bot.agreement.append([_issue(home, homes[nth - 1], one) for one in numbers])
            await asyncio.sleep(0.01)
            await _decided(bot)


async def _change(bot: Bot, items: int) -> None:
    """Close, reopen, link and unlink issues. Each change alters which are ready, or their order."""
    homes = [home for _, home in sorted(bot.state.repositories.items())]
    made = Counter[tuple[int, int]]()
    while True:
        nth, ten = random.randrange(len(homes)), random.randrange(items // len(homes) // 10)
        number = ten * 10 + random.choice((6, 7))
        made[nth, number] += 1
        await bot.agreement.append([_issue(homes[nth], homes[nth - 1], number, made[nth, number])])
        await asyncio.sleep(1 / CHANGES)


async def serve(items: int) -> None:
    async with run_replica(read_settings(os.environ), UNPACED) as replica, asyncio.TaskGroup() as tasks:
        broken = tasks.create_task(replica.wait_for_failure())
        await _fill(replica.bot, items)
        changing = tasks.create_task(_change(replica.bot, items))
        await until_told()
        changing.cancel()
        broken.cancel()


if __name__ == "__main__":
    register_features()
    structlog.configure(
        wrapper_class=structlog.make_filtering_bound_logger("warning"),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    uvloop.run(serve(int(sys.argv[1])))
