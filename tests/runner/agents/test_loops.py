"""An agent that repeats itself is stopped, and one that waits or works is not."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from bot.runner.agents.loops.calls import ToolCallReader
from bot.runner.agents.loops.rule import LoopRule, ToolCall
from bot.runner.agents.loops.watch import LoopWatch
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent
from tests.runner.agents.jobs import ACP_AGENT, TOKEN, build_agent_job

Round = Callable[[int], list[ToolCall]]


def run(command: str, result: str = "no", **fields: Any) -> ToolCall:
    return ToolCall("bash", {"command": command}, result, **fields)


LOOPS: dict[str, Round] = {
    "one call": lambda n: [run("cat a")],
    "two calls": lambda n: [run("cat a"), run("ls")],
    "six calls": lambda n: [run(f"cat {name}") for name in "abcdef"],
    "durations": lambda n: [run("cargo test", f"running 3 tests\n1 failed in 0.{n}s\nduration_ms {n}.5")],
    "ids": lambda n: [run("make", f"12:00:{n:02} pid {n} at 0x{n}f, {n * 7919:08x}, request_id=r{n} in /tmp/a{n}")],
    "descriptions": lambda n: [ToolCall("bash", {"command": "ls", "description": f"Try {n}"}, "")],
    "notes in between": lambda n: [run("ls"), ToolCall("TodoWrite", {"todos": [n]}, "")],
    "refused wait": lambda n: [run("sleep 5", "Permission denied", has_failed=True)],
    "unknown task": lambda n: [ToolCall("BashOutput", {"bash_id": "1"}, "no such task", has_failed=True)],
    "slow tests": lambda n: [run("pytest", "plugins: timeout-2.1\n1 failed, 8 passed", seconds=40)],
    "slow failure": lambda n: [run("make", has_failed=True, seconds=40)],
    "French durations": lambda n: [run("dotnet test", f"Durée totale : 1,{n} Secondes")],
    "stopped service": lambda n: [run("docker ps", "Docker is not running.")],
    "call of PowerShell": lambda n: [run("& './a.exe'; cat a.log"), run("ls")],
    "starting again": lambda n: [run("npm start &"), run("curl localhost")],
    "words of waiting": lambda n: [run("grep sleep wait.py && tail a.log")],
}
WORK: dict[str, Round] = {
    "sleep and look": lambda n: [run("sleep 5"), run("ls out")],
    "sleep and fail": lambda n: [run("Start-Sleep -Seconds 5; cat done", has_failed=True)],
    "long call": lambda n: [run("make", seconds=40)],
    "background task": lambda n: [ToolCall("BashOutput", {"bash_id": "1"}, "")],
    "its log": lambda n: [run("tail build.log" if n else "make > build.log 2>&1 &")],
    "its product": lambda n: [run("ls dist" if n else "make &", has_failed=bool(n))],
    "container": lambda n: [run("curl localhost" if n else "docker compose up -d")],
    "long wait": lambda n: [run("./await-build", "Error: timed out", has_failed=True, seconds=120)],
    "checks": lambda n: [run("gh pr checks", "build\tpending\t0")],
    "its French state": lambda n: [run("./status", "Compilation en cours...")],
    "its state": lambda n: [run("./status", "Build still running...")],
    "progress": lambda n: [run("./status", f"{n} of 90")],
    "edit and test": lambda n: [ToolCall("edit", {"new": n}, "done"), run("pytest")],
    "reading again": lambda n: [run(f"cat {n % 20}")],
    "subagents": lambda n: [run("cat README", caller=str(n))],
}


def is_loop(make_round: Round, rounds: int) -> bool:
    rule = LoopRule()
    return any(rule.add_call(call) for number in range(rounds) for call in make_round(number))


@pytest.mark.parametrize("name", LOOPS)
def test_calls_that_bring_nothing_new_are_a_loop(name: str) -> None:
    assert is_loop(LOOPS[name], 11)
    assert not is_loop(LOOPS[name], 4)


@pytest.mark.parametrize("name", WORK)
def test_waiting_and_working_are_no_loop(name: str) -> None:
    assert not is_loop(WORK[name], 60)


def test_task_in_the_background_excuses_other_calls_only_for_a_while() -> None:
    assert is_loop(lambda n: [run("cat a" if n else "npm start &", ended_at=n * 10)], 45)


def acp(**fields: Any) -> dict[str, Any]:
    return {"params": {"update": {"toolCallId": "1", **fields}}}


LS = {"command": "ls"}
CODEX = {"id": "1", "type": "command_execution", **LS}
CURSOR = {"type": "tool_call", "call_id": "1"}
STREAMS: dict[str, list[dict[str, Any]]] = {
    "kilo": [acp(title="bash", rawInput={}), acp(rawInput=LS), acp(status="completed", content="a.py")],
    "claude": [
        {"message": {"content": [None, {"type": "tool_use", "id": "1", "name": "Bash", "input": LS}]}},
        {"message": {"content": [{"type": "tool_result", "tool_use_id": "1", "content": "a.py"}]}},
    ],
    "codex": [
        {"type": "item.started", "item": CODEX},
        {"type": "item.completed", "item": {**CODEX, "status": "failed", "aggregated_output": "a.py"}},
    ],
    "gemini": [
        {"type": "tool_use", "tool_id": "1", "tool_name": "shell", "parameters": LS},
        {"type": "tool_result", "tool_id": "1", "status": "success", "output": "a.py"},
    ],
    "cursor": [
        {**CURSOR, "subtype": "started", "tool_call": {"shellToolCall": {"args": LS}}},
        {**CURSOR, "subtype": "completed", "tool_call": {"shellToolCall": {"args": LS, "result": "a.py"}}},
    ],
}


@pytest.mark.parametrize("agent", STREAMS)
def test_call_is_put_together_from_its_events(agent: str) -> None:
    reader = ToolCallReader()
    [call] = [call for now, event in enumerate(STREAMS[agent]) for call in reader.read_ended_calls(event, now)]
    assert (call.name, call.result, call.seconds) == ("ls", "a.py", 1)
    assert reader.find_open_tool() == ""


BEGUN = acp(sessionUpdate="tool_call", title="bash", kind="execute", status="pending", rawInput={})


@pytest.mark.parametrize(
    ("events", "tool"),
    [
        (STREAMS["claude"][:1], "Bash"),
        (STREAMS["codex"][:1], "command_execution"),
        ([{"type": "item.started", "item": {"id": "1", "type": "collab_tool_call", "tool": "wait"}}], "wait"),
        (STREAMS["gemini"][:1], "shell"),
        (STREAMS["cursor"][:1], "shellToolCall"),
        ([BEGUN, acp(title="List the files", status="in_progress", rawInput=LS)], "bash"),
        ([BEGUN, acp(status="in_progress")], "bash"),
        ([BEGUN, acp(rawInput=LS), acp(toolCallId="2", title="read", status="completed")], "bash"),
        ([BEGUN, acp(rawInput=LS), acp(toolCallId="2", title="question", status="in_progress")], "question"),
        pytest.param([BEGUN], "", id="the model still writes the call"),
        pytest.param([BEGUN, acp(status="completed"), acp(title="List the files")], "", id="a late title"),
    ],
)
def test_open_tool_is_that_of_the_latest_call_that_runs(events: list[dict[str, Any]], tool: str) -> None:
    reader = ToolCallReader()
    for event in events:
        list(reader.read_ended_calls(event, 0))
    assert reader.find_open_tool() == tool


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("path", "content", "is_stopped"),
    [
        ("src/a.py", "{}", False),
        ("src/a.py", "same", True),
        (".pytest_cache/a", "{}", True),
        ("log/a.log", "{}", True),
        ("src/junit.xml", "{}", True),
        ("out/a", "{}", True),
        ("src/a.db", "{}", True),
        ("src/seed.db", "{}", False),
    ],
)
async def test_only_new_content_of_the_work_excuses_equal_calls(
    tmp_path: Path, path: str, content: str, *, is_stopped: bool
) -> None:
    (tmp_path / ".gitignore").write_bytes(b"/out/\r\n*.db\r\n!seed.db\r\n")
    watch = LoopWatch(tmp_path)
    (tmp_path / path).parent.mkdir()
    for number in range(13):
        (tmp_path / path).write_text(content.format(number), "utf-8")
        await watch.feed_lines([*map(json.dumps, STREAMS["kilo"])])
    assert watch.repeated_call.done() == is_stopped


@pytest.mark.anyio
async def test_looping_agent_may_report_its_cost_and_its_call_is_named_without_secrets(tmp_path: Path) -> None:
    progress = ProgramProgress()
    ending = await run_agent(build_agent_job(tmp_path, command=[*ACP_AGENT, "loops"], acp=True), "", progress)

    assert (ending.kind, progress.dollars) == ("looped", 0.25)
    assert ending.detail.startswith("the agent kept repeating `cat '.' ")
    assert TOKEN not in ending.detail
