"""``ecos run`` when people, the set-up or the bot get in the way of an attempt."""

import asyncio
import json
import os
import signal
import sys
import time
from pathlib import Path
from unittest.mock import patch

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import PROFILE, USER, Lab, Runner, run_lab, shop
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.system.child_process import ChildProcess
from tests.runner.agents.jobs import is_running
from tests.runner.attempts_harness import (
    find_workspace_files,
    list_attempt_endings,
    run_runner_cli,
    run_test_in_lab,
    run_with_lab_profile,
)

posix = pytest.mark.skipif(sys.platform == "win32", reason="needs signals and symbolic links")
CLOSE = acts.CloseIssue(USER, RepoName("shop", "api"), 2)


async def reject(lab: Lab, item: str, runner: Runner) -> None:
    await lab.stage.rest()
    asked = len(lab.comments(item)) + 1
    lab.act(CLOSE)
    await lab.until(lambda: len(lab.comments(item)) >= asked, runner)


@pytest.mark.long
@run_test_in_lab
async def test_files_written_by_the_setup_command_are_never_pushed(lab: Lab) -> None:
    first = lab.open("api", "Lock the versions")
    lab.scripts.set(first, Step(write={"lock": "1"}))
    async with lab.runner() as runner:
        await lab.until(lambda: lab.is_closed(first), runner)
    item = lab.open("api", "Add a table")
    code = "import sys; [open(name, 'w').write('2') for name in ('lock', sys.argv[1])]; sys.exit(%d)"

    lab.profiles[PROFILE]["setup"] = [sys.executable, "-c", code % 1, "half"]
    assert (await run_with_lab_profile(lab, "--once"))[0] == 1
    lab.profiles[PROFILE]["setup"] = [sys.executable, "-c", code % 0, "whole"]
    await run_runner_cli(lab, "resume", PROFILE)
    async with lab.runner() as runner:
        await lab.until(lambda: lab.is_closed(item), runner)

    assert [lab.files("api").get(name) for name in ("lock", "half", "whole")] == ["1", None, None]


@pytest.mark.long
@pytest.mark.anyio
async def test_closing_a_pull_request_during_its_repair_stops_the_attempt_without_a_new_one(tmp_path: Path) -> None:
    async with run_lab(tmp_path, variant=Variant(poll=PollAs.TOKEN)) as lab:
        item = lab.open("api", "Add a table")
        lab.person.reviews[item] = "Add a test."
        lab.scripts.set(item, Step(), Step(seconds=0.2))

        async with lab.runner() as runner:
            await lab.until(lambda: lab.scripts.starts(item)[1:], runner)
            lab.act(CLOSE)
            await lab.until(lambda: list_attempt_endings(runner, item)[1:], runner)
            assert list_attempt_endings(runner, item) == ["pull-request", "stopped"]

        assert lab.faults() == []


@pytest.mark.long
@pytest.mark.anyio
async def test_after_a_rejected_pull_request_only_new_changes_open_another(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        item, lab.person.merges = lab.open("api", "Add a table"), False
        lab.scripts.set(item, Step(), Step(write={}, exit_code=1), Step(write={}), Step())

        async with lab.runner() as runner:
            await lab.until(lambda: list_attempt_endings(runner, item), runner)
            await reject(lab, item, runner)
            lab.comment(item, "Use another way.")
            await lab.until(lambda: list_attempt_endings(runner, item).count("pull-request") == 2, runner)

        assert list_attempt_endings(runner, item) == ["pull-request", "crashed", "no-change", "pull-request"]
        assert [pull.open for pull in lab.pulls()[item]] == [False, True]


@pytest.mark.long
@posix
@run_test_in_lab
async def test_agent_is_stopped_before_its_claim_expires_when_the_bot_is_unreachable(lab: Lab) -> None:
    item, lasting = lab.open("api", "Long"), 30
    lab.scripts.set(item, Step(seconds=600))
    (profiles := lab.folder / "profiles.yml").write_text(json.dumps(lab.profiles), "utf-8")
    code = (
        f"import runpy, bot.runner.attempt.claim as a; a.CLAIM_LIFETIME_SECONDS = {lasting}\n"
        "a.HEARTBEAT_INTERVAL_SECONDS = 0.2\n"
        "runpy.run_module('bot', run_name='__main__')"
    )
    where = ("--profiles", profiles, "--folder", lab.folder / "runner", "--agent", PROFILE)
    (way := lab.folder / "way-to-the-bot").symlink_to(lab.folder)
    environment = lab.environment() | {"ECOS_DATA_DIR": str(way)}
    runner = await ChildProcess((sys.executable, "-c", code, "run", *where), environment).start()
    try:
        await lab.until(lambda: find_workspace_files(lab, "issue-1.txt"))
        way.unlink()
        # The bot may have stored no beat for a fifth of the time.
        expires, running = time.monotonic() + 0.8 * lasting, "runner/issues/*/running"
        while [*lab.folder.glob(running)]:
            assert time.monotonic() < expires
            await asyncio.sleep(0.1)
    finally:
        await runner.stop()


@pytest.mark.long
@posix
@run_test_in_lab
async def test_second_ctrl_c_exits_the_runner_without_waiting_for_the_bot(lab: Lab) -> None:
    item = lab.open("api", "Long")
    lab.scripts.set(item, Step(seconds=600))

    async with lab.runner() as runner:
        await lab.until(lambda: find_workspace_files(lab, "issue-1.txt"), runner)
        lab.stage.bot.kill()
        os.kill(runner.process.pid, signal.SIGINT)
        while "Ctrl-C again" not in runner.errors.read_text("utf-8"):  # noqa: ASYNC110
            await asyncio.sleep(0.02)
        os.kill(runner.process.pid, signal.SIGINT)
        assert await runner.process.wait() == 130
        await lab.until(lambda: not is_running(lab.scripts.starts(item)[0].pid))

    assert "was not released" not in json.dumps(runner.events)


@pytest.mark.long
@run_test_in_lab
async def test_raising_the_time_limit_applies_to_an_agent_that_is_already_running(lab: Lab) -> None:
    item, idle = lab.open("api", "Long"), lab.open("web", "A plan without work")
    lab.scripts.set(item, Step(seconds=14))
    await run_with_lab_profile(lab, idle, "--once")
    await run_runner_cli(lab, "set", PROFILE, "--minutes", "0.2")

    async with lab.runner() as runner:
        await lab.until(lambda: lab.scripts.starts(item), runner)
        await run_runner_cli(lab, "set", PROFILE, "--minutes", "10")
        await lab.until(lambda: list_attempt_endings(runner, item), runner)

    assert list_attempt_endings(runner, item) == ["pull-request"]


@pytest.mark.long
@pytest.mark.anyio
@pytest.mark.parametrize("is_shared", [False, True])
async def test_a_dry_run_has_the_prompt_that_the_agent_gets(tmp_path: Path, is_shared) -> None:
    policy = {"share_code": [["shop/api", "shop/web"]]} if is_shared else {"trust": []}
    async with run_lab(tmp_path, shop("api", "web", policy=policy)) as lab:
        blocker = lab.open("web", "Hidden from the readers of api, unless it is shared")
        item = lab.open("api", "Add a table", f"Depends-On: {blocker}")
        lab.comment(item, "With two columns.")
        await lab.stage.rest()
        lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
        (planned,) = json.loads((await run_with_lab_profile(lab, "--dry-run", "--json"))[1])["jobs"]
        await run_with_lab_profile(lab, "--once")
        assert planned["prompt"] == lab.scripts.starts(item)[0].prompt
        assert ("`../web`" in planned["prompt"]) == is_shared


@pytest.mark.long
@run_test_in_lab
async def test_dry_run_shows_the_folder_of_a_command(lab: Lab) -> None:
    lab.open("api", "Add a table")
    await lab.stage.rest()
    lab.profiles[PROFILE]["test"] = [{"run": ["git", "status"], "folder": "web"}]

    assert "  test     git status (in web)\n" in (await run_with_lab_profile(lab, "--dry-run"))[1]


@pytest.mark.long
@run_test_in_lab
async def test_an_agent_whose_cost_is_lost_is_not_resumed_under_a_dollar_limit(lab: Lab) -> None:
    item = lab.open("api", "Long")
    lab.scripts.set(item, Step(seconds=600), Step())
    lab.profiles[PROFILE]["limits"] = {"dollars": 2}

    async with lab.runner() as killed:
        await lab.until(lambda: find_workspace_files(lab, "issue-1.txt"), killed)
        await killed.process.stop(0)
    _, said = await run_with_lab_profile(lab, "--once")

    assert "the cost is not known. It waits for a person" in said
    assert "$2.00" in (await run_runner_cli(lab, "status"))[1]
    assert len(lab.scripts.starts(item)) == 1


@pytest.mark.long
@run_test_in_lab
async def test_run_once_fails_for_a_profile_that_is_already_paused(lab: Lab) -> None:
    assert (await run_with_lab_profile(lab, "--once"))[0] == 0
    await run_runner_cli(lab, "pause", PROFILE)

    code, said = await run_with_lab_profile(lab, "--once")

    assert (code, f"is paused. `ecos run resume {PROFILE}`" in said) == (1, True)


@pytest.mark.long
@run_test_in_lab
async def test_run_once_fails_and_suggests_takeover_while_the_installation_is_on_standby(lab: Lab) -> None:
    with (
        patch("bot.features.agents.runs.service.starting.is_standing_back", return_value=True),
        patch("bot.features.agents.runs.service.next_work.is_standing_back", return_value=True),
    ):
        code, said = await run_with_lab_profile(lab, "--once")

    assert (code, "`ecos takeover`" in said) == (1, True)


@pytest.mark.long
@run_test_in_lab
async def test_idle_slot_reports_no_event_while_another_slot_claims_the_only_issue(lab: Lab) -> None:
    lab.open("api", "Add a table")
    await lab.stage.rest()

    async with lab.runner("--slots", "4") as runner:
        await lab.until(lambda: runner.events, runner)

    assert runner.events[0]["event"] == "claimed"


@pytest.mark.long
@run_test_in_lab
async def test_agent_start_is_reported_to_the_bot_before_the_first_regular_heartbeat(lab: Lab) -> None:
    """Else a runner that dies then is charged nothing."""
    lab.scripts.set(lab.open("api", "Long"), Step(seconds=600))
    (profiles := lab.folder / "profiles.yml").write_text(json.dumps(lab.profiles), "utf-8")
    code = (
        "import runpy, bot.runner.attempt.claim as a; a.HEARTBEAT_INTERVAL_SECONDS = 600\n"
        "runpy.run_module('bot', run_name='__main__')"
    )
    where = ("--profiles", profiles, "--folder", lab.folder / "runner", "--agent", PROFILE)
    command = (sys.executable, "-c", code, "run", *where)
    runner = await ChildProcess(command, lab.environment()).start()
    try:
        await lab.until(lambda: any(booking.time for booking in list_running_bookings(lab.stage.run.bot.state)))
    finally:
        await runner.stop()


@pytest.mark.long
@run_test_in_lab
async def test_change_to_a_git_lfs_file_is_refused_and_explained_in_the_next_prompt(lab: Lab) -> None:
    item = lab.open("api", "Add a picture")
    attributes = {".gitattributes": "*.png filter=lfs\n"}
    lab.scripts.set(item, Step(write={**attributes, "a.png": "big"}), Step(write={"a.png": ""}))
    _, said = await run_with_lab_profile(lab, "--once")
    assert "a.png belongs in Git LFS" in said
    assert "a.png belongs in Git LFS" in lab.scripts.starts(item)[1].prompt
