"""Real runners and workers of earlier releases get no work from today's bot, and both sides say what to upgrade."""

import asyncio
import json

import pytest

from bot import __version__
from bot.basics.vocabulary import RepoName
from bot.cli.client.remote import call_operation
from bot.features.oversight.preflight.operations import CHECK
from bot.lab.runs.lab import PROFILE, USER, run_lab, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner_api.preflight import PreflightRequest, Problem
from tests.end_to_end.process import EcosProcess, ecos, spawn_ecos
from tests.promises.releases_harness import LAST_RELEASE, get_release_command, unpack_release
from tests.runner.attempts_harness import list_attempt_endings

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def run_released(commit, environment, *arguments):
    """Run a command of the release to its end, and return its exit code and its errors."""
    command = EcosProcess(await spawn_ecos(environment, *arguments, command=get_release_command(commit)), "")
    return await command.wait_for_exit_code(), command.err


@pytest.mark.parametrize(
    ("commit", "has_token"),
    [
        (LAST_RELEASE, False),
        pytest.param(LAST_RELEASE, True, marks=pytest.mark.long),
        pytest.param("84d507c3", True, marks=pytest.mark.long),
    ],
)
async def test_released_runner_is_refused_and_the_upgraded_one_does_the_work(tmp_path, commit, has_token):
    release = unpack_release(commit, tmp_path / "release")
    remedy = f"Upgrade the runner to {__version__}"
    async with run_lab(tmp_path / "lab", shop("api", policy={"agent_rules": {"label": "agent-ready"}})) as lab:
        lab.person.merges = False
        issue = lab.open("api", "Add a table")
        lab.act(acts.AddLabel(USER, RepoName("shop", "api"), 1, "agent-ready"))
        await lab.stage.rest()
        operator = lab.environment()
        remote = {}
        if has_token:
            _, added, _ = await ecos(operator, "agent", "add", "far", "--repositories", "shop/api", "--json")
            remote = {"ECOS_URL": lab.stage.run.url, "ECOS_TOKEN": json.loads(added)["token"]}

        profiles = tmp_path / "profiles.yml"
        profiles.write_text(json.dumps({PROFILE: {"command": lab.profiles[PROFILE]["command"]}}))
        arguments = ("run", "--agent", PROFILE, "--profiles", str(profiles), "--folder", str(tmp_path / "runner"))

        code, errors = await run_released(commit, operator | release | remote, *arguments)

        assert (code, lab.scripts.starts(issue)) == (1, [])
        assert remedy in errors
        for view in (("run", "status"), ("doctor",), ("brief",), ("why", issue)):
            assert remedy in (await ecos(operator, *view))[1].replace("`", ""), view
        preflight = await asyncio.to_thread(call_operation, operator, CHECK, PreflightRequest(repository="shop/api"))
        assert Problem.OTHER_VERSION in {obstacle.problem for obstacle in preflight.findings}

        async with lab.runner("--once", **remote) as upgraded:
            await lab.until(lambda: upgraded.ended)

        assert list_attempt_endings(upgraded, issue) == ["pull-request"]
        assert remedy not in (await ecos(operator, "run", "status"))[1]


async def test_released_worker_is_refused(tmp_path):
    release = unpack_release(LAST_RELEASE, tmp_path / "release")
    remedy = f"Upgrade the worker to {__version__}"
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        operator = lab.environment()
        _, added, _ = await ecos(operator, "token", "add", "far", "--work", "imports", "--json")
        remote = {"ECOS_URL": lab.stage.run.url, "ECOS_TOKEN": json.loads(added)["token"]}

        code, errors = await run_released(LAST_RELEASE, operator | release | remote, "worker")

        assert (code, remedy in errors) == (1, True)
        assert remedy in (await ecos(operator, "doctor"))[1]


async def test_runner_stops_its_agent_and_pushes_nothing_once_the_bot_has_another_version(tmp_path, monkeypatch):
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        issue = lab.open("api", "Add a table")
        lab.scripts.set(issue, Step(write={"table.sql": "CREATE TABLE cards;\n"}, hang=True))
        await lab.stage.rest()

        async with lab.runner() as runner:
            await lab.until(lambda: lab.scripts.starts(issue), runner)
            for module in ("server", "version_guard"):
                monkeypatch.setattr(f"bot.api.rpc.{module}.__version__", "99.0")
            await lab.until(lambda: runner.ended)

        assert (runner.process.returncode, "Upgrade the runner to 99.0" in runner.errors.read_text()) == (1, True)
        assert len(lab.stage.world.store.issues) == 1
