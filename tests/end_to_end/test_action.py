"""The GitHub Action, as the workflow in docs/checks.md uses it."""

import json
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from bot.system.clock import wall_clock
from tests.cli.living import Life, sandbox
from tests.end_to_end.process import ROOT, forked
from tests.end_to_end.runner import ACTION, Runner
from tests.end_to_end.test_check import KIVA, STORY, token

pytestmark = pytest.mark.anyio


def workflow() -> dict[str, Any]:
    """The first example of the page."""
    page = (ROOT / "docs/checks.md").read_text("utf-8")
    found: dict[str, Any] = yaml.safe_load(page.partition("```yaml\n")[2].partition("```")[0])
    return found


def runner(life: Life, folder: Path, event: str, payload: dict[str, Any]) -> Runner:
    """One for a job of that workflow: its token has the permissions that the workflow names."""
    (folder / "temp/ecos/bin").mkdir(parents=True)
    (folder / "event.json").write_text(json.dumps(payload))
    held = {name.replace("-", "_"): level for name, level in workflow()["permissions"].items()}
    job = token(life, repositories=["KIVA"], permissions=held)
    variables = {
        "GITHUB_API_URL": job["GITHUB_API_URL"],
        "GITHUB_EVENT_NAME": event,
        "GITHUB_EVENT_PATH": str(folder / "event.json"),
        "GITHUB_REPOSITORY": str(KIVA),
    }
    context = {
        "github.token": job["GITHUB_TOKEN"],
        "github.action_path": str(ACTION.parent),
        "steps.python.outputs.python-path": sys.executable,
    }
    return Runner(folder, variables, context)


def happened(life: Life, event: str, act: acts.Act) -> dict[str, Any]:
    """The event that ``act`` causes, as a workflow gets it."""
    now = wall_clock()
    life.world.act(act, now)
    hook = next(one for one in life.world.due_webhooks(now) if one.event == event)
    payload: dict[str, Any] = json.loads(hook.body)
    return {key: value for key, value in payload.items() if key != "installation"}


def edited(life: Life, body: str) -> dict[str, Any]:
    return happened(life, "pull_request", acts.EditIssue("rita", KIVA, 12, None, body))


def given() -> dict[str, Any]:
    """What the workflow gives to the action."""
    (step,) = workflow()["jobs"]["dependencies"]["steps"]
    inputs: dict[str, Any] = step["with"]
    return inputs


def provide_ecos(job: Runner) -> None:
    """Where the action would install it."""
    provided = job.temp / "ecos/bin/ecos"
    provided.write_text(f'#!/bin/sh\nexec {shlex.join(forked())} "$@"\n')
    provided.chmod(0o700)


def check_out(workspace: Path, before: str, after: str) -> None:
    """The settings of a repository on the default branch, and as a pull request changes them."""
    folder = workspace / ".ecos"
    file = folder / ".github/ecos.yml"
    file.parent.mkdir(parents=True, exist_ok=True)
    git = ("git", "-C", str(folder), "-c", "user.name=anna", "-c", "user.email=anna@example.org")
    subprocess.run([*git, "init", "--quiet"], check=True)
    for text in (before, after):
        file.write_text(text)
        subprocess.run([*git, "add", "."], check=True)
        subprocess.run([*git, "commit", "--quiet", "--allow-empty", "-m", "settings"], check=True)


async def test_a_job_fails_while_the_pull_request_waits(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        job = runner(life, tmp_path, "pull_request", edited(life, "Depends-On: WAZAA#31"))
        provide_ecos(job)

        waits = await job.run(given(), "install")
        informs = await job.run({"level": "advise"}, "install")
        other = await job.run({**given(), "pull-request": "gerivdb/KIVA#13"}, "install")
        queued = happened(life, "merge_group", acts.QueuePull("anna", KIVA, 13))
        (tmp_path / "event.json").write_text(json.dumps(queued))
        job.variables["GITHUB_EVENT_NAME"] = "merge_group"
        merges = await job.run(given(), "install")

    assert (waits, informs, other, merges) == (1, 0, 0, 0), job.out
    assert "::error title=ecos / dependencies::Waits for WAZAA#31\n" in job.out
    assert f"{KIVA}#13 waits for nothing." in job.out, "the queue merged it"
    assert "### ecos / dependencies: Waits for WAZAA" in job.summary


async def test_a_job_fails_for_mistakes_in_a_changed_configuration_file(
    tmp_path: Path, observer: Observer | None
) -> None:
    matcher = json.loads(ACTION.with_name("mistakes.json").read_text("utf-8"))["problemMatcher"][0]
    async with sandbox(tmp_path, observer, STORY) as life:
        job = runner(life, tmp_path, "pull_request", edited(life, "A change."))
        provide_ecos(job)
        check_out(tmp_path, "checks: observe\n", "language: en\n'##[error]x': 1\n")

        wrong = await job.run(given(), "install")
        told, job.out = job.out, ""
        check_out(tmp_path, "checks: gates\n", "checks: gates\n")
        unchanged = await job.run(given(), "install")

    assert (wrong, unchanged) == (1, 0), told + job.out
    (found,) = re.findall(matcher["pattern"][0]["regexp"], told, re.MULTILINE)
    assert found[:3] == (".ecos/.github/ecos.yml", "2", "error")
    (stop,) = re.findall(r"^::stop-commands::(\w{32})$", told, re.MULTILINE)
    assert "##[error]x" in told.partition(stop)[2].partition(f"::{stop}::")[0]


@pytest.mark.long
async def test_the_action_installs_what_it_runs(tmp_path: Path, observer: Observer | None) -> None:
    async with sandbox(tmp_path, observer, STORY) as life:
        job = runner(life, tmp_path, "pull_request", edited(life, "Depends-On: WAZAA#31"))

        code = await job.run(given())

    assert code == 1, job.out
    assert "::error title=ecos / dependencies::Waits for WAZAA#31\n" in job.out


def test_the_action_and_its_examples_name_each_action_by_commit() -> None:
    action = yaml.safe_load(ACTION.read_text("utf-8"))
    used = [step["uses"] for step in action["runs"]["steps"] if "uses" in step]
    examples = re.findall(r"uses: (\S+)", (ROOT / "docs/checks.md").read_text("utf-8"))

    # The manual cannot know the commits of the reader's copy of ecos.
    assert set(examples) == {"OWNER/ecos/.github/actions/check@COMMIT"}
    assert used
    assert all(re.search(r"@[0-9a-f]{40}$", one) for one in used)
    assert all(row["description"] for row in action["inputs"].values())
