"""Dashboard pages and actions work on a follower in a group of real replicas."""

import asyncio
import re
from pathlib import Path

import httpx2
import pytest

from bot.features.agents.runs.operations import REQUEST
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner_api import runs
from bot.runner_api.operations import BEAT, ENROLL, NEXT
from tests.cli.living import open_live_sandbox
from tests.cluster.group.bots import find_free_address, open_bot_group
from tests.runner_calls import EVERYBODY


@pytest.mark.long
def test_follower_dashboard_shows_cluster_status_even_without_a_leader(tmp_path: Path) -> None:
    async def story() -> None:
        async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
            await group.stop("c")
            port = find_free_address().partition(":")[2]
            run = await group.start("c", ECOS_DASHBOARD_PORT=port, ECOS_DASHBOARD_OPEN="everything")
            await group.wait_until_healthy()
            group.deliver_to("c")
            life.say("anna", "/ecos help")
            await group.until(life.comments)
            await group.settled()
            async with httpx2.AsyncClient(base_url=str(run.dashboard), timeout=None, trust_env=False) as client:

                async def shows(path: str, words: str) -> str:
                    while words not in (text := (await client.get(path)).raise_for_status().text):  # noqa: ASYNC110 as a browser
                        await asyncio.sleep(0.1)
                    return text

                await shows("/replicas", "3 of 3 members are up")
                await shows("/queues", "requests per hour")
                listed = (await client.get("/deliveries.json")).json()["deliveries"]
                url = next(delivery["url"] for delivery in listed if "anna wrote" in delivery["what"])
                assert "replica ?" not in await shows(url, "GitHub answered")

                for name in "ab":
                    await group.stop(name, kill=True)
                await shows("/replicas", "needs attention")
                await shows("/queues", "do not answer")

    asyncio.run(story())


@pytest.mark.long
@pytest.mark.anyio
async def test_follower_dashboard_shows_and_stops_an_agent_run_reporting_to_another_replica(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, "a", "b", "c") as group:
        await group.stop("c")
        run = await group.start("c", ECOS_DASHBOARD_PORT=find_free_address().partition(":")[2])
        await group.wait_until_healthy()
        group.deliver_to("c")
        await group.settled()
        assert await group.wait_for_leader() != "c"
        call = group.up["a"].bot.operations.run
        await call(ENROLL, OPERATOR_GRANT, runs.Enroll("coder"))
        await call(REQUEST, OPERATOR_GRANT, runs.Request("FLUENCE#20"))
        job = (await call(NEXT, OPERATOR_GRANT, runs.Next("coder", "laptop", EVERYBODY))).job
        assert job is not None
        beat, item = (runs.Beat("coder", job.token, 1, output="some words"), job.item.replace("#", "/"))
        await call(BEAT, OPERATOR_GRANT, beat)
        await group.settled()
        async with httpx2.AsyncClient(
            base_url=str(run.dashboard), timeout=None, trust_env=False, follow_redirects=True
        ) as client:
            page = (await client.get(f"/runs/{item}?key={run.dashboard_key}")).text
            assert "some words" in page
            form = {"item": item, "csrf": re.findall('name="csrf" value="(.*?)"', page)[0]}
            (await client.post("/actions/stop", data=form)).raise_for_status()
        await group.settled()
        assert (await call(BEAT, OPERATOR_GRANT, beat)).message == "a person stopped it"
