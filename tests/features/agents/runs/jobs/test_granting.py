"""``ecos agent add --jobs`` grants one token the jobs of others."""

import pytest

from bot.api.arguments import NameArguments
from bot.basics.errors import UserMistake
from bot.features.agents.tools.operations import ADD_AGENT, LIST_AGENTS, REVOKE_AGENT
from bot.messaging.jsonrpc import Nothing
from bot.messaging.tokens import OPERATOR_GRANT
from bot.runner_api.agent_tools import AgentRow
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.guard
async def test_grant_belongs_to_the_token_that_was_made_with_it(tmp_path):
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        tokens = replica.bot.messaging.tokens

        async def add(**options):
            added = await replica.bot.operations.run(ADD_AGENT, OPERATOR_GRANT, AgentRow("ada", **options))
            [row] = await replica.bot.operations.run(LIST_AGENTS, OPERATOR_GRANT, Nothing())
            assert row.repositories == ("gerivdb/WAZAA",)
            assert row.jobs == tokens.find_grant(added.token).takes_all_jobs
            return row.jobs

        assert not await add(repositories=("WAZAA",))
        with pytest.raises(UserMistake, match="first `ecos token revoke ada`"):
            await add(jobs=True)
        await tokens.revoke("ada")
        with pytest.raises(UserMistake, match="exists"):
            await add(repositories=("FLUENCE",), jobs=True)
        assert await add(jobs=True)
        await replica.bot.operations.run(REVOKE_AGENT, OPERATOR_GRANT, NameArguments("ada"))
        assert tokens.list_grants() == []
        assert not await add(repositories=("WAZAA",))


@pytest.mark.long
async def test_commands_say_which_agent_takes_every_job(tmp_path):
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)

        _, _, told = await ecos(life.environment, "agent", "add", "ada", "--repositories", "WAZAA", "--jobs")
        _, listed, _ = await ecos(life.environment, "agent", "list")

        assert listed == "ada works in gerivdb/WAZAA, and takes every job there\n"
        assert listed in told
