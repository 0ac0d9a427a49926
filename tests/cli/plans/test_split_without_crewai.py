"""A model is set, CrewAI is missing, and the plan is prose."""

import asyncio

import pytest

from bot.cli.main import main
from tests.cli.living import lived_in, sandbox, settled

pytestmark = pytest.mark.anyio


async def test_split_fails_with_the_command_that_adds_crewai(tmp_path, capfd):
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\nexit 1\n")
    python.chmod(0o755)
    async with sandbox(tmp_path) as life:
        model = {"ECOS_LLM": "openai/any", "ECOS_LLM_BASE_URL": life.box.api_url}
        life.environment.update(model, ECOS_CREW_PYTHON=str(python))
        async with lived_in(life) as replica:
            await settled(life, replica)
            code = await asyncio.to_thread(main, ["split", "WAZAA#29"], life.environment)
            await settled(life, replica)

    assert code == 1
    assert f"run `{python} -m pip install 'crewai" in capfd.readouterr().out
    assert any("CrewAI is not installed" in text for text in life.comments())
    assert not any("no work" in text or str(python) in text for text in life.comments())
