"""Tests of a whole running replica, for behaviour that no test of a smaller part can show."""

import asyncio
from itertools import count
from pathlib import Path

import httpx2
import pytest

from bot.basics.errors import Outage
from bot.lab.sandbox import acts
from bot.log import snapshots
from bot.log.history import StoredSnapshot
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import build_snapshot, recover_state
from bot.state.fold.evolve import FOLD_VERSION
from bot.state.model import State
from bot.state.snapshot import compute_state_hash
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_running_bot_saves_snapshot_when_log_has_grown(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(snapshots, "ENTRIES_PER_SNAPSHOT", 3)
    monkeypatch.setattr(snapshots, "CHECK_INTERVAL_SECONDS", 0.01)
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        life.say("anna", "/ecos help")
        with LedgerReader(life.settings().ledger_path) as history:
            while (kept := history.get_latest_snapshot(FOLD_VERSION)) is None:
                assert not replica.has_ended
                await asyncio.sleep(0.01)
            await wait_until_bot_idle(life, replica)
            folded = recover_state(history, history.get_head().index)

    assert kept.index >= 3
    assert compute_state_hash(folded) == compute_state_hash(replica.bot.state)


@pytest.mark.long
async def test_readyz_reports_crashing_snapshot_task_until_a_snapshot_succeeds(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    failed, mended = list[State](), list[bool]()

    def snapshot(state: State) -> StoredSnapshot:
        if mended:
            return build_snapshot(state)
        failed.append(state)
        raise MemoryError

    monkeypatch.setattr(snapshots, "ENTRIES_PER_SNAPSHOT", 1)
    monkeypatch.setattr(snapshots, "CHECK_INTERVAL_SECONDS", 0.01)
    monkeypatch.setattr("bot.system.supervisor.RESTART_DELAY_SECONDS", 0.01)
    monkeypatch.setattr("bot.app.lifecycle.build_snapshot", snapshot)
    async with (
        open_live_sandbox(tmp_path) as life,
        run_bot_in_sandbox(life) as replica,
        httpx2.AsyncClient(base_url=replica.url, trust_env=False) as web,
    ):
        while len(failed) < 2:
            assert not replica.has_ended
            await asyncio.sleep(0.01)
        answer = await web.get("/readyz")
        assert answer.status_code == 200
        assert answer.json()["checks"]["tasks"]["detail"].endswith("restarted: snapshots")
        mended.append(True)
        while (await web.get("/readyz")).json()["checks"]["tasks"]["detail"] != "all run":
            assert not replica.has_ended
            await asyncio.sleep(0.01)
        assert replica.bot.ledger.get_latest_snapshot(FOLD_VERSION) is not None


async def test_webhook_gets_503_and_bot_stops_after_ledger_is_deleted(tmp_path: Path) -> None:
    async with (
        open_live_sandbox(tmp_path) as life,
        run_bot_in_sandbox(life) as replica,
        httpx2.AsyncClient(base_url=replica.url, trust_env=False) as web,
    ):
        await wait_until_bot_idle(life, replica)
        life.world.act(acts.Comment("anna", WAZAA, 29, "/ecos help"), wall_clock())
        (hook,) = life.world.due_webhooks(wall_clock())
        life.settings().ledger_path.unlink()
        answer = await web.post("/webhooks", content=hook.body, headers=dict(hook.headers))
        assert answer.status_code == 503
        with pytest.raises(Outage, match="was deleted or replaced while ecos ran"):
            await replica.wait_for_failure()
        ready = await web.get("/readyz")
        assert (ready.status_code, ready.json()["checks"]["tasks"]["ok"]) == (503, False)


@pytest.mark.long
async def test_slow_snapshot_delays_next_snapshot_but_not_the_shutdown_snapshot(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(snapshots, "ENTRIES_PER_SNAPSHOT", 1)
    monkeypatch.setattr(snapshots, "CHECK_INTERVAL_SECONDS", 0.001)
    monkeypatch.setattr(snapshots, "thread_time", count(step=1_000_000).__next__)
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            with LedgerReader(life.settings().ledger_path) as history:
                life.say("anna", "/ecos help")
                while (first := history.get_latest_snapshot(FOLD_VERSION)) is None:
                    assert not replica.has_ended
                    await asyncio.sleep(0.01)
                life.say("anna", "/ecos help")
                await wait_until_bot_idle(life, replica)
                assert history.get_latest_snapshot(FOLD_VERSION) == first
        with LedgerReader(life.settings().ledger_path) as history:
            last = history.get_latest_snapshot(FOLD_VERSION)

    assert last is not None
    assert last.index > first.index
