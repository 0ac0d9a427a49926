"""The first user's whole path from an installed wheel, by clicks in Chromium, with the real intervals of polling."""

import asyncio
import json
import os
import shlex
import shutil
import subprocess
import sys
from asyncio.subprocess import PIPE
from contextlib import asynccontextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from tests.dashboard.browser_harness import MODULES
from tests.dashboard.browser_harness import chromium as chromium
from tests.end_to_end.up.harness import PLAN, merge_only_pull, move_chart_to_app
from tests.end_to_end.up.laptop import AGENT
from tests.packaging_harness import wheel as wheel
from tests.runner.planning_harness import build_answer, build_issue

pytestmark = pytest.mark.anyio
SENTENCE = "Keep a harvest diary in core and app"


@pytest.fixture
def installed(wheel, tmp_path):
    """The folder with the wheel's files. Its dependencies are those of the tests."""
    folder = tmp_path / "installed"
    options = ("--quiet", "--no-deps", "--no-index", "--no-compile", "--target", folder)
    subprocess.run([sys.executable, "-m", "pip", "install", *options, wheel], check=True)
    return folder


@dataclass
class Outcome:
    """The page after some steps, with the clicks and faults since the browser started."""

    found: bool
    clicks: int
    faults: list[str]
    text: str


@dataclass
class Browser:
    """Chromium, which takes the steps that clicks.mjs describes."""

    process: asyncio.subprocess.Process

    async def visit(self, page, *steps):
        """Load a page again and again, until it allows the steps."""
        while True:
            self.process.stdin.write(f"{json.dumps([page, steps])}\n".encode())
            answer = await self.process.stdout.readline()
            assert answer, f"the browser gave up on {steps}"
            if (outcome := Outcome(**json.loads(answer))).found:
                return outcome
            await asyncio.sleep(1)

    async def take(self, *steps):
        """Take steps from the open page, without a typed address or a reload."""
        return await self.visit(None, *steps)


@asynccontextmanager
async def open_browser(chromium, address):
    script = Path(__file__).with_name("clicks.mjs")
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    process = await asyncio.create_subprocess_exec(
        "node", script, chromium, address, env=environment, stdin=PIPE, stdout=PIPE
    )
    try:
        yield Browser(process)
    finally:
        process.stdin.close()
        await process.wait()


def install_diary_agent(laptop):
    """Make the laptop's agent plan three issues, write and repair them, and find nothing in its reviews."""
    source = {"quote": SENTENCE, "lines": [], "passages": []}
    proposal = build_answer(
        build_issue("N1", "Store harvests", "Keep each weight.", repository="core", **source),
        build_issue("N2", "Draw a chart", "Show them.", repository="app", needs=["N1"], **source),
        build_issue("N3", "Play a tune", "Celebrate.", repository="app", needs=["N2"], **source),
    )
    criteria = [{"number": number, "status": "met", "place": "%s:1"} for number in (1, 2)]
    verdict = json.dumps({"criteria": criteria, "findings": []})
    programs = laptop.folder / "bin"
    for program in ("cat", "grep", "head"):
        (programs / program).symlink_to(shutil.which(program))
    (programs / AGENT).rename(programs / "scripted-agent")
    laptop.install(
        AGENT,
        f"""prompt=$(cat)
        answer=$(printf %s "$prompt" | grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
        if [ -z "$answer" ]; then printf %s "$prompt" | scripted-agent
        elif [ -f core/store.py ]; then echo '{{"findings": []}}' > "$answer"
        elif [ -d core ]; then printf %s {shlex.quote(proposal)} > "$answer"
        else for file in *.py; do printf '{verdict}' "$file" "$file" > "$answer"; done
        fi""",
    )
    laptop.scripts.set("noor/core#2", Step(write={"store.py": 'rows = []\nunit = "grams"\n'}))
    laptop.scripts.set("noor/app#1", Step(write={"chart.py": 'colour = "red"\n'}))
    laptop.scripts.set("noor/app#2", Step(write={"tune.py": "volume = 11\n"}))


def read_default_branch(laptop, pull):
    """Return the files on the default branch of a pull request's repository."""
    tips = laptop.store.tips.items()
    (tip,) = (sha for ref, sha in tips if (ref.repo, ref.name) == (pull.at.repo, "main"))
    return laptop.store.commits[tip].files


async def approve_edited_proposal(browser):
    await browser.take(
        ("audit", "home"),
        ("textbox", "What do you want done", SENTENCE),
        ("button", "Plan it"),
        ("audit", "sentence"),
        ("button", "Propose issues"),
        ("audit", "planning"),
        ("fold", "Edit N2"),
        ("audit", "document"),
        ("textbox", "Title of N2", "Draw a bar chart"),
        ("audit", "proposal"),
        ("button", "Approve"),
        ("audit", "approved"),
    )


async def send_line_remarks(browser, laptop):
    await browser.take(("text", "3 of 3 ready for review"), ("audit", "ready"))
    laptop.scripts.set("noor/core#2", Step(write={"store.py": 'rows = []\nunit = "kilos"\n'}))
    laptop.scripts.set("noor/app#1", Step(write={"chart.py": 'colour = "green"\n'}))
    await browser.take(
        ("link", "Review the pull requests"),
        ("line", "grams", "Weigh in kilos."),
        ("line", "colour", "Make it green."),
        ("audit", "review"),
        ("button", r"Send feedback \(2\)"),
        ("audit", "sent"),
    )


async def return_to_review(browser, headline):
    """Wait on the plan's page, since the review does not change by itself."""
    await browser.take(("link", "Show the plan"), ("text", headline), ("link", "Review the pull requests"))


async def merge_and_close_plan(browser):
    return await browser.take(
        ("link", "Merge$"),
        ("audit", "merging-off"),
        ("button", "Turn merging on"),
        ("audit", "merge"),
        ("button", "Merge$"),
        ("audit", "merging"),
        ("text", "Merged 2 of 2 pull requests"),
        ("audit", "merged"),
        ("button", "Close the plan$"),
        ("text", "The plan is closed"),
        ("audit", "closed"),
    )


@pytest.mark.long
async def test_newcomer_gets_from_a_sentence_to_a_closed_plan_by_clicks_alone(chromium, installed, laptop):
    laptop.command = (str(installed / "bin/ecos"),)
    install_diary_agent(laptop)
    laptop.install("make", "exit 0")
    for repository in ("core", "app"):
        laptop.act(acts.WriteFile, repository, "Makefile", "test:\n")

    async with (
        laptop.up(answers=["", "", "", ""], PYTHONPATH=str(installed)) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as browser,
    ):
        laptop.scripts.pause_agents(is_paused=True)
        await approve_edited_proposal(browser)
        plan = await browser.take(("text", "0 of 3 ready for review"), ("text", "Agents at work"))
        assert "Check that agents can start" not in plan.text  # Run would start nothing.
        laptop.scripts.pause_agents(is_paused=False)
        await send_line_remarks(browser, laptop)
        await return_to_review(browser, "3 of 3 ready for review")
        news = await browser.take(("audit", "repaired"), ("link", "Show only what is new"), ("audit", "new"))
        assert 'unit = "kilos"' in news.text
        assert 'colour = "green"' in news.text
        assert "tune.py" not in news.text

        drop = ("button", "Close app#2 and discard")
        await browser.take(("button", "Mark as read"), drop, ("audit", "drop"))
        await browser.take(drop, ("audit", "dropping"))
        await return_to_review(browser, "2 of 2 ready for review")
        await browser.take(("audit", "dropped"))
        end = await merge_and_close_plan(browser)
        await up.until(lambda: not any(item.open for item in laptop.store.issues.values()))

    assert end.faults == []
    assert end.clicks == 22  # docs/dev/benchmarks.md gives this number.
    (core,), (app,) = laptop.list_pulls("core"), laptop.list_pulls("app")
    prompts = {
        issue: "".join(start.prompt for start in laptop.scripts.starts(f"noor/{issue}"))
        for issue in ("core#2", "app#1", "app#2")
    }
    assert "Draw a bar chart" in prompts["app#1"]
    assert "../core" in prompts["app#1"]
    for remark, issue, place in (
        ("Weigh in kilos.", "core#2", (core.at, "store.py", 2)),
        ("Make it green.", "app#1", (app.at, "chart.py", 1)),
    ):
        assert [name for name, prompt in prompts.items() if remark in prompt] == [issue]
        (posted,) = (c for c in laptop.store.comments.values() if remark in c.body)
        assert (posted.on, posted.anchor.path, posted.anchor.line) == place
    assert read_default_branch(laptop, core)["store.py"] == b'rows = []\nunit = "kilos"\n'
    assert read_default_branch(laptop, app)["chart.py"] == b'colour = "green"\n'
    assert "tune.py" not in read_default_branch(laptop, app)
    assert core.merged_at < app.merged_at
    assert laptop.git.forbidden == []


@pytest.mark.long
async def test_user_finishes_a_plan_through_the_dashboard_of_an_installed_wheel(chromium, installed, laptop):
    laptop.act(acts.OpenIssue, "core", "Harvest diary", PLAN)
    laptop.command = (str(installed / "bin/ecos"),)

    async with (
        laptop.up("--yes", "--adopt", "--agent", AGENT, PYTHONPATH=str(installed)) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as browser,
    ):
        await browser.visit("", ("button", "Make it a plan"))
        await browser.visit("", ("button", "Propose issues"))
        await up.says("has a draft")
        await move_chart_to_app(laptop)
        apart = ("combobox", "How many pull requests", "One pull request per issue")
        await browser.visit("", ("link", "Review the draft"), ("value", "N2.needs", "N1"), apart, ("button", "Approve"))

        (first,) = await up.until(lambda: laptop.list_pulls("core"))
        wish = ("textbox", "What should the agent change", "Store the weight too.")
        await browser.visit("issues/noor/core/2", wish, ("button", "Send feedback"))
        await up.says(f"updated noor/core#{first.at.number}")
        assert "Store the weight too." in laptop.scripts.starts("noor/core#2")[-1].prompt
        assert laptop.list_pulls("app") == []

        merge_only_pull(laptop, "core")
        await up.says("opened noor/app#")
        merge_only_pull(laptop, "app")
        number = laptop.act(acts.OpenIssue, "core", "Without a label", "").number
        await browser.visit(f"issues/noor/core/{number}", ("button", "Start an agent"))
        await up.until(lambda: len(laptop.list_pulls("core")) == 2)
        await up.until(lambda: laptop.has_comment("2 of 2 done"))


@pytest.mark.long
async def test_plan_in_together_mode_is_reviewed_and_merged_in_order_from_the_dashboard(chromium, laptop):
    laptop.act(acts.OpenIssue, "core", "Harvest diary", PLAN)
    review = "review/noor/core/1"

    async with (
        laptop.up("--yes", "--adopt", "--agent", AGENT) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as browser,
    ):
        await browser.visit("", ("button", "Make it a plan"))
        await browser.visit("", ("button", "Propose issues"))
        await up.says("has a draft")
        await move_chart_to_app(laptop)
        proposal = (("link", "Review the draft"), ("value", "N2.needs", "N1"))
        await browser.visit("", *proposal, ("button", "Approve"))

        await up.says("opened noor/app#")
        (core,), (app,) = laptop.list_pulls("core"), laptop.list_pulls("app")
        assert core.open
        assert "../core" in laptop.scripts.starts("noor/app#1")[0].prompt
        await browser.visit("", ("link", "Review the pull requests"), ("text", "All open work has a pull request"))
        wish = ("textbox", "What should change in core#2", "Store the weight too.")
        await browser.visit(review, wish, ("button", "Send"))
        await up.says(f"updated noor/core#{core.at.number}")
        assert "Store the weight too." in laptop.scripts.starts("noor/core#2")[-1].prompt
        await up.says(f"noor/app#{app.at.number} needs no change")

        await browser.visit(review, ("text", "Repair"), ("link", "Merge$"), ("button", "Turn merging on"))
        await browser.visit(review, ("link", "Merge$"), ("button", "Merge$"))
        await up.until(lambda: laptop.has_comment("2 of 2 done"))
        closing = (("link", "Check and close the plan"), ("button", "Close the plan$"))
        await browser.visit("masters/noor/core/1", *closing, ("text", "The plan is closed"))

    (core,), (app,) = laptop.list_pulls("core"), laptop.list_pulls("app")
    assert core.merged_at < app.merged_at
    assert laptop.git.forbidden == []


@pytest.mark.long
async def test_link_without_the_secret_path_opens_its_page_until_the_sign_out(chromium, laptop):
    script = Path(__file__).with_name("plain_links.mjs")
    environment = {**os.environ, "NODE_PATH": str(MODULES)}
    async with laptop.up("--yes") as up:
        address = await up.says("Dashboard: ")
        browser = await asyncio.create_subprocess_exec("node", script, chromium, address, env=environment)
        assert await browser.wait() == 0


@pytest.mark.long
async def test_one_line_fix_is_merged_with_four_clicks_one_issue_and_one_start(chromium, laptop):
    laptop.install("make", "exit 0")
    laptop.act(acts.WriteFile, "core", "Makefile", "test:\n")

    async with (
        laptop.up("--yes", "--agent", AGENT) as up,
        open_browser(chromium, await up.says("Dashboard: ")) as browser,
    ):
        # The first time also accepts the test command, and turns merging on.
        laptop.scripts.pause_agents(is_paused=True)
        await browser.take(
            ("audit", "box"),
            ("textbox", "What do you want done", "Add a title in core"),
            ("button", "Give it straight to an agent…"),
            ("audit", "unplanned"),
            ("button", "Use these test commands"),
            ("audit", "accepted"),
            ("button", "Start the agent"),
            ("audit", "started"),
        )
        laptop.scripts.pause_agents(is_paused=False)
        await browser.take(("link", "Merge$"), ("button", "Turn merging on"), ("button", "Merge$"))
        await up.until(lambda: not any(item.open for item in laptop.store.issues.values()))

        typed = await browser.visit("", ("textbox", "What do you want done", "Fix the typo in core"))
        await browser.take(("button", "Give it straight to an agent…"), ("button", "Start the agent"))
        await up.says("/review/noor/core/4")
        end = await browser.take(("link", "Merge$"), ("button", "Merge$"), ("text", "Merged 1 of 1"))

    assert end.faults == []
    assert end.clicks - typed.clicks == 4  # docs/dev/benchmarks.md gives this number.
    assert [item.open for item in laptop.store.issues.values() if not item.branch] == [False, False]
    (start,) = laptop.scripts.starts("noor/core#3")
    assert "Fix the typo in core" in start.prompt
    assert "make test" in start.prompt
