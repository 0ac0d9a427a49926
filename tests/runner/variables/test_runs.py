"""Which variables real programs get in a runner's work, with real git and a simulated GitHub."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import REVIEWER, USER, run_lab, shop
from bot.lab.sandbox import acts
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profile_keys import SharedPaths
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent, run_commands
from bot.runner.jobs.kinds.preflight import check_machine
from bot.runner_api.preflight.jobs import MachineCheckInput
from bot.runner_api.preflight.report import PreflightObstacle, Problem
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.toolchains.project_command import ProjectCommand
from tests.end_to_end.process import ecos
from tests.runner.agents.jobs import add_environment_variables, build_agent_job, skip_without_bubblewrap
from tests.runner.local_files.harness import push_as_reviewer, read_verdict
from tests.runner.merge_tests_harness import ShellKit, open_morning

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
PASSWORD = "plum-orchard-lantern"
INDEX = "https://packages.acme.test/simple"


def list_variables(machine, **variables):
    machine.parts = replace(machine.parts, environment={**machine.parts.environment, **variables})
    machine.configure(variables=tuple(variables))


def note_run(folder, role, variable):
    return f'echo "{role}:${{{variable}:+with}}" >> "{folder}/runs"'


def take_runs(folder):
    runs = {*(folder / "runs").read_text().split()}
    (folder / "runs").write_text("")
    return runs


async def open_pull_of_another(morning):
    opened = morning.lab.act(acts.OpenPull(REVIEWER, RepoName("shop", "api"), "Theirs", "", files={"a.py": ""}))
    await morning.lab.stage.rest()
    return f"shop/api#{opened.number}"


@pytest.mark.parametrize(
    ("name", "value", "runs_of_another", "result"),
    [
        ("DB_PASSWORD", PASSWORD, {"set-up:", "test:"}, "nothing-found"),
        ("PIP_INDEX_URL", f"https://me:{PASSWORD}@packages.acme.test", set(), "not-checked"),
    ],
)
async def test_own_pull_request_gets_a_secret_variable_and_anothers_does_not(
    tmp_path, name, value, runs_of_another, result
):
    async with open_morning(tmp_path, ShellKit) as morning:
        list_variables(morning.machine, **{name: value})
        setup, test = ([("sh", "-c", note_run(tmp_path, role, name))] for role in ("set-up", "test"))
        morning.machine.configure(setup=setup, test=test)

        await read_verdict(morning, await morning.open_by_hand({"a.py": ""}))
        assert take_runs(tmp_path) == {"set-up:with", "test:with"}

        verdict, reasons = await read_verdict(morning, await open_pull_of_another(morning))
        assert (verdict, take_runs(tmp_path)) == (result, runs_of_another)
        assert (f"${name}" in str(reasons), PASSWORD in str(reasons)) == (True, False)


@pytest.mark.guard
async def test_anothers_commit_on_the_branch_takes_a_secret_from_agent_set_up_tests_and_reviewer(tmp_path):
    async with open_morning(tmp_path, ShellKit) as morning:
        machine, lab = morning.machine, morning.lab
        list_variables(machine, DB_PASSWORD=PASSWORD)
        notes = {role: note_run(tmp_path, role, "DB_PASSWORD") for role in ("agent", "set-up", "test", "reviewer")}
        reviewer = AgentLaunchProfile("judge", ("sh", "-c", notes["reviewer"]), variables=("DB_PASSWORD",))
        machine.configure(setup=[("sh", "-c", notes["set-up"])], reviewer="judge", reviewer_profile=reviewer)
        agent = f"cat > /dev/null; {notes['agent']}; echo done >> work.txt"
        issue = lab.open("api", "Add work")

        assert await machine.run_once(agent, notes["test"], issue) == ["pull-request"]
        assert take_runs(tmp_path) == {f"{role}:with" for role in notes}

        (pull,) = lab.pulls()[issue]
        await push_as_reviewer(lab, "api", pull.branch.ref.name, f"{USER}@users.noreply.github.com", {"b.py": ""})
        lab.skip(2_000)  # A comment in the same second as the push may not count as later.
        lab.comment(issue, "/ecos repair Do more.")
        await morning.skip_time_until(lambda: list_open_repair_requests(pull.at, lab.stage.run.bot.state))

        assert await machine.run_once(agent, notes["test"], issue) == ["pull-request"]
        assert take_runs(tmp_path) == {f"{role}:" for role in notes}


@pytest.mark.parametrize("is_agents_key", [False, True])
async def test_log_and_failure_name_a_key_that_anothers_commit_takes_from_the_agent(tmp_path, is_agents_key):
    async with open_morning(tmp_path, ShellKit) as morning:
        machine, lab = morning.machine, morning.lab
        list_variables(machine, MY_API_KEY=PASSWORD)
        if is_agents_key:  # as the manual advises
            (tmp_path / "keys.json").write_text('{"apiKey": "{env:MY_API_KEY}"}')
            machine.configure(agent_paths=SharedPaths(read=(str(tmp_path / "keys.json"),)))
        issue = lab.open("api", "Add work")
        await machine.run_once("echo done >> work.txt", issue=issue)
        (pull,) = lab.pulls()[issue]
        await push_as_reviewer(lab, "api", pull.branch.ref.name, f"{USER}@users.noreply.github.com", {"b.py": ""})
        lab.skip(2_000)  # A comment in the same second as the push may not count as later.
        lab.comment(issue, "/ecos repair Do more.")
        await morning.skip_time_until(lambda: list_open_repair_requests(pull.at, lab.stage.run.bot.state))

        await machine.run_once(f"{note_run(tmp_path, 'agent', 'MY_API_KEY')}; echo gave-up; exit 1", issue=issue)

        first_run = (tmp_path / "runs").read_text().split()[0]  # The next is the trivial task, in a scratch repository.
        assert first_run == ("agent:with" if is_agents_key else "agent:")
        failure = next(event.detail for event in machine.events if event.ending)
        log = machine.parts.folder.get_issue_files(issue).log.read_text()
        assert ("The agent ran without $MY_API_KEY" in failure) == (not is_agents_key)
        assert ("--- the agent runs without $MY_API_KEY" in log) == (not is_agents_key)


async def test_preflight_names_a_variable_that_the_agent_will_not_get(machine, tmp_path):
    (tmp_path / "agent.json").write_text('{"apiKey": "{env:GATE}"}')
    machine.configure(command=("sh",), agent_paths=SharedPaths(read=(str(tmp_path / "agent.json"),)))

    report = await check_machine(machine.parts, MachineCheckInput(repositories=(), test_bases=False))

    assert PreflightObstacle(Problem.UNLISTED_VARIABLE, machine.parts.profile.name, "GATE") in report.findings


async def test_runners_start_names_a_variable_that_the_agent_will_not_get(tmp_path):
    (tmp_path / "agent.json").write_text('{"apiKey": "{env:GATE}"}')
    profile = {"command": ["true"], "bubblewrap": "false", "agent_paths": {"read": ["{profiles}/agent.json"]}}
    (tmp_path / "profiles.yml").write_text(json.dumps({"mine": profile}))
    options = ("--agent", "mine", "--once", "--profiles", str(tmp_path / "profiles.yml"))

    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        _, _, errors = await ecos(lab.environment() | {"XDG_STATE_HOME": str(tmp_path / "state")}, "run", *options)

    assert "mine will not get GATE" in errors


async def test_bubblewrap_shows_the_files_of_sources_and_keeps_a_scoped_registry(tmp_path):
    skip_without_bubblewrap()
    home = tmp_path / "home"
    for name in (".config/pip/pip.conf", "wheels/a.whl", ".agent.json"):
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text("{}")
    job = build_agent_job(tmp_path, command=["env"], bubblewrap="true", agent_paths={"read": ["~/.agent.json"]})
    sources = {"PIP_CONFIG_FILE": f"{home}/.config/pip/pip.conf", "PIP_FIND_LINKS": (home / "wheels").as_uri()}
    job = add_environment_variables(job, **sources, **{"npm_config_@acme:registry": INDEX})

    set_up = ProjectCommand(("sh", "-c", 'cat "$PIP_CONFIG_FILE" ~/wheels/a.whl'))
    assert (await run_commands(job, "the set-up command", (set_up,))).kind == "exited"
    assert f"npm_config_@acme:registry={INDEX}" in (await run_agent(job, "", ProgramProgress())).printed
