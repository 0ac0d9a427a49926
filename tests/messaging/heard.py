"""What ``/events`` sends of a harness's log."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import httpx

from bot.api.event_stream import EventStreamEndpoint
from bot.cli.admin.events import format_event
from bot.github.port import Call, Outcome
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.event import Event
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.messaging.events.store import EventStore
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import Grant
from bot.record.snapshots import Actor
from tests.replica.harness import ReplicaHarness


@dataclass
class GitHubOf:
    harness: ReplicaHarness

    async def send(self, call: Call) -> Outcome:
        return self.harness._life._port.send(call, self.harness.now)


def as_user(harness: ReplicaHarness, login: str) -> Grant:
    user = harness.world.store.user_named(login)
    assert user is not None
    return Grant(login, user=Actor(user.id, login))


def sent(
    harness: ReplicaHarness,
    grant: Grant = OPERATOR_GRANT,
    query: str = "",
    store: Path | None = None,
) -> httpx.Response:
    async def ask() -> httpx.Response:
        access = RepositoryAccess(lambda: harness.state, GitHubOf(harness), lambda: harness.now)
        feed = EventFeed(harness.history, EventStore(store, harness.history), access.state)
        transport = httpx.ASGITransport(
            EventStreamEndpoint(feed, access, lambda _: grant, ReplicaGroup())
        )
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
    return [CLOUD_EVENTS.decode(one[6:]) for one in lines if one.startswith("data: {")]


def heard(harness: ReplicaHarness, grant: Grant = OPERATOR_GRANT, query: str = "") -> list[str]:
    """As on the terminal, without times and the owner."""
    harness.flow()
    events = events_in(sent(harness, grant, query))
    return [" ".join(format_event(one).replace("gerivdb/", "").split()[1:]) for one in events]
