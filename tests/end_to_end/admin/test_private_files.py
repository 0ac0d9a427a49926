"""Only the owner can read the files that ``ecos`` creates, even in an existing folder and with a umask of 0."""

import os
from pathlib import Path
from stat import S_IMODE

import pytest

from bot.lab.sandbox.wire import Observer
from tests.cli.living import LiveSandbox, open_live_sandbox
from tests.end_to_end.process import ecos, load_state_from_ledger, run_ecos_serve, wait_until

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


def has_finished_import(life: LiveSandbox) -> bool:
    state = load_state_from_ledger(life)
    return bool(state.items) and not (state.imports or state.waiting_causes)


async def test_files_created_by_the_bot_and_the_cli_have_mode_600_regardless_of_umask(
    tmp_path: Path, observer: Observer | None
) -> None:
    data, out = tmp_path / "data", tmp_path / "out"
    for folder in (data, out):
        folder.mkdir()
        folder.chmod(0o755)
    for readable in (data / "replica.id", out / "old.jsonl", out / "old.svg"):
        readable.touch()
        readable.chmod(0o644)
    before = os.umask(0)
    try:
        async with open_live_sandbox(tmp_path, observer) as life, run_ecos_serve(life.environment) as served:
            life.box.webhook_url = f"{served.url}/webhooks"
            await wait_until(lambda: has_finished_import(life), served.process)
            linked = await ecos(life.environment, "link", "FLUENCE#20", "from", "WAZAA#29")
            for name in ("new", "old"):
                log, picture = str(out / f"{name}.jsonl"), str(out / f"{name}.svg")
                exported = await ecos(life.environment, "log", "export", "--to", log)
                drawn = await ecos(life.environment, "graph", "WAZAA#29", "--out", picture)
                assert (linked[0], exported[0], drawn[0]) == (0, 0, 0)
            files = [*data.iterdir(), *out.iterdir()]
            modes = {file.name: S_IMODE(file.stat().st_mode) for file in files}
    finally:
        os.umask(before)

    assert modes.keys() >= {
        *("ledger.sqlite", "ledger.sqlite-wal", "ledger.sqlite-shm", "ledger.sqlite.lock"),
        *("replica.id", "operator.token", "address"),
        *("new.jsonl", "old.jsonl", "new.svg", "old.svg"),
    }
    theirs = {"old.jsonl", "old.svg"}  # whoever made a file there decides who may read it
    assert {name for name, mode in modes.items() if mode != 0o600} == theirs
