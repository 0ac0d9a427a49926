"""What is known or estimated of the cost of a run, however it ends."""

import asyncio
import sys

import pytest

from bot.runner.agents import supervised_program
from bot.runner.agents.cost_estimate import estimate_cost
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent
from bot.system.tasks import cancel_and_wait
from tests.runner.agents.jobs import build_agent_job

pytestmark = pytest.mark.anyio
_AGENT = """
import json, sys, time
last_step, ending, *dollars = sys.argv[1:]
for request in map(json.loads, sys.stdin):
    if request["method"] == last_step:
        break
    result = dict(protocolVersion=1, sessionId="1")
    print(json.dumps(dict(jsonrpc="2.0", id=request["id"], result=result)), flush=True)
if dollars:
    print(json.dumps(dict(params=dict(update=dict(cost=dict(amount=float(*dollars), currency="USD"))))))
print("ready", flush=True)
sys.exit(1) if ending == "crashed" else sys.stdin.readline() if ending == "stopped" else time.sleep(60)
"""


@pytest.mark.parametrize(
    ("seconds", "earlier", "dollars"),
    [(0, (60, 1), 1), (60, (60, 1), 1), (61, (60, 1), 2), (600, (60, 1), 5), (1, (60, 0), 5), (1, (0, 1), 5)],
)
def test_run_without_a_report_costs_like_the_earlier_ones_and_at_most_its_allowance(seconds, earlier, dollars):
    assert estimate_cost(ProgramProgress(alive=seconds, most_dollars=5), *earlier) == dollars


@pytest.mark.parametrize("ending", ["crashed", "stopped", pytest.param("silent", marks=pytest.mark.long)])
@pytest.mark.parametrize(
    ("last_step", "report", "dollars"),
    [("initialize", "", 0), ("session/new", "", 0), ("session/prompt", "", None), ("session/prompt", "0.25", 0.25)],
    ids=["starting", "opening", "working", "reporting"],
)
async def test_acp_agent_costs_nothing_before_its_prompt_and_then_what_it_has_reported(
    tmp_path, monkeypatch, *, last_step, ending, report, dollars
):
    monkeypatch.setattr(supervised_program, "_POLL_SECONDS", 0.01)
    command = [sys.executable, "-S", "-c", _AGENT, last_step, ending, *report.split()]
    job = build_agent_job(tmp_path, command=command, acp=True, silence="2s" if ending == "silent" else "1m")
    progress = ProgramProgress()

    run = asyncio.create_task(run_agent(job, "Work.", progress))
    if ending == "stopped":
        while progress.line != "ready" and not run.done():  # noqa: ASYNC110 nothing signals a line
            await asyncio.sleep(0.005)
        await cancel_and_wait(run)
    else:
        assert (await run).kind == ending

    assert progress.dollars == dollars
