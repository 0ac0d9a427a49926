"""What pip installs from the wheel or from a git URL works in an empty folder, without the repository."""

import subprocess
import venv
from pathlib import Path

import httpx
import pytest

from bot.lab.sandbox import acts
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.end_to_end.up.harness import PLAN
from tests.end_to_end.up.laptop import AGENT, USER
from tests.packaging_harness import ROOT
from tests.packaging_harness import wheel as wheel

pytestmark = [pytest.mark.anyio, pytest.mark.long]


@pytest.fixture(params=["wheel", "git"])
def installed_command(request, wheel, tmp_path):
    """The command ``ecos`` of a new virtual environment, with the dependencies that pip chooses."""
    if request.param == "git" and not (ROOT / ".git").exists():
        pytest.skip("this is no clone")
    venv.create(tmp_path / "new", with_pip=True)
    source = str(wheel) if request.param == "wheel" else f"git+file://{ROOT}"
    subprocess.run([tmp_path / "new/bin/pip", "install", "--quiet", source], check=True)
    return (str(tmp_path / "new/bin/ecos"),)


async def run_to_success(laptop, *arguments):
    """Run the laptop's installed command, check that it succeeds, and return what it printed."""
    process = await spawn_ecos(laptop.environment, *arguments, command=laptop.command)
    run = EcosProcess(process, "")
    assert await run.wait_for_exit_code() == 0, run.out + run.err
    return run.out


async def test_demo_scan_and_up_work_after_pip_install(installed_command, laptop):
    laptop.command = installed_command
    laptop.act(acts.OpenIssue, "core", "Harvest diary", f"{PLAN}\n- [ ] #2")
    laptop.act(acts.AddLabel, "core", 1, "epic")
    laptop.open_labelled("core", "Weigh the pumpkins")

    assert "All checks passed" in await run_to_success(laptop, "demo", "--once", "--story", "first")
    assert list(Path.cwd().iterdir()) == []

    assert "Harvest diary" in await run_to_success(laptop, "scan", USER)

    async with laptop.up("--yes", "--adopt", "--agent", AGENT) as up:
        address = await up.says("Dashboard: ")
        await up.says("opened noor/core#3")
        async with httpx.AsyncClient(follow_redirects=True, trust_env=False) as browser:
            assert "Weigh the pumpkins" in (await browser.get(address)).text
