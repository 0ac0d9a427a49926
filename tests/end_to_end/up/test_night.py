"""``ecos up`` sends real messages, and loads neither Apprise nor wakepy without need."""

import asyncio
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import wakepy

from bot.cli.client import awake
from bot.cli.client.awake import GRANTED_NOTICE, POLL_INTERVAL_SECONDS, REFUSED_NOTICE
from bot.features.pulls.merging.policy_key import turn_on_merging
from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from bot.system.private_files import is_exposed, write_private_file
from tests.end_to_end.process import spawn_ecos
from tests.end_to_end.up.laptop import AGENT, UpProcess
from tests.systems.inbox_harness import SECRET, open_inbox

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


@pytest.fixture
def inbox():
    with open_inbox() as opened:
        yield opened


def list_files_with_address(laptop):
    files = (path for path in laptop.folder.rglob("*") if path.is_file())
    return [path for path in files if SECRET.encode() in path.read_bytes()]


async def test_question_arrives_once_without_keys_or_texts_also_over_a_restart(laptop, inbox):
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.scripts.set("noor/core#1", Step(ask="Is frost in Celsius?"))
    options = ("--yes", "--agent", AGENT)

    async with laptop.up(*options, "--notify", ECOS_NOTIFY_URL=inbox.address) as first:
        await first.until(lambda: inbox.messages[1:])
        key = (await first.says("Dashboard: ")).partition("?key=")[2]
    laptop.open_labelled("app", "Draw the frost")
    async with laptop.up(*options) as second:
        await second.until(lambda: inbox.messages[2:])

    greeting, question, review = inbox.messages
    assert "You will get a message here" in greeting
    link = f"{laptop.box.url}/noor/core/issues/1"
    # The link leads to the comment of the question, if ecos has posted that by then.
    assert re.sub(r"#issuecomment-\d+\Z", "", question) == f"ecos: noor/core#1\nAn agent has a question.\n{link}"
    assert review.startswith("ecos: noor/app#2\nA pull request is ready")
    assert key not in inbox.requests
    assert "frost" not in inbox.requests
    assert SECRET not in first.output + second.output
    # The scripted agent has written its environment into a file too.
    (settings,) = list_files_with_address(laptop)
    assert (settings.name, is_exposed(settings)) == ("ecos.env", False)


@pytest.mark.long
async def test_failing_address_stops_nothing_shows_in_doctor_and_is_tried_again(laptop, inbox):
    laptop.open_labelled("core", "Fix the frost warning")
    inbox.status = 503

    with open_inbox() as other:
        both = f"{inbox.address} {other.address}"
        async with laptop.up("--yes", "--agent", AGENT, "--notify", ECOS_NOTIFY_URL=both) as up:
            await up.says("A message did not go out")
            await up.until(lambda: other.messages[1:])
        _, findings = await laptop.run("doctor")
        assert "address 1: the last message did not go out: JSON answered with status 503" in findings
        assert SECRET not in findings + up.output

        inbox.status = 200
        async with laptop.up("--yes") as up:
            await up.until(lambda: inbox.messages[1:])

    assert inbox.messages[1:] == other.messages[1:]
    assert "did not go out" not in (await laptop.run("doctor"))[1]


@pytest.mark.long
async def test_no_notify_forgets_the_address(laptop, inbox):
    async with laptop.up("--yes", "--notify", ECOS_NOTIFY_URL=inbox.address) as up:
        await up.until(lambda: inbox.messages)
    laptop.open_labelled("core", "Fix the frost warning")

    async with laptop.up("--yes", "--agent", AGENT, "--no-notify") as up:
        await up.says("waits for your review")

    assert (len(inbox.messages), list_files_with_address(laptop)) == (1, [])


async def test_address_is_refused_on_the_command_line_and_from_a_checkout(laptop, inbox):
    code, output = await laptop.run("up", "--notify", inbox.address)
    assert (code, "takes no argument" in output, SECRET in output) == (2, True, False)

    track_settings_file(f"ECOS_NOTIFY_URL={inbox.address}\n")
    code, output = await laptop.run("up", "--yes", "--notify")
    assert (code, "git tracks" in output, inbox.requests) == (2, True, "")


def track_settings_file(text):
    Path(".ecos").mkdir()
    write_private_file(Path(".ecos/ecos.env"), text)
    subprocess.run(["git", "init", "-q"], check=True)
    subprocess.run(["git", "add", "-f", ".ecos"], check=True)


@pytest.mark.long
@pytest.mark.parametrize(("refuses", "notice"), [("no", GRANTED_NOTICE), ("yes", REFUSED_NOTICE)])
async def test_ecos_up_says_once_whether_the_machine_stays_awake(laptop, refuses, notice):
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.scripts.pause_agents(is_paused=True)

    async with laptop.up("--yes", "--agent", AGENT, WAKEPY_FORCE_FAILURE=refuses) as up:
        await up.says(notice)
        laptop.scripts.pause_agents(is_paused=False)
        await up.says("opened noor/core#")

    assert up.output.count(" awake") == 1


@pytest.mark.long
async def test_ecos_run_and_a_waiting_ecos_merge_keep_the_machine_awake(laptop):
    async def expect_notice(*arguments):
        command = UpProcess(await spawn_ecos(laptop.environment, *arguments))
        reading = asyncio.create_task(command.read(command.process.stderr))
        await command.says(GRANTED_NOTICE)
        command.process.send_signal(signal.SIGINT)
        await reading
        await command.process.communicate()

    laptop.open_labelled("core", "Fix the frost warning")
    laptop.scripts.pause_agents(is_paused=True)
    laptop.act(acts.OpenPull, "app", "By hand", "", 1, {"a.py": "1"})
    laptop.act(acts.SetStatus, "app", "ci", "pending", 1)
    await laptop.run("init", "--yes")
    turn_on_merging(Path("ecosystem.yml"))

    async with laptop.up("--yes", ECOS_KEEP_AWAKE="no") as up:
        await up.says("waits for your review")
        await expect_notice("run", "--agent", AGENT)
        await expect_notice("merge", "app#1", "--yes")

    assert "awake" not in up.output


@pytest.mark.long
async def test_wake_lock_is_held_only_while_work_can_go_on(laptop, monkeypatch, capsys):
    monkeypatch.setattr(awake, "POLL_INTERVAL_SECONDS", 0.2)

    async with laptop.up("--yes", "--agent", AGENT) as up:
        folder = await up.says("Setting up ecos in ")
        async with awake.stay_awake_for_work({"ECOS_DATA_DIR": folder}):
            for repository in ("core", "app"):
                laptop.scripts.pause_agents(is_paused=True)
                laptop.open_labelled(repository, "Fix the frost warning")
                await up.until(lambda: wakepy.modecount() == 1)
                laptop.scripts.pause_agents(is_paused=False)
                await up.says(f"opened noor/{repository}#")
                await up.until(lambda: wakepy.modecount() == 0)

    assert capsys.readouterr().err.count(GRANTED_NOTICE) == 1


@pytest.mark.long
async def test_ecos_up_without_work_or_address_imports_neither_library(laptop):
    laptop.command = (sys.executable, "-X", "importtime", "-m", "bot")

    async with laptop.up("--yes", "--agent", AGENT) as up:
        await up.says("minutes a day")
        await asyncio.sleep(2 * POLL_INTERVAL_SECONDS)

    assert "bot.system.wake_lock" in up.output
    assert "wakepy" not in up.output
    assert "apprise" not in up.output
