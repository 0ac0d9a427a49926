"""A backup that was made while the bot runs is a whole ledger, and a bot goes on from it."""

from pathlib import Path

import pytest

from bot.cli.admin.log import KEEP_PRIVATE_WARNING
from bot.cli.main import main
from bot.lab.sandbox.wire import Observer
from tests.cli.living import lived_in, sandbox, settled
from tests.end_to_end.process import ecos

pytestmark = pytest.mark.anyio


async def test_a_bot_goes_on_from_the_backup_of_a_running_one(
    tmp_path: Path, observer: Observer | None
) -> None:
    copy = tmp_path / "restored/ledger.sqlite"
    copy.parent.mkdir()
    async with sandbox(tmp_path, observer) as life:
        async with lived_in(life) as replica:
            await settled(life, replica)
            told = await ecos(life.environment, "log", "backup", str(copy))
            intact = f"{replica.bot.ledger.get_head().index} entries, all intact"
            assert told == (0, f"{intact}\n{KEEP_PRIVATE_WARNING}\n", "")
            assert (copy.stat().st_mode & 0o777, len(list(copy.parent.iterdir()))) == (0o600, 1)

        life.environment["ECOS_DATA_DIR"] = str(copy.parent)
        assert main(["log", "verify"], life.environment) == 0
        async with lived_in(life) as replica:
            await settled(life, replica)
            life.say("anna", "Depends on: FLUENCE#20")
            await settled(life, replica)
            assert len(replica.bot.state.links) == 1
