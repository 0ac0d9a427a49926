"""The first user's whole path from an installed wheel, by clicks in Chromium, with the real intervals of polling."""

import asyncio
import json
import os
import subprocess
import sys
from asyncio.subprocess import PIPE
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from bot.lab.sandbox import acts
from tests.dashboard.browser_harness import MODULES
from tests.dashboard.browser_harness import chromium as chromium
from tests.end_to_end.up.harness import PLAN, merge_only_pull, move_chart_to_app
from tests.end_to_end.up.laptop import AGENT
from tests.packaging_harness import wheel as wheel

pytestmark = pytest.mark.anyio


@pytest.fixture
def installed(wheel, tmp_path):
    """The folder with the wheel's files. Its dependencies are those of the tests."""
    folder = tmp_path / "installed"
    options = ("--quiet", "--no-deps", "--no-index", "--no-compile", "--target", folder)
    subprocess.run([sys.executable, "-m", "pip", "install", *options, wheel], check=True)
    return folder


@asynccontextmanager
async def open_browser(chromium, address):
    """Yield a function that loads a page again and again, until it can take the given steps."""
    script = Path(__file__).with_name("clicks.mjs")
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    browser = await asyncio.create_subprocess_exec(
        "node", script, chromium, address, env=environment, stdin=PIPE, stdout=PIPE
    )

    async def click(page, *steps):
        while True:
            browser.stdin.write(f"{json.dumps([page, steps])}\n".encode())
            if json.loads(await browser.stdout.readline()):
                return
            await asyncio.sleep(1)

    try:
        yield click
    finally:
        browser.stdin.close()
        await browser.wait()


@pytest.mark.long
async def test_user_finishes_a_plan_through_the_dashboard_of_an_installed_wheel(
    chromium, installed, laptop
):
    laptop.act(acts.OpenIssue, "core", "Harvest diary", PLAN)
    laptop.command = (str(installed / "bin/ecos"),)

    async with (
        laptop.up("--yes", "--adopt", "--agent", AGENT, PYTHONPATH=str(installed)) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as click,
    ):
        await click("", ("button", "Track"))
        await click("", ("button", "Split"))
        await up.says("has a proposal")
        await move_chart_to_app(laptop)
        apart = ("combobox", "How many pull requests", "One pull request for each issue")
        await click(
            "",
            ("link", "Review the proposed"),
            ("value", "N2.needs", "N1"),
            apart,
            ("button", "Approve"),
        )

        (first,) = await up.until(lambda: laptop.list_pulls("core"))
        wish = ("textbox", "What should the agent change", "Store the weight too.")
        await click("issues/noor/core/2", wish, ("button", "Request changes"))
        await up.says(f"updated noor/core#{first.at.number}")
        assert "Store the weight too." in laptop.scripts.starts("noor/core#2")[-1].prompt
        assert laptop.list_pulls("app") == []

        merge_only_pull(laptop, "core")
        await up.says("opened noor/app#")
        merge_only_pull(laptop, "app")
        number = laptop.act(acts.OpenIssue, "core", "Without a label", "").number
        await click(f"issues/noor/core/{number}", ("button", "Run"))
        await up.until(lambda: len(laptop.list_pulls("core")) == 2)
        await up.until(lambda: laptop.has_comment("2 of 2 done"))


@pytest.mark.long
async def test_plan_in_together_mode_is_reviewed_and_merged_in_order_from_the_dashboard(
    chromium, laptop
):
    laptop.act(acts.OpenIssue, "core", "Harvest diary", PLAN)
    review = "review/noor/core/1"

    async with (
        laptop.up("--yes", "--adopt", "--agent", AGENT) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as click,
    ):
        await click("", ("button", "Track"))
        await click("", ("button", "Split"))
        await up.says("has a proposal")
        await move_chart_to_app(laptop)
        proposal = (("link", "Review the proposed"), ("value", "N2.needs", "N1"))
        await click("", *proposal, ("button", "Approve"))

        await up.says("opened noor/app#")
        (core,), (app,) = laptop.list_pulls("core"), laptop.list_pulls("app")
        assert core.open
        assert "../core" in laptop.scripts.starts("noor/app#1")[0].prompt
        await click("", ("link", "Review the plan"), ("text", "All open work has a pull request"))
        wish = ("textbox", "What should change in core#2", "Store the weight too.")
        await click(review, wish, ("button", "Send"))
        await up.says(f"updated noor/core#{core.at.number}")
        assert "Store the weight too." in laptop.scripts.starts("noor/core#2")[-1].prompt
        await up.says(f"noor/app#{app.at.number} needs no change")

        await click(review, ("text", "Repair"), ("link", "Merge$"), ("button", "Turn merging on"))
        await click(review, ("link", "Merge$"), ("button", "Merge$"))
        await up.until(lambda: laptop.has_comment("2 of 2 done"))
        closing = (("link", "Finish the plan"), ("button", "Close the plan$"))
        await click("masters/noor/core/1", *closing, ("text", "The plan is closed"))

    (core,), (app,) = laptop.list_pulls("core"), laptop.list_pulls("app")
    assert core.merged_at < app.merged_at
    assert laptop.git.forbidden == []


@pytest.mark.long
async def test_link_without_the_secret_path_opens_its_page_until_the_sign_out(chromium, laptop):
    script = Path(__file__).with_name("plain_links.mjs")
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    async with laptop.up("--yes") as up:
        address = await up.says("Dashboard: ")
        browser = await asyncio.create_subprocess_exec(
            "node", script, chromium, address, env=environment
        )
        assert await browser.wait() == 0
