"""An installation from the wheel or a git URL works without the clone, installs CrewAI, and upgrades a release.

``make test-install`` runs this. ``INSTALL_PYTHON`` names the Python of the installation.
"""

import asyncio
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
from bot.crews.install_check import CREW_PYTHON_VERSION
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.system.places import PROXY_VARIABLES
from tests.crews.provider import Provider
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.end_to_end.text_browser import PATIENCE_SECONDS
from tests.end_to_end.up.harness import PLAN
from tests.end_to_end.up.laptop import AGENT, USER
from tests.packaging_harness import ROOT
from tests.packaging_harness import wheel as wheel

pytestmark = [pytest.mark.anyio, pytest.mark.long]

UV = ROOT / ".venv/bin/uv"
NETWORK_VARIABLES = ("SSL_CERT_FILE", "SSL_CERT_DIR", "UV_DEFAULT_INDEX", *PROXY_VARIABLES)
LAST_RELEASE = "d32a672e"


def find_python_of_installation():
    python = os.environ.get("INSTALL_PYTHON") or sys.executable
    assert shutil.which(python), f"INSTALL_PYTHON is {python}, which is no program"
    return shutil.which(python)


def install_tool(folder, *arguments):
    """Run ``uv tool install``, which puts the command into ``new/bin`` of ``folder``."""
    folders = {"UV_TOOL_DIR": str(folder / "tools"), "UV_TOOL_BIN_DIR": str(folder / "new/bin")}
    command = [UV, "tool", "install", "--quiet", "--system-certs", *arguments]
    subprocess.run(command, env=os.environ | folders, check=True)


def run_git(folder, *arguments):
    return subprocess.check_output(["git", *arguments], cwd=folder, text=True).strip()


def skip_without_history():
    if not (ROOT / ".git").exists():
        pytest.skip("this is no clone")
    if run_git(ROOT, "rev-parse", "--is-shallow-repository") == "true":
        pytest.skip("this clone is shallow: run git fetch --unshallow")


@pytest.fixture(params=["wheel", "git"])
def installed_command(request, tmp_path):
    """The command ``ecos`` of a new installation, with the dependencies that its installer chooses.

    uv installs the wheel as a tool, and pip the last commit.
    """
    python = find_python_of_installation()
    if request.param == "wheel":
        install_tool(tmp_path, "--python", python, request.getfixturevalue("wheel"))
    else:
        # pip makes a partial clone. Of a shallow one, git 2.39 then starts fetches without end.
        skip_without_history()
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


async def test_demo_first_draft_scan_up_and_merge_work_in_a_new_installation(installed_command, laptop):
    laptop.command = installed_command
    laptop.act(acts.OpenIssue, "core", "Harvest diary", f"{PLAN}\n- [ ] #2")
    laptop.act(acts.AddLabel, "core", 1, "epic")
    laptop.open_labelled("core", "Weigh the pumpkins")

    assert await run_to_success(laptop, "--version") == f"ecos {__version__}\n"
    assert "gerivdb" in await read_first_page_of_demo(laptop)
    assert "All checks passed" in await run_to_success(laptop, "demo", "--once", "--story", "first")
    assert list(Path.cwd().iterdir()) == []

    address = f"{laptop.store.links.web}/noor/core/issues/1"
    draft = await run_to_success(laptop, "docs", "--link-theory", "--issue", address)
    assert "Draw a chart" in draft
    assert "Nothing was written on GitHub." in draft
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


def find_python_for_crewai():
    """Return the Python that CrewAI needs, or skip the test, which is not to download it."""
    command = [UV, "python", "find", "--no-project", "--system", "--resolve-links", CREW_PYTHON_VERSION]
    variables = os.environ | {"PYENV_VERSION": CREW_PYTHON_VERSION}
    found = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
    return found.stdout.strip() or pytest.skip(f"uv finds no Python {CREW_PYTHON_VERSION}: make setup")


async def kill_install_half_way(laptop):
    """Kill ``ecos crewai --install`` and its uv as soon as the first large package has been downloaded."""
    process = await asyncio.create_subprocess_exec(
        *laptop.command, "crewai", "--install", env=laptop.environment, stderr=subprocess.PIPE, process_group=0
    )
    try:
        await process.stderr.readuntil(b"Downloaded ")
    finally:
        os.killpg(process.pid, signal.SIGKILL)
        await process.communicate()


async def make_draft(laptop, up):
    await up.says("Ctrl-C")
    return await run_to_success(laptop, "docs", "--link-theory", "--issue", "noor/core#1")


async def test_one_yes_leads_to_a_draft_by_real_crewai_and_a_killed_install_is_not_used(installed_command, laptop):
    (laptop.folder / f"bin/python{CREW_PYTHON_VERSION}").symlink_to(find_python_for_crewai())
    laptop.command = installed_command
    laptop.environment |= {name: os.environ[name] for name in NETWORK_VARIABLES if name in os.environ}
    laptop.environment |= {"UV_PYTHON_DOWNLOADS": "never", "ECOS_REQUEST_DEADLINE": "600"}
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "- [ ] Weigh the pumpkins\n- [ ] Dry the onions")
    laptop.act(acts.AddLabel, "core", 1, "epic")
    laptop.act(acts.OpenIssue, "core", "Weigh the pumpkins", "Part of #1")
    async with laptop.up("--yes", "--agent", "none") as up:
        await up.says("Ctrl-C")
    await kill_install_half_way(laptop)

    with Provider() as provider:
        async with laptop.up("--model", f"{provider.url} fake") as up:
            draft = await make_draft(laptop, up)
        assert "The last install of CrewAI did not complete: run `ecos crewai --install`" in draft
        assert provider.asked == []

        async with laptop.up(answers=["y"]) as up:
            draft = await make_draft(laptop, up)

    assert re.findall(r"(.*\?) \[", up.output) == ["Install it now?"]
    assert "found by a model" in draft
    assert "You are Matcher." in provider.asked[0][0]["content"]
    assert list(Path.cwd().iterdir()) == []


async def leave_open_plans(laptop):
    """Leave a plan with a delivered, an interrupted and a waiting issue. Return the open draft of another plan."""
    tasks = ("core: Store harvests", "core: Add up the weights", "app: Draw a chart")
    phases = (f"## Phase {number}\n- [ ] {task}\n" for number, task in enumerate(tasks, 1))
    laptop.act(acts.OpenIssue, "core", "Harvest diary", "\n".join(phases))
    laptop.act(acts.OpenIssue, "app", "Seed list", "- [ ] List the seeds")
    laptop.scripts.set("noor/core#3", Step(hang=True), Step())

    async with laptop.up("--yes", "--adopt", "--no-browser", "--agent", AGENT) as up:
        await up.says("Ctrl-C")
        await run_to_success(laptop, "approve", await draft_issues(laptop, "noor/core#1"), "--together")
        draft = await draft_issues(laptop, "noor/app#1")
        await up.until(lambda: laptop.scripts.starts("noor/core#3"))
    return draft


async def draft_issues(laptop, plan):
    """Split ``plan`` by its outline, and return the id of the draft."""
    proposal = await run_to_success(laptop, "split", plan, "--agent", "none")
    return re.search(r"ecos approve ([\w-]+)", proposal)[1]


async def test_open_plans_of_the_last_release_are_merged_after_the_steps_of_the_upgrade(laptop, tmp_path):
    skip_without_history()
    clone = tmp_path / "clone"
    run_git(tmp_path, "clone", ROOT, clone)
    run_git(clone, "switch", "--create", "installed", LAST_RELEASE)
    install_tool(tmp_path, "--python", find_python_for_crewai(), clone)
    laptop.command = (str(tmp_path / "new/bin/ecos"),)
    draft = await leave_open_plans(laptop)
    turn_on_merging(next((laptop.folder / "home").rglob("ecosystem.yml")))
    (begun_pull,) = laptop.list_pulls("core")
    assert laptop.list_pulls("app") == []

    # These are the steps of docs/upgrading.md for one user without a model.
    assert "0.6.0" in await run_to_success(laptop, "version")
    await run_to_success(laptop, "backup", str(tmp_path / "backup.sqlite"))
    run_git(clone, "pull", "--ff-only", "origin", "HEAD")
    install_tool(tmp_path, "--reinstall", "--python", find_python_of_installation(), clone)
    async with laptop.up("--no-browser") as up:
        await up.says("Ctrl-C")
        assert __version__ in await run_to_success(laptop, "version")
        await run_to_success(laptop, "doctor")

        await up.says("your review")
        await run_to_success(laptop, "merge", "noor/core#1", "--yes")
        await up.until(lambda: laptop.has_comment("3 of 3 done"))
        await run_to_success(laptop, "approve", draft)
        await up.until(lambda: up.output.count("opened noor/app#") == 2)
        await run_to_success(laptop, "merge", "noor/app#1", "--yes")

    (library,) = laptop.list_pulls("core")
    assert library.at == begun_pull.at
    assert [bool(pull.merged_at) for pull in (library, *laptop.list_pulls("app"))] == [True] * 3
    assert [len(laptop.scripts.starts(f"noor/core#{number}")) for number in (2, 3)] == [1, 2]
    assert laptop.git.forbidden == []
