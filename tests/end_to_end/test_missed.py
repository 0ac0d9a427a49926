"""A real bot recovers the webhooks that were sent while it was down, and ``ecos why`` shows how."""

from pathlib import Path

import pytest

from bot.lab.sandbox.wire import Observer
from tests.cli.living import open_live_sandbox
from tests.end_to_end.process import ecos, load_state_from_ledger, run_quick_bot, wait_until

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_webhooks_missed_during_downtime_are_redelivered_and_processed(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        async with run_quick_bot(life, life.box.url) as bot:
            await wait_until(lambda: bool(load_state_from_ledger(life).installations), bot)
        life.say("anna", "Depends on: FLUENCE#20")
        life.say("anna", "/ecos help")
        await wait_until(life.box.idle)
        lost = [
            delivery.guid
            for delivery in life.world.store.deliveries.values()
            if delivery.event == "issue_comment" and [tried.status for tried in delivery.attempts] == [0]
        ]
        assert len(lost) == 2

        async with run_quick_bot(life, life.box.url) as bot:
            await wait_until(lambda: bool(life.comments()) and bool(load_state_from_ledger(life).links), bot)
            await wait_until(
                lambda: not (load_state_from_ledger(life).waiting_causes or load_state_from_ledger(life).outbox), bot
            )

        assert len([body for body in life.comments() if "<!-- ecos:reply" in body]) == 1
        assert not load_state_from_ledger(life).missed_deliveries
        for guid in lost:
            _, told, _ = await ecos(life.environment, "why", guid)
            missed, received = told.index(": missed: "), told.index(": received: ")
            assert missed < received
