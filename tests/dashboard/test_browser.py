"""The demo in Chromium. The checks are in showcase.mjs, path.mjs and browser/."""

import asyncio
import os
import subprocess
from pathlib import Path

import pytest

from bot.dashboard.web import list_all_pages
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import USER, run_lab
from bot.lab.runs.scripts import Step
from tests.dashboard.browser_harness import HERE, MODULES
from tests.dashboard.browser_harness import chromium as chromium
from tests.end_to_end.demo.showcase_harness import run_demo

DEMO_SCRIPTS = sorted({path.stem for path in HERE.glob("browser/*.mjs")} - {"runs"})


def browse(script: str, *arguments: str) -> int:
    command = ["node", str(HERE / script), *arguments]
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    return subprocess.run(command, env=environment, check=False).returncode


@pytest.mark.long
def test_each_demo_url_opens_at_its_intended_content_in_chromium(chromium: str) -> None:
    with run_demo() as shown:
        assert browse("showcase.mjs", chromium, *shown.addresses[1:]) == 0


@pytest.mark.long
def test_plan_of_the_demo_is_approved_reviewed_and_merged_by_clicks(chromium: str) -> None:
    with run_demo() as shown:
        shown.wait()
        assert browse("path.mjs", chromium, shown.addresses[0]) == 0


@pytest.mark.long
@pytest.mark.parametrize("steps", DEMO_SCRIPTS)
def test_browser_script_passes_against_the_demo_dashboard(chromium: str, steps: str) -> None:
    with run_demo() as shown:
        _, plan, *_, dashboard = shown.addresses
        shown.wait()
        issue = str(shown.visitor.get(plan).url.join("/gerivdb/Extension/issues/1").copy_with(fragment=None))
        paths = [page.path for page in list_all_pages() if not page.path.startswith("/runs/")]
        paths = [path for path in paths if not path.endswith("/approve")]  # A form leads there.
        # Only a large review, or one that has changed, links to these.
        paths = [path for path in paths if not path.endswith(("}/diff", "}/new"))]
        paths.remove("/drop/{owner}/{repo}/{number:int}")  # A form leads there too.
        paths.remove("/preflight")  # Only a failed test links to it.
        paths.remove("/plan-files")  # The demo has no such files, so nothing links to their list.
        assert browse("browser.mjs", steps, chromium, dashboard, "gerivdb", issue, *paths) == 0


@pytest.mark.long
def test_dashboard_actions_work_in_chromium_with_a_real_runner(chromium: str, tmp_path: Path) -> None:
    async def play() -> None:
        async with run_lab(tmp_path, variant=Variant(dashboard=True)) as lab:
            plan = lab.open("api", "Gift cards", "- [ ] Sell cards\n- [ ] Redeem cards")
            issues = [lab.open("web", title, f"Part of {plan}") for title in ("Show a card", "Write the terms")]
            lab.scripts.set(issues[0], *[Step(seconds=600)] * 3)
            lab.scripts.set(issues[1], Step(write={}, ask="How long is a card valid?"), Step())
            await lab.stage.rest()
            dashboard, issue = (str(lab.stage.run.dashboard), f"{lab.stage.box.url}/shop/api/issues/1")
            pages = [f"/runs/{reference.replace('#', '/')}" for reference in issues]
            arguments = "runs", chromium, dashboard, USER, issue, *pages
            async with lab.runner(plan, "--slots", "2") as runner:
                assert await asyncio.to_thread(browse, "browser.mjs", *arguments) == 0
                await lab.until(
                    lambda: (
                        "Redeem cards" in (stored_issue.title for stored_issue in lab.stage.world.store.issues.values())
                    ),
                    runner,
                )
            assert "Three years." in lab.scripts.starts(issues[1])[1].prompt

    asyncio.run(play())
