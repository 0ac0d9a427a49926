"""The first user's whole path, from an empty home to a finished plan. No file is edited by hand."""

from pathlib import Path

import httpx2
import pytest

from bot.lab.sandbox import acts
from tests.end_to_end.up.harness import PLAN, merge_only_pull, move_chart_to_app
from tests.end_to_end.up.laptop import AGENT, read_page

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_new_user_finishes_a_plan_with_ecos_up_and_no_prior_configuration(laptop):
    laptop.act(acts.OpenIssue, "core", "Harvest diary", PLAN)
    laptop.act(acts.WriteFile, "core", "Makefile", "test:\n")
    laptop.install("make", "exit 1")

    async with laptop.up("--yes", "--adopt", "--agent", AGENT) as up:
        address = await up.says("Dashboard: ")
        async with httpx2.AsyncClient(follow_redirects=True, trust_env=False, timeout=None) as browser:
            assert (await browser.get(address)).status_code == 200

        assert (await laptop.run("track", "core#1"))[0] == 0
        code, proposal = await laptop.run("split", "core#1")
        assert (code, "Draw a chart" in proposal) == (0, True), proposal
        await up.says("has a draft")
        await move_chart_to_app(laptop)
        laptop.act(acts.Comment, "core", 1, "/ecos approve --no-together")

        (first,) = await up.until(lambda: laptop.list_pulls("core"))
        review = f"/review/noor/core/{first.at.number}"
        assert await up.says("waits for your review: ") == address.partition("/?")[0] + review
        assert "issue-2.txt" in await read_page(up, review)
        laptop.act(acts.Comment, "core", first.at.number, "/ecos repair Store the weight too.")
        await up.says(f"updated noor/core#{first.at.number}")
        assert "Store the weight too." in laptop.scripts.starts("noor/core#2")[-1].prompt
        assert laptop.list_pulls("app") == []

        merge_only_pull(laptop, "core")
        await up.says("opened noor/app#")
        merge_only_pull(laptop, "app")
        await up.until(lambda: laptop.has_comment("2 of 2 done"))
        assert "daily-minutes 240" in (await laptop.run("run", "status"))[1]

    assert (laptop.folder / "opened").read_text().split() == [address]
    assert up.output.count("/drafts/") == 1
    assert "can read all your files" in up.output.partition("the agent started")[0]
    assert not (laptop.folder / "home/.config/ecos/tests.yml").exists(), "--yes accepts no test command"
    assert (laptop.git.forbidden, [*Path.cwd().iterdir()]) == ([], [])
