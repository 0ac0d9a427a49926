"""A small plan goes from its approval to its merge, with polling, a personal token and a pinned submodule."""

import pytest

from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import run_lab, shop
from bot.lab.runs.plan import PLAN
from bot.lab.runs.together import Together


@pytest.mark.long
@pytest.mark.anyio
async def test_joint_run_merges_three_issues_of_two_repositories_in_two_pull_requests(tmp_path):
    policy = {"share_code": [["shop/*"]], "merge": True, "master_issues": [PLAN]}
    story = shop("api", "web", policy=policy)
    async with run_lab(tmp_path, story, Variant(poll=PollAs.TOKEN)) as lab:
        lab.open("api", "Sell gift cards")
        create = lab.open("api", "Create cards", f"Part-Of: {PLAN}")
        lab.open("api", "Redeem cards", f"Part-Of: {PLAN}")
        lab.open("web", "Sell a card", f"Part-Of: {PLAN}\nDepends-On: {create}")
        await lab.stage.rest()
        together = Together(lab, print)

        assert await together.play() == ()

        figures = together.figures()
    assert (figures["closed"], figures["pull_requests"], figures["green_after_merges"]) == (3, 2, 2)
    assert figures["moved_pins"] == 1
