"""The shipped profile ``mini`` reads the reports of the real mini-swe-agent."""

from copy import replace
from pathlib import Path

import pytest

from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent
from tests.runner.agents.jobs import build_agent_job
from tests.runner.agents.scripted_model import DOLLARS_PER_ANSWER, SUBMIT_COMMAND, needs_mini, serve_scripted_model

pytestmark = [pytest.mark.anyio, needs_mini]


@pytest.mark.long
async def test_mini_swe_agent_stops_at_its_dollar_limit(tmp_path: Path) -> None:
    with serve_scripted_model("echo quota exceeded", "true", "touch late", SUBMIT_COMMAND) as model:
        job, progress = build_agent_job(tmp_path, **model.profile(tmp_path)), ProgramProgress()
        ending = await run_agent(replace(job, dollars=2 * DOLLARS_PER_ANSWER), "", progress)

    assert (ending.kind, progress.dollars, len(model.asked)) == ("limit", 2 * DOLLARS_PER_ANSWER, 2), ending


@pytest.mark.long
async def test_wrong_api_key_ends_mini_swe_agent_with_a_sign_in_error(tmp_path: Path) -> None:
    with serve_scripted_model() as model:
        job = build_agent_job(tmp_path, **model.profile(tmp_path, key="wrong"))
        ending = await run_agent(job, "", ProgramProgress())

    assert ending.kind == "sign-in", ending.output
