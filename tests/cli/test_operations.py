"""CLI commands that are generated from operations or comment commands, with ``--json`` and a running bot."""

import asyncio
import json
from pathlib import Path
from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.cli.plans import draft_progress, drafting
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
COMMANDS: tuple[tuple[str, int, dict[str, Any]], ...] = (
    ("link FLUENCE#20 depends-on FLUENCE#21", 0, {"ok": True}),
    ("link FLUENCE#20 depends-on FLUENCE#99", 1, {"ok": False, "reason": "no-such-item"}),
    ("link", 1, {"ok": False, "reason": "missing-argument"}),
    ("drafts", 0, {"ok": True}),
    ("silenced --loudly", 1, {"ok": False, "reason": "unknown-option"}),
    ("agent add ada --repositories WAZAA,FLUENCE", 0, {}),
    ("team set ada --skills a,b=2", 0, {"skills": [["a", 5], ["b", 2]]}),
    ("team set ada --skills=", 0, {"skills": []}),
    ("agent revoke ada", 0, {"message": "ada is revoked, and its claims end."}),
)


@pytest.mark.long
async def test_commands_sent_to_running_bot_print_json_object_with_matching_exit_code(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        for command, expected, fields in COMMANDS:
            code, out, _ = await ecos(life.environment, *command.split(), "--json")
            result = json.loads(out)
            assert (code, {name: result[name] for name in fields}) == (expected, fields), command

        _, out, _ = await ecos(life.environment, "token", "add", "ci", "--everything", "--json")
        assert replica.bot.messaging.tokens.find_grant(json.loads(out)["token"])

        _, out, _ = await ecos(life.environment, "docs", "--summary", "--issue=WAZAA#29", "--json")
        _, story, _ = await ecos(life.environment, "why", json.loads(out)["draft"])
        assert "WAZAA#29" in story


async def test_draft_timeout_without_queued_job_reports_no_progress_not_missing_workers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """No job waits, and no report comes."""
    monkeypatch.setattr(draft_progress, "NO_PROGRESS_TIMEOUT_SECONDS", drafting.POLL_INTERVAL_SECONDS)
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life):
        with pytest.raises(Outage, match="has made no progress"):
            await asyncio.to_thread(drafting._wait_for_draft_report, life.environment, "0", needs_worker=True)
