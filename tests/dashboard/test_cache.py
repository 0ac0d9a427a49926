"""What is computed once, and what must be computed again."""

import asyncio
import threading

import pytest

from bot.dashboard import cache
from bot.dashboard.page import Data, Viewer
from bot.dashboard.pages import home
from tests.dashboard.test_masters import PAGE
from tests.dashboard.visitor import Visitor, dashboard_of
from tests.features.claims.harness import AgentHarness


@pytest.fixture(scope="module")
def harness() -> AgentHarness:
    return AgentHarness()


def test_visitors_who_leave_start_no_more_threads(harness: AgentHarness) -> None:
    dashboard, threads, go = dashboard_of(harness), list[str](), threading.Event()
    (viewer, _), kept = harness.run(dashboard.viewers.of(None)), cache.Cache(dashboard.parts)

    def slow(_: Viewer) -> Data:
        threads.append(threading.current_thread().name.partition("_")[0])
        return {"done": go.wait()}

    async def visit() -> None:
        for name in "aaabcd":
            asked = asyncio.create_task(kept.get(name, viewer, slow))
            await asyncio.sleep(0.001)
            asked.cancel()
        go.set()
        for name in "ab":
            assert await kept.get(name, viewer, slow) == {"done": True}

    asyncio.run(visit())
    assert threads == ["dashboard"] * 2


def test_a_text_that_is_erased_meanwhile_is_not_served(harness: AgentHarness) -> None:
    dashboard, item = dashboard_of(harness), harness.id("WAZAA#31")
    viewer, _ = harness.run(dashboard.viewers.of(None))

    def read(viewer: Viewer) -> Data:
        data = viewer.item(item)
        harness.history._texts.pop(harness.state.items[item].title, None)
        return data

    assert not harness.run(cache.Cache(dashboard.parts).get("", viewer, read))["title"]


def test_lists_and_history_evict_no_overview(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "KEPT", 1)
    visitor = Visitor(harness)
    before = visitor.json("/")
    monkeypatch.setattr(home, "_overview", lambda _: {})
    for rest in ("/work?page=2", "?at=2001-01-01"):
        visitor.json(PAGE + rest)
    assert visitor.json("/") == before
