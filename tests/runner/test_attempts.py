"""``ecos run`` as a process, with a bot, real git and scripted agents."""

import asyncio
import json
import re
import sys
from asyncio.subprocess import DEVNULL, PIPE

import pytest

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import PROFILE, TOKEN, USER, Lab
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from tests.cli.conftest import strip_terminal_styles
from tests.runner.attempts_harness import (
    find_workspace_files,
    list_attempt_endings,
    run_runner_cli,
    run_test_in_lab,
    run_with_lab_profile,
)

pytestmark = pytest.mark.slow


@run_test_in_lab
async def test_runner_starts_a_dependent_issue_after_its_blocker_is_merged(lab: Lab) -> None:
    title = "-rf $(touch x) ../../y; Fixes #2"
    first = lab.open("api", title, "`touch z`")
    second = lab.open("web", "Show it", f"Depends-On: {first}")

    async with lab.runner("--slots", "2") as runner:
        await lab.until(lambda: lab.is_closed(first, second), runner)

    (first_pull,), (second_pull,) = lab.pulls()[first], lab.pulls()[second]
    assert first_pull.title == title.replace("#", "＃")
    assert (second_pull.body or "").endswith(f"Closes #1\nDepends-On: {first}")
    (began,), (followed,) = lab.scripts.starts(first), lab.scripts.starts(second)
    assert f"> {title}\n>\n> `touch z`" in began.prompt
    assert "finished by shop/api#2" in followed.prompt
    assert TOKEN not in json.dumps(began.environment)
    assert "no isolation" in runner.errors.read_text("utf-8")

    code, said = await run_with_lab_profile(lab, "--once")
    assert (code, find_workspace_files(lab, "issue-1.txt")) == (0, [])
    assert "no isolation" not in said
    _, log = await run_runner_cli(lab, "logs", "api#1", "--folder", str(lab.folder / "runner"))
    assert "Writing issue-1.txt" in log


@run_test_in_lab
async def test_diff_and_tests_rather_than_agent_exit_code_decide_if_a_pull_request_opens(lab: Lab) -> None:
    rude, idle, sloppy = (lab.open("api", title) for title in ("Rude", "Idle", "Sloppy"))
    lab.scripts.set(rude, Step(exit_code=3), Step(write={}, exit_code=3))
    lab.scripts.set(idle, Step(write={}), Step(write={}, exit_code=1), Step())
    lab.scripts.set(sloppy, Step(write={"a": "BROKEN", "kept": "1"}), Step(write={"a": "good"}))
    await lab.stage.rest()

    async with lab.runner("--slots", "3", "--once") as runner:
        lab.person.merges = False
        await lab.until(lambda: runner.ended, runner)

    assert runner.process.returncode == 0
    assert list_attempt_endings(runner, rude) == ["crashed", "pull-request"]
    assert list_attempt_endings(runner, idle) == ["no-change", "crashed", "pull-request"]
    assert list_attempt_endings(runner, sloppy) == ["tests-failed", "pull-request"]
    assert "> FAILED a" in lab.scripts.starts(sloppy)[1].prompt
    (pull,) = lab.pulls()[sloppy]
    assert "kept" in lab.stage.world.store.commits[pull.branch.head].files


@pytest.mark.long
@run_test_in_lab
async def test_agent_runs_again_after_a_review_a_merge_conflict_or_an_answer(lab: Lab) -> None:
    reviewed, unsure = lab.open("web", "Reviewed"), lab.open("web", "Unsure")
    left, right = lab.open("api", "Left"), lab.open("api", "Right")
    lab.person.reviews[reviewed] = "Add a test."
    lab.person.answers["UUID or token?"] = "Take a UUID."
    lab.person.waits[left] = right
    lab.person.waits[right] = left
    lab.scripts.set(unsure, Step(ask="UUID or token?"), Step())
    for item in (left, right):
        lab.scripts.set(item, Step(write={"shared": f"{item}\n"}), Step(write={}))

    async with lab.runner("--slots", "2") as runner:
        await lab.until(lambda: lab.is_closed(reviewed, unsure, left, right), runner)

    assert "> Add a test." in lab.scripts.starts(reviewed)[1].prompt
    assert list_attempt_endings(runner, unsure)[0] == "asked"
    assert "> Take a UUID." in lab.scripts.starts(unsure)[1].prompt
    assert sorted(lab.files("api")["shared"].split()) == [left, right]


@pytest.mark.long
@run_test_in_lab
async def test_running_runner_obeys_slot_changes_stop_issue_closing_pause_and_resume(lab: Lab) -> None:
    items = stopped, closed, paused = [lab.open("api", title) for title in "ABC"]
    for item in items:
        lab.scripts.set(item, Step(seconds=600), Step())

    async with lab.runner() as runner:
        await lab.until(lambda: any(map(lab.scripts.starts, items)), runner)
        assert "slots 3" in (await run_runner_cli(lab, "set", PROFILE, "--slots", "3"))[1]
        await lab.until(lambda: all(map(lab.scripts.starts, items)), runner)
        assert (await run_runner_cli(lab, "status"))[1].count("slot ") == 3
        assert (await run_runner_cli(lab, "stop", stopped))[0] == 0
        lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 2))
        await lab.until(lambda: list_attempt_endings(runner, stopped) and list_attempt_endings(runner, closed), runner)
        assert not list_attempt_endings(runner, paused)
        assert "paused" in (await run_runner_cli(lab, "pause", PROFILE))[1]
        await lab.until(lambda: list_attempt_endings(runner, paused), runner)
        assert [list_attempt_endings(runner, item) for item in items] == [["stopped"]] * 3
        await run_runner_cli(lab, "resume", PROFILE)
        await lab.until(lambda: lab.is_closed(paused), runner)

    assert [*lab.pulls()] == [paused]


@pytest.mark.long
@run_test_in_lab
async def test_stopped_runner_releases_its_claim_and_killed_runner_resumes_its_work(lab: Lab) -> None:
    item = lab.open("api", "Long")
    steps = (Step(write={name: name}, seconds=600) for name in ("first", "second"))
    lab.scripts.set(item, *steps, Step())

    async with lab.runner() as stopped:
        await lab.until(lambda: find_workspace_files(lab, "first"), stopped)
    assert stopped.process.returncode == 0
    status = (await run_runner_cli(lab, "status"))[1]
    assert "0 running" in status
    assert "$" not in status, "the agent has reported no cost"
    async with lab.runner() as killed:
        await lab.until(lambda: find_workspace_files(lab, "second"), killed)
        await killed.process.stop(0)
    async with lab.runner() as runner:
        await lab.until(lambda: lab.is_closed(item), runner)

    assert "resumed" in [event["event"] for event in runner.events]
    assert {"first", "second", "issue-1.txt"} <= lab.files("api").keys()


@pytest.mark.long
@run_test_in_lab
async def test_a_dry_run_shows_command_and_prompt_and_starts_nothing(lab: Lab) -> None:
    item = lab.open("api", "Add a table", "With two columns.")

    code, said = await run_with_lab_profile(lab, "--dry-run")

    assert code == 0
    assert f"Would start {item}, attempt 1: Add a table" in said
    assert f"agent.py {lab.scripts.folder}" in said
    assert "> With two columns." in said
    assert (lab.scripts.starts(item), (lab.folder / "runner").exists()) == ([], False)
    assert (await run_with_lab_profile(lab, "api#99", "--once"))[0] == 1


@pytest.mark.long
@run_test_in_lab
async def test_together_option_requires_a_plan_with_sub_issues(lab: Lab) -> None:
    plan = lab.open("api", "A plan")
    part = lab.open("api", "A part", f"Part of {plan}")

    assert "Name the plan" in (await run_with_lab_profile(lab, "--together"))[1]
    assert "has no parts" in (await run_with_lab_profile(lab, str(part), "--together", "--once"))[1]
    code, said = await run_with_lab_profile(lab, str(plan), "--together", "--dry-run")
    assert (code, f"Would start {part}" in said) == (0, True)


@pytest.mark.long
@run_test_in_lab
async def test_rejected_push_keeps_the_work_and_is_retried_without_rerunning_the_agent(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    hook = lab.git.git.path(lab.issue(item).at.repo) / "hooks/pre-receive"
    hook.parent.mkdir(exist_ok=True)
    hook.write_bytes(b"#!/bin/sh\necho not today\nexit 1\n")
    hook.chmod(0o700)

    code, said = await run_with_lab_profile(lab, "--once")
    assert (code, lab.pulls()) == (1, {})
    assert "not today" in said
    assert "The work is kept in" in said
    assert "not today" in (await run_runner_cli(lab, "logs", item, "--folder", str(lab.folder / "runner")))[1]
    code, said = await run_with_lab_profile(lab, "--once")
    assert (code, "next try is at" in said) == (1, True)

    hook.unlink()
    await run_runner_cli(lab, "resume", PROFILE)
    code, said = await run_with_lab_profile(lab, "--once")
    assert (code, len(lab.scripts.starts(item))) == (0, 1)
    assert "opened shop/api#2" in said


@pytest.mark.long
@run_test_in_lab
async def test_an_attempt_outlasts_a_restart_of_the_bot(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    lab.scripts.set(item, Step(seconds=3))

    async with lab.runner() as runner:
        await lab.until(lambda: lab.scripts.starts(item), runner)
        lab.stage.bot.kill()
        await lab.until(lambda: lab.is_closed(item), runner)

    assert len(lab.scripts.starts(item)) == 1


@pytest.mark.long
@run_test_in_lab
async def test_runner_shows_a_live_table_of_slots_in_a_terminal(lab: Lab) -> None:
    lab.scripts.set(lab.open("api", "[red]Table"), Step(seconds=2))
    await run_with_lab_profile(lab, "--dry-run")
    code = "import pty, sys; pty.spawn(sys.argv[1:])"
    where = ("--profiles", str(lab.folder / "profiles.yml"), "--folder", str(lab.folder / "runner"))

    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-c", code, sys.executable, "-m", "bot", "run", *where),
        *("--agent", PROFILE, "--once", "--slots", "2"),
        env=lab.environment() | {"TERM": "xterm", "COLUMNS": "120"},
        stdin=DEVNULL,
        stdout=PIPE,
    )
    shown = strip_terminal_styles((await process.communicate())[0].decode())

    assert re.search(r"api#1 +1 +working +0:\d\d +Working", shown)
    assert "opened shop/api#2" in shown


@pytest.mark.long
@run_test_in_lab
async def test_missing_test_program_is_reported_and_the_agent_runs_only_once(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    lab.profiles[PROFILE]["repositories"] = {"shop/api": {"test": ["no-such-tests"]}}

    code, said = await run_with_lab_profile(lab, "--once")
    assert (code, lab.pulls()) == (1, {})
    assert "needs the program no-such-tests" in said

    del lab.profiles[PROFILE]["repositories"]
    await run_runner_cli(lab, "resume", PROFILE)
    await run_with_lab_profile(lab, "--once")
    assert ([*lab.pulls()], len(lab.scripts.starts(item))) == ([item], 1)


@pytest.mark.long
@run_test_in_lab
async def test_unfinished_or_refused_work_goes_to_the_next_attempt(lab):
    finished, idle, last, careless = (lab.open("api", title) for title in "ABCD")
    crash = Step(exit_code=1)
    lab.scripts.set(finished, crash, Step())
    lab.scripts.set(idle, crash, Step(write={}))
    lab.scripts.set(last, crash, crash)
    lab.scripts.set(careless, Step(write={".env": "A=1"}), Step())
    lab.profiles[PROFILE]["limits"] = {"attempts": 2}
    lab.person.merges = False

    _, said = await run_with_lab_profile(lab, "--once", "--slots", "4")

    warns = {item: "exited with an error" in pull.body for item, (pull,) in lab.pulls().items()}
    assert warns == {finished: False, idle: False, last: True}
    assert [len(lab.scripts.starts(item)) for item in warns] == [2, 2, 2]
    assert ".env is a file for credentials" in lab.scripts.starts(careless)[1].prompt
    assert "The work is kept in" in said


@pytest.mark.long
@run_test_in_lab
async def test_dry_run_knows_that_the_base_branch_fails_on_this_machine(lab: Lab) -> None:
    lab.profiles[PROFILE]["test"] = [sys.executable, "-c", "raise SystemExit('FAILED test_old')"]
    item = lab.open("api", "Add a table")
    await run_with_lab_profile(lab, "--once")

    assert "whose base branch fails" in (await run_with_lab_profile(lab, "--dry-run"))[1]
    _, named = await run_with_lab_profile(lab, item, "--dry-run")
    assert "Would start" in named
    assert "The issue was edited" not in named
