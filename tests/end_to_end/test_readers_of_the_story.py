"""Consumers built on the CloudEvents library follow a story while they, the bot and Redis are killed or flushed."""

import asyncio
import sys
from copy import replace
from pathlib import Path

import pytest

from bot.features.agents.claims.events import OFFER_CHANGED_EVENT
from bot.lab.demo.cast import Cast
from bot.lab.demo.run import demo_run
from bot.lab.sandbox.stories.story import load_story
from bot.messaging.events.event import EVENT_TYPE_PREFIX, list_event_types
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.record.clients import ApiTokenGrant
from tests.end_to_end.process import ROOT, ecos, wait_until
from tests.messaging.redis_servers import RedisServer

pytestmark = pytest.mark.anyio


class Reader:
    def __init__(self, file: Path, *where: str) -> None:
        self.file, self.where = file, where
        file.touch()

    async def start(self) -> None:
        program = Path(__file__).with_name("cloudevents_reader.py")
        self.process = await asyncio.create_subprocess_exec(sys.executable, "-P", program, self.file, *self.where)

    async def kill(self) -> None:
        self.process.kill()
        await self.process.wait()

    def lines(self) -> list[str]:
        return self.file.read_text().splitlines()

    async def reach(self, line: str) -> None:
        await wait_until(lambda: line in self.lines(), self.process)


async def all_events(folder: Path) -> list[str]:
    code, out, err = await ecos({"ECOS_DATA_DIR": str(folder)}, "events", "--json")
    assert (code, err) == (0, "")
    return [f"{event.id} {EVENT_TYPE_PREFIX}{event.type}" for event in map(CLOUD_EVENTS.decode, out.splitlines())]


@pytest.mark.long
@pytest.mark.parametrize("name", ["first", "ecosystem"])
async def test_event_consumers_get_every_event_in_order_despite_crashes_and_redis_flushes(
    name: str, tmp_path: Path, redis_server: RedisServer
) -> None:
    story, folder = load_story(ROOT / f"bot/lab/sandbox/stories/{name}.yml"), tmp_path
    async with demo_run(story, folder, 0) as play:
        token = await play.run.bot.messaging.tokens.add(ApiTokenGrant("reader", everything=True))
        play.bot.settings = replace(play.bot.settings, redis_url=redis_server.url)
        play.bot.kill()
        await play.rest()
        http = Reader(tmp_path / "http", str(folder / "address"), token)
        group = Reader(tmp_path / "group", redis_server.url)
        try:
            for reader in (http, group):
                await reader.start()
            cast = Cast(play)
            for nth, act in enumerate(story.acts, 1):
                await cast.perform(act)
                await play.rest()
                turn, rest = divmod(nth, len(story.acts) // 8)
                if rest:
                    continue
                if turn % 4 == 0:
                    play.bot.kill()
                    await play.rest()
                elif turn % 4 == 1:
                    for reader in (http, group):
                        await reader.reach((await all_events(folder))[-1])
                        await reader.kill()
                elif turn % 4 == 2:  # with events that the group has not confirmed
                    redis_server.flush()
                    for reader in (http, group):
                        await reader.start()
                else:
                    redis_server.kill()
                    redis_server.start()
            wanted = await all_events(folder)
            for reader in (http, group):
                await reader.reach(wanted[-1])
        finally:
            for reader in (http, group):
                if reader.process.returncode is None:
                    await reader.kill()
        await play.bot.end()
        (folder / "events.sqlite").unlink()
        await play.bot.begin()
        assert await all_events(folder) == wanted, "the log alone leads to the same events"

    assert http.lines() == wanted
    assert [*dict.fromkeys(group.lines())] == wanted != group.lines()
    types = {line.split()[1].removeprefix(EVENT_TYPE_PREFIX) for line in wanted}
    assert types >= (
        {event_type for event_type in list_event_types() if "claim" not in event_type}
        - {OFFER_CHANGED_EVENT, "repair.needed"}  # no agents
        - {"plan.closed", "draft.rejected"}  # not in the story
        if name == "ecosystem"
        else {"linked", "blocked", "free"}
    )
