"""The pages for operators, at a follower of a group of whole bots."""

import asyncio
from pathlib import Path

import httpx
import pytest

from tests.cli.living import sandbox
from tests.cluster.group.bots import bots, free_address


@pytest.mark.long
def test_a_follower_shows_the_group_also_without_a_leader(tmp_path: Path) -> None:
    async def story() -> None:
        async with sandbox(tmp_path) as life, bots(life, tmp_path, "a", "b", "c") as group:
            await group.stop("c")
            port = free_address().partition(":")[2]
            run = await group.start("c", ECOS_DASHBOARD_PORT=port, ECOS_DASHBOARD_OPEN="everything")
            await group.healthy()
            group.deliver_to("c")
            life.say("anna", "/ecos help")
            await group.until(life.comments)
            await group.settled()
            async with httpx.AsyncClient(
                base_url=str(run.dashboard), timeout=None, trust_env=False
            ) as client:

                async def shows(path: str, words: str) -> str:
                    while words not in (text := (await client.get(path)).raise_for_status().text):  # noqa: ASYNC110 as a browser
                        await asyncio.sleep(0.1)
                    return text

                await shows("/replicas", "3 of 3 members are up")
                await shows("/queues", "requests per hour")
                listed = (await client.get("/deliveries.json")).json()["deliveries"]
                url = next(one["url"] for one in listed if "anna wrote" in one["what"])
                assert "replica ?" not in await shows(url, "GitHub answered")

                for name in "ab":
                    await group.stop(name, kill=True)
                await shows("/replicas", "needs attention")
                await shows("/queues", "do not answer")

    asyncio.run(story())
