"""Runs agents and tests inside the real bubblewrap, and reads what a person is told when that fails."""

import asyncio
import os
import re
from dataclasses import replace

import pytest

from bot.cli.checkup.profiles import check_bubblewrap
from bot.runner.agents.launch import ProgramHidden
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent, run_commands
from bot.runner.slots import AgentRunner
from bot.runner.testing.command_runs import run_command
from bot.runner_api import runs
from bot.system.tasks import cancel_and_wait
from bot.toolchains.project_command import ProjectCommand
from tests.runner.agents.jobs import add_environment_variables, build_agent_job, skip_without_bubblewrap

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
ITEM = "shop/api#1"
REFUSAL = "bwrap: setting up uid map: Permission denied"


@pytest.fixture(autouse=True)
def _needs_bubblewrap():
    skip_without_bubblewrap()


def write_files(folder, texts):
    for name, text in texts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
        (folder / name).chmod(0o755)


def hide_tool(home):
    """Put the program ``lint`` into another clone, and return a PATH that has it."""
    write_files(home, {"shop/.git/config": "", "shop/.venv/bin/lint": "#!/bin/sh\n"})
    return f"{home}/shop/.venv/bin:{os.defpath}"


async def read_output(machine, *command):
    async with machine.lab.command(*command) as running:
        _, output = await running
    return " ".join(output.split())


async def read_views(machine):
    """Return what ``brief``, ``why`` and ``run status`` say while a runner waits."""
    runner = AgentRunner(machine.parts, runs.Next(machine.parts.profile.name, "laptop"), once=False)
    running = asyncio.create_task(runner.run())
    try:
        return [await read_output(machine, *command) for command in (("brief",), ("why", ITEM), ("run", "status"))]
    finally:
        await cancel_and_wait(running)


async def test_installed_tool_runs_and_only_the_agent_reads_its_settings_which_it_cannot_change(tmp_path):
    script = """cd
        cat .ssh/key .nvm/etc/npmrc bin/shop/app.py .config/a/settings .a/auth; tool
        for file in .config/a/settings .config/a/hook .a/hook .a/auth bin/new; do (echo changed > $file); done; true"""
    command = ["sh", "-c", f"({script}) 2> /dev/null"]
    paths = {"read": ["~/.config/a/*", "~/.a/hook"], "write": ["~/.a/auth"]}
    job = build_agent_job(tmp_path, command=command, test=command, bubblewrap=True, agent_paths=paths)
    home = tmp_path / "home"
    secrets = dict.fromkeys((".ssh/key", ".nvm/etc/npmrc", "bin/shop/app.py", "bin/shop/.git"), "_authToken=x\n")
    own_files = {".config/a/settings": "settings\n", ".a/auth": "sign-in\n"}
    write_files(home, secrets | own_files | {".nvm/bin/tool": "#!/bin/sh\necho tool\n"})
    (home / "bin/tool").symlink_to("../.nvm/bin/tool")
    (tmp_path / "linked").symlink_to(home)
    job = add_environment_variables(job, HOME=f"{tmp_path}/linked", PATH=f"{tmp_path}/linked/bin:{os.defpath}")
    before = {path: path.read_bytes() for path in home.rglob("*") if path.is_file()}

    tests = await run_commands(job, "the tests", job.profile.test)
    agent = await run_agent(job, "", ProgramProgress())

    assert (tests.printed.split(), agent.printed.split()) == (["tool"], ["settings", "sign-in", "tool"])
    after = {path: path.read_bytes() for path in home.rglob("*") if path.is_file()}
    assert after == before | {home / ".a/auth": b"changed\n"}


async def test_agent_whose_interpreter_is_hidden_is_not_blamed(tmp_path):
    job = build_agent_job(tmp_path, command=["~/agent"], bubblewrap=True)
    write_files(tmp_path / "home", {"agent": "#!/usr/bin/env lint\n"})

    with pytest.raises(ProgramHidden, match="hides the program lint"):
        await run_agent(add_environment_variables(job, PATH=hide_tool(tmp_path / "home")), "", ProgramProgress())


async def test_unproven_command_with_a_hidden_program_stops_no_work_and_asks_for_no_installation(tmp_path):
    job = build_agent_job(tmp_path, command=["true"], bubblewrap=True)
    job = replace(add_environment_variables(job, PATH=hide_tool(tmp_path / "home")), withheld_files=(".env",))

    run = await run_command(job, ProjectCommand(("sh", "-c", "lint")))

    assert (run.has_passed, run.missing_program) == (False, "")
    assert "bubblewrap hides the program `lint`" in run.detail


@pytest.mark.parametrize("test", ["lint", pytest.param(("lint",), marks=pytest.mark.long)])
async def test_every_message_names_a_hidden_program_and_the_advice_helps(machine, tmp_path, test):
    environment = {"HOME": str(tmp_path / "ada"), "PATH": hide_tool(tmp_path / "ada")}
    machine.parts = replace(machine.parts, environment=environment)
    machine.configure(bubblewrap=SharedPaths())

    assert await machine.run_once("echo legs > table.txt", test) == ["no-program"]

    assert "`bubblewrap: {read: [~/shop]}`" in machine.parts.folder.get_issue_files(ITEM).log.read_text("utf-8")
    for output in await read_views(machine):
        assert "bubblewrap hides" in output
        assert "nstall" not in output
    machine.configure(bubblewrap=SharedPaths(read=("~/shop",)))
    await read_output(machine, "run", "resume", machine.parts.profile.name)
    assert await machine.run_once("echo legs > table.txt", test) == ["pull-request"]


@pytest.mark.long
async def test_profile_waits_and_nothing_runs_when_bubblewrap_stops_working(machine, tmp_path):
    write_files(tmp_path, {"broken/bwrap": f"#!/bin/sh\necho '{REFUSAL}' >&2; exit 1\n"})
    environment = {"HOME": str(tmp_path / "ada"), "PATH": f"{tmp_path}/broken:{os.defpath}"}
    machine.parts = replace(machine.parts, environment=environment)
    machine.configure(bubblewrap=SharedPaths())

    assert await machine.run_once(f"touch '{tmp_path}/ran'") == ["no-program"]

    assert not (tmp_path / "ran").exists()
    for output in await read_views(machine):
        assert re.search("bubblewrap .*(did|does) not start", output)
    (diagnosis,) = check_bubblewrap(environment | {"ECOS_BUBBLEWRAP": "yes"})
    assert REFUSAL in str(diagnosis)


def test_doctor_names_the_accepted_test_program_that_is_hidden(tmp_path):
    settings = {"profiles.yml": "a: {command: [sh], bubblewrap: true}", "tests.yml": "a/b: {test: [[sh], [lint]]}"}
    write_files(tmp_path / ".config/ecos", settings)
    search_path = hide_tool(tmp_path)

    starts, hidden = map(str, check_bubblewrap({"HOME": str(tmp_path), "PATH": search_path}))

    assert "it starts" in starts
    assert "hides the program lint" in hidden
