"""What ``ecos`` writes is for its user alone, though the folder was there before and the umask hides nothing."""

import os
from pathlib import Path
from stat import S_IMODE

import pytest

from bot.lab.sandbox.wire import Observer
from tests.cli.living import Life, sandbox
from tests.end_to_end.process import ecos, folded, serving, until

pytestmark = pytest.mark.anyio


def knows_all(life: Life) -> bool:
    state = folded(life)
    return bool(state.items) and not (state.imports or state.waiting)


@pytest.mark.long
async def test_only_its_user_may_read_what_a_bot_and_its_terminal_write(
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
        async with sandbox(tmp_path, observer) as life, serving(life.environment) as served:
            life.box.webhook_url = f"{served.url}/webhooks"
            await until(lambda: knows_all(life), served.process)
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
