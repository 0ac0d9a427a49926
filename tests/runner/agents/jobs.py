"""Helpers that build agent jobs from profiles which a test defines, and that watch their processes."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from copy import replace
from pathlib import Path
from typing import Any

import anyio
import pytest

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profiles import load_profile

TOKEN = "the-token-of-this-issue"
ACP_AGENT = [sys.executable, str(Path(__file__).with_name("acp_agent.py"))]


def skip_without_bubblewrap() -> None:
    """Skip the test unless bubblewrap is installed and can create user namespaces."""
    command = "bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true"
    if not shutil.which("bwrap") or subprocess.run(command, check=False).returncode:
        pytest.skip("needs bubblewrap, and user namespaces")


def build_python_command(script: str) -> list[str]:
    """Return the command that runs ``script`` with this Python, without its site packages."""
    return [sys.executable, "-S", "-c", script]


def build_agent_job(folder: Path, **profile: Any) -> LaunchSpec:
    """Write a profile with the given settings into ``folder``, and return a job for it that keeps its files there."""
    (file := folder / "profiles.yml").write_text(json.dumps({"a": profile}), "utf-8")
    for name in ("work", "clone", "home"):
        (folder / name).mkdir(exist_ok=True)
    return LaunchSpec(
        load_profile("a", file, {}),
        "acme/api",
        workspace=folder / "work",
        clone=folder / "clone",
        folder=folder / "own",
        log=folder / "log",
        environment={"PATH": os.environ["PATH"], "HOME": str(folder / "home")},
        variables={"ECOS_TOKEN": TOKEN},
    )


def add_environment_variables(job: LaunchSpec, **variables: str) -> LaunchSpec:
    """Return a copy of ``job`` in which the runner's environment also has ``variables``."""
    return replace(job, environment={**job.environment, **variables})


def is_running(pid: int | str) -> bool:
    """Return whether the process exists and is not a zombie. This works only on Linux."""
    try:
        return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[0] != b"Z"
    except OSError:
        return False


async def wait_until(condition: Callable[[], object]) -> None:
    """Poll ``condition`` until it is true, without a timeout."""
    while not condition():  # noqa: ASYNC110
        await anyio.sleep(0.02)
