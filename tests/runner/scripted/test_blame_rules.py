"""When a trivial task is tried, and which failures of an agent it excuses."""

from copy import replace

import pytest

from bot.runner.agents.output import SUMMARY_END_MARKER
from bot.runner.blame import agent, failure_judge
from bot.runner.blame.agent import AgentFailures, FailedAttempt
from bot.runner.blame.agent_errors import FailureSignature
from tests.runner.scripted.repository import returning

pytestmark = pytest.mark.anyio
OUTAGE = FailureSignature("the agent has crashed", ())
FAILS_ALIKE = returning(OUTAGE)
PASSES = returning(None)


@pytest.fixture
def failures(repository, tmp_path):
    return AgentFailures(tmp_path / "failures.json", repository.parts.workspaces.git)


async def fail(failures, token, probe, *, is_decisive=False):
    attempt = FailedAttempt("acme/api#1", token, OUTAGE)
    return await failures.blame_profile(attempt, probe, did_work=False, is_decisive=is_decisive)


@pytest.mark.parametrize(
    ("probe", "given_back"),
    [(FAILS_ALIKE, [1, 2]), (PASSES, []), (returning(replace(OUTAGE, ending="otherwise")), []), (None, [])],
)
async def test_repeated_failure_is_given_back_only_if_the_probe_fails_alike(failures, probe, given_back):
    assert [await fail(failures, token, probe) for token in (1, 2)] == [[], given_back]


async def test_outage_excuses_only_some_failures_without_a_new_probe(failures, monkeypatch):
    monkeypatch.setattr(agent, "FAILURES_PER_PROBE", 1)
    await fail(failures, 1, FAILS_ALIKE, is_decisive=True)
    assert [await fail(failures, token, PASSES) for token in (2, 3)] == [[1, 2], []]


async def test_probe_excuses_nothing_once_the_agent_has_worked_on_another_issue_and_still_fails_it(failures):
    await fail(failures, 1, FAILS_ALIKE, is_decisive=True)
    await failures.record_success("acme/api#2", failures.find_outage(), FAILS_ALIKE)
    assert await fail(failures, 2, FAILS_ALIKE, is_decisive=True) == []


@pytest.mark.parametrize(("spent", "ending"), [(1, "agent-failed"), (2, "crashed")])
async def test_no_probe_starts_once_the_agent_has_spent_the_money(attempt, monkeypatch, spent, ending):
    monkeypatch.setattr(failure_judge, "run_probe", FAILS_ALIKE)
    attempt.dollars_per_turn = spent
    assert (await attempt.run("- crashed", is_last=True, dollars_left=2)).ending == ending


@pytest.mark.parametrize(
    ("output", "dollars", "ending"),
    [
        (f"It is all there.\n{SUMMARY_END_MARKER}", None, "pull-request"),
        ("It is all there.", 0.5, "pull-request"),
        ("API Error: connection refused", 0.5, "agent-failed"),
        ("No model is chosen.", None, "agent-failed"),
    ],
)
async def test_agent_that_finds_its_kept_work_finished_gets_no_probe_if_it_has_reached_its_model(
    attempt, monkeypatch, output, dollars, ending
):
    monkeypatch.setattr(failure_judge, "run_probe", FAILS_ALIKE)
    monkeypatch.setattr(failure_judge, "build_agent_failure_signature", lambda *_: OUTAGE)
    await attempt.run("work limit")
    attempt.output = output
    attempt.dollars_per_turn = dollars

    assert (await attempt.run("-", is_last=True)).ending == ending
