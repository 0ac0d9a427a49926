"""Somebody whose account has no issue gets from ``ecos up`` to tested work without a second terminal."""

import re

import pytest

from bot.config.policy import read_policy
from bot.lab.sandbox import acts
from tests.dashboard.visitor import parse_form_fields
from tests.end_to_end.up.laptop import open_dashboard

pytestmark = pytest.mark.anyio
TWO_PHASES = "# Diary\n## Phase 1\n- [ ] core: Store harvests\n## Phase 2\n- [ ] app: Draw a chart"


@pytest.mark.long
async def test_newcomer_gets_tested_work_in_two_private_repositories(laptop):
    laptop.install("make", "exit 0")
    laptop.act(acts.WriteFile, "core", "Makefile", "test:\n")
    laptop.act(acts.WriteFile, "app", "chart.c", "int bars;\n")
    accepted = laptop.folder / "home/.config/ecos/tests.yml"

    async with (
        laptop.up(answers=["", "", "", ""], ECOS_PLANNER="none", ECOS_REVIEWER="none") as up,
        open_dashboard(up) as (browser, submit),
    ):
        assert "noor/core" in accepted.read_text()
        await up.says("Nothing can start")
        box = {"text": TWO_PHASES, "repositories": "core, app"}
        preview = await submit("/actions/new-plan", **box)
        await submit("/actions/new-plan", **box, **parse_form_fields(preview, "/actions/new-plan"))
        proposal = await up.says("Read and approve it: ")
        home = (await browser.get("/")).text
        assert "A draft waits for your approval" in home
        assert home.count("Review the draft") == 1
        assert "ecos sees no tests to run in noor/app" in (await browser.get(proposal)).text

        laptop.act(acts.WriteFile, "app", "Makefile", "test:\n")
        assert "Use these test commands" in (await browser.get("/preflight")).text
        fields = parse_form_fields((await browser.get(proposal)).text, "/actions/approve")
        form = {name: fields[name] for name in ("item", "draft", "version", "untested", "test_offer")}
        assert "have changed" in await submit("/actions/accept-tests", **form | {"test_offer": "old"})
        assert "noor/app" not in accepted.read_text()
        assert "noor/app is tested with" in await submit("/actions/accept-tests", **form)
        await up.says("the accepted test commands")
        asking = (await browser.get(proposal)).text
        assert "rerun failed CI" not in asking, "the page asks, and does not warn too"
        assert "/actions/adopt-and-save" in asking
        assert "/actions/adopt" in home
        allowed = await submit("/actions/adopt-and-save", **form)
        assert "now keeps GitHub up to date" in allowed
        assert "keep GitHub up to date" not in allowed
        await submit("/actions/approve", **form, together="yes")

        await up.says("/review/noor/core/1")
        assert "2 of 2 ready for review" in (await browser.get("/")).text
        assert (await laptop.run("plan", "core#1"))[1].count("Commands passed: `make test`") == 2

    assert "../core" in laptop.scripts.starts("noor/app#1")[0].prompt
    assert len(re.findall(r"\? \[", up.output)) == 4
    assert not re.findall("roll-up|trust_same|slot|claim|operator|master issue", up.output)
    assert read_policy(laptop.folder / "home/.local/state/ecos/data/ecosystem.yml").adopted == ()


@pytest.mark.long
async def test_account_with_a_plan_is_asked_whether_to_follow_it_and_to_write(laptop):
    laptop.act(acts.OpenIssue, "core", "Epic: Harvest diary", "")
    for title in ("Weigh", "Sum", "Draw"):
        laptop.act(acts.OpenIssue, "core", title, "Part of #1")

    async with laptop.up("--agent", "none", answers=["", "y", ""]) as up:
        await up.says("Dashboard: ")

    assert "Which plans should ecos follow" in up.output
    assert "May ecos keep these up to date on GitHub?" in up.output
