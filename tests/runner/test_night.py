"""The runner works through a simulated night of outages without human help."""

import pytest

from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import run_lab, shop
from bot.lab.runs.night import Night, Size


@pytest.mark.long
@pytest.mark.anyio
async def test_unattended_run_with_outages_ends_with_green_pull_requests_and_two_questions(tmp_path):
    story = shop("db", "api", "web")
    async with run_lab(tmp_path, story, Variant(poll=PollAs.TOKEN)) as lab:
        night = Night(lab, print, Size(issues=9, slots=1, outage_minutes=(2, 1)))
        assert await night.play() == ()
        assert (night.figures()["green"], night.figures()["questions"]) == (7, 2)
