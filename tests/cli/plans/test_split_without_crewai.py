"""``ecos split`` when a model is configured but CrewAI is not installed."""

import asyncio

import pytest

from bot.cli.main import main
from bot.lab.sandbox import acts
from bot.system.clock import wall_clock
from tests.cli.living import WAZAA, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.mark.parametrize(
    "plan",
    [pytest.param("Sell gift cards.", marks=pytest.mark.long), "- [ ] Sell gift cards"],
    ids=["sentence", "checklist"],
)
async def test_split_without_crewai_says_so_once_with_the_install_command(tmp_path, capfd, plan):
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\nexit 1\n")
    python.chmod(0o755)
    async with open_live_sandbox(tmp_path) as life:
        model = {"ECOS_LLM": "openai/any", "ECOS_LLM_BASE_URL": life.box.api_url}
        life.environment.update(model, ECOS_CREW_PYTHON=str(python))
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            life.world.act(acts.EditIssue("anna", WAZAA, 29, None, plan), wall_clock())
            life.box.touched()
            await wait_until_bot_idle(life, replica)
            code = await asyncio.to_thread(main, ["split", "WAZAA#29"], life.environment)
            await wait_until_bot_idle(life, replica)

    output = capfd.readouterr().out
    assert (code, "N1" in output) == (0, True)
    assert "unset ECOS_CREW_PYTHON, run `ecos crewai --install`" in output
    assert output.count("CrewAI is") == 1, output
    assert not any(advice in output for advice in ("ecos doctor", "ecos why"))
    assert any("CrewAI is not installed" in text for text in life.comments())
    assert not any("no work" in text or str(python) in text for text in life.comments())
