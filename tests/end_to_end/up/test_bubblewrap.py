"""``ecos up`` and ``ecos run`` use bubblewrap where it works, and keep to that."""

import asyncio
import re
import shutil

import pytest

from bot.cli.client.running_demo import find_running_demo
from bot.config.folder import get_bot_address_path
from bot.config.installation import find_installation
from tests.end_to_end.up.laptop import AGENT
from tests.runner.agents.jobs import skip_without_bubblewrap

pytestmark = pytest.mark.anyio
QUESTION = "Run them only inside bubblewrap?"


def install_agent_that_needs_isolation(laptop):
    """Leave the choice open, and install bubblewrap and an agent that changes a file only if a key is hidden."""
    skip_without_bubblewrap()
    del laptop.environment["ECOS_BUBBLEWRAP"]
    key = laptop.folder / "home/key"
    key.touch()
    laptop.install(AGENT, f"test -e '{key}' || echo hidden > seen.txt")
    (laptop.folder / "bin/bwrap").symlink_to(shutil.which("bwrap"))
    laptop.open_labelled("core", "Fix the frost warning")


@pytest.mark.long
@pytest.mark.parametrize("is_asked", [True, False])
async def test_ecos_up_uses_bubblewrap_once_it_starts_and_then_runs_nothing_without_it(laptop, is_asked):
    install_agent_that_needs_isolation(laptop)
    program = laptop.folder / "bin/bwrap"
    program.rename(program.with_name("working-bwrap"))
    laptop.install("bwrap", "echo 'bwrap: No permissions to create new namespace' >&2; exit 1")
    code, output = await laptop.run("run", "check", AGENT)
    assert "No permissions to create new namespace" in output
    assert "can read all your files" in output

    program.with_name("working-bwrap").replace(program)
    options, answers = ((), [""] * 5) if is_asked else (("--yes",), None)
    async with laptop.up(*options, "--agent", AGENT, answers=answers) as up:
        await up.says("opened noor/core#")
    assert (QUESTION in up.output) == is_asked
    assert up.output.count("ECOS_BUBBLEWRAP=no") == 1

    program.unlink()
    code, output = await laptop.run("run", "check", AGENT)
    assert code != 0
    assert "runs nothing without bubblewrap" in " ".join(output.split())


@pytest.mark.long
async def test_runner_with_its_own_address_and_no_installation_uses_bubblewrap_and_keeps_to_it(laptop):
    install_agent_that_needs_isolation(laptop)
    async with laptop.up("--yes", ECOS_BUBBLEWRAP="no") as up:
        await up.says("Ctrl-C")
        _, added = await laptop.run("agent", "add", "builder", "--repositories", "core", "--json")
        service = {
            "XDG_STATE_HOME": str(laptop.folder / "service"),
            "ECOS_URL": get_bot_address_path(find_installation(laptop.environment)).read_text("utf-8").strip(),
            "ECOS_TOKEN": re.search(r"ecos_\w+", added)[0],
        }
        async with laptop.up("--agent", AGENT, start=("run",), **service) as runner:
            await runner.until(lambda: laptop.list_pulls("core"))
        assert "only inside bubblewrap" in runner.output

        (laptop.folder / "bin/bwrap").unlink()
        code, output = await laptop.run("run", "--once", "--agent", AGENT, **service)

    assert code == 2
    assert "runs nothing without bubblewrap" in " ".join(output.split())


@pytest.mark.long
@pytest.mark.parametrize(
    ("real_choice", "answers", "is_asked", "choice"),
    [("", [""] * 5, True, "yes"), ("", None, False, ""), ("no", [""] * 5, False, "no")],
)
async def test_practice_offers_bubblewrap_to_a_person_who_has_not_chosen(
    laptop, real_choice, answers, is_asked, choice
):
    skip_without_bubblewrap()
    laptop.environment["ECOS_BUBBLEWRAP"] = real_choice
    (laptop.folder / "bin/bwrap").symlink_to(shutil.which("bwrap"))
    laptop.install(AGENT, "true")
    commit = "git -c user.name=Noor -c user.email=noor@example.org commit -q -m One"
    git = await asyncio.create_subprocess_shell(f"git init -q lib; cd lib; touch README.md; git add .; {commit}")
    assert await git.wait() == 0

    async with laptop.up("lib", "--agent", AGENT, "--port", "0", answers=answers, start=("sandbox", "--up")) as up:
        await up.says("Dashboard: ")
        of_other_terminals = find_running_demo(laptop.environment).variables
        if not choice:
            await up.says("only inside bubblewrap")

    assert (QUESTION in up.output) == is_asked
    assert not (laptop.folder / "home/.local/state/ecos/bubblewrap").exists()
    assert of_other_terminals["ECOS_BUBBLEWRAP"] == choice
    assert not any(
        b"ECOS_BUBBLEWRAP" in file.read_bytes() for file in laptop.folder.glob("home/**/*") if file.is_file()
    )
