"""A runner whose pull request "was submitted too quickly" waits, says so, and calls no person."""

import asyncio
from copy import replace

import pytest

from bot.lab.runs.lab import PROFILE
from bot.lab.sandbox.faults import FaultSchedule, Rule, TooQuick
from bot.record.clients import AgentAttemptEnding
from bot.runner.github.limit_gate import LimitGate
from bot.runner.slots import AgentRunner
from bot.runner_api import runs
from bot.system.tasks import cancel_and_wait
from tests.end_to_end.process import ecos
from tests.runner.machine import RunnerMachine
from tests.runner_calls import EVERYBODY

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
WAIT = "ecos waits for GitHub's rate limit on new issues, pull requests or comments until about 20"


def refuse_pull_request(machine: RunnerMachine, seconds: int) -> None:
    machine.lab.stage.world.faults = FaultSchedule(rules=(Rule(TooQuick(seconds), path="/pulls$"),))


async def run_command(machine: RunnerMachine, *words: str) -> str:
    _, output, errors = await ecos(machine.lab.environment(), *words)
    return output + errors


async def test_pull_request_is_opened_by_the_same_attempt_once_the_limit_has_ended(machine: RunnerMachine) -> None:
    refuse_pull_request(machine, 1)

    assert await machine.run_once("echo new > table.txt") == [AgentAttemptEnding.PULL_REQUEST]
    assert sum(WAIT in event.detail for event in machine.events) == 1
    assert len(machine.lab.pulls()) == 1


async def test_long_limit_is_shown_to_the_person_and_does_not_keep_the_runner_from_stopping(
    machine: RunnerMachine,
) -> None:
    refuse_pull_request(machine, 3_000)
    machine.configure(command=("sh", "-c", "echo new > table.txt"))
    events = []
    runner = AgentRunner(replace(machine.parts, report=events.append), runs.Next(PROFILE, "laptop", EVERYBODY))
    running = asyncio.create_task(runner.run())
    try:
        await machine.lab.until(lambda: machine.lab.stage.run.bot.replica.build_status_report()["held"])
        brief = await run_command(machine, "brief")
        why = await run_command(machine, "why", "api#1")
        runner.stop()
        await machine.lab.until(running.done)
    finally:
        await cancel_and_wait(running)

    assert "Nothing needs a person." in brief
    assert (brief.count(WAIT), why.count(WAIT)) == (1, 1)
    assert [event.ending for event in events if event.ending] == [AgentAttemptEnding.STOPPED]
    assert machine.lab.pulls() == {}

    machine.lab.skip(3_000_000)
    machine.parts.pulls.github.limit_gate = LimitGate()  # as in a new process
    assert await machine.run_once("exit 1") == [AgentAttemptEnding.PULL_REQUEST]
