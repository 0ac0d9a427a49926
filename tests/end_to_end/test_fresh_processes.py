"""Each program registers the features itself. No conftest and no fork server has done it in these processes."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.living import lived_in, sandbox, settled
from tests.end_to_end.process import FRESH, ROOT, Served, alive, begin, serving

pytestmark = pytest.mark.long

COMMANDS = (
    "status",
    "ready",
    "why WAZAA#29",
    "help link",
    "events --type claim.changed",
    "rebuild --check",
)
SAY_LATE_KINDS = """
import importlib, pathlib
from bot.feature_list import register_features
from bot.record.kind import ALL_KINDS, CLASS_BY_KIND

register_features()
for file in pathlib.Path("bot").rglob("*.py"):
    if "@kind(" in file.read_text("utf-8"):
        importlib.import_module(".".join(file.with_suffix("").parts))
print(sorted(CLASS_BY_KIND.keys() - ALL_KINDS.rows))
"""


def python(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


@pytest.mark.anyio
async def test_commands_and_the_server_read_a_ledger(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life:
        async with lived_in(life) as replica:
            await settled(life, replica)
            for command in COMMANDS:
                run = Served(await begin(life.environment, *command.split(), command=FRESH), "")
                assert await run.ends() == 0, f"{command}: {run.err}"
        async with alive(life, life.box.api_url.removesuffix("/api")) as process:
            assert process.returncode is None, "this server is not started by the terminal"
        async with serving(life.environment, FRESH) as served:
            assert served.url.startswith("http://")


def test_the_page_of_commands_has_those_of_features() -> None:
    page = python("-m", "tests.commands.commands_page")

    assert page.stdout == (ROOT / "docs/reference/commands.md").read_text("utf-8"), page.stderr


def test_every_kind_is_known_once_the_features_are_registered() -> None:
    late = python("-c", SAY_LATE_KINDS)

    assert late.stdout == "[]\n", late.stderr


@pytest.mark.parametrize(
    "code",
    [
        "from bot.state.model import State; State()",
        "from bot.record.codec import from_bytes; from_bytes('decided', b'{}')",
        "from bot.commands.catalogue import list_command_names; list_command_names()",
        "from bot.cluster.group.versions import get_own_version; get_own_version()",
    ],
)
def test_a_program_that_forgets_them_is_stopped(code: str) -> None:
    assert "BrokenInvariant: the features are not registered" in python("-c", code).stderr
