"""An attempt spends and pushes only what the bot allows. The attempts run in this process, which keeps them quick."""

import asyncio
from copy import replace
from pathlib import Path

import pytest
from msgspec import structs

from bot.basics.vocabulary import RepoName
from bot.features.agents.runs.bookings.limits import list_running_bookings
from bot.lab.runs.lab import PROFILE, TOKEN, USER
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt import claim
from bot.runner.attempt.executor import AttemptExecutor
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.runner_api.operations import BEAT, LIST, SET
from bot.runner_api.run_listing import List, Set
from bot.system.tasks import cancel_and_wait
from tests.runner.machine import RunnerMachine
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.anyio


async def test_agent_gets_its_budget_and_is_charged_what_it_reports(machine: RunnerMachine) -> None:
    report = '{"type": "result", "total_cost_usd": 0.5}'
    attempt = await machine.claim_issue(f"case $0 in 2|2.0*) echo '{report}';; esac")
    await attempt.claim.end(await attempt.run())
    assert (await machine.parts.bot.call(LIST, List())).runs[0].dollars == 0.5


@pytest.mark.slow
async def test_agent_that_asked_a_question_may_finish_and_report_its_cost(
    machine: RunnerMachine, tmp_path: Path
) -> None:
    report = '{"type": "result", "total_cost_usd": 0.5}'
    waiting = f"until [ -e '{tmp_path}/asked' ]; do sleep 0.05; done"
    attempt = await machine.claim_issue(f"{waiting}; sleep 0.3; echo '{report}'")
    running = asyncio.create_task(attempt.run())
    await machine.lab.until(lambda: attempt.claim.seconds_used > 0)
    attempt.claim.stop(AgentAttemptEnding.ASKED, "it asked a person")
    (tmp_path / "asked").touch()
    assert (await running).ending is AgentAttemptEnding.ASKED
    assert attempt.claim.dollars_spent == 0.5


@pytest.mark.slow
async def test_runner_says_that_an_unreported_cost_is_assumed(machine: RunnerMachine) -> None:
    await machine.run_once("echo done > table.txt", dollars=2)
    (ended,) = (event for event in machine.events if event.event == "ended")
    assert "The agent reported no cost, so ecos assumes $2.00" in ended.detail


async def test_resumed_attempt_of_unknown_cost_starts_no_agent(machine: RunnerMachine) -> None:
    killed = await machine.claim_issue("true")
    await machine.parts.bot.call(BEAT, runs.Beat(PROFILE, killed.spec.token, seconds=1))
    resumed = await machine.claim_issue("true")
    assert "the cost is not known" in (await resumed.run()).detail
    assert resumed.claim.progress.seconds == 0


async def test_bot_learns_at_once_that_the_agent_started_so_that_a_lost_runner_is_charged(
    machine: RunnerMachine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 3_600)
    attempt = await machine.claim_issue("sleep 600")
    bot = machine.lab.stage.run.bot
    running = asyncio.create_task(attempt.run())
    try:
        await machine.lab.until(lambda: any(booking.time for booking in list_running_bookings(bot.state)))
        assert not running.done()
    finally:
        await cancel_and_wait(running)


@pytest.mark.slow
async def test_running_agent_follows_a_raised_time_limit_and_stops_at_a_lowered_one(
    machine: RunnerMachine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 0.1)

    async def set_minutes(minutes: float) -> None:
        await machine.parts.bot.call(SET, Set(PROFILE, limits=runs.ProfileLimits(minutes=minutes)))

    await set_minutes(10)
    attempt = await machine.claim_issue("echo working; sleep 600")
    progress = attempt.claim.progress
    running = asyncio.create_task(attempt.run())
    try:
        await machine.lab.until(lambda: progress.line or running.done())
        await set_minutes(20)
        await attempt.claim.ensure_still_valid()
        assert progress.most_seconds == pytest.approx(20 * 60, abs=60)

        await set_minutes(0.001)
        await machine.lab.until(running.done)
        assert running.result().ending is AgentAttemptEnding.LIMIT
    finally:
        await cancel_and_wait(running)


@pytest.mark.slow
async def test_stopped_runner_ends_its_agent_keeps_the_work_and_gives_the_issue_back(
    machine: RunnerMachine, tmp_path: Path
) -> None:
    started = tmp_path / "started"
    machine.configure(command=("sh", "-c", f"echo new > table.txt; touch '{started}'; sleep 600"))
    runner = AgentRunner(machine.parts, runs.Next(PROFILE, "laptop", EVERYBODY))
    running = asyncio.create_task(runner.run())
    try:
        await machine.lab.until(lambda: started.exists() or running.done())
        runner.stop()
        await machine.lab.until(running.done)
    finally:
        await cancel_and_wait(running)
    assert list(list_running_bookings(machine.lab.stage.run.bot.state)) == []
    assert machine.lab.pulls() == {}

    endings = await machine.run_once("test -e table.txt && echo more > index.txt")
    assert endings == [AgentAttemptEnding.PULL_REQUEST]


@pytest.mark.slow
async def test_workspace_is_removed_only_if_github_confirms_that_its_issue_has_ended(machine: RunnerMachine) -> None:
    lab = machine.lab
    attempt = await machine.claim_issue("echo new > table.txt", test="test ! -e table.txt")
    await attempt.claim.end(await attempt.run())
    file = (await machine.parts.get_workspace(attempt.spec)).path / "table.txt"
    lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 1))
    await lab.stage.rest()

    lab.stage.world.faults = FaultSchedule((Rule(ErrorStatus(502), method="GET", path="issues/1$", times=9),))
    await machine.run_once("true")
    assert file.exists()

    lab.stage.world.faults = FaultSchedule()
    await machine.run_once("true")
    assert not file.exists()
    assert any("Unpublished work on shop/api#1 is kept" in event.detail for event in machine.events)


async def test_agent_gets_the_token_of_its_issue_and_no_command_gets_that_of_the_user(
    machine: RunnerMachine, tmp_path: Path
) -> None:
    agent = f"env > '{tmp_path}/agent'; echo new > table.txt"
    attempt = await machine.claim_issue(agent, test=f"env > '{tmp_path}/tests'; false")
    await attempt.run()
    of_agent, of_tests = ((tmp_path / name).read_text("utf-8") for name in ("agent", "tests"))
    assert f"ECOS_TOKEN={attempt.spec.issue_token}" in of_agent.splitlines()
    assert TOKEN not in of_agent + of_tests
    assert "ECOS_DATA_DIR" not in of_agent + of_tests


async def test_work_that_fails_the_tests_is_not_pushed(machine: RunnerMachine) -> None:
    attempt = await machine.claim_issue("echo new > table.txt", test="test ! -e table.txt")
    assert (await attempt.run()).ending is AgentAttemptEnding.TESTS_FAILED
    assert {ref.name for ref in machine.lab.stage.world.store.tips} == {"main"}


async def test_pausing_the_profile_after_the_last_heartbeat_prevents_the_push(
    machine: RunnerMachine, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 3_600)
    testing = tmp_path / "testing"
    test = f"touch '{testing}'; while [ -e '{testing}' ]; do sleep 0.05; done"
    attempt = await machine.claim_issue("echo new > table.txt", test)
    running = asyncio.create_task(attempt.run())
    await machine.lab.until(lambda: testing.exists() or running.done())
    await machine.parts.bot.call(SET, Set(PROFILE, paused=True))
    testing.unlink()
    assert (await running).ending is AgentAttemptEnding.STOPPED
    assert machine.lab.pulls() == {}


async def test_agent_is_stopped_when_its_claim_cannot_be_renewed(
    machine: RunnerMachine, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 0.1)
    monkeypatch.setattr(claim, "MAX_UNRENEWED_FRACTION", 0)
    attempt = await machine.claim_issue("echo working; sleep 600")
    running = asyncio.create_task(attempt.run())
    await machine.lab.until(lambda: attempt.claim.progress.line or running.done())
    machine.offline.set()
    await machine.lab.until(running.done)
    assert running.result().detail == "the claim could not be renewed"


async def test_prompt_omits_a_blocker_in_a_repository_hidden_from_the_issues_readers(
    machine: RunnerMachine, tmp_path: Path
) -> None:
    lab = machine.lab
    hidden = lab.open("web", "Hidden from the readers of api")
    lab.comment("shop/api#1", f"Depends-On: {hidden}")
    await lab.stage.rest()
    lab.act(acts.CloseIssue(USER, RepoName("shop", "web"), 1))
    await lab.stage.rest()
    attempt = await machine.claim_issue(f"cat > '{tmp_path}/prompt'")
    await attempt.run()
    assert "Hidden from" not in (tmp_path / "prompt").read_text("utf-8")


@pytest.mark.slow
async def test_issue_edit_during_the_tests_reaches_the_agent_before_the_push(
    machine: RunnerMachine, tmp_path: Path
) -> None:
    lab, testing = machine.lab, tmp_path / "testing"
    test = f"touch '{testing}'; while [ -e '{testing}' ]; do sleep 0.05; done"
    report = """echo '{"type": "result", "total_cost_usd": 0}'"""
    attempt = await machine.claim_issue(f"echo new > table.txt; {report}", test)
    running = asyncio.create_task(attempt.run())
    await lab.until(lambda: testing.exists() or running.done())
    lab.act(acts.EditIssue(USER, RepoName("shop", "api"), 1, body="With an index."))
    await lab.stage.rest()
    testing.unlink()
    await attempt.claim.end(await running)
    assert (running.result().ending, lab.pulls()) == (AgentAttemptEnding.STOPPED, {})

    attempt = await machine.claim_issue(f"{report}; exit 1")
    result = await attempt.run()
    await attempt.claim.end(result)
    assert (result.ending, lab.pulls()) == (AgentAttemptEnding.CRASHED, {})

    agent = f"cat >> '{tmp_path}/prompt'; [ -e table.txt ] || touch ecos-trial.txt; {report}"
    attempt = await machine.claim_issue(agent)
    assert (await attempt.run()).ending is AgentAttemptEnding.PULL_REQUEST
    prompt = (tmp_path / "prompt").read_text("utf-8")
    assert "> With an index." in prompt
    assert "## The issue was edited" in prompt


@pytest.mark.slow
async def test_question_in_the_agents_summary_is_posted_on_the_issue(machine: RunnerMachine) -> None:
    said = "BEGIN SUMMARY\\\\n**QUESTION:** Already done: see $PWD/table.txt\\\\nEND SUMMARY"
    report = f'{{\\"type\\": \\"result\\", \\"result\\": \\"{said}\\"}}'
    attempt = await machine.claim_issue(f'printf "%s\\n" "{report}"')
    result = await attempt.run()
    await attempt.claim.end(result)
    await machine.lab.stage.rest()
    assert result.ending is AgentAttemptEnding.ASKED
    (question,) = (text for text in machine.lab.comments("shop/api#1") if " asks:" in text)
    assert "Already done: see ./table" in question


@pytest.mark.slow
async def test_runner_warns_at_startup_if_the_dollar_limit_cannot_be_enforced(machine: RunnerMachine) -> None:
    events = []
    parts = replace(machine.parts, report=events.append)
    runner = AgentRunner(parts, runs.Next(PROFILE, "laptop", EVERYBODY, limits=runs.ProfileLimits(daily_dollars=2)))
    running = asyncio.create_task(runner.run())
    await machine.lab.until(lambda: events)
    await cancel_and_wait(running)
    assert "--minutes" in events[0].detail
    assert sum("--minutes" in event.detail for event in events) == 1


async def test_attempt_without_money_starts_no_agent(machine: RunnerMachine) -> None:
    job = structs.replace((await machine.claim_issue("true")).spec, dollars_left=0)
    attempt = AttemptExecutor(machine.parts, 1, job, lambda _: None)
    assert (await attempt.run()).detail == "its money is used up"
