"""What ``/events`` sends of a village's log."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import httpx

from bot.api.event_stream import Stream
from bot.cli.admin.events import line
from bot.github.port import Call, Outcome
from bot.messaging.access import Access
from bot.messaging.events.event import Event
from bot.messaging.events.feed import Feed
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.messaging.events.store import Store
from bot.messaging.group import Group
from bot.messaging.tokens import OPERATOR
from bot.record.clients import Grant
from bot.record.snapshots import Actor
from tests.replica.harness import Village


@dataclass
class GitHubOf:
    village: Village

    async def send(self, call: Call) -> Outcome:
        return self.village._life._port.send(call, self.village.now)


def as_user(village: Village, login: str) -> Grant:
    user = village.world.store.user_named(login)
    assert user is not None
    return Grant(login, user=Actor(user.id, login))


def sent(
    village: Village, grant: Grant = OPERATOR, query: str = "", store: Path | None = None
) -> httpx.Response:
    async def ask() -> httpx.Response:
        access = Access(lambda: village.state, GitHubOf(village), lambda: village.now)
        feed = Feed(village.history, Store(store, village.history), access.state)
        transport = httpx.ASGITransport(Stream(feed, access, lambda _: grant, Group()))
        async with asyncio.TaskGroup() as tasks, httpx.AsyncClient(transport=transport) as client:
            running = tasks.create_task(feed.run())
            answer = await client.get(f"http://localhost/events?follow=false&{query}")
            running.cancel()
        feed.store.close()
        return answer

    return asyncio.run(ask())


def events_in(answer: httpx.Response) -> list[Event]:
    assert answer.text.endswith("event: end\ndata: no more events at present\n\n"), answer.text
    lines = answer.text.splitlines()
    return [CLOUD_EVENTS.read(one[6:]) for one in lines if one.startswith("data: {")]


def heard(village: Village, grant: Grant = OPERATOR, query: str = "") -> list[str]:
    """As on the terminal, without times and the owner."""
    village.flow()
    events = events_in(sent(village, grant, query))
    return [" ".join(line(one).replace("gerivdb/", "").split()[1:]) for one in events]
