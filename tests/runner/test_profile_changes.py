"""A running runner reloads a changed profile, and keeps the last valid one if the change is broken."""

import asyncio
import json
from copy import replace

import pytest
from msgspec import structs

from bot.lab.runs.lab import PROFILE, run_lab, shop
from bot.runner.agents.profiles import load_profile
from bot.runner.blame.base_watch import BaseBranchWatcher
from bot.runner.folder import Folder
from bot.runner.parts import RunnerParts
from bot.runner.profiles.changes import watch_profile
from bot.runner_api import runs
from bot.runner_api.operations import NEXT
from bot.system import file_changes
from bot.toolchains.project_command import place_in_root
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.anyio


async def test_changed_profile_is_reloaded_only_if_it_is_valid_and_keeps_its_wrapper(tmp_path, monkeypatch):
    monkeypatch.setattr(file_changes, "POLL_INTERVAL_SECONDS", 0.01)
    file = tmp_path / "ecos/profiles.yml"
    file.parent.mkdir()
    file.write_text("claude: {command: [sh], wrapper: [env]}")
    environment = {"XDG_CONFIG_HOME": str(tmp_path)}
    events, used = asyncio.Queue(), []
    parts = RunnerParts(
        profile=load_profile("claude", None, environment),
        bot=None,
        folder=Folder(tmp_path),
        pulls=None,
        workspaces=None,
        environment=environment,
        report=events.put_nowait,
    )

    async with watch_profile(parts, None, used.append):
        for text, error in (
            ("claude: {command: [sh", "is not valid YAML"),
            ("claude: {command: [sh], wrapper: [no-such-program]}", "no-such-program"),
            ("claude: {command: [sh]}", "has no isolation"),
            ("other: {command: [sh]}", "no longer has it"),
        ):
            file.write_text(text)
            notice = (await events.get()).detail
            assert notice.startswith("The last good profile claude stays in force")
            assert error in notice
        file.write_text("claude: {command: [sh], wrapper: [env], test: [make]}")
        assert "is in force from the next attempt on. Changed: test." in (await events.get()).detail

    assert used == [replace(parts.profile, test=place_in_root(("make",)))]


@pytest.mark.parametrize(
    ("helper", "key", "value"),
    [
        ("reviewer: other", "works_for", "[tom]"),
        ("fallback: other", "works_for", "[tom]"),
        ("reviewer: mine", "works_for", "[tom]"),
        ("reviewer: mine", "limits", "{attempts: 7}"),
    ],
)
async def test_change_of_an_own_key_is_no_change_of_the_reviewer_or_fallback(tmp_path, monkeypatch, helper, key, value):
    monkeypatch.setattr(file_changes, "POLL_INTERVAL_SECONDS", 0.01)
    file = tmp_path / "profiles.yml"
    text = f"other: {{command: [sh]}}\nmine:\n  command: [sh]\n  {helper}\n"
    file.write_text(text)
    environment = {"XDG_CONFIG_HOME": str(tmp_path)}
    events = asyncio.Queue()
    parts = RunnerParts(
        profile=load_profile("mine", file, environment),
        bot=None,
        folder=Folder(tmp_path),
        pulls=None,
        workspaces=None,
        environment=environment,
        report=events.put_nowait,
    )

    async with watch_profile(parts, file, lambda profile: None):
        file.write_text(f"{text}  {key}: {value}\n")
        assert (await events.get()).detail.endswith(f"Changed: {key}.")


@pytest.mark.long
async def test_profile_change_rechecks_a_failing_base_branch_before_its_retry_is_due(machine):
    assert await machine.run_once("echo work >> work.txt", "false") == ["base-failed"]
    answer = await machine.parts.bot.call(NEXT, runs.Next(PROFILE, "laptop", EVERYBODY))
    waiting = [structs.replace(repository, is_due=False) for repository in answer.waiting]
    watch = BaseBranchWatcher(machine.parts, "laptop")
    assert not await watch.retry_bases(waiting)

    watch.change_profile(replace(machine.parts.profile, test=place_in_root(("true",))))

    assert await watch.retry_bases(waiting)


@pytest.mark.long
async def test_correcting_the_test_command_resumes_a_repository_whose_base_branch_failed(tmp_path):
    profile = {"command": ["sh", "-c", "echo work >> work.txt"], "test": ["false"]}
    async with run_lab(tmp_path, shop("api")) as lab:
        lab.profiles[PROFILE] = profile
        lab.open("api", "Add a table")
        async with lab.runner() as runner:
            await lab.until(lambda: "base-failed" in str(runner.events), runner)
            corrected = {PROFILE: profile | {"test": ["true"]}}
            (lab.folder / "profiles-1.yml").write_text(json.dumps(corrected))
            await lab.until(lab.pulls, runner)
        assert "shop/api no longer waits" in str(runner.events)
