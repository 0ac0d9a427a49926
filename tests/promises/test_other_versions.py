"""Runners and workers of another version get no work from today's bot, and both sides say what to upgrade."""

import asyncio
import json

import httpx2
import pytest

from bot import __version__
from bot.basics.vocabulary import RepoName
from bot.cli.client.remote import call_operation
from bot.features.oversight.preflight.operations import CHECK
from bot.lab.runs.lab import PROFILE, USER, run_lab, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.runner_api.preflight.report import PreflightRequest, Problem
from tests.end_to_end.process import ecos
from tests.runner.attempts_harness import list_attempt_endings

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

FIRST_CALLS_OF_RUNNER = (
    ("runs.next", {"profile": PROFILE, "runner": "b054380a", "limits": {"slots": 1}}),
    ("runs.take_job", {"runner": "b054380a", "profiles": [{"name": PROFILE, "respects_bases_and_deletions": True}]}),
)
"""The first requests for work of the runner of 0.6.0, without their empty fields."""


async def call_as_last_release(url, token, method, params):
    """Make a call as the clients of 0.6.0 do, which name no version, and return the message of its error."""
    request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
    async with httpx2.AsyncClient(trust_env=False, timeout=None) as client:
        response = await client.post(f"{url}/rpc", json=request, headers={"authorization": f"Bearer {token}"})
    # With this status, those clients print the message and exit. After a 5xx they would try again.
    assert response.status_code == 200
    return response.json()["error"]["message"]


async def test_runner_of_the_last_release_is_refused_and_the_upgraded_one_does_the_work(tmp_path):
    remedy = f"Upgrade the runner to {__version__}"
    async with run_lab(tmp_path / "lab", shop("api", policy={"agent_rules": {"label": "agent-ready"}})) as lab:
        lab.person.merges = False
        issue = lab.open("api", "Add a table")
        lab.act(acts.AddLabel(USER, RepoName("shop", "api"), 1, "agent-ready"))
        await lab.stage.rest()
        operator = lab.environment()
        _, added, _ = await ecos(operator, "agent", "add", "far", "--repositories", "shop/api", "--json")
        url = lab.stage.run.url
        token = json.loads(added)["token"]

        for method, params in FIRST_CALLS_OF_RUNNER:
            assert await call_as_last_release(url, token, method, params) == (
                f"the runner gets no work, since it is ecos 0.6.0 or older, and the bot is {__version__}. "
                f"{remedy}, and start it again"
            )

        for view in (("run", "status"), ("doctor",), ("brief",), ("why", issue)):
            assert remedy in (await ecos(operator, *view))[1].replace("`", ""), view
        preflight = await asyncio.to_thread(call_operation, operator, CHECK, PreflightRequest(repository="shop/api"))
        assert Problem.OTHER_VERSION in {obstacle.problem for obstacle in preflight.findings}

        async with lab.runner("--once", ECOS_URL=url, ECOS_TOKEN=token) as upgraded:
            await lab.until(lambda: upgraded.ended)

        assert list_attempt_endings(upgraded, issue) == ["pull-request"]
        assert remedy not in (await ecos(operator, "run", "status"))[1]


async def test_worker_of_the_last_release_is_refused(tmp_path):
    remedy = f"Upgrade the worker to {__version__}"
    async with run_lab(tmp_path / "lab", shop("api")) as lab:
        operator = lab.environment()
        _, added, _ = await ecos(operator, "token", "add", "far", "--work", "imports", "--json")

        message = await call_as_last_release(lab.stage.run.url, json.loads(added)["token"], "worker.queues", {})

        assert remedy in message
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
