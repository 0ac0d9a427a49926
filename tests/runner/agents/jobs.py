"""Jobs for profiles that a test writes."""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import anyio
import pytest

from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.profiles import load_profile

TOKEN = "the-token-of-this-issue"
ACP_AGENT = [sys.executable, str(Path(__file__).with_name("acp_agent.py"))]


def need_bubblewrap() -> None:
    command = "bwrap", "--unshare-all", "--ro-bind", "/", "/", "--proc", "/proc", "true"
    if not shutil.which("bwrap") or subprocess.run(command, check=False).returncode:
        pytest.skip("needs bubblewrap, and user namespaces")


def python(script: str) -> list[str]:
    return [sys.executable, "-S", "-c", script]


def job_of(folder: Path, **profile: Any) -> LaunchJob:
    (file := folder / "profiles.yml").write_text(json.dumps({"a": profile}), "utf-8")
    for name in ("work", "clone", "home"):
        (folder / name).mkdir(exist_ok=True)
    return LaunchJob(
        load_profile("a", file, {}),
        "acme/api",
        workspace=folder / "work",
        clone=folder / "clone",
        folder=folder / "own",
        log=folder / "log",
        environment={"PATH": os.environ["PATH"], "HOME": str(folder / "home")},
        variables={"ECOS_TOKEN": TOKEN},
    )


def with_variables(job: LaunchJob, **variables: str) -> LaunchJob:
    return replace(job, environment={**job.environment, **variables})


def is_running(pid: int | str) -> bool:
    try:
        return Path(f"/proc/{pid}/stat").read_bytes().rpartition(b")")[2].split()[0] != b"Z"
    except OSError:
        return False


async def until(condition: Callable[[], object]) -> None:
    while not condition():  # noqa: ASYNC110
        await anyio.sleep(0.02)
