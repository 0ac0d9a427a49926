"""The GitHub Action, as the workflow in docs/reference/checks.md uses it."""

import json
import re
import shlex
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from bot.lab.sandbox import acts
from bot.lab.sandbox.wire import Observer
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.end_to_end.action_harness import build_job_token_environment, load_example_workflow, trigger_event
from tests.end_to_end.check_harness import KIVA, STORY
from tests.end_to_end.process import ROOT, get_fork_client_command
from tests.end_to_end.runner import ACTION_FILE, FakeActionsRunner

pytestmark = pytest.mark.anyio


def build_job_runner(life: LiveSandbox, folder: Path, event: str, payload: dict[str, Any]) -> FakeActionsRunner:
    """Return a runner for a job of the example workflow, whose token has the permissions that the workflow names."""
    (folder / "temp/ecos/bin").mkdir(parents=True)
    (folder / "event.json").write_text(json.dumps(payload))
    job = build_job_token_environment(life)
    variables = {
        "GITHUB_API_URL": job["GITHUB_API_URL"],
        "GITHUB_EVENT_NAME": event,
        "GITHUB_EVENT_PATH": str(folder / "event.json"),
        "GITHUB_REPOSITORY": str(KIVA),
    }
    context = {
        "github.token": job["GITHUB_TOKEN"],
        "github.action_path": str(ACTION_FILE.parent),
    }
    return FakeActionsRunner(folder, variables, context)


def edit_pull_body(life: LiveSandbox, body: str) -> dict[str, Any]:
    return trigger_event(life, "pull_request", acts.EditIssue("rita", KIVA, 12, None, body))


def get_example_inputs() -> dict[str, Any]:
    """Return the inputs that the example workflow passes to the action."""
    (step,) = load_example_workflow()["jobs"]["dependencies"]["steps"]
    inputs: dict[str, Any] = step["with"]
    return inputs


def provide_ecos(job: FakeActionsRunner) -> None:
    """Put an ``ecos`` executable where the action would install it."""
    provided = job.temp / "ecos/bin/ecos"
    provided.write_text(f'#!/bin/sh\nexec {shlex.join(get_fork_client_command())} "$@"\n')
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


@pytest.mark.slow
async def test_github_action_fails_while_the_pull_request_has_open_dependencies(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        job = build_job_runner(life, tmp_path, "pull_request", edit_pull_body(life, "Depends-On: WAZAA#31"))
        provide_ecos(job)

        waits = await job.run(get_example_inputs())
        informs = await job.run({"level": "advise"})
        other = await job.run({**get_example_inputs(), "pull-request": "gerivdb/KIVA#13"})
        queued = trigger_event(life, "merge_group", acts.QueuePull("anna", KIVA, 13))
        (tmp_path / "event.json").write_text(json.dumps(queued))
        job.variables["GITHUB_EVENT_NAME"] = "merge_group"
        merges = await job.run(get_example_inputs())

    assert (waits, informs, other, merges) == (1, 0, 0, 0), job.out
    assert "::error title=ecos / dependencies::Waits for WAZAA#31\n" in job.out
    assert f"{KIVA}#13 waits for nothing." in job.out, "the queue merged it"
    assert "### ecos / dependencies: Waits for WAZAA" in job.summary


@pytest.mark.long
async def test_github_action_fails_for_config_errors_only_if_the_file_changed(
    tmp_path: Path, observer: Observer | None
) -> None:
    matcher = json.loads(ACTION_FILE.with_name("mistakes.json").read_text("utf-8"))["problemMatcher"][0]
    async with open_live_sandbox(tmp_path, observer, STORY) as life:
        job = build_job_runner(life, tmp_path, "pull_request", edit_pull_body(life, "A change."))
        provide_ecos(job)
        check_out(tmp_path, "checks: observe\n", "language: en\n'##[error]x': 1\n")

        wrong = await job.run(get_example_inputs())
        told, job.out = job.out, ""
        check_out(tmp_path, "checks: gates\n", "checks: gates\n")
        unchanged = await job.run(get_example_inputs())

    assert (wrong, unchanged) == (1, 0), told + job.out
    (found,) = re.findall(matcher["pattern"][0]["regexp"], told, re.MULTILINE)
    assert found[:3] == (".ecos/.github/ecos.yml", "2", "error")
    (stop,) = re.findall(r"^::stop-commands::(\w{32})$", told, re.MULTILINE)
    assert "##[error]x" in told.partition(stop)[2].partition(f"::{stop}::")[0]


def test_github_action_and_its_examples_pin_actions_by_commit_sha() -> None:
    action = yaml.safe_load(ACTION_FILE.read_text("utf-8"))
    used = [step["uses"] for step in action["runs"]["steps"] if "uses" in step]
    examples = re.findall(r"uses: (\S+)", (ROOT / "docs/reference/checks.md").read_text("utf-8"))

    # The manual cannot know the commits of the reader's copy of ecos.
    assert set(examples) == {"OWNER/ecos/.github/actions/check@COMMIT"}
    assert used
    assert all(re.search(r"@[0-9a-f]{40}$", reference) for reference in used)
    assert all(row["description"] for row in action["inputs"].values())
