"""The runner starts and publishes nothing while the bot has not caught up with the issue's repository."""

import asyncio

import pytest

from bot.basics.vocabulary import RepoName
from bot.cli.main import main
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.freshness import NOT_READ_REASON, FreshnessTracker
from bot.record.clients import AgentAttemptEnding
from bot.runner.attempt import claim, judge
from bot.runner.attempt.work_tests import WorkTester
from bot.runner.git.workspace import Workspace

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


class Night:
    """Makes the bot's state stale, and counts the runner's questions meanwhile."""

    def __init__(self, machine, monkeypatch):
        self.lab, self.reason, self.stale_beats = machine.lab, None, 0
        why_stale, beat = FreshnessTracker.explain_staleness, claim.AttemptClaim._send_heartbeat

        async def count_beat(held, **options):
            stale = await beat(held, **options)
            self.stale_beats += bool(stale)
            return stale

        monkeypatch.setattr(FreshnessTracker, "explain_staleness", lambda *args: self.reason or why_stale(*args))
        monkeypatch.setattr(claim.AttemptClaim, "_send_heartbeat", count_beat)
        monkeypatch.setattr(claim, "HEARTBEAT_INTERVAL_SECONDS", 3_600)
        monkeypatch.setattr(claim, "STALE_POLL_INTERVAL_SECONDS", 0.01)
        self._monkeypatch = monkeypatch

    def begin_after(self, owner, method):
        original = getattr(owner, method)

        async def run_and_sleep(*arguments, **options):
            result = await original(*arguments, **options)
            self.reason = NOT_READ_REASON
            return result

        self._monkeypatch.setattr(owner, method, run_and_sleep)

    async def start(self, attempt):
        """Return the running attempt once it has asked several times, or has ended."""
        running = asyncio.create_task(attempt.run())
        await self.lab.until(lambda: self.stale_beats >= 3 or running.done())
        return running

    def end(self, *, closes=False):
        if closes:
            self.lab.act(acts.CloseIssue(USER, RepoName("shop", "api"), 1))
        self.reason = None

    def is_pushed(self):
        return {ref.name for ref in self.lab.stage.world.store.tips} != {"main"}


@pytest.fixture
def night(machine, monkeypatch):
    return Night(machine, monkeypatch)


async def test_no_agent_starts_until_the_bot_has_caught_up(machine, night, tmp_path):
    started = tmp_path / "started"
    attempt = await machine.claim_issue(f"touch '{started}'")
    night.reason = NOT_READ_REASON
    running = await night.start(attempt)
    assert not started.exists()

    night.end()
    await running
    assert started.exists()


@pytest.mark.parametrize("closes", [False, True], ids=["unchanged", "closed"])
async def test_push_waits_until_the_bot_has_caught_up_and_is_skipped_if_the_issue_closed(machine, night, closes):
    night.begin_after(WorkTester, "test_commit")
    running = await night.start(await machine.claim_issue("echo new > table.txt"))
    assert not night.is_pushed()

    night.end(closes=closes)
    assert ((await running).ending is AgentAttemptEnding.PULL_REQUEST) is not closes
    assert night.is_pushed() is not closes


@pytest.mark.guard
async def test_an_issue_closed_during_a_long_push_gets_no_pull_request(machine, night, monkeypatch):
    monkeypatch.setattr(judge, "LONG_PUSH_SECONDS", -1)
    night.begin_after(Workspace, "publish")
    running = await night.start(await machine.claim_issue("echo new > table.txt"))

    night.end(closes=True)
    await running
    assert night.is_pushed()
    assert machine.lab.pulls() == {}


@pytest.mark.long
async def test_run_once_exits_with_an_error_if_the_bot_keeps_failing_to_read_the_repository(
    machine, night, monkeypatch
):
    night.reason = "GitHub answers 502"
    monkeypatch.setattr(FreshnessTracker, "_is_failing_persistently", lambda *_: True)

    async with machine.lab.runner("--once") as runner:
        await machine.lab.until(lambda: runner.ended)

    assert await runner.process.wait() == 1
    assert "502" in runner.events[-1]["detail"]


async def test_status_warns_of_stale_data_while_the_bot_has_not_caught_up(machine, night, capfd):
    night.reason = NOT_READ_REASON
    await asyncio.to_thread(main, ("status",), machine.lab.environment())
    assert "This may be out of date: " in capfd.readouterr().err
