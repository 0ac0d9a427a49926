"""What is installed from the wheel or from a git URL works in an empty folder, without the repository or CrewAI.

``make test-install`` runs this. ``INSTALL_PYTHON`` names the Python of the installation.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import httpx2
import pytest

from bot import __version__
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.sandbox import acts
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.end_to_end.text_browser import PATIENCE_SECONDS
from tests.end_to_end.up.harness import PLAN
from tests.end_to_end.up.laptop import AGENT, USER
from tests.packaging_harness import ROOT
from tests.packaging_harness import wheel as wheel

pytestmark = [pytest.mark.anyio, pytest.mark.long]

UV = ROOT / ".venv/uv/bin/uv"


@pytest.fixture(params=["wheel", "git"])
def installed_command(request, tmp_path):
    """The command ``ecos`` of a new installation, with the dependencies that its installer chooses.

    uv installs the wheel as a tool, and pip the last commit.
    """
    python = os.environ.get("INSTALL_PYTHON") or sys.executable
    assert shutil.which(python), f"INSTALL_PYTHON is {python}, which is no program"
    if request.param == "wheel":
        folders = {"UV_TOOL_DIR": str(tmp_path / "tools"), "UV_TOOL_BIN_DIR": str(tmp_path / "new/bin")}
        install = ["tool", "install", "--quiet", "--system-certs", "--python", shutil.which(python)]
        subprocess.run([UV, *install, request.getfixturevalue("wheel")], env=os.environ | folders, check=True)
    else:
        if not (ROOT / ".git").exists():
            pytest.skip("this is no clone")
        # pip makes a partial clone. Of a shallow one, git 2.39 then starts fetches without end.
        if subprocess.check_output(["git", "rev-parse", "--is-shallow-repository"], cwd=ROOT).strip() == b"true":
            pytest.skip("this clone is shallow: run git fetch --unshallow")
        subprocess.run([python, "-m", "venv", tmp_path / "new"], check=True)
        install = ["install", "--quiet", "--no-compile", f"git+{ROOT.as_uri()}"]
        subprocess.run([tmp_path / "new/bin/pip", *install], check=True)
    return (str(tmp_path / "new/bin/ecos"),)


async def run_to_success(laptop, *arguments):
    """Run the laptop's installed command, check that it succeeds, and return what it printed."""
    process = await spawn_ecos(laptop.environment, *arguments, command=laptop.command)
    run = EcosProcess(process, "")
    assert await run.wait_for_exit_code() == 0, run.out + run.err
    return run.out


async def read_first_page_of_demo(laptop):
    """Start ``ecos demo``, return the page at the first address that it prints, and end it with Ctrl-C."""
    environment = laptop.environment | {"PATH": os.environ["PATH"]}  # Some commands of git are shell scripts.
    demo = EcosProcess(await spawn_ecos(environment, "demo", "--port", "0", command=laptop.command), "")
    try:
        invitation = (await demo.process.stderr.readuntil(b"Ready.")).decode()
        address = re.search(r"http://[^\s,]+", invitation)[0]
        async with httpx2.AsyncClient(follow_redirects=True, trust_env=False, timeout=PATIENCE_SECONDS) as browser:
            return (await browser.get(address)).raise_for_status().text
    finally:
        if demo.process.returncode is None:
            demo.process.send_signal(signal.SIGINT)
        assert await demo.wait_for_exit_code() == 0, demo.err


async def test_demo_scan_up_and_merge_work_in_a_new_installation(installed_command, laptop):
    laptop.command = installed_command
    laptop.act(acts.OpenIssue, "core", "Harvest diary", f"{PLAN}\n- [ ] #2")
    laptop.act(acts.AddLabel, "core", 1, "epic")
    laptop.open_labelled("core", "Weigh the pumpkins")

    assert await run_to_success(laptop, "--version") == f"ecos {__version__}\n"
    assert "gerivdb" in await read_first_page_of_demo(laptop)
    assert "All checks passed" in await run_to_success(laptop, "demo", "--once", "--story", "first")
    assert list(Path.cwd().iterdir()) == []

    assert "Harvest diary" in await run_to_success(laptop, "scan", USER)

    async with laptop.up("--yes", "--adopt", "--agent", AGENT) as up:
        address = await up.says("Dashboard: ")
        await up.says("opened noor/core#3")
        async with httpx2.AsyncClient(follow_redirects=True, trust_env=False, timeout=PATIENCE_SECONDS) as browser:
            assert "Weigh the pumpkins" in (await browser.get(address)).text

    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
    async with laptop.up("--yes", "--agent", AGENT) as up:
        await up.says("Ctrl-C")
        await run_to_success(laptop, "merge", "noor/core#1", "--yes")
    (pull,) = laptop.list_pulls("core")
    assert pull.merged_at
