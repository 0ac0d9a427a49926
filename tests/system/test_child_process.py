"""Tests of ``ChildProcess`` with real processes on asyncio and uvloop. No process may be left, and no pipe
may stay open.
"""

import asyncio
import os
import signal
import sys
from asyncio.subprocess import PIPE
from collections.abc import AsyncIterator
from contextlib import suppress
from pathlib import Path

import pytest

from bot.system.child_process import ChildProcess

pytestmark = [pytest.mark.anyio, pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")]
FOREVER = 3_600
DEAF = f"trap '' TERM; sleep {FOREVER} & echo $!; wait"
"""It and its child ignore SIGTERM. It prints the id of the child."""


@pytest.fixture(params=[False, True], ids=["asyncio", "uvloop"])
def anyio_backend(request: pytest.FixtureRequest) -> tuple[str, dict[str, bool]]:
    return "asyncio", {"use_uvloop": request.param}


@pytest.fixture(autouse=True)
async def nothing_stays_open() -> AsyncIterator[None]:
    await (await shell("true")).stop()  # a loop opens some files for its first process
    await asyncio.sleep(0.01)
    before = open_pipes()
    yield
    while open_pipes() > before:  # noqa: ASYNC110 no event says that
        await asyncio.sleep(0.01)


def open_pipes() -> int:
    targets = set()
    for descriptor in [*Path("/proc/self/fd").iterdir()]:
        with suppress(OSError):
            targets.add(str(descriptor.readlink()))
    return sum(target.startswith(("pipe:", "socket:")) for target in targets)


async def shell(script: str) -> ChildProcess:
    return await ChildProcess(("sh", "-c", script), errors=PIPE).start()


def state(pid: int) -> str:
    """Z for a zombie; empty if there is no such process."""
    with suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_text("utf-8").rpartition(")")[2].split()[0]
    return ""


async def death_of(grandchild: int) -> None:
    """Another process has to reap it."""
    while state(grandchild) not in ("", "Z"):  # noqa: ASYNC110 no event says that
        await asyncio.sleep(0.01)


@pytest.mark.slow
async def test_child_process_receives_arguments_environment_folder_and_stdin(tmp_path: Path) -> None:
    script = 'read line; echo "$1|$2|$NAME|$HOME|$(pwd -P)|$line"; echo oops >&2; exit 3'
    command = "/bin/sh", "-c", script, "sh", "$NAME; *", 7
    process = await ChildProcess(command, {"NAME": "ada"}, tmp_path, errors=PIPE).start()

    process.write(b"hello\n")

    assert await process.wait() == 3
    assert await process.stdout.read() == f"$NAME; *|7|ada||{tmp_path}|hello\n".encode()
    assert await process.stderr.read() == b"oops\n"
    await process.stop()
    process.write(b"too late")


@pytest.mark.slow
async def test_child_process_writes_output_to_files_and_inherits_descriptors(tmp_path: Path) -> None:
    with (tmp_path / "log").open("wb") as log, (tmp_path / "more").open("wb") as more:
        script = f"echo out; echo err >&2; echo more > /proc/self/fd/{more.fileno()}"
        process = ChildProcess(("sh", "-c", script), output=log, errors=log, descriptors=[more.fileno()])
        await (await process.start()).wait()
        await process.stop()

    assert [(tmp_path / name).read_text() for name in ("log", "more")] == ["out\nerr\n", "more\n"]


@pytest.mark.slow
async def test_starting_missing_program_raises_file_not_found(tmp_path: Path) -> None:
    with pytest.raises(FileNotFoundError):
        await ChildProcess([tmp_path / "missing"]).start()


@pytest.mark.slow
async def test_child_process_gets_own_process_group_in_same_session() -> None:
    process = await shell("read line")

    assert (os.getpgid(process.pid), os.getsid(process.pid)) == (process.pid, os.getsid(0))
    process.stdin.close()
    assert await process.wait() == 1
    await process.stop()


@pytest.mark.slow
async def test_stop_sends_sigterm_and_lets_child_exit_gracefully() -> None:
    process = await shell("trap 'exit 5' TERM; echo ready; while :; do sleep 0.05; done")
    await process.stdout.readline()

    await process.stop(FOREVER)

    assert (process.returncode, state(process.pid)) == (5, "")


@pytest.mark.slow
@pytest.mark.parametrize("grace", [0, 0.05])
async def test_process_that_ignores_sigterm_is_killed_with_its_children(grace: float) -> None:
    process = await shell(DEAF)
    grandchild = int(await process.stdout.readline())

    await process.stop(grace)

    assert (process.returncode, state(process.pid)) == (-signal.SIGKILL, "")
    await death_of(grandchild)


async def test_grandchildren_are_killed_when_child_process_exits() -> None:
    process = await shell(f"sleep {FOREVER} & echo $!")

    await death_of(int(await process.stdout.read()))
    assert await process.wait() == 0
    await process.stop()


@pytest.mark.slow
async def test_full_pipes_do_not_block_stopping_child_process() -> None:
    process = await shell("yes")
    process.write(bytes(5_000_000))
    await process.stdout.readline()
    await asyncio.sleep(0.1)

    await process.stop()

    assert len(await process.stdout.read()) < 2_000_000, "it has to wait for its reader"


@pytest.mark.slow
async def test_cancelling_stop_kills_process_and_propagates_cancellation() -> None:
    process = await shell(DEAF)
    grandchild = int(await process.stdout.readline())
    stopping = asyncio.create_task(process.stop(FOREVER))
    await asyncio.sleep(0)

    stopping.cancel()
    await asyncio.wait([stopping])

    assert (stopping.cancelled(), state(process.pid)) == (True, "")
    await death_of(grandchild)


@pytest.mark.parametrize("again", [False, True])
@pytest.mark.parametrize("turns", range(1, 7))
async def test_a_cancelled_start_leaves_no_process(turns: int, again: bool) -> None:
    process = ChildProcess(("sleep", FOREVER))
    starting = asyncio.create_task(process.start())
    for _ in range(turns):
        await asyncio.sleep(0)

    if not starting.cancel():
        await process.stop()
    while again and starting.cancel():  # noqa: ASYNC110 in each turn of the loop
        await asyncio.sleep(0)
    await asyncio.wait([starting])

    assert state(process.pid) == ""
