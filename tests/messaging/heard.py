"""Helpers that read the ``/events`` stream for the log of a ``ReplicaHarness``."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import httpx2

from bot.api.event_stream import EventStreamEndpoint
from bot.cli.admin.events import format_event
from bot.github.port import Call, Outcome
from bot.messaging.access import RepositoryAccess
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.feed import EventFeed
from bot.messaging.events.formats import CLOUD_EVENTS
from bot.messaging.events.store import EventStore
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.record.snapshots import Actor
from tests.replica.harness import ReplicaHarness


@dataclass
class HarnessGitHub:
    """An asynchronous GitHub client that sends each call to the simulated GitHub of a harness."""

    harness: ReplicaHarness

    async def send(self, call: Call) -> Outcome:
        return self.harness._life._port.send(call, self.harness.now)


def make_user_grant(harness: ReplicaHarness, login: str) -> ApiTokenGrant:
    """Return an access grant that reads as the GitHub user ``login``."""
    user = harness.world.store.user_named(login)
    assert user is not None
    return ApiTokenGrant(login, user=Actor(user.id, login))


def request_events(
    harness: ReplicaHarness, grant: ApiTokenGrant = OPERATOR_GRANT, query: str = "", store: Path | None = None
) -> httpx2.Response:
    """Request ``/events`` with ``grant`` and ``query``, without following, and return the HTTP response.

    ``store`` is the path of the event store's file, if the test needs one that lasts between requests.
    """

    async def fetch_response() -> httpx2.Response:
        access = RepositoryAccess(lambda: harness.state, HarnessGitHub(harness), lambda: harness.now)
        feed = EventFeed(harness.history, EventStore(store, harness.history), access.state)
        transport = httpx2.ASGITransport(EventStreamEndpoint(feed, access, lambda _: grant, ReplicaGroup()))
        async with asyncio.TaskGroup() as tasks, httpx2.AsyncClient(transport=transport) as client:
            feed_task = tasks.create_task(feed.run())
            response = await client.get(f"http://localhost/events?follow=false&{query}")
            feed_task.cancel()
        feed.store.close()
        return response

    return asyncio.run(fetch_response())


def parse_events(response: httpx2.Response) -> list[FeedEvent]:
    """Return the events in a response of ``/events``, and assert that the stream ended normally."""
    assert response.text.endswith("event: end\ndata: no more events at present\n\n"), response.text
    lines = response.text.splitlines()
    return [CLOUD_EVENTS.decode(stream_line[6:]) for stream_line in lines if stream_line.startswith("data: {")]


def read_event_lines(harness: ReplicaHarness, grant: ApiTokenGrant = OPERATOR_GRANT, query: str = "") -> list[str]:
    """Let the harness finish its pending work, then return the events that ``grant`` may see, as lines of text.

    The lines are those that the terminal shows, without the times and the repositories' owner.
    """
    harness.run_until_idle()
    events = parse_events(request_events(harness, grant, query))
    return [" ".join(format_event(event).replace("gerivdb/", "").split()[1:]) for event in events]
