"""The manual's workflow under act, with every step of the shipped Action. ``make test-action`` runs this."""

import asyncio
import json
import os
import shutil
import socket
from asyncio.subprocess import DEVNULL, PIPE, STDOUT
from pathlib import Path

import pytest

from bot.lab.git_hosting.git_server import serve_git
from bot.lab.sandbox import acts
from tests.cli.living import WAZAA, LiveSandbox, open_live_sandbox
from tests.end_to_end.action_harness import build_job_token_environment, read_example_workflow, trigger_event
from tests.end_to_end.check_harness import KIVA, STORY
from tests.end_to_end.process import ROOT

TOOLS = ROOT / ".clients/act"
HAS_ONLY_LOOPBACK = [name for _, name in socket.if_nameindex()] == ["lo"]

pytestmark = [
    pytest.mark.anyio,
    pytest.mark.skipif(not (TOOLS.exists() and HAS_ONLY_LOOPBACK), reason="needs `make test-action`"),
]


def prepare_job_folder(folder: Path) -> None:
    """Put the workflow, a copy of ecos and Python where act looks for them."""
    (folder / "work").mkdir()
    (folder / "ecos.yml").write_text(read_example_workflow(), "utf-8")
    for name in (".github", "bot", "requirements"):
        shutil.copytree(ROOT / name, folder / "ecos" / name, ignore=shutil.ignore_patterns("__pycache__"))
    for name in ("pyproject.toml", "README.md", "LICENSE"):
        shutil.copy(ROOT / name, folder / "ecos")
    python = folder / "cache/tool_cache/Python/3.15.0"
    python.mkdir(parents=True)
    (python / "x64").symlink_to(TOOLS / "runtime")
    (python / "x64.complete").touch()


async def run_workflow(life: LiveSandbox, folder: Path, event: dict[str, dict[str, dict[str, str]]]) -> tuple[int, str]:
    """Run the workflow for an event of a pull request, and return act's exit code and output."""
    (folder / "event.json").write_text(json.dumps(event), "utf-8")
    actions = {f"actions/{path.name}": path for path in (TOOLS / "actions").iterdir()}
    actions["OWNER/ecos@COMMIT"] = folder / "ecos"
    variables = {
        "GITHUB_API_URL": life.box.api_url,
        "GITHUB_SERVER_URL": life.box.url,
        "GITHUB_REPOSITORY": str(KIVA),
        # The simulated GitHub makes no merge to test, so the job checks out the head.
        "SHA_REF": event["pull_request"]["head"]["sha"],
        "PIP_NO_INDEX": "1",
        "PIP_FIND_LINKS": str(TOOLS / "wheels"),
    }
    process = await asyncio.create_subprocess_exec(
        TOOLS / "runtime/bin/act",
        "pull_request",
        f"--workflows={folder / 'ecos.yml'}",
        f"--eventpath={folder / 'event.json'}",
        f"--action-cache-path={folder / 'cache'}",
        f"--secret=GITHUB_TOKEN={build_job_token_environment(life)['GITHUB_TOKEN']}",
        "--platform=ubuntu-latest=-self-hosted",
        "--container-daemon-socket=-",
        "--no-cache-server",
        "--action-offline-mode",
        "--no-skip-checkout",
        *(f"--local-repository={name}={path}" for name, path in actions.items()),
        *(f"--env={name}={value}" for name, value in variables.items()),
        cwd=folder / "work",
        env={
            "PATH": f"{TOOLS / 'runtime/bin'}:{os.environ['PATH']}",
            "HOME": str(folder),
            "ACT_DISABLE_VERSION_CHECK": "1",
            "DOCKER_HOST": f"unix://{folder / 'none'}",  # Otherwise act looks for this machine's Docker.
        },
        stdin=DEVNULL,
        stdout=PIPE,
        stderr=STDOUT,
    )
    output, _ = await process.communicate()
    return await process.wait(), output.decode()


@pytest.mark.long
async def test_job_fails_until_the_dependency_is_merged_and_again_for_a_mistake_in_the_settings(tmp_path: Path) -> None:
    prepare_job_folder(tmp_path)
    async with open_live_sandbox(tmp_path, story=STORY) as life:
        serve_git(life.box, tmp_path / "git")

        edited = trigger_event(life, "pull_request", acts.EditIssue("rita", KIVA, 12, None, "Depends-On: WAZAA#31"))
        code, output = await run_workflow(life, tmp_path, edited)
        assert code == 1, output
        assert "::error title=ecos / dependencies::Waits for WAZAA#31" in output, output

        trigger_event(life, "pull_request", acts.MergePull("anna", WAZAA, 31))
        code, output = await run_workflow(life, tmp_path, edited)
        assert code == 0, output
        assert "All that it depends on is done" in output, output

        pushed = trigger_event(
            life, "pull_request", acts.Push("anna", KIVA, 13, {".github/ecos.yml": "checks: gates\n"})
        )
        code, output = await run_workflow(life, tmp_path, pushed)
        assert code == 1, output
        assert ".ecos/.github/ecos.yml:1" in output, output
