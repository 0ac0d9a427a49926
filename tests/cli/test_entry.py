"""``python -m bot``: its output, exit code, imports and shell completion."""

import asyncio
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle

pytestmark = pytest.mark.slow

HEAVY = {"apprise", "wakepy", "httpx2", "structlog", "rich", "yaml", "apsw", "jinja2", "bot.state.model"}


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
