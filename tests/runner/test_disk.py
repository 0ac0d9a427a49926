"""The runner removes published workspaces, and waits while its disk has little room."""

import asyncio
import os
import shutil
from contextlib import suppress
from copy import replace
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.features.agents.runs.operations import TOGETHER
from bot.lab.runs.lab import PROFILE, shop
from bot.runner import slots
from bot.runner_api import runs
from bot.runner_api.operations import SET
from bot.runner_api.run_listing import Set
from bot.system.disk import BYTES_PER_MB
from bot.system.tasks import cancel_and_wait
from tests.runner.git.origin import FakeGitOrigin, publish_workspace, write_files
from tests.runner.machine import open_machine
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
long = pytest.mark.long

WORK = 'echo "$ECOS_ITEM" >> "issue-${ECOS_ITEM##*#}.txt"'
PACKAGE_BYTES = 5 * BYTES_PER_MB
INSTALL = f"mkdir -p node_modules; head -c {PACKAGE_BYTES} /dev/zero > node_modules/all.js"
SET_UP = (("sh", "-c", INSTALL),)


@pytest.fixture
def machine(machine):
    machine.lab.person.merges = False
    machine.configure(setup=SET_UP)
    return machine


@pytest.fixture
def free_mb(tmp_path, monkeypatch):
    """A file that says how many megabytes the system reports as free, so that scripts can fill the disk."""
    file = tmp_path / "free"
    file.write_text("9000")
    monkeypatch.setattr(
        shutil, "disk_usage", lambda _: SimpleNamespace(free=int(file.read_text() or 9000) * BYTES_PER_MB)
    )
    return file


def find_files(machine, name):
    return [*machine.parts.folder.work_folder.rglob(name)]


async def test_published_workspace_is_removed_and_its_log_stays(machine):
    assert await machine.run_once(f"{WORK}; echo done it") == ["pull-request"]

    assert find_files(machine, "w1") == find_files(machine, "all.js") == []
    assert "done it" in machine.parts.folder.get_issue_files("shop/api#1").log.read_text()


@long
async def test_workspace_in_the_place_of_an_earlier_version_is_removed_by_the_next_runner(machine):
    attempt = await machine.claim_issue(WORK)
    await attempt.claim.end(await attempt.run())
    [tree] = find_files(machine, "w1/api")
    tree.rename(tree.parent.with_name("1"))
    tree.parent.rmdir()

    assert await machine.run_once(WORK) == []
    assert find_files(machine, "issue-1.txt") == []


@long
async def test_workspace_stays_if_the_tests_pass_only_there(machine):
    machine.configure(setup=())
    assert await machine.run_once(f"{WORK}; {INSTALL}", "ls node_modules") == ["pull-request"]
    assert find_files(machine, "all.js")


async def test_removed_workspace_comes_back_for_a_repair_with_the_commits_of_people(tmp_path):
    origin = FakeGitOrigin(tmp_path)
    workspace = await origin.open_prepared_workspace()
    await workspace.finish_set_up()
    await publish_workspace(workspace, {"first.txt": "1"})
    await workspace.remove_published_files()
    assert not workspace.path.parent.exists()
    origin.push(workspace.branch, {"person.txt": "2"})

    workspace = await origin.open_prepared_workspace()
    assert workspace.needs_setup
    await publish_workspace(workspace, {"repair.txt": "3"})
    assert {"first.txt", "person.txt", "repair.txt"} <= {*origin.files(workspace.branch)}


@pytest.mark.parametrize("name", ["later.txt", "local/settings.py", ".git/refs/heads/idea"])
async def test_workspace_with_something_that_github_lacks_loses_only_its_packages(tmp_path, name):
    workspace = await FakeGitOrigin(tmp_path).open_prepared_workspace()
    await publish_workspace(workspace, {".gitignore": "local/\n", "node_modules/all.js": ""})
    write_files(workspace.path, {name: workspace.commit})

    await workspace.remove_published_files()

    assert (workspace.path / name).exists()
    assert not (workspace.path / "node_modules").exists()


async def test_runner_with_little_room_starts_nothing_until_there_is_room(machine, free_mb, monkeypatch):
    monkeypatch.setattr(slots, "LONG_POLL_SECONDS", 1)
    free_mb.write_text("320")
    machine.configure(command=("sh", "-c", WORK))
    events = asyncio.Queue()
    parts = replace(machine.parts, report=events.put_nowait)
    runner = slots.AgentRunner(parts, runs.Next(PROFILE, "laptop", EVERYBODY))
    running = asyncio.create_task(runner.run())
    try:
        assert f"only 320 MB free for {parts.folder.root}" in (await events.get()).detail
        free_mb.write_text("9000")
        assert (await events.get()).detail == "The disk has room again."
        while not (event := await events.get()).ending:
            pass
        assert event.ending == "pull-request"
    finally:
        runner.stop()
        await running


@long
async def test_little_room_removes_the_packages_of_unpublished_work(machine, free_mb):
    assert await machine.run_once(WORK, "! ls issue-1.txt", attempts=1) == ["tests-failed"]
    assert find_files(machine, "all.js")

    free_mb.write_text("320")
    await machine.run_once(WORK)

    assert find_files(machine, "issue-1.txt")
    assert not find_files(machine, "all.js")


@pytest.mark.parametrize(
    ("agent", "test", "ending", "agent_starts"),
    [
        pytest.param("echo 50 > {free}; sleep 20", "true", "clone-failed", 2, marks=pytest.mark.long),
        ("true", "echo 0 > {free}; ! ls issue-1.txt", "push-failed", 1),
        pytest.param("echo 0 > {free}; exit 1", "true", "clone-failed", 2, marks=long),
        pytest.param("true", "echo 300 > {free}; echo ENOSPC; ! ls issue-1.txt", "push-failed", 1, marks=long),
    ],
)
async def test_disk_that_fills_up_during_an_attempt_uses_up_no_attempt(
    machine, free_mb, *, agent, test, ending, agent_starts
):
    starts = free_mb.with_name("starts")
    work = f"echo start >> {starts}; {WORK}"
    filling_agent = f"{work}; {agent.format(free=free_mb)}"
    assert await machine.run_once(filling_agent, test.format(free=free_mb), attempts=1) == [ending]

    free_mb.write_text("9000")
    await machine.parts.bot.call(SET, Set(PROFILE, paused=False))  # This ends the backoff.

    assert await machine.run_once(work, attempts=1) == ["pull-request"]
    assert starts.read_text().count("start") == agent_starts


def measure_folder(folder):
    """Return the size of the files in a folder that changes meanwhile."""
    size = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with suppress(FileNotFoundError):
                size += Path(parent, name).lstat().st_size
    return size


@long
async def test_folder_grows_with_the_slots_and_not_with_120_issues(tmp_path):
    slot_count = 3
    sizes = []
    async with open_machine(tmp_path, shop("api", "web")) as machine:
        lab = machine.lab
        lab.person.merges = False
        machine.configure(setup=SET_UP)
        joint_issues = [lab.open("api", f"Part {number}") for number in range(60)]
        for number in range(60):
            lab.open("web", f"Task {number}")
        entries = "".join(f"- [ ] {issue}\n" for issue in joint_issues)
        plan = lab.open("api", "Sell things", f"## Sub-issues\n\n{entries}")
        await lab.stage.rest()
        await machine.parts.bot.call(TOGETHER, runs.Together(plan))

        async def keep_measuring():
            while True:
                sizes.append(await asyncio.to_thread(measure_folder, machine.parts.folder.root))
                await asyncio.sleep(0.5)

        measuring = asyncio.create_task(keep_measuring())
        endings = await machine.run_once(WORK, slots=slot_count, daily_attempts=1000)
        await cancel_and_wait(measuring)

    final_size = measure_folder(machine.parts.folder.root)
    print(f"peak {max(sizes) / BYTES_PER_MB:.1f} MB, at the end {final_size / BYTES_PER_MB:.1f} MB")
    assert endings == ["pull-request"] * 120
    # A slot has its workspace, the checkout for its tests, and workspaces that wait for their removal.
    assert max(sizes) < 5 * slot_count * PACKAGE_BYTES
    assert final_size < PACKAGE_BYTES


@long
async def test_workspace_of_an_issue_that_needs_no_change_loses_its_packages(machine):
    agent = "echo BEGIN SUMMARY; echo Already done: it is there; echo END SUMMARY"
    assert await machine.run_once(agent) == ["asked"]
    assert find_files(machine, "all.js") == []
