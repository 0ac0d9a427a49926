"""``ecos up`` offers to install CrewAI. uv is real, and its mirror has tiny packages in place of CrewAI's."""

import json
import re

import pytest

from tests.crews.install_harness import serve_mirror

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

QUESTION = "Install it now?"
MISSING = "CrewAI is not installed: run `ecos crewai --install`"


@pytest.fixture
async def mirror(laptop):
    """The mirror of a laptop on which ecos is set up, without an agent or a model."""
    async with laptop.up("--yes", "--agent", "none") as up:
        await up.says("Ctrl-C")
    with serve_mirror(laptop.folder / "mirror") as mirror:
        path = f"{laptop.environment['PATH']}:{mirror.variables['PATH']}"
        laptop.environment |= {**mirror.variables, "HOME": laptop.environment["HOME"], "PATH": path}
        laptop.command = mirror.command
        yield mirror


async def start_and_stop(laptop, *arguments, until="Ctrl-C", answers=None, **variables):
    async with laptop.up(*arguments, answers=answers, **variables) as up:
        await up.says("Ctrl-C")
        await up.says(until)
    return up.output


async def test_no_is_remembered_until_a_model_is_named_again_and_yes_installs(laptop, mirror):
    model = ("--model", f"{mirror.url}/v1 house")

    declined = await start_and_stop(laptop, *model, answers=["n"], until=MISSING)
    assert f"The model needs CrewAI: about 750 MB in {laptop.folder}/home/.local/share/ecos-crewai\n" in declined
    assert QUESTION not in await start_and_stop(laptop, answers=["y"], until=MISSING)
    assert mirror.list_downloads() == []

    accepted = await start_and_stop(laptop, *model, answers=["y"])
    assert accepted.count(QUESTION) == 1
    assert "Installing the packages for crewai" in accepted
    assert "CrewAI is now installed." in accepted
    assert "CrewAI" not in await start_and_stop(laptop, answers=["y"])


async def test_one_yes_names_the_model_of_the_agent_and_installs(laptop, mirror):
    house = {"options": {"baseURL": f"{mirror.url}/v1", "apiKey": "sk-of-the-house"}}
    (file := laptop.folder / "home/.config/kilo/kilo.json").parent.mkdir(parents=True)
    file.write_text(json.dumps({"model": "house/big", "provider": {"house": house}}))
    laptop.install("kilo", "exit 1")

    accepted = await start_and_stop(laptop, "--agent", "kilo", answers=["y"])

    assert re.findall(r"(.*\?) \[", accepted) == ["Should big write drafts (yes, no or kilo)?"]
    assert accepted.count("about 750 MB") == 1
    assert "CrewAI is now installed." in accepted
    assert "sk-of-the-house" not in accepted
    assert "drafts" not in await start_and_stop(laptop, answers=[])


async def test_without_a_terminal_only_yes_installs_and_a_failure_does_not_stop_the_start(laptop, mirror):
    laptop.environment["ECOS_LLM"] = "openai/house"
    laptop.environment["ECOS_LLM_BASE_URL"] = f"{mirror.url}/v1"

    assert QUESTION not in await start_and_stop(laptop, until=MISSING)
    assert mirror.list_downloads() == []

    failed = await start_and_stop(laptop, "--yes", UV_OFFLINE="1", until="did not complete")
    assert "Then run `ecos crewai --install`.\nUntil then, ecos works without the model." in failed

    installed = await start_and_stop(laptop, "--yes")
    assert QUESTION not in installed
    assert "CrewAI is now installed." in installed
