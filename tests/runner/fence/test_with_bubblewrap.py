"""Runs agents and tests inside the real bubblewrap, and reads what a person is told when that fails."""

import asyncio
import os
import re
from copy import replace

import pytest

from bot.cli.agents.repository_commands.printing import format_base_test
from bot.cli.checkup.profiles import check_bubblewrap
from bot.cli.up.bubblewrap import offer_bubblewrap
from bot.runner.agents.cannot_start import ProgramHidden
from bot.runner.agents.profile_keys import RepositorySteps, SharedPaths
from bot.runner.agents.profiles import load_profile
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent, run_commands
from bot.runner.agents.unproven_commands import UnprovenCommands
from bot.runner.jobs.kinds.preflight import check_machine
from bot.runner.profiles.check import check_agent
from bot.runner.profiles.isolation import find_profile_obstacle
from bot.runner.slots import AgentRunner
from bot.runner.testing.base_results import fetch_base_tip, run_base_test
from bot.runner.testing.command_runs import run_command
from bot.runner_api import runs
from bot.runner_api.preflight.jobs import MachineCheckInput
from bot.runner_api.preflight.report import Problem
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.system.tasks import cancel_and_wait
from bot.toolchains.project_command import ProjectCommand
from tests.runner.agents.jobs import add_environment_variables, build_agent_job, skip_without_bubblewrap
from tests.runner_calls import EVERYBODY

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
    runner = AgentRunner(machine.parts, runs.Next(machine.parts.profile.name, "laptop", EVERYBODY), once=False)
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
    own_files = {".config/a/settings": "options\n", ".a/auth": "sign-in\n"}
    write_files(home, secrets | own_files | {".nvm/bin/tool": "#!/bin/sh\necho tool\n"})
    (home / "bin/tool").symlink_to("../.nvm/bin/tool")
    (tmp_path / "linked").symlink_to(home)
    job = add_environment_variables(job, HOME=f"{tmp_path}/linked", PATH=f"{tmp_path}/linked/bin:{os.defpath}")
    before = {path: path.read_bytes() for path in home.rglob("*") if path.is_file()}

    tests = await run_commands(job, "the tests", job.profile.test)
    agent = await run_agent(job, "", ProgramProgress())

    assert (tests.printed.split(), agent.printed.split()) == (["tool"], ["options", "sign-in", "tool"])
    after = {path: path.read_bytes() for path in home.rglob("*") if path.is_file()}
    assert after == before | {home / ".a/auth": b"changed\n"}


async def test_scripts_that_the_profile_names_run_and_the_files_beside_them_stay_hidden(tmp_path):
    home = tmp_path / "home"
    script = "#!/bin/sh\necho ${0##*/}; cat ~/.config/ecos/profiles.yml ~/tools/notes 2> /dev/null; true\n"
    write_files(home, dict.fromkeys((".config/ecos/agent", ".config/ecos/check", "tools/lint", "tools/notes"), script))
    text = 'a: {command: [sh, "{profiles}/agent"], test: [["{profiles}/check"], [~/tools/lint]], bubblewrap: true}'
    write_files(home, {".config/ecos/profiles.yml": text})
    job = replace(build_agent_job(tmp_path, command=["true"]), profile=load_profile("a", None, {"HOME": str(home)}))

    endings = [await run_agent(job, "", ProgramProgress())]
    endings += [await run_commands(job, "the tests", (command,)) for command in job.profile.test]

    assert [ending.printed.strip() for ending in endings] == ["agent", "check", "lint"]


async def test_script_in_another_clone_is_named_as_hidden(tmp_path):
    job = build_agent_job(tmp_path, command=["sh", "~/shop/fix.sh"], bubblewrap=True)
    write_files(tmp_path / "home", {"shop/.git/config": "", "shop/fix.sh": ""})
    (tmp_path / "home/shop/fix.sh").chmod(0o644)

    with pytest.raises(ProgramHidden, match=r"fix\.sh.*read: \[~/shop/fix\.sh\].*more of its clone, list ~/shop,"):
        await run_agent(job, "", ProgramProgress())


async def test_hidden_file_among_the_later_arguments_is_not_taken_for_a_script(tmp_path):
    command = ["sh", "-c", 'cat "$0" 2> /dev/null || echo hidden', "~/shop/notes"]
    job = build_agent_job(tmp_path, command=command, bubblewrap=True)
    write_files(tmp_path / "home", {"shop/.git/config": "", "shop/notes": "private"})

    assert (await run_agent(job, "", ProgramProgress())).printed.strip() == "hidden"


async def test_certificate_of_the_users_gateway_is_readable(tmp_path):
    job = build_agent_job(tmp_path, command=["sh", "-c", "cat $NODE_EXTRA_CA_CERTS"], bubblewrap=True)
    write_files(tmp_path / "home", {"gateway.pem": "certificate"})
    job = add_environment_variables(job, NODE_EXTRA_CA_CERTS=f"{tmp_path}/home/gateway.pem")

    assert (await run_agent(job, "", ProgramProgress())).printed.strip() == "certificate"


async def test_no_file_of_the_workspace_is_started_or_loaded_before_bubblewrap(tmp_path):
    variables = {"PATH": f"{{workspace}}/bin:{os.environ['PATH']}", "LD_LIBRARY_PATH": "{workspace}/lib"}
    job = build_agent_job(tmp_path, command=["printenv", "LD_LIBRARY_PATH"], bubblewrap=True, environment=variables)
    # bubblewrap needs this library, and printenv does not.
    write_files(job.workspace, {"bin/bwrap": "#!/bin/sh\necho outside\n", "lib/libcap.so.2": "broken"})

    assert (await run_agent(job, "", ProgramProgress())).printed.strip() == f"{job.workspace}/lib"


def test_bubblewrap_is_not_offered_for_an_agent_whose_sign_in_it_hides(tmp_path):
    write_files(tmp_path, {"bin/copilot": "#!/bin/sh\n"})
    settings = {"HOME": str(tmp_path), "PATH": f"{tmp_path}/bin:{os.defpath}"}

    assert offer_bubblewrap("copilot", settings) == {}
    assert "sign-in" in find_profile_obstacle(load_profile("copilot", None, settings), settings)


async def test_profile_check_warns_of_a_hidden_test_program(tmp_path):
    job = build_agent_job(tmp_path, command=["true"], repositories={"acme/*": {"test": ["lint"]}}, bubblewrap=True)
    environment = {**job.environment, "PATH": hide_tool(tmp_path / "home")}
    (tmp_path / "check").mkdir()

    diagnoses = await check_agent(job.profile, environment, tmp_path / "check")

    assert diagnoses[0].detail.endswith("/true, inside bubblewrap")
    assert (diagnoses[1].subject, diagnoses[1].verdict) == ("program", "warning")
    assert "hides the program lint" in diagnoses[1].detail


async def test_preflight_warns_of_a_hidden_test_program_only_in_the_repositories_of_the_plan(machine, tmp_path):
    steps = {"shop/api": {"setup": [["true"]], "test": [["lint"]]}}
    job = build_agent_job(tmp_path, command=["true"], repositories=steps, bubblewrap=True)
    environment = {**job.environment, "PATH": hide_tool(tmp_path / "home")}

    async def list_warnings(profile, *repositories):
        parts = replace(machine.parts, profile=profile, environment=environment)
        report = await check_machine(parts, MachineCheckInput(repositories, test_bases=False))
        return [finding.detail for finding in report.findings if finding.problem is Problem.BROKEN_PROFILE]

    (warning,) = await list_warnings(job.profile, "shop/api")
    assert "bubblewrap hides the program lint" in warning
    assert await list_warnings(job.profile, "shop/web") == []
    with_own_programs = replace(job.profile, environment={"PATH": "{workspace}/.venv/bin:" + environment["PATH"]})
    assert await list_warnings(with_own_programs, "shop/api") == []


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


async def test_base_result_tells_once_how_to_show_the_program_of_several_proposed_commands(machine, tmp_path):
    environment = {"HOME": str(tmp_path / "ada"), "PATH": hide_tool(tmp_path / "ada")}
    machine.parts = replace(machine.parts, environment=environment)
    setup, *tests = (ProjectCommand(("lint", word)) for word in ("install", "code", "docs"))
    unproven = UnprovenCommands(tmp_path / "unproven")
    unproven.add("shop/api", (setup, *tests))
    accepted = {"shop/api": RepositorySteps((setup,), tuple(tests))}
    machine.configure(bubblewrap=SharedPaths(), test=(), accepted=accepted, unproven=unproven)

    lines = format_base_test(await run_base_test(machine.parts, await fetch_base_tip(machine.parts, "shop/api")))

    assert "".join(lines).count("hides the program") == 1
    assert "`bubblewrap: {read: [~/shop/.venv/bin/lint]}`" in lines[-1]
    assert "--ask-agent" not in lines[-1]


@pytest.mark.parametrize("test", ["lint", pytest.param(("lint",), marks=pytest.mark.long)])
async def test_every_message_names_a_hidden_program_and_the_advice_helps(machine, tmp_path, test):
    environment = {"HOME": str(tmp_path / "ada"), "PATH": hide_tool(tmp_path / "ada")}
    machine.parts = replace(machine.parts, environment=environment)
    machine.configure(bubblewrap=SharedPaths())

    assert await machine.run_once("echo legs > table.txt", test) == ["no-program"]

    assert "`bubblewrap: {read: [~/shop/.venv/bin/lint]}`" in machine.parts.folder.get_issue_files(ITEM).log.read_text(
        "utf-8"
    )
    assert "hides the program lint" in machine.events[-2].machine_fault + machine.events[-1].machine_fault
    brief, why, status = await read_views(machine)
    for output in (brief, why, "".join(machine.lab.comments(ITEM))):
        assert re.search("bubblewrap hides the program `?lint", output)
        assert "nstall" not in output
    assert "at least one repository" in status
    machine.configure(bubblewrap=SharedPaths(read=("~/shop/.venv/bin/lint",)))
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
    (diagnosis,) = check_bubblewrap(environment | {"ECOS_BUBBLEWRAP": "yes"}, ReportedCauses())
    assert REFUSAL in str(diagnosis)


def test_doctor_names_the_accepted_test_program_that_is_hidden(tmp_path):
    settings = {"profiles.yml": "a: {command: [sh], bubblewrap: true}", "tests.yml": "a/b: {test: [[sh], [lint]]}"}
    write_files(tmp_path / ".config/ecos", settings)
    search_path = hide_tool(tmp_path)

    starts, hidden = map(str, check_bubblewrap({"HOME": str(tmp_path), "PATH": search_path}, ReportedCauses()))

    assert "it starts" in starts
    assert "hides the program lint" in hidden
