"""``python -m bot``: what it says, how it ends, what it imports, and how a shell completes it."""

import asyncio
import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.living import lived_in, sandbox, settled

HEAVY = {"httpx", "structlog", "rich", "yaml", "apsw", "jinja2", "bot.state.model"}


def test_the_module_is_the_command() -> None:
    told = subprocess.run(
        [sys.executable, "-m", "bot", "no-such-command"],
        capture_output=True,
        text=True,
        check=False,
    )

    assert told.returncode == 2
    assert "no-such-command" in told.stderr


def imported(*arguments: str, **variables: str) -> set[str]:
    command = [sys.executable, "-X", "importtime", "-m", "bot", *arguments]
    told = subprocess.run(
        command, capture_output=True, text=True, check=True, env=os.environ | variables
    )
    return {line.rpartition("|")[2].strip() for line in told.stderr.splitlines()}


def test_help_imports_little() -> None:
    found = imported("--help")

    assert "click" in found
    assert found & {*HEAVY, "asyncio", "msgspec"} == set()


@pytest.mark.anyio
async def test_a_call_to_the_running_bot_imports_little(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life, lived_in(life) as replica:
        await settled(life, replica)
        folder = life.environment["ECOS_DATA_DIR"]
        found = await asyncio.to_thread(imported, "ready", ECOS_DATA_DIR=folder)

    assert "h11" in found
    assert found & HEAVY == set()


@pytest.mark.long
@pytest.mark.parametrize(
    ("line", "offered"),
    [
        ("ecos sta", "status"),
        ("ecos status --al", "--all"),
        ("ecos session li", "list"),
        ("ecos help rea", "ready"),
    ],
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
        ["/bin/bash", "-c", script],
        capture_output=True,
        text=True,
        check=True,
        env=os.environ | {"PATH": path},
    )

    assert told.stdout.split() == [offered]
