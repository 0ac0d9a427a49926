"""The dashboard's cache: which page data is reused, which is recomputed, and how background work is scheduled."""

import asyncio
import threading

import pytest

from bot.basics.vocabulary import Permission, Visibility
from bot.dashboard import cache, cache_warming
from bot.dashboard.page import Page, PageData, Request, Viewer
from bot.dashboard.pages import home
from bot.dashboard.titles import TitleCache
from bot.dashboard.viewers import ROLE_CACHE_DURATION
from bot.lab.sandbox import acts
from tests.dashboard.masters_harness import PAGE
from tests.dashboard.visitor import SETTINGS, Visitor, get_shared_dashboard
from tests.dashboard.web_harness import open_event_stream
from tests.features.agents.claims.harness import AgentHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def harness() -> AgentHarness:
    return AgentHarness()


def test_cancelled_page_requests_start_no_extra_computations(harness: AgentHarness) -> None:
    dashboard, threads, go = get_shared_dashboard(harness), list[str](), threading.Event()
    (viewer, _), kept = (harness.run(dashboard.viewers.build_viewer(None)), cache.PageCache(dashboard.parts))

    def slow(_: Viewer) -> PageData:
        threads.append(threading.current_thread().name.partition("_")[0])
        return {"done": go.wait()}

    async def visit() -> None:
        for name in "aaabcd":
            asked = asyncio.create_task(kept.get_or_compute(name, viewer, slow))
            await asyncio.sleep(0.001)
            asked.cancel()
        go.set()
        for name in "ab":
            assert await kept.get_or_compute(name, viewer, slow) == {"done": True}

    asyncio.run(visit())
    assert threads == ["dashboard"] * 2


def test_abandoned_page_computation_pauses_for_an_active_request(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "MAX_YIELD_SECONDS", 3_600)
    dashboard, done = get_shared_dashboard(harness), list[str]()
    (viewer, _), kept = (harness.run(dashboard.viewers.build_viewer(None)), cache.PageCache(dashboard.parts))
    begun, visited, paused = (threading.Event() for _ in range(3))
    wait = kept._shared_tasks._changed.wait

    def pause(timeout: float) -> bool:
        paused.set()
        return wait(timeout)

    monkeypatch.setattr(kept._shared_tasks._changed, "wait", pause)

    def abandoned(viewer: Viewer) -> PageData:
        begun.set()
        visited.wait()
        viewer.describe_item(harness.get_item_id("WAZAA#31"))
        done.append("abandoned")
        paused.set()
        return {}

    def awaited(_: Viewer) -> PageData:
        visited.set()
        paused.wait()
        done.append("awaited")
        return {}

    async def visit() -> None:
        left = asyncio.create_task(kept.get_or_compute("a", viewer, abandoned))
        await asyncio.to_thread(begun.wait)
        left.cancel()
        await kept.get_or_compute("b", viewer, awaited)
        await kept.get_or_compute("a", viewer, abandoned)

    asyncio.run(visit())
    assert done == ["awaited", "abandoned"]


def test_text_erased_during_page_computation_is_not_served(harness: AgentHarness) -> None:
    dashboard, item = get_shared_dashboard(harness), harness.get_item_id("WAZAA#31")
    viewer, _ = harness.run(dashboard.viewers.build_viewer(None))

    def read(viewer: Viewer) -> PageData:
        data = {"title": viewer.describe_item(item).title}
        harness.history._texts.pop(harness.state.items[item].title, None)
        return data

    assert not harness.run(cache.PageCache(dashboard.parts).get_or_compute("", viewer, read))["title"]


def test_list_and_history_pages_do_not_evict_the_cached_home_page(
    harness: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(cache, "MAX_RESULTS_PER_KIND", 1)
    visitor = Visitor(harness)
    before = visitor.json("/")
    monkeypatch.setattr(home, "_build_home_data", lambda *_, **__: {})
    for rest in ("/work?page=2", "?at=2001-01-01"):
        visitor.json(PAGE + rest)
    assert visitor.json("/") == before


@pytest.fixture
def large(monkeypatch: pytest.MonkeyPatch) -> AgentHarness:
    monkeypatch.setattr(cache, "LARGE_INSTALLATION_ITEMS", 0)
    monkeypatch.setattr(cache, "COOLDOWN_CPU_FACTOR", 0)  # the time is virtual, but CPU time is not
    harness = AgentHarness()
    harness.settle()
    return harness


def close_plan(harness: AgentHarness, then_wait: int) -> None:
    harness.act(acts.CloseIssue("anna", parse_issue_name("WAZAA#29").repo, 29))
    harness.wait(then_wait)


def is_closed(visitor: Visitor) -> bool:
    return "closed" in [master["item"]["state"] for master in visitor.json("/")["masters"]]


@pytest.mark.parametrize(("later", "shown"), [(1_000, False), (5_000, True)])
def test_large_installation_serves_a_stale_page_for_under_five_seconds(
    large: AgentHarness, later: int, shown: bool
) -> None:
    visitor = Visitor(large)
    assert not is_closed(visitor)
    large.wait(20_000)
    close_plan(large, later)
    assert is_closed(visitor) is shown


def test_nobody_waits_for_a_refresh_that_a_busy_machine_delays(
    large: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    run_in_thread = cache.run_in_thread

    async def run_slowly(*arguments):
        await asyncio.sleep(10)
        return await run_in_thread(*arguments)

    visitor = Visitor(large)
    now = visitor.dashboard.parts.now
    assert not is_closed(visitor)
    monkeypatch.setattr(cache, "run_in_thread", run_slowly)
    close_plan(large, 2_000)

    answers = []
    for second in range(0, 16, 2):
        asked_at = now()
        answers.append(is_closed(visitor))
        assert now() - asked_at < 1_000
        large.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, f"Title {second}"))
        large.wait(2_000)

    assert not answers[0]
    assert answers[-1]


def test_open_page_gets_a_live_update_when_the_cache_is_refreshed(large: AgentHarness) -> None:
    visitor = Visitor(large)
    heard, task = open_event_stream(visitor)
    for nth in (2, 3):  # the second change is not near a regular look, if the first was
        large.act(acts.EditIssue("anna", parse_issue_name("WAZAA#29").repo, 29, f"Title {nth}"))
        large.wait(5_000)
        assert len(heard) == nth
    visitor.dashboard.live.closed.set()
    large.wait(2_000)
    assert task.done()


def test_page_is_not_stale_after_a_dashboard_action(large: AgentHarness) -> None:
    async def act(viewer: Viewer, request: Request) -> None:
        pass

    anna = Visitor(large, "anna")
    anna.dashboard.pages += (Page("/act", "", "", home.show_home, action=act),)
    assert not is_closed(anna)
    close_plan(large, 1_000)
    assert anna.post("/act").status_code == 303
    assert is_closed(anna)


@pytest.mark.long
def test_cache_warming_precomputes_the_home_page_and_search_titles(
    large: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    anna = Visitor(large, "anna")
    large.run(cache_warming.CacheWarmer(SETTINGS, anna.dashboard.parts).warm_caches())
    monkeypatch.setattr(home, "_build_home_data", pytest.fail)
    monkeypatch.setattr(TitleCache, "_load_titles", None)
    assert PAGE in anna.html("/")
    assert anna.json("/search?q=chore")["rows"]


def test_home_page_is_computed_ahead_for_a_recent_visitor_and_follows_their_rights(
    large: AgentHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    plan_repo = parse_issue_name("WAZAA#29").repo
    large.act(acts.ChangeVisibility("anna", plan_repo, Visibility.PRIVATE))
    large.act(acts.SetRole("anna", plan_repo, "tom", Permission.READ))
    large.act(acts.SetRole("anna", parse_issue_name("Vault#7").repo, "tom", Permission.NONE))
    large.settle()
    tom = Visitor(large, "tom")
    warmer = cache_warming.CacheWarmer(SETTINGS, tom.dashboard.parts)
    assert PAGE in tom.html("/")
    large.act(acts.EditIssue("anna", plan_repo, 29, "A secret title"))
    large.wait(10_000)

    large.run(warmer.warm_recent_views())
    with monkeypatch.context() as patch:
        patch.setattr(home, "_build_home_data", pytest.fail)
        assert "A secret title" in tom.html("/")
        assert "Vault" not in tom.html("/")
        assert "A secret title" not in Visitor(large).html("/")

    large.act(acts.SetRole("anna", plan_repo, "tom", Permission.NONE))
    large.wait(ROLE_CACHE_DURATION)
    large.run(warmer.warm_recent_views())
    assert "A secret title" not in tom.html("/")


def test_typical_durations_are_recomputed_only_once_a_minute(large: AgentHarness) -> None:
    dashboard, found = get_shared_dashboard(large), list[object]()

    def note(viewer: Viewer) -> PageData:
        found.append(viewer.habits)
        return {}

    for name, pause in enumerate((0, 10_000, cache.MAX_RESULT_AGE_MS)):
        large.wait(pause)
        viewer, _ = large.run(dashboard.viewers.build_viewer(None))
        large.run(dashboard.parts.get_shared(cache.PageCache).get_or_compute(name, viewer, note))
    assert found[0] is found[1] is not found[2]
