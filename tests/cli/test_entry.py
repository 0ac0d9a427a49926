"""``python -m bot``: its output, exit code, imports and shell completion."""

import asyncio
import os
import subprocess
import sys
from itertools import takewhile
from pathlib import Path

import pytest

from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = pytest.mark.slow

HEAVY = {"apprise", "wakepy", "httpx2", "structlog", "rich", "yaml", "apsw", "jinja2", "bot.state.model"}
NOT_FOR_READING = {
    *("asyncio", "cryptography", "githubkit", "httpx2", "markdown_it", "pygments", "starlette", "structlog", "yaml"),
    *("bot.app", "bot.cluster", "bot.lab", "bot.replica", "bot.runner", "bot.toolchains", "bot.webhooks"),
}
"""What ``ecos status`` must not load. It is set up without logs, so it must never need structlog."""
NOT_FOR_SINGLE_BOT = (
    *("bot.cluster.etcd", "bot.cluster.mesh", "bot.cluster.pbft", "bot.cluster.raft", "bot.consensus.pbft"),
    *("bot.consensus.raft", "bot.crews.split.planner_task", "bot.features.agents.split.lookups", "bot.lab"),
    *("bot.toolchains.table", "githubkit", "pycrdt", "pygments", "redis", "rich.", "tomlkit", "websockets"),
)
MAX_MODULES_FOR_READING = 1050
"""Each module takes about half a millisecond. ``python -X importtime -m bot status`` shows who imports one."""


def test_python_m_bot_runs_the_cli_and_exits_2_on_unknown_command() -> None:
    told = subprocess.run([sys.executable, "-m", "bot", "no-such-command"], capture_output=True, text=True, check=False)

    assert told.returncode == 2
    assert "no-such-command" in told.stderr


def imported(*arguments: str, **variables: str) -> set[str]:
    command = [sys.executable, "-X", "importtime", "-m", "bot", *arguments]
    told = subprocess.run(command, capture_output=True, text=True, check=True, env=os.environ | variables)
    return {line.rpartition("|")[2].strip() for line in told.stderr.splitlines()}


def test_help_imports_no_heavy_modules() -> None:
    found = imported("--help")

    assert "click" in found
    assert found & {*HEAVY, "asyncio", "msgspec"} == set()


@pytest.mark.anyio
async def test_cli_call_to_running_bot_imports_no_heavy_modules(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        folder = life.environment["ECOS_DATA_DIR"]
        found = await asyncio.to_thread(imported, "ready", ECOS_DATA_DIR=folder)

    assert "h11" in found
    assert found & HEAVY == set()


@pytest.mark.anyio
@pytest.mark.parametrize("command", ["status", "brief"])
async def test_reading_the_ledger_loads_neither_server_nor_runner_nor_logs(tmp_path: Path, command: str) -> None:
    async with open_live_sandbox(tmp_path) as life:
        folder = life.environment["ECOS_DATA_DIR"]
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            beside_bot = await asyncio.to_thread(imported, command, ECOS_DATA_DIR=folder)
        without_bot = await asyncio.to_thread(imported, command, ECOS_DATA_DIR=folder)

    assert "http.client" in beside_bot
    for found in (beside_bot, without_bot):
        assert "bot.state.model" in found
        assert found & NOT_FOR_READING == set()
        assert len(found) <= MAX_MODULES_FOR_READING


@pytest.mark.anyio
async def test_single_bot_starts_without_replication_planners_and_terminal_libraries(tmp_path: Path) -> None:
    def list_modules_at_start(environment: dict[str, str]) -> list[str]:
        command = [sys.executable, "-X", "importtime", "-m", "bot", "serve"]
        with subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env=environment
        ) as bot:
            lines = list(takewhile(lambda line: not line.startswith("ecos listens on"), bot.stdout))
            bot.kill()
        return [line.rpartition("|")[2].strip() for line in lines]

    async with open_live_sandbox(tmp_path) as life:
        dashboard = {"ECOS_DASHBOARD_PORT": "0"}
        found = await asyncio.to_thread(list_modules_at_start, os.environ | life.environment | dashboard)

    assert "bot.dashboard.page" in found
    assert [module for module in found if module.startswith(NOT_FOR_SINGLE_BOT)] == []


@pytest.mark.long
@pytest.mark.parametrize(
    ("line", "offered"),
    [("ecos sta", "status"), ("ecos status --al", "--all"), ("ecos session li", "list"), ("ecos help rea", "ready")],
)
def test_bash_completes_commands_and_options(line: str, offered: str) -> None:
    script = f"""
    eval "$(ecos completion bash)"
    COMP_WORDS=({line}) COMP_CWORD={line.count(" ")}
    _ecos_completion ecos
    echo "${{COMPREPLY[@]}}"
    """
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"

    told = subprocess.run(
        ["/bin/bash", "-c", script], capture_output=True, text=True, check=True, env=os.environ | {"PATH": path}
    )

    assert told.stdout.split() == [offered]
