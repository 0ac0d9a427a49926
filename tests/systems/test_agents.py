"""How agents are started and ended, on every system. ``tests/runner/agents/`` has the rest."""

import asyncio
import json
import os
import socket
import subprocess
import sys
from collections.abc import Coroutine
from contextlib import suppress
from pathlib import Path
from typing import Any

import pytest

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.profiles import load_profile
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.supervise import run_agent
from bot.system.event_loop import new_event_loop
from bot.system.terminal import WINDOWS
from bot.toolchains.project_command import place_in_root

PROMPT = "Zoé's 計画 & $(x) %PATH%\n" * 10_000
DAEMON = "import socket, sys, time; line = socket.create_connection(('127.0.0.1', sys.argv[1])); time.sleep(3600)"
STARTS_A_DAEMON = f"""
import os, subprocess, sys, time
apart = dict(creationflags=subprocess.DETACHED_PROCESS) if os.name == "nt" else dict(start_new_session=True, env={{}})
subprocess.Popen([sys.executable, "-c", {DAEMON!r}, sys.argv[1]], **apart)
while not os.path.exists("enough"):
    time.sleep(0.05)
"""
RUNNER = """
import asyncio, sys
from bot.system.process_tree import ProcessTree
async def main():
    await (await ProcessTree(sys.argv[1:], mark="test-of-a-killed-runner").start()).wait()
asyncio.run(main())
"""
SPEAKS_ACP = """
import json, sys
for line in sys.stdin.buffer:
    asked = json.loads(line)
    result = dict(protocolVersion=1, sessionId="s", stopReason="end_turn")
    print(json.dumps(dict(jsonrpc="2.0", id=asked["id"], result=result)))
"""


def run[Result](work: Coroutine[Any, Any, Result]) -> Result:
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        return runner.run(work)


def job_of(folder: Path, *command: str, acp: bool = False, **environment: str) -> LaunchSpec:
    (workspace := folder / "Zoé's work").mkdir(exist_ok=True)
    places = workspace, folder / "clone", folder / "own", folder / "log"
    return LaunchSpec(AgentLaunchProfile("a", command, acp=acp), "acme/api", *places, os.environ | environment)


def wait_until_closed(line: socket.socket) -> None:
    with line, suppress(ConnectionResetError):
        assert line.recv(1) == b""


@pytest.mark.slow
def test_agent_receives_prompt_and_arguments_verbatim(tmp_path: Path) -> None:
    script = "import json, sys; open('seen', 'w').write(json.dumps([sys.stdin.buffer.read().decode(), sys.argv[1:]]))"
    words = ["a b", '"', "&", "%PATH%", "$HOME", "", "end\\"]
    job = job_of(tmp_path, sys.executable, "-c", script, *words, "{workspace}")

    assert run(run_agent(job, PROMPT, ProgramProgress())).kind == "exited"

    seen = json.loads((job.workspace / "seen").read_bytes())
    assert seen == [PROMPT, [*words, str(job.workspace)]]


@pytest.mark.slow
@pytest.mark.parametrize("how", ["stopped", "exits"])
def test_daemon_spawned_by_agent_is_killed_when_agent_ends(tmp_path: Path, how: str) -> None:
    async def connection(server: socket.socket) -> socket.socket:
        job = job_of(tmp_path, sys.executable, "-c", STARTS_A_DAEMON, str(server.getsockname()[1]))
        task = asyncio.create_task(run_agent(job, "", ProgramProgress()))
        line, _ = await asyncio.to_thread(server.accept)
        if how == "stopped":
            task.cancel()
        else:
            (job.workspace / "enough").touch()
        with suppress(asyncio.CancelledError):
            assert (await task).kind == "exited"
        return line

    with socket.create_server(("127.0.0.1", 0)) as server:
        wait_until_closed(run(connection(server)))


@pytest.mark.slow
def test_daemon_spawned_by_agent_ends_when_runner_is_killed(tmp_path: Path) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        agent = sys.executable, "-c", STARTS_A_DAEMON, str(server.getsockname()[1])
        command = sys.executable, "-c", RUNNER, *agent
        with subprocess.Popen(command, cwd=tmp_path, stdin=subprocess.DEVNULL) as runner:
            line, _ = server.accept()
            runner.kill()
        wait_until_closed(line)


@pytest.mark.long
def test_acp_agent_exits_after_finishing_its_turn(tmp_path: Path) -> None:
    job = job_of(tmp_path, sys.executable, "-c", SPEAKS_ACP, acp=True)

    assert run(run_agent(job, PROMPT, ProgramProgress())).kind == "exited"


@pytest.mark.slow
def test_agent_command_resolves_to_script_on_path_and_not_to_script_in_workspace(tmp_path: Path) -> None:
    """On Windows, npm installs each program as a batch file."""
    (tools := tmp_path / "my tools").mkdir()
    job = job_of(tmp_path, "agent", "two words", PATH=os.pathsep.join((".", str(tools))))
    for folder, word in ((tools, "installed"), (job.workspace, "planted")):
        script = folder / ("agent.cmd" if WINDOWS else "agent")
        text = f"@echo {word} %~1" if WINDOWS else f"#!/bin/sh\necho {word} $1"
        script.write_text(f"{text}\n", "utf-8")
        script.chmod(0o755)

    assert run(run_agent(job, "", ProgramProgress())).output.endswith("\ninstalled two words")


def test_batch_file_agent_with_shell_metacharacter_argument_is_refused_on_windows(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.system.places.WINDOWS", True)
    (tmp_path / "agent.cmd").touch(0o755)

    unusable = job_of(tmp_path, "agent", "a&b", PATH=str(tmp_path))
    with pytest.raises(CannotStart, match="is a batch file"):
        unusable.resolve_program(unusable.build_agent_command())


def test_agent_profiles_are_loaded_from_user_configuration_folder(tmp_path: Path) -> None:
    (folder := tmp_path / ("ecos" if WINDOWS else ".config/ecos")).mkdir(parents=True)
    (folder / "profiles.yml").write_text(r"claude: {test: [C:\tools\test.exe]}", "utf-16")

    profile = load_profile("claude", None, {"APPDATA" if WINDOWS else "HOME": str(tmp_path)})

    assert (profile.command[0], profile.test) == ("claude", place_in_root((r"C:\tools\test.exe",)))
