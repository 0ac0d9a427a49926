"""A split whose crew runs in ``ecos worker``, which has no access to GitHub."""

from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, lived_in, sandbox, settled
from tests.crews.provider import Provider
from tests.crews.split.script import call, in_turn, issue, proposal, text_of
from tests.end_to_end.test_worker import worker

pytestmark = [pytest.mark.anyio, pytest.mark.long]


async def test_the_bot_answers_the_tools_and_checks_of_a_worker(tmp_path: Path) -> None:
    calls = [call("read_item", item="FLUENCE#20"), call("read_item", item="FLUENCE#21")]
    wrong, right = (proposal(issue("N1", "Store cards", repository=one)) for one in ("x", "WAZAA"))
    with Provider(in_turn([calls, wrong, right, {"problems": []}])) as provider:
        async with sandbox(tmp_path) as life:
            life.environment.update(provider.environment, ECOS_LOCAL_QUEUES="none")
            async with lived_in(life) as replica:
                await settled(life, replica)
                plan = "Sell gift cards.\n\n- [ ] Cards"
                life.world.act(acts.EditIssue("anna", WAZAA, 29, None, plan), wall_clock())
                life.box.touched()
                await settled(life, replica)
                life.say("anna", "/ecos split")
                async with worker(life, replica, "w", "crews"):
                    await settled(life, replica)

    first, second = (one["content"] for one in provider.asked[1] if one["role"] == "tool")
    assert ("Streams" in first, "Rivers" in second) == (True, True)
    assert "Choose one of: WAZAA, FLUENCE" in text_of(provider.asked[2])
    assert any("Store cards" in one for one in life.comments())
