"""``ecos split`` on a plan in prose, when a model is configured but CrewAI is not installed."""

import asyncio

import pytest

from bot.cli.main import main
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = pytest.mark.anyio


async def test_split_without_crewai_fails_and_prints_pip_install_command(tmp_path, capfd):
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\nexit 1\n")
    python.chmod(0o755)
    async with open_live_sandbox(tmp_path) as life:
        model = {"ECOS_LLM": "openai/any", "ECOS_LLM_BASE_URL": life.box.api_url}
        life.environment.update(model, ECOS_CREW_PYTHON=str(python))
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            code = await asyncio.to_thread(main, ["split", "WAZAA#29"], life.environment)
            await wait_until_bot_idle(life, replica)

    assert code == 1
    assert f"run `{python} -m pip install 'crewai" in capfd.readouterr().out
    assert any("CrewAI is not installed" in text for text in life.comments())
    assert not any("no work" in text or str(python) in text for text in life.comments())
