"""Each program registers the features itself. No conftest and no fork server has done it in these processes."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import FRESH_PROCESS_COMMAND, ROOT, EcosProcess, run_ecos_serve, run_quick_bot, spawn_ecos

COMMANDS = ("status", "ready", "why WAZAA#29", "help link", "events --type claim.changed", "rebuild --check")
SAY_LATE_KINDS = """
import importlib, pathlib
from bot.features.feature_list import register_features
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


@pytest.mark.long
@pytest.mark.anyio
async def test_cli_commands_and_the_server_can_read_a_ledger_in_a_fresh_process(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            for command in COMMANDS:
                run = EcosProcess(
                    await spawn_ecos(life.environment, *command.split(), command=FRESH_PROCESS_COMMAND), ""
                )
                assert await run.wait_for_exit_code() == 0, f"{command}: {run.err}"
        async with run_quick_bot(life, life.box.api_url.removesuffix("/api")) as process:
            assert process.returncode is None, "this server is not started by the terminal"
        async with run_ecos_serve(life.environment, FRESH_PROCESS_COMMAND) as served:
            assert served.url.startswith("http://")


@pytest.mark.long
def test_command_reference_generated_in_a_fresh_process_includes_feature_commands() -> None:
    page = python("-m", "tests.commands.commands_page")

    assert page.stdout == (ROOT / "docs/reference/commands.md").read_text("utf-8"), page.stderr


@pytest.mark.long
def test_registering_features_registers_every_record_kind() -> None:
    late = python("-c", SAY_LATE_KINDS)

    assert late.stdout == "[]\n", late.stderr


@pytest.mark.long
@pytest.mark.parametrize(
    "code",
    [
        "from bot.state.model import State; State()",
        "from bot.record.codec import from_bytes; from_bytes('decided', b'{}')",
        "from bot.commands.catalogue import list_command_specs; list_command_specs()",
    ],
)
def test_using_core_modules_before_registering_features_raises(code: str) -> None:
    assert "BrokenInvariant: the features are not registered" in python("-c", code).stderr
