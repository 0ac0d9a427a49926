"""The parent of a program that must leave no process behind. Not for Windows; see ``process_tree.py``.

It is started as a script, ``keeper.py SOCKET MARK COMMAND…``, and imports only the standard library. On the socket it
reports the error number of the start, or 0. When the other end closes, it ends the program. Its exit code is the
program's, or 128 plus the signal that ended that. It avoids ``subprocess``, whose import would slow down each start.
"""

import sys

assert sys.platform != "win32"

import ctypes
import os
import select
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import suppress

GRACE = 3
"""Seconds between SIGTERM and SIGKILL."""
MARK = "ECOS_PROCESS_TREE"
"""A variable by which processes are found if they have no keeper: it was killed, or this is macOS."""
_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36


def kill_marked(mark: str) -> None:
    entry = f"{MARK}={mark}".encode()

    def marked() -> list[int]:
        if sys.platform == "linux":
            return [pid for pid, data in _of_all("environ") if entry in data.split(b"\0")]
        else:  # noqa: RET505 mypy skips the other system's branch only in this form
            import subprocess  # noqa: PLC0415

            command = ("/bin/ps", "-xEww", "-o", "pid=,command=")
            rows = subprocess.run(command, capture_output=True, check=False).stdout  # noqa: S603
            return [int(row[0]) for row in map(bytes.split, rows.splitlines()) if entry in row]

    _kill_all(marked)


def _of_all(name: str) -> Iterator[tuple[int, bytes]]:
    for pid in filter(str.isdigit, os.listdir("/proc")):  # noqa: PTH208 pathlib is slow to import
        with (
            suppress(OSError),
            os.fdopen(os.open(f"/proc/{pid}/{name}", os.O_RDONLY), "rb") as file,
        ):
            yield int(pid), file.read()


def _kill_all(find: Callable[[], list[int]]) -> None:
    """Again and again, since they may start others. One that runs as another user cannot be killed."""
    end = time.monotonic() + GRACE
    while (found := find()) and time.monotonic() < end:
        for pid in found:
            with suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        time.sleep(0.005)


def _start(command: list[str], mark: str) -> int:
    """The id of the process, once it runs the program. Raises OSError."""
    if sys.platform == "linux":
        prctl = ctypes.CDLL(None).prctl
        prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # orphans become children of this process
    failures, failed = os.pipe()  # a successful exec closes it
    if (pid := os.fork()) == 0:
        try:
            os.setsid()  # in a new session it cannot read or type in the user's terminal
            if sys.platform == "linux":
                prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
            for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
                signal.signal(ignored_by_python, signal.SIG_DFL)
            os.execvpe(command[0], command, os.environ | {MARK: mark})  # noqa: S606
        except OSError as error:
            os.write(failed, str(error.errno).encode())
        finally:
            os._exit(127)
    os.close(failed)
    if number := int(os.read(failures, 16) or 0):
        os.waitpid(pid, 0)
        raise OSError(number, os.strerror(number))
    return pid


class _Program:
    def __init__(self, command: list[str], mark: str) -> None:
        self.code: int | None = None
        self._pid = _start(command, mark)

    def send(self, number: int) -> None:
        with suppress(OSError):
            os.killpg(self._pid, number)

    def reap(self) -> bool:
        """Whether this process still has a child."""
        try:
            while (ended := os.waitpid(-1, os.WNOHANG))[0]:
                if ended[0] == self._pid:
                    code = os.waitstatus_to_exitcode(ended[1])
                    self.code = code if code >= 0 else 128 - code
        except ChildProcessError:
            return False
        return True

    def children(self) -> list[int]:
        own = str(os.getpid()).encode()
        rows = _of_all("stat") if self.reap() else ()
        return [pid for pid, data in rows if data.rpartition(b")")[2].split()[1:2] == [own]]


def _keep(line: int, mark: str, command: list[str]) -> int:
    os.set_inheritable(line, False)
    signals, wake = os.pipe()
    os.set_blocking(wake, False)
    signal.set_wakeup_fd(wake)
    for number in (signal.SIGCHLD, signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(number, lambda *_: None)
    try:
        program = _Program(command, mark)
    except OSError as error:
        os.write(line, str(error.errno).encode())
        return 127
    with suppress(OSError):  # the parent is gone already
        os.write(line, b"0")
    os.closerange(0, 2)
    end: float | None = None
    while program.reap() and program.code is None and (end is None or time.monotonic() < end):
        watched, pause = ([signals], 0.05) if end else ([signals, line], None)
        ready = select.select(watched, [], [], pause)[0]
        caught = set(os.read(signals, 4096)) if signals in ready else set()
        if end is None and (line in ready or caught - {signal.SIGCHLD}):
            program.send(signal.SIGTERM)
            end = time.monotonic() + GRACE
    program.send(signal.SIGKILL)
    if sys.platform == "linux":
        _kill_all(program.children)
    else:
        kill_marked(mark)
    return 128 + signal.SIGKILL if program.code is None else program.code


if __name__ == "__main__":
    os._exit(_keep(int(sys.argv[1]), sys.argv[2], sys.argv[3:]))
