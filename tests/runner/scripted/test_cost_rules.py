"""Which cost the runner reports for an agent that has fallen silent.

Without one, the bot charges the attempt's whole allowance.
"""

import pytest

from bot.runner.agents import supervise
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.attempt.reviewing import fix_chance
from bot.runner.blame import failure_judge
from bot.runner.blame.agent_errors import build_agent_failure_signature
from bot.runner_api.runs import Beat, BeatResult
from tests.runner.scripted.repository import returning

pytestmark = pytest.mark.anyio


def start_agents(attempt, monkeypatch, *costs):
    """Let each run of the agent start, live for a minute, and report the next of ``costs``."""
    remaining = iter(costs)

    async def run_agent(job, prompt, progress):
        progress.on_start()
        progress.alive = 60
        progress.most_dollars = job.dollars
        attempt.dollars_per_turn = next(remaining)
        return await attempt.run_agent(job, prompt, progress)

    attempt.answers[Beat] = BeatResult(dollars_left=5)
    monkeypatch.setattr(supervise, "run_agent", run_agent)


@pytest.mark.parametrize(
    ("work", "reported", "is_outage", "dollars"),
    [
        ("-", None, False, None),
        ("work", None, False, None),
        ("work", None, True, None),
        ("-", None, True, 0),
        ("-", 1, True, 1),
    ],
)
async def test_silent_agent_is_free_only_if_it_did_nothing_and_fails_a_trivial_task_alike(
    attempt, monkeypatch, *, work, reported, is_outage, dollars
):
    async def fall_silent(job, *_):
        return build_agent_failure_signature(ProgramEnding("silent", "the agent has silent", ""), job)

    start_agents(attempt, monkeypatch, reported)
    monkeypatch.setattr(failure_judge, "run_probe", fall_silent if is_outage else returning(None))

    result = await attempt.run(f"{work} silent", dollars_left=5, is_last=True)

    assert (result.ending, attempt.ended.dollars) == ("agent-failed" if is_outage else "silent", dollars)
    assert attempt.ended.seconds > 0


@pytest.mark.parametrize(("is_outage", "dollars"), [(False, 2), (True, 1)])
async def test_silent_mend_is_charged_like_the_first_run_unless_it_fails_a_trivial_task_alike(
    attempt, repository, monkeypatch, *, is_outage, dollars
):
    repository.configure(reviewer_profile=AgentLaunchProfile("judge"))
    attempt.reviews = ["a finding"]
    start_agents(attempt, monkeypatch, 1, None)
    monkeypatch.setattr(fix_chance, "does_probe_fail_alike", returning(is_outage))

    await attempt.run("work", "- silent", dollars_left=5)

    assert attempt.ended.dollars == dollars
