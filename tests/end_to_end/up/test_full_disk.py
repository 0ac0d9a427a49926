"""``ecos up`` on a small file system of its own, which really fills up. This needs Linux with user namespaces."""

import os
import shutil
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from tests.end_to_end.up.laptop import AGENT
from tests.systems.inbox_harness import open_inbox

pytestmark = pytest.mark.anyio


@pytest.fixture
def small_laptop(laptop):
    """A laptop on which ``ecos up`` has a home folder of 560 MB."""
    unshare = shutil.which("unshare")
    mount = f'{shutil.which("mount")} -t tmpfs -o size=560000000,mode=700 none "$HOME" && exec "$@"'
    prefix = (unshare, "-Urm", "/bin/sh", "-c", mount, "sh")
    if not unshare or subprocess.call(prefix, env=laptop.environment):
        pytest.skip("needs user namespaces")
    laptop.command = (*prefix, sys.executable, "-m", "bot")
    return laptop


@pytest.fixture
def inbox():
    with open_inbox() as opened:
        yield opened


def fill_disk(folder):
    """Take all the room that ``folder`` has with one file, and return that file."""
    filler = folder / "filler"
    with filler.open("wb", buffering=0) as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(folder).free - 10_000_000)
        file.seek(0, os.SEEK_END)
        with suppress(OSError):
            while True:
                file.write(bytes(1_000_000))
    return filler


@pytest.mark.long
async def test_ecos_up_pauses_on_a_full_disk_and_then_finishes_the_attempt(small_laptop, inbox):
    laptop = small_laptop
    laptop.open_labelled("core", "Fix the frost warning")
    laptop.scripts.pause_agents(is_paused=True)

    async with laptop.up("--yes", "--agent", AGENT, "--notify", ECOS_NOTIFY_URL=inbox.address) as up:
        await up.until(lambda: laptop.scripts.starts("noor/core#1"))
        filler = fill_disk(Path(f"/proc/{up.process.pid}/root{laptop.folder}/home"))
        laptop.open_labelled("app", "Draw a chart")
        await up.says("ecos pauses, since the disk")
        await up.until(lambda: "Too little disk space" in str(inbox.messages))
        laptop.scripts.pause_agents(is_paused=False)
        filler.unlink()
        await up.says("opened noor/app#")
        await up.says("opened noor/core#")

    assert "Traceback" not in up.output
