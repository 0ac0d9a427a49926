"""``ecos run`` as a process, with a bot, real git and scripted agents."""

import asyncio
import json
import re
import sys
from asyncio.subprocess import DEVNULL, PIPE, STDOUT
from collections.abc import Awaitable, Callable
from pathlib import Path

import pytest

from bot.lab.runs.lab import PROFILE, TOKEN, USER, Lab, Runner, run_lab
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.vocabulary import RepoName
from tests.cli.conftest import unstyled

pytestmark = pytest.mark.long


def in_lab(test: Callable[[Lab], Awaitable[None]]) -> Callable[[Path], None]:
    def run(tmp_path: Path) -> None:
        async def play() -> None:
            async with run_lab(tmp_path) as lab:
                await test(lab)
                assert lab.faults() == []

        asyncio.run(play())

    return run


async def ecos(lab: Lab, *arguments: str) -> tuple[int | None, str]:
    command = (sys.executable, "-m", "bot", "run", *arguments)
    process = await asyncio.create_subprocess_exec(
        *command, env=lab.environment(), stdout=PIPE, stderr=STDOUT
    )
    output, _ = await process.communicate()
    return process.returncode, output.decode()


async def start(lab: Lab, *arguments: str) -> tuple[int | None, str]:
    """As a person does, without ``--json``."""
    await lab.stage.rest()
    (profiles := lab.folder / "profiles.yml").write_text(json.dumps(lab.profiles), "utf-8")
    where = ("--profiles", str(profiles), "--folder", str(lab.folder / "runner"))
    return await ecos(lab, *arguments, "--agent", PROFILE, *where)


def endings(runner: Runner, item: str) -> list[str]:
    return [one["ending"] for one in runner.events if one["item"] == item and one["ending"]]


def written(lab: Lab, name: str) -> list[Path]:
    return [*lab.folder.glob(f"runner/work/*/*/ecos-work/{name}")]


@in_lab
async def test_each_merge_starts_the_next_issue(lab: Lab) -> None:
    title = "-rf $(touch x) ../../y; Fixes #2"
    first = lab.open("api", title, "`touch z`")
    second = lab.open("web", "Show it", f"Depends-On: {first}")

    async with lab.runner("--slots", "2") as runner:
        await lab.until(lambda: lab.is_closed(first, second), runner)

    (one,), (other,) = lab.pulls()[first], lab.pulls()[second]
    assert one.title == title.replace("#", "＃")
    assert (other.body or "").endswith(f"Closes #1\nDepends-On: {first}")
    (began,), (followed,) = lab.scripts.starts(first), lab.scripts.starts(second)
    assert f"> {title}\n>\n> `touch z`" in began.prompt
    assert "finished by shop/api#2" in followed.prompt
    assert TOKEN not in json.dumps(began.environment)
    assert "no sandbox" in runner.errors.read_text("utf-8")

    code, said = await start(lab, "--once")
    assert (code, written(lab, "issue-1.txt")) == (0, [])
    assert "no sandbox" not in said
    _, log = await ecos(lab, "logs", "api#1", "--folder", str(lab.folder / "runner"))
    assert "Writing issue-1.txt" in log


@in_lab
async def test_the_diff_and_the_tests_decide_and_not_the_exit_code(lab: Lab) -> None:
    rude, idle, sloppy = (lab.open("api", title) for title in ("Rude", "Idle", "Sloppy"))
    lab.scripts.set(rude, Step(exit_code=3), Step(write={}, exit_code=3))
    lab.scripts.set(idle, Step(write={}), Step(write={}, exit_code=1), Step())
    lab.scripts.set(sloppy, Step(write={"a": "BROKEN", "kept": "1"}), Step(write={"a": "good"}))
    await lab.stage.rest()

    async with lab.runner("--slots", "3", "--once") as runner:
        lab.person.merges = False
        await lab.until(lambda: runner.ended, runner)

    assert runner.process.returncode == 0
    assert endings(runner, rude) == ["crashed", "pull-request"]
    assert endings(runner, idle) == ["no-change", "crashed", "pull-request"]
    assert endings(runner, sloppy) == ["tests-failed", "pull-request"]
    assert "> FAILED a" in lab.scripts.starts(sloppy)[1].prompt
    assert len(written(lab, "kept")) == 1


@in_lab
async def test_reviews_conflicts_and_answers_start_another_turn(lab: Lab) -> None:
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
    assert endings(runner, unsure)[0] == "asked"
    assert "> Take a UUID." in lab.scripts.starts(unsure)[1].prompt
    assert sorted(lab.files("api")["shared"].split()) == [left, right]


@in_lab
async def test_people_stop_agents_and_change_slots_while_it_runs(lab: Lab) -> None:
    items = stopped, closed, paused = [lab.open("api", title) for title in "ABC"]
    for item in items:
        lab.scripts.set(item, Step(seconds=600), Step())

    async with lab.runner() as runner:
        await lab.until(lambda: any(map(lab.scripts.starts, items)), runner)
        assert "slots 3" in (await ecos(lab, "set", PROFILE, "--slots", "3"))[1]
        await lab.until(lambda: all(map(lab.scripts.starts, items)), runner)
        assert (await ecos(lab, "status"))[1].count("running in") == 3
        assert (await ecos(lab, "stop", stopped))[0] == 0
        lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 2))
        await lab.until(lambda: endings(runner, stopped) and endings(runner, closed), runner)
        assert not endings(runner, paused)
        assert "paused" in (await ecos(lab, "pause", PROFILE))[1]
        await lab.until(lambda: endings(runner, paused), runner)
        assert [endings(runner, item) for item in items] == [["stopped"]] * 3
        await ecos(lab, "resume", PROFILE)
        await lab.until(lambda: lab.is_closed(paused), runner)

    assert [*lab.pulls()] == [paused]


@in_lab
async def test_a_stopped_runner_gives_back_and_a_killed_one_resumes(lab: Lab) -> None:
    item = lab.open("api", "Long")
    steps = (Step(write={name: name}, seconds=600) for name in ("first", "second"))
    lab.scripts.set(item, *steps, Step())

    async with lab.runner() as stopped:
        await lab.until(lambda: written(lab, "first"), stopped)
    assert stopped.process.returncode == 0
    status = (await ecos(lab, "status"))[1]
    assert "0 running" in status
    assert "$" not in status, "the agent has reported no cost"
    async with lab.runner() as killed:
        await lab.until(lambda: written(lab, "second"), killed)
        await killed.process.stop(0)
    async with lab.runner() as runner:
        await lab.until(lambda: lab.is_closed(item), runner)

    assert "resumed" in [one["event"] for one in runner.events]
    assert {"first", "second", "issue-1.txt"} <= lab.files("api").keys()


@in_lab
async def test_a_dry_run_shows_command_and_prompt_and_starts_nothing(lab: Lab) -> None:
    item = lab.open("api", "Add a table", "With two columns.")

    code, said = await start(lab, "--dry-run")

    assert code == 0
    assert f"Would start {item}, attempt 1: Add a table" in said
    assert f"agent.py {lab.scripts.folder}" in said
    assert "> With two columns." in said
    assert (lab.scripts.starts(item), (lab.folder / "runner").exists()) == ([], False)
    assert (await start(lab, "api#99", "--once"))[0] == 1


@in_lab
async def test_only_a_plan_runs_together(lab: Lab) -> None:
    plan = lab.open("api", "A plan")
    part = lab.open("api", "A part", f"Part of {plan}")

    assert "Name the plan" in (await start(lab, "--together"))[1]
    assert "has no parts" in (await start(lab, str(part), "--together", "--once"))[1]
    code, said = await start(lab, str(plan), "--together", "--dry-run")
    assert (code, f"Would start {part}" in said) == (0, True)


@in_lab
async def test_a_workflow_file_waits_for_a_person(lab: Lab) -> None:
    item = lab.open("api", "Change CI")
    lab.scripts.set(item, Step(write={".github/workflows/ci.yml": "on: push\n"}))

    _, said = await start(lab, "--once")

    assert "changes .github/workflows/ci.yml. Review it" in said
    assert (lab.pulls(), len(lab.scripts.starts(item))) == ({}, 1)


@in_lab
async def test_a_rejected_push_keeps_the_work_and_needs_no_second_agent(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    hook = lab.git.git.path(lab.issue(item).at.repo) / "hooks/pre-receive"
    hook.parent.mkdir(exist_ok=True)
    hook.write_bytes(b"#!/bin/sh\necho not today\nexit 1\n")
    hook.chmod(0o700)

    code, said = await start(lab, "--once")
    assert (code, lab.pulls()) == (1, {})
    assert "not today" in said
    assert "The work is kept in" in said
    assert "not today" in (await ecos(lab, "logs", item, "--folder", str(lab.folder / "runner")))[1]
    code, said = await start(lab, "--once")
    assert (code, "next try at" in said) == (1, True)

    hook.unlink()
    await ecos(lab, "resume", PROFILE)
    code, said = await start(lab, "--once")
    assert (code, len(lab.scripts.starts(item))) == (0, 1)
    assert "opened shop/api#2" in said


@in_lab
async def test_an_attempt_outlasts_a_restart_of_the_bot(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    lab.scripts.set(item, Step(seconds=3))

    async with lab.runner() as runner:
        await lab.until(lambda: lab.scripts.starts(item), runner)
        lab.stage.bot.kill()
        await lab.until(lambda: lab.is_closed(item), runner)

    assert len(lab.scripts.starts(item)) == 1


@in_lab
async def test_a_terminal_gets_the_table_of_slots(lab: Lab) -> None:
    lab.scripts.set(lab.open("api", "[red]Table"), Step(seconds=2))
    await start(lab, "--dry-run")
    code = "import pty, sys; pty.spawn(sys.argv[1:])"
    where = ("--profiles", str(lab.folder / "profiles.yml"), "--folder", str(lab.folder / "runner"))

    process = await asyncio.create_subprocess_exec(
        *(sys.executable, "-c", code, sys.executable, "-m", "bot", "run", *where),
        *("--agent", PROFILE, "--once", "--slots", "2"),
        env=lab.environment() | {"TERM": "xterm", "COLUMNS": "120"},
        stdin=DEVNULL,
        stdout=PIPE,
    )
    shown = unstyled((await process.communicate())[0].decode())

    assert re.search(r"api#1 +1 +working +0:\d\d +Working", shown)
    assert "opened shop/api#2" in shown


@in_lab
async def test_a_missing_test_program_costs_no_second_agent(lab: Lab) -> None:
    item = lab.open("api", "Add a table")
    lab.profiles[PROFILE]["repositories"] = {"shop/api": {"test": ["no-such-tests"]}}

    code, said = await start(lab, "--once")
    assert (code, lab.pulls()) == (1, {})
    assert "needs the program no-such-tests" in said

    del lab.profiles[PROFILE]["repositories"]
    await ecos(lab, "resume", PROFILE)
    await start(lab, "--once")
    assert ([*lab.pulls()], len(lab.scripts.starts(item))) == ([item], 1)


@in_lab
async def test_unfinished_or_refused_work_goes_to_the_next_attempt(lab):
    finished, idle, last, careless = (lab.open("api", title) for title in "ABCD")
    crash = Step(exit_code=1)
    lab.scripts.set(finished, crash, Step())
    lab.scripts.set(idle, crash, Step(write={}))
    lab.scripts.set(last, crash, crash)
    lab.scripts.set(careless, Step(write={".env": "A=1"}), Step())
    lab.profiles[PROFILE]["limits"] = {"attempts": 2}
    lab.person.merges = False

    _, said = await start(lab, "--once", "--slots", "4")

    warns = {item: "broke off" in pull.body for item, (pull,) in lab.pulls().items()}
    assert warns == {finished: False, idle: True, last: True}
    assert [len(lab.scripts.starts(item)) for item in warns] == [2, 2, 2]
    assert ".env is a file for credentials" in lab.scripts.starts(careless)[1].prompt
    assert "The work is kept in" in said
