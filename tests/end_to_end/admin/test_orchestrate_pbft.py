"""``ecos orchestrate --consensus-algorithm pbft`` with real processes."""

import os
import re
from pathlib import Path
from signal import SIGCONT, SIGINT, SIGKILL, SIGSTOP

import pytest

from bot.cluster.group.local import LocalGroup
from bot.config.folder import get_local_group_path, get_operator_token_path, get_settings_path
from bot.config.settings_file import render_settings_file
from tests.cli.admin.proofs_of_lies_harness import store_conflicting_votes
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.admin.orchestrate_harness import is_process_alive, run_orchestrate
from tests.end_to_end.process import ecos, wait_until

pytestmark = pytest.mark.anyio
NEW = "--consensus-algorithm pbft --agents a,b,c,d"


def started_with(pid: int) -> str:
    return "".join(Path(f"/proc/{pid}/{name}").read_text() for name in ("environ", "cmdline"))


@pytest.mark.long
async def test_orchestrate_migrates_a_ledger_to_a_pbft_group_that_survives_killed_processes(tmp_path: Path) -> None:
    data = tmp_path / "data"
    local = LocalGroup(get_local_group_path(data))
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as alone:
            await wait_until_bot_idle(life, alone)
        get_settings_path(data).touch(0o600)
        get_settings_path(data).write_text(render_settings_file({"OPENAI_API_KEY": "of-the-model"}))
        async with run_orchestrate(life, NEW) as run:
            await run.says("5/5 up")
            await run.answers()
            for name, pid in run.pids.items():
                given = started_with(pid)
                token = (
                    get_operator_token_path(local.get_member_folder(name)).read_text()
                    == get_operator_token_path(data).read_text()
                )
                shared = "--shared" in given
                has = {"PRIVATE_KEY" in given, "of-the-model" in given, token, shared}
                assert has == {name == "executor"}
            at_b = {"ECOS_DATA_DIR": str(local.get_member_folder("b"))}
            code, out, _ = await ecos(at_b, "doctor", "--all")
            assert (code, "the App is ecos" in out, "cannot be checked" in out) == (0, True, False)
            for name in ("a", "executor"):
                since = len(run.lines)
                os.kill(run.pids[name], SIGKILL)
                await run.says(f"(?s){name} died of signal 9.*{name} is up", since)
                await run.answers()
            await run.says(r"is the primary \(view [1-9]")
            assert "WAZAA#29" in await run.ecos("claim", "WAZAA#29")
            await run.stop(SIGINT)
        store_conflicting_votes(local.get_member_folder("executor"), local.group_folder.get_config_path("c"))
        async with run_orchestrate(life, "") as run:
            for line in ("PBFT, continued", "c voted .* that is a lie", "5/5 up"):
                await run.says(line)
            await run.answers()
            for name in "ab":
                os.kill(run.pids[name], SIGSTOP)
            await run.says("Nothing is decided: 2 of 4", len(run.lines))
            assert "2 of 4" in await run.ecos("group", "status")
            os.kill(run.pids["a"], SIGCONT)
            run.process.kill()
            await wait_until(lambda: not any(map(is_process_alive, run.pids.values())))
        for names, sentence in (("cd", "too few members"), (["executor"], "executor cannot start")):
            pems = [local.group_folder.get_certificate_path(name) for name in names]
            moved = [pem.rename(pem.with_suffix(".away")) for pem in pems]
            code, out, err = await ecos(life.environment, "orchestrate")
            assert re.search(rf"{names[0]} is not restarted: .*\.pem", out)
            assert (code, sentence in err) == (2, True)
            for pem in moved:
                pem.rename(pem.with_suffix(".pem"))
