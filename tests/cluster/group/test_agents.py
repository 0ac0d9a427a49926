"""Agents at the members of a Raft group, over HTTP."""

import asyncio
from pathlib import Path
from typing import Any

import pytest

from bot.features.claims.tools import next_issue
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, sandbox
from tests.cluster.group.bots import bots
from tests.features.sessions.served import serving, story

WORK = "gerivdb/WAZAA#100"


@pytest.mark.long
def test_calls_that_wait_at_followers_are_woken_also_after_a_change_of_leader(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(next_issue, "RECHECK_INTERVAL_SECONDS", 600.0)

    async def play() -> None:
        async with (
            sandbox(tmp_path, story=story(1)) as life,
            bots(life, tmp_path, "a", "b", "c") as group,
            serving(life, group.up) as ecos,
        ):

            async def waiting(who: str, at: str) -> "asyncio.Task[Any]":
                call = asyncio.create_task(ecos.call("work.next", who, at, wait=600))
                calls = group.up[at].bot.claims.backlog.waiting_calls
                await group.until(lambda: calls._notifiers or call.done())
                assert not call.done()
                return call

            leader = await group.leader()
            first, second = sorted(group.up.keys() - {leader})
            await ecos.call("work.claim", item="WAZAA#29")
            token = (await ecos.call("work.claim", "ada", leader, item=WORK))["token"]
            bob = await waiting("bob", first)
            await ecos.call("work.release", "ada", second, item=WORK, token=token)
            token = (await bob)["token"]

            await ecos.call("work.ask", "bob", second, item=WORK, question="Which?", token=token)
            await group.settled()
            bob = await waiting("bob", first)
            await group.stop(leader, kill=True)
            group.deliver_to(second)
            await group.leader()
            life.world.act(acts.Comment("anna", WAZAA, 100, "The first"), wall_clock())
            life.box.touched()

            assert (await bob)["item"] == WORK
            events = (await ecos.call("work.inbox", "bob", second))["events"]
            assert "claim.answered" in [event["type"] for event in events]

    asyncio.run(play())
