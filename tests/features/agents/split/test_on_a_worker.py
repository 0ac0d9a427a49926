"""A split whose crew runs in ``ecos worker``, which has no access to GitHub."""

from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.crews.provider import Provider
from tests.crews.split.script import (
    build_planner_answer,
    build_proposed_issue,
    build_tool_call,
    join_message_contents,
    reply_in_order,
)
from tests.end_to_end.worker_harness import run_worker

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_bot_serves_tool_calls_and_proposal_checks_for_a_split_on_a_worker(tmp_path: Path) -> None:
    calls = [build_tool_call("read_item", item="FLUENCE#20"), build_tool_call("read_item", item="FLUENCE#21")]
    wrong, right = (
        build_planner_answer(build_proposed_issue("N1", "Store cards", repository=repository))
        for repository in ("x", "WAZAA")
    )
    with Provider(reply_in_order([calls, wrong, right, {"problems": []}])) as provider:
        async with open_live_sandbox(tmp_path) as life:
            life.environment.update(provider.environment, ECOS_LOCAL_QUEUES="none")
            async with run_bot_in_sandbox(life) as replica:
                await wait_until_bot_idle(life, replica)
                plan = "Sell gift cards.\n\n- [ ] Cards"
                life.world.act(acts.EditIssue("anna", WAZAA, 29, None, plan), wall_clock())
                life.box.touched()
                await wait_until_bot_idle(life, replica)
                life.say("anna", "/ecos split")
                async with run_worker(life, replica, "w", "crews"):
                    await wait_until_bot_idle(life, replica)

    first, second = (message["content"] for message in provider.asked[1] if message["role"] == "tool")
    assert ("Streams" in first, "Rivers" in second) == (True, True)
    assert "Choose one of: WAZAA, FLUENCE" in join_message_contents(provider.asked[2])
    assert any("Store cards" in comment for comment in life.comments())
