"""Long log replays for historical pages run in a subprocess, with limits on waiting requests and on time."""

import asyncio
from pathlib import Path

import pytest

from benchmarks.inputs import sandbox, year_of_work
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId
from bot.dashboard import past_states
from bot.dashboard.replay import replay_plan_state
from bot.log.reader import LedgerReader
from tests.dashboard.visitor import build_dashboard_parts
from tests.features.agents.claims.harness import AgentHarness


@pytest.mark.long
def test_log_replay_in_a_subprocess_gives_the_same_state_and_enforces_its_limits(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    there = sandbox.found(sandbox.private_key(), empty=year_of_work.REPOSITORIES)
    year_of_work.write_ledger(tmp_path / "ledger", there, 2_000)
    master, other, *_ = (IssueId(repo, 1) for repo in there.world.store.repositories)
    monkeypatch.setattr(past_states, "MAX_ENTRIES_IN_THREAD", 0)
    earlier = past_states.PastStates(build_dashboard_parts(AgentHarness()))

    async def ask(ledger: LedgerReader) -> None:
        earlier._ledger, head = ledger, ledger.get_head()
        assert head.recorded_at is not None
        await earlier.start_spare_process()
        asked = [earlier.load_state_at(master, head.recorded_at) for _ in range(past_states.MAX_PENDING_REPLAYS + 1)]
        answers = await asyncio.gather(*asked, return_exceptions=True)
        assert (expected := replay_plan_state(ledger, head.index, master)).links
        assert [answer for answer in answers if not isinstance(answer, Outage)] == [
            expected
        ] * past_states.MAX_PENDING_REPLAYS
        monkeypatch.setattr(past_states, "REPLAY_TIMEOUT_SECONDS", 0.02)
        with pytest.raises(UserMistake, match="too long"):
            await earlier.load_state_at(other, head.recorded_at)
        # The replay goes on for a moment. asyncio's own loop hangs if it ends while a process starts.
        await asyncio.gather(*asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True)
        await earlier.start_spare_process()
        spare = earlier._spare_process
        await earlier.close()
        assert spare is not None
        assert spare.returncode is not None

    with LedgerReader(tmp_path / "ledger") as ledger:
        asyncio.run(ask(ledger))
