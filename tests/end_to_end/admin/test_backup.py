"""A backup that is taken while the bot runs is a complete ledger, from which a bot can resume."""

from pathlib import Path

import pytest

from bot.cli.admin.log import KEEP_PRIVATE_WARNING
from bot.cli.main import main
from bot.lab.sandbox.wire import Observer
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_bot_resumes_from_a_backup_taken_while_running(tmp_path: Path, observer: Observer | None) -> None:
    copy = tmp_path / "restored/ledger.sqlite"
    copy.parent.mkdir()
    async with open_live_sandbox(tmp_path, observer) as life:
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            told = await ecos(life.environment, "log", "backup", str(copy))
            intact = f"{replica.bot.ledger.get_head().index} entries, all intact"
            assert told == (0, f"{intact}\n{KEEP_PRIVATE_WARNING}\n", "")
            assert (copy.stat().st_mode & 0o777, len(list(copy.parent.iterdir()))) == (0o600, 1)

        life.environment["ECOS_DATA_DIR"] = str(copy.parent)
        assert main(["log", "verify"], life.environment) == 0
        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            life.say("anna", "Depends on: FLUENCE#20")
            await wait_until_bot_idle(life, replica)
            assert len(replica.bot.state.links) == 1
