"""A restored backup gives no access that may have been revoked after it was made."""

import asyncio
import json
import shutil
from pathlib import Path

import pytest

from bot.cli.orchestrate.folder import create_group
from bot.config.folder import get_ledger_path, get_local_group_path, get_token_hashes_path
from bot.lab.sandbox.wire import Observer
from bot.log.reader import LedgerReader
from bot.messaging.tokens import GrantIndex, hash_token
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


def list_token_names(ledger: Path) -> list[str]:
    with LedgerReader(ledger) as history:
        grants = GrantIndex(history)
        grants.load_from_log()
        return [grant.name for grant in grants.list_grants()]


def place_ledger(source: Path, folder: Path) -> Path:
    folder.mkdir(mode=0o700)
    shutil.copy(source, get_ledger_path(folder))
    return folder


@pytest.mark.guard
async def test_restore_ends_the_tokens_and_bots_of_the_backup_and_no_later_ones(
    tmp_path: Path, observer: Observer | None
) -> None:
    backup = tmp_path / "backup"
    async with open_live_sandbox(tmp_path, observer) as life:
        environment = life.environment

        async def add_agent(*words: str) -> str:
            code, token, said = await ecos(environment, "agent", "add", *words)
            assert code == 0, said
            return token.strip()

        async def is_accepted(token: str, url: str) -> bool:
            code, _, said = await ecos({"ECOS_URL": url, "ECOS_TOKEN": token}, "inbox")
            assert code == 0 or "revoked" in said
            return code == 0

        async with run_bot_in_sandbox(life) as replica:
            await wait_until_bot_idle(life, replica)
            revoked = await add_agent("ada", "--repositories=FLUENCE")
            await add_agent("bea", "--repositories=FLUENCE", "--bot=bea[bot]")
            assert (await ecos(environment, "backup", str(backup)))[0] == 0
            assert await is_accepted(revoked, replica.url)
            assert (await ecos(environment, "token", "revoke", "ada"))[0] == 0

        environment["ECOS_DATA_DIR"] = str(place_ledger(backup, tmp_path / "new-machine"))
        async with run_bot_in_sandbox(life) as replica:
            assert not await is_accepted(revoked, replica.url)
            renewed = await add_agent("ada")
            await wait_until_bot_idle(life, replica)
            listed = (await ecos(environment, "agent", "list"))[1]
            assert ("ada" in listed, "bea" in listed) == (True, False)

        environment["ECOS_DATA_DIR"] = str(shutil.copytree(tmp_path / "new-machine", tmp_path / "moved"))
        async with run_bot_in_sandbox(life) as replica:
            assert await is_accepted(renewed, replica.url)


@pytest.mark.guard
async def test_new_group_keeps_the_tokens_of_a_single_server_and_ends_those_of_a_backup(
    tmp_path: Path, observer: Observer | None
) -> None:
    backup = tmp_path / "backup"
    async with open_live_sandbox(tmp_path, observer) as life, run_bot_in_sandbox(life):
        await ecos(life.environment, "token", "add", "ci", "--everything")
        await ecos(life.environment, "backup", str(backup))
    served, copied = Path(life.environment["ECOS_DATA_DIR"]), place_ledger(backup, tmp_path / "copied")
    seats = [f"{name}=127.0.0.1:{port}" for port, name in enumerate("abcd", 7000)]
    pbft = ("--consensus-algorithm", "pbft", "--executor", "127.0.0.1:7009")

    for name, options in {"raft": (), "pbft": pbft}.items():
        words = ("group", "init", *seats, *options, "--from", str(backup), "--folder", str(tmp_path / f"{name}-files"))
        code, _, said = await ecos({"ECOS_DATA_DIR": str(tmp_path / name)}, *words)
        assert code == 0, said
        assert list_token_names(get_ledger_path(tmp_path / name)) == []
    for folder, names in {served: ["ci"], copied: []}.items():
        await asyncio.to_thread(create_group, folder, ["a"], None)
        (ledger,) = get_local_group_path(folder).glob("**/a/ledger.sqlite")
        assert list_token_names(ledger) == names


async def test_restore_does_not_import_the_token_file_of_the_first_release_again(
    tmp_path: Path, observer: Observer | None
) -> None:
    async with open_live_sandbox(tmp_path, observer) as life:
        async with run_bot_in_sandbox(life):
            await ecos(life.environment, "backup", str(tmp_path / "backup"))
        folder = place_ledger(tmp_path / "backup", tmp_path / "restored")
        get_token_hashes_path(folder).write_text(json.dumps({hash_token("old"): {"name": "old", "everything": True}}))
        life.environment["ECOS_DATA_DIR"] = str(folder)
        async with run_bot_in_sandbox(life):
            assert list_token_names(get_ledger_path(folder)) == []
