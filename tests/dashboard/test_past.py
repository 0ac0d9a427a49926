"""Long replays run in a process of their own, within limits."""

import asyncio
from pathlib import Path

import pytest

from benchmarks.inputs import plans, sandbox
from bot.dashboard import past
from bot.dashboard.replay import replayed
from bot.errors import Outage, UserMistake
from bot.log.reader import LedgerReader
from bot.vocabulary import IssueId
from tests.dashboard.visitor import parts_of
from tests.features.claims.harness import AgentHarness


@pytest.mark.long
def test_a_process_gives_the_same_state(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    there = sandbox.found(sandbox.private_key(), empty=plans.REPOSITORIES)
    plans.write(tmp_path / "ledger", there, 2_000)
    master, other, *_ = (IssueId(repo, 1) for repo in there.world.store.repositories)
    monkeypatch.setattr(past, "SHORT", 0)
    earlier = past.Past(parts_of(AgentHarness()))

    async def ask(ledger: LedgerReader) -> None:
        earlier._ledger, head = ledger, ledger.head()
        assert head.recorded_at is not None
        await earlier.prepare()
        asked = [earlier.state(master, head.recorded_at) for _ in range(past.WAITING + 1)]
        answers = await asyncio.gather(*asked, return_exceptions=True)
        assert (expected := replayed(ledger, head.index, master)).links
        assert [one for one in answers if not isinstance(one, Outage)] == [expected] * past.WAITING
        monkeypatch.setattr(past, "SECONDS", 0.02)
        with pytest.raises(UserMistake, match="too long"):
            await earlier.state(other, head.recorded_at)
        # The replay goes on for a moment. asyncio's own loop hangs if it ends while a process starts.
        await asyncio.gather(
            *asyncio.all_tasks() - {asyncio.current_task()}, return_exceptions=True
        )
        await earlier.prepare()
        spare = earlier._spare
        await earlier.close()
        assert spare is not None
        assert spare.returncode is not None

    with LedgerReader(tmp_path / "ledger") as ledger:
        asyncio.run(ask(ledger))
