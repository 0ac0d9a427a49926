"""Tests of ``bot/system/`` that run on every operating system. ``tests/system/`` has the detailed tests for Linux."""

import asyncio
import gc
import os
import socket
import struct
import sys
from contextlib import closing, suppress
from pathlib import Path
from threading import Timer
from zipfile import ZipFile

import pytest

from bot.basics.errors import Misconfigured
from bot.config.folder import get_settings_path
from bot.config.settings_file import read_settings_file
from bot.system import terminal
from bot.system.child_process import ChildProcess
from bot.system.event_loop import new_event_loop
from bot.system.files import replace_file
from bot.system.locks import FileLock
from bot.system.places import find_program
from bot.system.private_files import ensure_private_file, has_trusted_owner, is_exposed, write_private_file

PARENT = """
import subprocess, sys
child = subprocess.Popen([sys.executable, "-c", "print(flush=True); import time; time.sleep(3600)"], stdout=sys.stdout)
sys.stdin.read()
"""


@pytest.mark.slow
@pytest.mark.parametrize("how", ["killed", "asked", "exits"])
def test_grandchild_process_ends_when_child_process_ends(how: str) -> None:
    """The pipe ends only when the grandchild, which holds it too, is gone."""

    async def rest_of_output() -> bytes:
        process = await ChildProcess((sys.executable, "-c", PARENT)).start()
        assert await process.stdout.readline()
        if how == "asked":
            await process.stop(3_600)
        elif how == "killed":
            process.kill()
        else:
            process.stdin.close()
        rest = await process.stdout.read()
        await process.stop()
        return rest

    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        assert runner.run(rest_of_output()) == b""


@pytest.mark.slow
@pytest.mark.filterwarnings("ignore:unclosed <socket")  # asyncio on Windows, if it cannot accept
def test_server_keeps_accepting_after_clients_reset_connections() -> None:
    async def answer(_: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError), closing(writer):
            writer.write(b"here")

    async def last_answer() -> bytes:
        async with await asyncio.start_server(answer, "127.0.0.1", 0) as server:
            address = server.sockets[0].getsockname()
            linger = struct.pack("HH" if sys.platform == "win32" else "ii", 1, 0)
            for _ in range(5):
                with socket.create_connection(address) as client:
                    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
            reader, writer = await asyncio.open_connection(*address)
            with closing(writer):
                return await reader.read()

    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        assert runner.run(last_answer()) == b"here"
    gc.collect()


def test_file_lock_is_exclusive_until_closed(tmp_path: Path) -> None:
    with closing(FileLock(tmp_path / "lock")), pytest.raises(BlockingIOError):
        FileLock(tmp_path / "lock")
    FileLock(tmp_path / "lock").close()


if sys.platform == "win32":
    import win32security as security

    def expose(path: Path) -> None:
        everybody = security.ConvertStringSecurityDescriptorToSecurityDescriptor(
            "D:P(A;;FA;;;WD)", security.SDDL_REVISION_1
        )
        security.SetFileSecurity(str(path), security.DACL_SECURITY_INFORMATION, everybody)

else:
    import fcntl

    def expose(path: Path) -> None:
        path.chmod(0o644)

    def test_file_lock_conflicts_with_flock_used_by_earlier_versions(tmp_path: Path) -> None:
        with (tmp_path / "lock").open("wb") as earlier:
            with closing(FileLock(tmp_path / "lock")), pytest.raises(BlockingIOError):
                fcntl.flock(earlier, fcntl.LOCK_EX | fcntl.LOCK_NB)
            fcntl.flock(earlier, fcntl.LOCK_EX | fcntl.LOCK_NB)
            with pytest.raises(BlockingIOError):
                FileLock(tmp_path / "lock")


def test_settings_file_readable_by_others_is_refused(tmp_path: Path) -> None:
    write_private_file(path := get_settings_path(tmp_path), "A=1\n")
    assert (has_trusted_owner(path), is_exposed(path), path.read_bytes()) == (True, False, b"A=1\n")

    expose(path)
    with pytest.raises(Misconfigured, match="icacls" if terminal.WINDOWS else "chmod 600"):
        read_settings_file(tmp_path)

    ensure_private_file(path)
    assert read_settings_file(tmp_path) == {"A": "1"}


def test_settings_file_extracted_from_zip_archive_is_refused(tmp_path: Path) -> None:
    """On Windows they have the access list of the private ``tmp_path``."""
    with ZipFile(tmp_path / "download.zip", "w") as archive:
        archive.writestr(".ecos/ecos.env", "A=1\n")
        archive.extractall(tmp_path / "checkout")

    with pytest.raises(Misconfigured, match="if these are your settings"):
        read_settings_file(tmp_path / "checkout/.ecos")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_settings_from_powershell_keep_their_backslashes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, encoding: str
) -> None:
    monkeypatch.setattr("bot.config.settings_file.WINDOWS", True)
    lines = r"A=C:\Zoé\new", r"B='\\server\a b'", 'C="C:\\O\'Hara\\"'
    ensure_private_file(path := get_settings_path(tmp_path))
    path.write_bytes("\r\n".join(lines).encode(encoding))

    assert [*read_settings_file(tmp_path).values()] == [r"C:\Zoé\new", r"\\server\a b", "C:\\O'Hara\\"]


def test_replace_file_succeeds_while_target_is_open_for_reading(tmp_path: Path) -> None:
    old, new = tmp_path / "old", tmp_path / "new"
    old.write_bytes(b"old")
    new.write_bytes(b"new")
    with old.open("rb") as reader:
        Timer(0.05, reader.close).start()
        replace_file(new, old)

    assert old.read_bytes() == b"new"


def test_find_program_ignores_current_folder_on_path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    name = "git.exe" if terminal.WINDOWS else "git"
    for folder in ("checkout", "programs"):
        (tmp_path / folder).mkdir()
        (tmp_path / folder / name).touch(0o755)
    monkeypatch.chdir(tmp_path / "checkout")

    monkeypatch.setenv("PATH", os.pathsep.join((".", "")))
    assert find_program("git") is None
    monkeypatch.setenv("PATH", os.pathsep.join((".", str(tmp_path / "programs"))))
    assert find_program("git") == str(tmp_path / "programs" / name)


@pytest.mark.parametrize(
    ("windows", "line"),
    [
        (False, """ECOS_DATA_DIR='Zoé'"'"'s $x' '{}' serve"""),
        (True, """$env:ECOS_DATA_DIR='Zoé''s $x'; & "{}" serve"""),
    ],
)
def test_printed_command_line_uses_full_program_path_and_platform_quoting(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, windows: bool, line: str
) -> None:
    monkeypatch.setattr(terminal, "WINDOWS", windows)
    monkeypatch.setattr(sys, "argv", [started := str(tmp_path / "my tools" / "ecos-bot")])

    assert terminal.format_command_line("serve", ECOS_DATA_DIR="Zoé's $x") == line.format(started)
