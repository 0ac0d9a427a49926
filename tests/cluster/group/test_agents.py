"""Tests agents that call the members of a Raft group over HTTP."""

import asyncio
from pathlib import Path
from typing import Any

import pytest

from bot.features.agents.tools import next_issue
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox
from tests.cluster.group.bots import open_bot_group
from tests.features.agents.sessions.served import build_story_yaml, open_session_harness

WORK = "gerivdb/WAZAA#100"


@pytest.mark.long
def test_long_poll_for_work_at_a_follower_wakes_up_even_after_leader_failover(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(next_issue, "RECHECK_INTERVAL_SECONDS", 600.0)

    async def play() -> None:
        async with (
            open_live_sandbox(tmp_path, story=build_story_yaml(1)) as life,
            open_bot_group(life, tmp_path, "a", "b", "c") as group,
            open_session_harness(life, group.up) as ecos,
        ):

            async def waiting(who: str, at: str) -> asyncio.Task[Any]:
                call = asyncio.create_task(ecos.call("work.next", who, at, wait=600))
                calls = group.up[at].bot.claims.backlog.waiting_calls
                await group.until(lambda: calls._notifiers or call.done())
                assert not call.done()
                return call

            leader = await group.wait_for_leader()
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
            await group.wait_for_leader()
            life.world.act(acts.Comment("anna", WAZAA, 100, "The first"), wall_clock())
            life.box.touched()

            assert (await bob)["item"] == WORK
            events = (await ecos.call("work.inbox", "bob", second))["events"]
            assert "claim.answered" in [event["type"] for event in events]

    asyncio.run(play())
