"""Tests that each model call is logged before it is made, so that failures and crashes count against the
daily budget.
"""

import asyncio
import os
import signal
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from bot.app.lifecycle import Running
from bot.crews.shell import CrewPool
from bot.lab.sandbox import acts
from bot.record.draft import ModelUsage
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.crews.processes_harness import list_child_pids
from tests.crews.provider import Messages, Provider, Reply
from tests.end_to_end.operator_of_drafts_harness import PLAN
from tests.end_to_end.process import wait_until

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("python")]

DOCS = "/ecos docs --link-theory"


@asynccontextmanager
async def open_sandbox_with_plan(folder: Path, provider: Provider, calls: int) -> AsyncIterator[LiveSandbox]:
    async with open_live_sandbox(folder) as life:
        life.environment.update(
            ECOS_LLM="openai/fake",
            ECOS_LLM_BASE_URL=provider.url,
            ECOS_LLM_DAY_BUDGET=f"calls={calls} tokens=1000000 seconds=7200",
        )
        life.world.act(acts.EditIssue("anna", WAZAA, 29, None, PLAN), wall_clock())
        yield life


async def request_and_reject_draft(life: LiveSandbox, replica: Running) -> None:
    await wait_until_bot_idle(life, replica)
    life.say("anna", DOCS)
    await wait_until(lambda: not replica.bot.shell.idle)
    await wait_until_bot_idle(life, replica)
    life.say("anna", "/ecos reject")
    await wait_until_bot_idle(life, replica)


def spent(replica: Running) -> ModelUsage:
    return get_model_usage_today(replica.bot.state, wall_clock())


@pytest.mark.long
async def test_failed_model_calls_and_killed_crews_count_against_the_daily_budget(
    tmp_path: Path, provider: Provider
) -> None:
    async with open_sandbox_with_plan(tmp_path, provider, calls=7) as life, run_bot_in_sandbox(life) as replica:
        await request_and_reject_draft(life, replica)
        assert (spent(replica).calls, spent(replica).tokens) == (1, 1_100), "as the model said"

        def kill(messages: Messages) -> Reply:
            crews = replica.bot.crews
            assert isinstance(crews, CrewPool)
            assert crews._pipe is not None
            assert crews._pipe._process is not None
            os.kill(list_child_pids(crews._pipe._process.pid)[0], signal.SIGKILL)
            return Reply(503)

        provider.behaviour = kill
        await request_and_reject_draft(life, replica)
        assert spent(replica).calls == len(provider.asked) == 2

        provider.behaviour = lambda _: Reply(503)
        for _ in range(3):
            await request_and_reject_draft(life, replica)
        assert spent(replica).calls == len(provider.asked) == 7


@pytest.mark.long
async def test_model_call_counts_against_the_budget_if_the_bot_stops_before_the_response(
    tmp_path: Path, provider: Provider
) -> None:
    async with open_sandbox_with_plan(tmp_path, provider, calls=2) as life:
        provider.behaviour = provider.hang
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            life.say("anna", DOCS)
            while not provider.asked:  # noqa: ASYNC110 a thread fills it
                await asyncio.sleep(0.01)
            assert spent(replica).calls == 1
        provider.behaviour = lambda _: Reply(503)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            assert spent(replica).calls == len(provider.asked) == 2
