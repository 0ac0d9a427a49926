"""The shipped profile ``mini`` reads the reports of the real mini-swe-agent."""

from dataclasses import replace
from pathlib import Path

import pytest

from bot.runner.agents.supervise import ProgramProgress, run_agent
from tests.runner.agents.jobs import job_of
from tests.runner.agents.scripted_model import PRICE, SUBMIT, needs_mini, scripted_model

pytestmark = [pytest.mark.anyio, pytest.mark.long, needs_mini]


async def test_it_stops_when_its_money_is_spent(tmp_path: Path) -> None:
    with scripted_model("echo quota exceeded", "true", "touch late", SUBMIT) as model:
        job, progress = job_of(tmp_path, **model.profile(tmp_path)), ProgramProgress()
        ending = await run_agent(replace(job, dollars=2 * PRICE), "", progress)

    assert (ending.kind, progress.dollars, len(model.asked)) == ("limit", 2 * PRICE, 2), ending


async def test_a_wrong_key_is_a_sign_in_error(tmp_path: Path) -> None:
    with scripted_model() as model:
        job = job_of(tmp_path, **model.profile(tmp_path, key="wrong"))
        ending = await run_agent(job, "", ProgramProgress())

    assert ending.kind == "sign-in", ending.output
