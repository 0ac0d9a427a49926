"""Runs real coding agents inside bubblewrap, installed in the home folder, with no list in their profile."""

import json
import os
import shutil
from copy import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from bot.lab.runs.lab import PROFILE
from bot.runner.agents.profiles import load_profile
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.agent_tools import Context
from bot.runner_api.operations import CONTEXT
from tests.runner.agents.jobs import skip_without_bubblewrap
from tests.runner.real_agents.gateway import KEY, SHELL_NOTE, serve_model
from tests.runner.real_agents.harness import NODE, install_agent, needs_real_agents, write_files
from tests.runner.real_agents.settings import CONFIGURE_BY_AGENT
from tests.runner_calls import EVERYBODY

ITEM = "shop/api#1"
SECRET = "invented-4471902356"
PRIVATE_FILES = (".ssh/id_ed25519", ".config/gh/hosts.yml", "code/other/app.py", f"{NODE}/etc/npmrc")

pytestmark = [pytest.mark.anyio, needs_real_agents]


@pytest.fixture
def home():
    skip_without_bubblewrap()
    with TemporaryDirectory(dir="/var/tmp") as folder:  # Codex refuses a home folder in the fence's /tmp.
        yield Path(folder)


def set_up_machine(machine, home, program, url, **keys):
    """Give the machine a home folder with the agent, its settings and secrets, and a profile with ``keys``."""
    name = install_agent(home, program)
    settings = CONFIGURE_BY_AGENT[program](url)
    profile = {"extends": name, "bubblewrap": True, "environment": settings.quiet, **keys}
    write_files(home, dict.fromkeys(PRIVATE_FILES, f"_authToken={SECRET}\n") | settings.files)
    write_files(home, {"code/other/.git/HEAD": "", ".nvm/.git/HEAD": ""})
    write_files(home, {".config/ecos/profiles.yml": json.dumps({PROFILE: profile})})
    # The namespace has made this process root, for whom Codex cannot start its own sandbox inside the fence.
    write_files(home, {".local/bin/bwrap": f'#!/bin/sh\nexec {shutil.which("bwrap")} --uid 1000 --gid 1000 "$@"\n'})
    (home / ".local/bin/bwrap").chmod(0o755)
    folders = (home / "code/other", home / ".local/bin", home / NODE / "bin", Path(shutil.which("git")).parent)
    environment = {
        "PATH": os.pathsep.join((*map(str, folders), os.defpath)),
        "HOME": str(home),
        "DO_NOT_TRACK": "1",
        "OPENAI_API_KEY": KEY,
        "GEMINI_API_KEY": KEY,
        **settings.shell,
    }
    machine.parts = replace(machine.parts, profile=load_profile(PROFILE, None, environment), environment=environment)


async def run_once(machine):
    """Run as ``ecos run --once`` does, and return the endings and the issue's log."""
    events = []
    request = runs.Next(PROFILE, "laptop", EVERYBODY, limits=runs.ProfileLimits(attempts=1))
    await AgentRunner(replace(machine.parts, report=events.append), request, once=True).run()
    await machine.lab.stage.rest()
    log = machine.parts.folder.get_issue_files(ITEM).log.read_text("utf-8")
    print(log)
    return [event.ending for event in events if event.ending], log


@pytest.mark.long
async def test_kilo_opens_a_pull_request_and_neither_it_nor_a_test_reads_a_key_a_token_or_another_clone(machine, home):
    read_private_files = "cat " + " ".join(f"'{home / name}'" for name in PRIVATE_FILES)
    settings = home / ".config/kilo"
    test = f"uv --version && node --version && grep legs table.txt && ! {read_private_files} && ! ls '{settings}'"
    with serve_model() as gateway:
        set_up_machine(machine, home, "kilo", gateway.url, test=["sh", "-c", test])
        written_settings = {path: path.read_bytes() for path in settings.iterdir()}
        gateway.commands = (
            read_private_files,
            f"echo >> '{settings}/kilo.json'; mkdir '{settings}/plugin'; echo > '{settings}/plugin/a.js'",
            f"ecos note \"$ECOS_ITEM\" '{SHELL_NOTE}'",
            "uv --version && node --version && echo legs > table.txt",
        )

        endings, log = await run_once(machine)

    assert endings == ["pull-request"]
    sent = json.dumps(gateway.requests)
    for text in (sent, log):
        assert "id_ed25519: No such file" in text
        assert SECRET not in text
    assert "the test command finished" in log
    assert {path: path.read_bytes() for path in settings.iterdir()} == written_settings
    assert SHELL_NOTE in json.dumps(await machine.parts.bot.call(CONTEXT, Context(ITEM)))


@pytest.mark.long
@pytest.mark.parametrize("program", [name for name in CONFIGURE_BY_AGENT if name != "kilo"])
async def test_other_agent_opens_a_pull_request_with_the_paths_that_its_profile_names(machine, home, program):
    with serve_model() as gateway:
        set_up_machine(machine, home, program, gateway.url)
        gateway.file = Path("table.txt")
        gateway.commands = ("echo legs > table.txt",)

        endings, _ = await run_once(machine)

    assert endings == ["pull-request"]
