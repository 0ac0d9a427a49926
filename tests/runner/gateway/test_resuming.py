"""Tests agents whose gateway fails, with a real server and real processes."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable
from copy import replace
from pathlib import Path
from typing import Any

import httpx2
import pytest

from bot.record.readings import ANSWER_FILE, ReadingInput
from bot.runner.agents.activity import ActivityTracker
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervised_program import ProgramEnding
from bot.runner.gateway import resuming, watch
from bot.runner.gateway.address import Gateway
from bot.runner.git.program import Git
from bot.runner.reading.agent import ReadingAgent
from tests.runner.agents.jobs import build_agent_job, build_python_command, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

CALL = {"message": {"content": [{"type": "tool_use", "id": "1", "name": "Bash", "input": {"command": "make"}}]}}
RESULT = {"message": {"content": [{"type": "tool_result", "tool_use_id": "1", "content": "ok"}]}}
HANG = "time.sleep(600)"


class FakeGateway:
    """A server that answers each request with ``status``, or never if that is 0."""

    def __init__(self) -> None:
        self.status = 401
        self.requests: list[str] = []
        self.port = 0

    async def answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.requests.append((await reader.read(10_000)).decode())
        if self.status:
            writer.write(f"HTTP/1.1 {self.status} X\r\nlocation: /elsewhere\r\ncontent-length: 0\r\n\r\n".encode())
        else:
            await reader.read()
        writer.close()


@pytest.fixture
async def gateway(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[FakeGateway]:
    for name in ("PROBE_INTERVAL_SECONDS", "CONFIRMATION_SECONDS", "SECONDS_TO_GO_ON"):
        monkeypatch.setattr(watch, name, 0.1)
    fake = FakeGateway()
    async with await asyncio.start_server(fake.answer, "127.0.0.1", 0) as server:
        fake.port = server.sockets[0].getsockname()[1]
        yield fake


def emit(*events: dict[str, Any]) -> str:
    return "".join(f"print({json.dumps(event)!r}); " for event in events)


def finish(dollars: float) -> str:
    return emit({"type": "result", "total_cost_usd": dollars, "result": "Done."})


def build_job(folder: Path, gateway: FakeGateway, first: str, later: str = finish(0.25), **profile: Any) -> LaunchSpec:
    """Return the job of an agent that runs the code ``first`` at its first start, and ``later`` at the others."""
    script = (
        "import os, sys, time\nis_first = not os.path.exists('../prompts')\n"
        f"with open('../prompts', 'a') as file: file.write(sys.stdin.read() + '|')\nif is_first: {first}\nelse: {later}"
    )
    (file := folder / "agent.py").write_text(script, "utf-8")
    variables = {
        "OPENAI_BASE_URL": f"http://me:secret@127.0.0.1:{gateway.port}/v1?key=secret",
        "OPENAI_API_KEY": "secret",
    }
    command = [*build_python_command("")[:2], str(file)]
    return build_agent_job(folder, command=command, environment=variables, **{"output": "claude", **profile})


def read_prompts(job: LaunchSpec) -> list[str]:
    return (job.workspace.parent / "prompts").read_text("utf-8").split("|")[:-1]


async def run_with_outage(
    job: LaunchSpec, gateway: FakeGateway, is_over: Callable[[], object] = lambda: True
) -> tuple[ProgramEnding, ProgramProgress, list[str]]:
    """Run the agent while the gateway is down. It comes back once ecos shows the outage, and ``is_over``."""
    gateway.status = 503
    told: list[str] = []
    tracker = ActivityTracker("acme/api#1", told.append)
    progress = ProgramProgress()
    with tracker.follow_programs():
        task = asyncio.create_task(resuming.run_agent_through_outages(job, "Work.", progress))
    await wait_until(lambda: task.done() or (tracker.current and tracker.current.kind == "outage" and is_over()))
    gateway.status = 401
    return await task, progress, told


@pytest.mark.parametrize(
    ("status", "is_up"), [(200, True), (302, True), (401, True), (500, True), (502, False), (503, False), (504, False)]
)
async def test_probe_sends_one_request_and_reads_its_status(gateway: FakeGateway, status: int, is_up: bool) -> None:
    gateway.status = status
    assert await watch.is_answering(Gateway(httpx2.URL(f"http://127.0.0.1:{gateway.port}"))) is is_up
    assert len(gateway.requests) == 1


async def test_hanging_connection_and_closed_port_are_down(
    gateway: FakeGateway, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(watch, "PROBE_TIMEOUT_SECONDS", 0.3)
    gateway.status = 0
    assert not await watch.is_answering(Gateway(httpx2.URL(f"http://127.0.0.1:{gateway.port}")))
    async with await asyncio.start_server(gateway.answer, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
    assert not await watch.is_answering(Gateway(httpx2.URL(f"http://127.0.0.1:{port}")))


@pytest.mark.parametrize(("status", "is_up"), [(502, False), (403, True)])
async def test_proxy_tells_whether_the_gateway_is_down(gateway: FakeGateway, status: int, is_up: bool) -> None:
    gateway.status = status
    address = f"127.0.0.1:{gateway.port}"
    assert await watch.is_answering(Gateway(httpx2.URL(f"https://{address}"), httpx2.URL(f"http://{address}"))) is is_up
    assert gateway.requests[0].startswith("CONNECT ")


async def test_agent_that_stays_silent_after_an_outage_starts_again(tmp_path: Path, gateway: FakeGateway) -> None:
    job = build_job(tmp_path, gateway, "time.sleep(0.1); open('half.py', 'w'); " + emit(CALL, RESULT) + HANG)
    (job.workspace / "old.py").touch()
    ending, _, told = await run_with_outage(job, gateway, (job.workspace / "half.py").exists)
    assert ending.kind == "exited"
    first, second = read_prompts(job)
    assert second.startswith(f"{first}\n\n## You were interrupted")
    assert second.strip().endswith("wrote:\n\n> half.py")
    assert [sentence.partition(".0.1:")[2].split()[2] for sentence in told] == ["down.", "back."]
    assert {*gateway.requests} == {f"GET /v1/models HTTP/1.1\r\nHost: 127.0.0.1:{gateway.port}\r\n\r\n"}


@pytest.mark.parametrize("first", [HANG, "sys.exit('API Error: 503')", "print('Ran into this error: Server error')"])
async def test_agent_that_ends_in_an_outage_starts_again_at_no_cost(
    tmp_path: Path, gateway: FakeGateway, first: str
) -> None:
    job = replace(build_job(tmp_path, gateway, first, silence="2s"), dollars=5, minutes=1.9 / 60)
    ending, progress, _ = await run_with_outage(
        job, gateway, lambda: job.log.exists() and b"cut" in job.log.read_bytes()
    )
    assert (ending.kind, progress.dollars) == ("exited", 0.25)
    assert read_prompts(job) == ["Work.", "Work."]


@pytest.mark.parametrize(
    ("report", "dollars"), [(emit({"type": "result", "total_cost_usd": 1, "is_error": True}), 1.25), ("", 0.5)]
)
async def test_cost_before_an_outage_counts(tmp_path: Path, gateway: FakeGateway, report: str, dollars: float) -> None:
    first = emit(CALL, RESULT) + report + "sys.exit('API Error: 503')"
    job = replace(build_job(tmp_path, gateway, first, "time.sleep(2); " + finish(0.25)), dollars=5)
    _, progress, _ = await run_with_outage(job, gateway)
    assert progress.dollars == dollars
    assert progress.most_dollars == (5 if report else 2.5)


async def test_restart_has_an_estimate_until_it_reports_its_cost(tmp_path: Path, gateway: FakeGateway) -> None:
    first = emit(CALL, RESULT, {"type": "result", "total_cost_usd": 1, "is_error": True}) + "sys.exit('API Error: 503')"
    later = "exec('while not os.path.exists(\"../go\"): time.sleep(0.05)'); " + finish(0.25)
    job = replace(build_job(tmp_path, gateway, first, later), dollars=1.5)
    gateway.status = 503
    progress = ProgramProgress()
    task = asyncio.create_task(resuming.run_agent_through_outages(job, "Work.", progress))
    await wait_until(lambda: job.log.exists() and b"cut" in job.log.read_bytes())
    assert progress.estimate_dollars() is None

    gateway.status = 401
    await wait_until(progress.estimate_dollars)
    assert (progress.dollars, progress.estimate_dollars()) == (1, 1.5)

    (job.workspace.parent / "go").touch()
    await task
    assert (progress.dollars, progress.estimate_dollars()) == (1.25, None)


async def test_agent_that_has_spent_its_money_does_not_start_again(tmp_path: Path, gateway: FakeGateway) -> None:
    first = emit({"type": "result", "total_cost_usd": 5, "is_error": True}) + "sys.exit('API Error: 503')"
    job = replace(build_job(tmp_path, gateway, first), dollars=5)
    ending, progress, _ = await run_with_outage(job, gateway)
    assert (ending.kind, progress.dollars, len(read_prompts(job))) == ("limit", 5, 1)


async def test_agent_that_goes_on_by_itself_is_left_alone(
    tmp_path: Path, gateway: FakeGateway, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(watch, "SECONDS_TO_GO_ON", 3)
    job = build_job(tmp_path, gateway, "time.sleep(2); print('Here.'); time.sleep(3); " + finish(1))
    ending, _, told = await run_with_outage(job, gateway)
    assert (ending.kind, len(read_prompts(job)), len(told)) == ("exited", 1, 2)


@pytest.mark.parametrize(("status", "first"), [(401, HANG), (503, emit(CALL) + HANG)])
async def test_slow_model_and_long_tool_end_only_at_the_silence(
    tmp_path: Path, gateway: FakeGateway, status: int, first: str
) -> None:
    gateway.status = status
    job = build_job(tmp_path, gateway, first, silence="2s")
    ending = await resuming.run_agent_through_outages(job, "Work.", ProgramProgress())
    assert ending.detail.startswith("the agent was silent for 2 s")
    assert len(read_prompts(job)) == 1


@pytest.mark.parametrize(("work", "starts"), [(emit(CALL, RESULT), 2), ("", 4)])
async def test_probe_that_never_succeeds_holds_no_agent_for_ever(
    tmp_path: Path, gateway: FakeGateway, monkeypatch: pytest.MonkeyPatch, work: str, starts: int
) -> None:
    monkeypatch.setattr(resuming, "MAX_WAIT_SECONDS", 0)
    monkeypatch.setattr(resuming, "MAX_RESTARTS", 3)
    gateway.status = 503
    failure = work + "sys.exit('API Error: 400')"
    job = build_job(tmp_path, gateway, failure, failure)
    ending = await resuming.run_agent_through_outages(job, "Work.", ProgramProgress())
    assert (ending.kind, len(read_prompts(job))) == ("crashed", starts)


@pytest.mark.parametrize(
    ("wait", "starts"), [("subprocess.run([sys.executable, '-c', 'import time; time.sleep(3)'])", 1), (HANG, 2)]
)
async def test_agent_with_plain_output_is_left_alone_while_its_command_runs(
    tmp_path: Path, gateway: FakeGateway, wait: str, starts: int
) -> None:
    gateway.status = 503
    job = build_job(tmp_path, gateway, f"import subprocess; print('Working.'); {wait}", output="text")
    task = asyncio.create_task(resuming.run_agent_through_outages(job, "Work.", ProgramProgress()))
    await wait_until(lambda: task.done() or len(gateway.requests) > 3)
    gateway.status = 401
    assert ((await task).kind, len(read_prompts(job))) == ("exited", starts)


async def test_planner_or_reviewer_answers_after_an_outage(tmp_path: Path, gateway: FakeGateway) -> None:
    gateway.status = 503
    job = build_job(tmp_path, gateway, HANG, f"open({ANSWER_FILE!r}, 'w').write('[]')")
    agent = ReadingAgent(Git.from_user_environment(job.environment), 60, None)
    task = asyncio.create_task(agent.ask(job, ReadingInput(1, "Plan.")))
    await wait_until(lambda: len(gateway.requests) > 3)
    gateway.status = 401
    assert (await task).answer == "[]"
