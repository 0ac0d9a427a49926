"""A plan file in prose is accepted if a language model can split it."""

import asyncio

import pytest

from bot.basics.errors import UserMistake
from bot.cli.main import main
from bot.features.agents.plan_files.master_issue import PlanFile
from bot.features.agents.plan_files.open_work import require_work
from bot.features.agents.plan_files.plan_text import build_plan_text
from bot.features.agents.plan_files.shortening import MAX_PLAN_LINES
from tests.choice import mark_long_except
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.crews.provider import Provider
from tests.crews.split.script import build_planner_answer, build_proposed_issue, join_message_contents, reply_in_order
from tests.features.agents.claims.harness import AgentHarness

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
PROSE = """# Gift cards

Sell gift cards. Each has a code and a balance.

At the checkout, a customer enters the code and sees what is left.
"""


@pytest.mark.parametrize(
    "settings",
    [{"ECOS_LLM": "openai/any"}, pytest.param({"ECOS_LOCAL_QUEUES": "imports"}, marks=pytest.mark.long)],
    ids=["own model", "model of a worker"],
)
async def test_prose_file_is_accepted_if_a_model_may_split_it(tmp_path, capfd, settings):
    file = tmp_path / "cards.md"
    file.write_text(PROSE)
    arguments = ["split", str(file), "--repository", "WAZAA"]
    async with open_live_sandbox(tmp_path) as life:
        life.environment.update(settings, ECOS_LLM_BASE_URL=life.box.api_url)
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            await asyncio.to_thread(main, arguments, life.environment)

    assert 'ecos will open the master issue "Gift cards"' in capfd.readouterr().err


@pytest.mark.parametrize("title", mark_long_except(["Gift cards", "Plan for gift cards", "Roadmap"], "Roadmap"))
def test_prose_needs_a_model_and_is_never_cut_whatever_its_title(title):
    prose = f"# {title}\n\nSell gift cards.\n"
    state = AgentHarness().state
    file = PlanFile(build_plan_text("cards.md", prose), "cards.md", min(state.repositories), None, None)

    with pytest.raises(UserMistake, match="needs a language model"):
        require_work(file, state, has_planner=False)
    long_prose = prose + "\nMany words about it.\n" * MAX_PLAN_LINES
    assert build_plan_text("cards.md", long_prose).whole_text == long_prose.rstrip()


@pytest.mark.long
async def test_model_splits_a_prose_file_and_the_approval_files_its_issues(tmp_path, capfd):
    file = tmp_path / "cards.md"
    file.write_text(PROSE)
    issue = build_proposed_issue("N1", "Store the balance of cards", repository="WAZAA", lines=[])
    arguments = ["split", str(file), "--repository", "WAZAA", "--yes"]
    with Provider(reply_in_order([build_planner_answer(issue), {"problems": []}])) as provider:
        async with open_live_sandbox(tmp_path) as life:
            life.environment.update(provider.environment)
            async with run_bot_in_sandbox(life) as replica:
                await wait_until_bot_idle(life, replica)
                code = await asyncio.to_thread(main, arguments, life.environment)
                output = "".join(capfd.readouterr())
                assert code == 0, output
                draft = output.rpartition("ecos approve ")[2][:8]
                await wait_until_bot_idle(life, replica)
                assert await asyncio.to_thread(main, ["approve", draft], life.environment) == 0
                await wait_until_bot_idle(life, replica)

    assert "a customer enters the code" in join_message_contents(provider.asked[0])
    titles = {issue.title for issue in life.world.store.issues.values()}
    assert {"Gift cards", "Store the balance of cards"} <= titles
