"""Restores a laptop, with its simulated GitHub, as an earlier release left it in the middle of its work."""

import asyncio
import json
import socket
import sqlite3
import tarfile
import time
from contextlib import asynccontextmanager, closing
from typing import get_args, get_origin

import msgspec

from bot.basics.persistent_map import Map
from bot.lab.git_hosting.git_server import GitServer
from bot.lab.git_hosting.repositories import Repositories
from bot.lab.sandbox import shell
from bot.lab.sandbox.model.records import Commit
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from tests.data_folders import OWN_DATA
from tests.end_to_end.up.laptop import TOKEN, USER, set_up_laptop
from tests.pauses import CLOCK_SHIFT, build_shifted_clock

ARCHIVES = OWN_DATA / "laptops"
FOLDER_PLACEHOLDER = b"@LAPTOP@"
"""Stands for the laptop's folder in the files of an archive."""
PAUSE_MS = 10_000
"""How long after the release has stopped a test begins."""
_CommitWithoutFiles = msgspec.defstruct(
    "CommitWithoutFiles",
    [(field.name, field.type, field.default) for field in msgspec.structs.fields(Commit) if field.name != "source"],
)


def decode_store(document, git):
    """Convert the JSON of a ``Store``, in which each ``Map`` is a list of pairs. ``git`` has the files of commits."""

    def convert(value, target):
        if target is Commit:
            return Commit(**msgspec.structs.asdict(msgspec.convert(value, _CommitWithoutFiles)), source=git)
        return msgspec.convert(value, target, dec_hook=convert_map)

    def convert_map(target, pairs):
        assert get_origin(target) is Map, target
        key_type, value_type = get_args(target)
        return Map((convert(key, key_type), convert(value, value_type)) for key, value in pairs)

    return msgspec.structs.replace(convert(document, Store), git=git)


def unpack_archive(name, folder):
    with tarfile.open(ARCHIVES / f"{name}.tar.xz") as archive:
        archive.extractall(folder, filter="data")
    for path in (folder / "home").rglob("*"):
        if path.is_file() and FOLDER_PLACEHOLDER in (content := path.read_bytes()):
            path.write_bytes(content.replace(FOLDER_PLACEHOLDER, bytes(folder)))
        path.touch()  # The runner removes what has not changed for days.
    # An upgrade leaves the ledger in place. In a copy, which it knows by the inode, ecos would stop each merge.
    ledger = next((folder / "home").rglob("ledger.sqlite"))
    with closing(sqlite3.connect(ledger)) as connection, connection:
        connection.execute("UPDATE meta SET value = ? WHERE name = 'file'", (str(ledger.stat().st_ino),))


async def wait_for_port(port):
    """Wait while the same test runs in another checkout."""
    while True:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)):
                return
        await asyncio.sleep(1)


def move_clocks(laptop, shift_ms, monkeypatch):
    """Move the clock of the simulated GitHub, and that of each command which starts from now on."""
    monkeypatch.setattr(time, "time_ns", build_shifted_clock(shift_ms))
    laptop.environment[CLOCK_SHIFT] = str(int(laptop.environment.get(CLOCK_SHIFT, 0)) + shift_ms)


@asynccontextmanager
async def restore_laptop(name, folder, monkeypatch):
    """Yield the laptop of the archive ``name``, with all clocks at ``PAUSE_MS`` after the release has stopped."""
    unpack_archive(name, folder)
    github = json.loads((folder / "github.json").read_bytes())
    git = Repositories(folder / "github")
    store = decode_store(github["store"], git)
    store = msgspec.structs.replace(store, user_tokens=Map({TOKEN: store.logins[USER]}))
    # The ledger names its GitHub by host and port, and ecos refuses any other.
    port = int(store.links.web.rpartition(":")[2])
    await wait_for_port(port)
    async with shell.running(World(store), None, None, wall_clock, port) as box:
        server = GitServer(box, git)
        box.git = server.respond
        laptop = set_up_laptop(folder, box, server, monkeypatch)
        move_clocks(laptop, github["left_at"] + PAUSE_MS - wall_clock(), monkeypatch)
        yield laptop
