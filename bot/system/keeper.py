"""Runs as the parent of a program that must leave no process behind. Not for Windows; see ``process_tree.py``.

The keeper is started as a script, ``keeper.py SOCKET MARK COMMAND…``, and imports only the standard library.
On the socket it reports the error number of the program's start, or 0. When the other end closes the socket,
it ends the program. Its exit code is the program's, or 128 plus the signal that ended the program.
"""

__lazy_modules__ = ["subprocess"]  # Only macOS needs it, and its import would slow down each start.

import sys

assert sys.platform != "win32"

import ctypes
import os
import select
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import suppress

GRACE_SECONDS = 3
"""The time between SIGTERM and SIGKILL."""
MARK_VARIABLE = "ECOS_PROCESS_TREE"
"""The environment variable that marks a program's processes.

They are found by it if no keeper can adopt them, because the keeper was killed or this is macOS.
"""
_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36
_MAX_EXEC_SECONDS = 1
_MAX_PROC_FILE_BYTES = 6 * 2**20
"""Linux starts no program with a larger environment."""

# The numbers of the fields of /proc/PID/stat, as in proc(5).
_STATE = 3
_PARENT_PID = 4
_MEMORY_SIZE = 23
_CODE_START = 26
_ENVIRONMENT_START = 50
_ENVIRONMENT_END = 51


def kill_marked_processes(mark: str) -> None:
    """Kill all processes whose environment has ``mark`` as the value of ``MARK_VARIABLE``."""
    entry = f"{MARK_VARIABLE}={mark}".encode()
    found_pids = set[int]()

    def find_marked_pids() -> list[int]:
        if sys.platform == "linux":
            # A killed process loses its environment some time before it has closed its files.
            found_pids.update(pid for pid in _list_pids() if entry in _read_environment(pid).split(b"\0"))
            found_pids.difference_update([pid for pid in found_pids if _has_exited(pid)])
            return [*found_pids]
        else:  # noqa: RET505 mypy skips the other system's branch only in this form
            command = ("/bin/ps", "-xEww", "-o", "pid=,command=")
            rows = subprocess.run(command, capture_output=True, check=False).stdout  # noqa: S603
            return [int(row[0]) for row in map(bytes.split, rows.splitlines()) if entry in row]

    _kill_all(find_marked_pids)


def _list_pids() -> list[int]:
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]  # noqa: PTH208 pathlib is slow to import


def _read_proc_file(pid: int, name: str) -> bytes:
    """Read ``/proc/PID/name`` with one call, so that an ``exec`` cannot cut it short. Raises OSError."""
    descriptor = os.open(f"/proc/{pid}/{name}", os.O_RDONLY)
    try:
        return os.read(descriptor, _MAX_PROC_FILE_BYTES)
    finally:
        os.close(descriptor)


def _read_status(pid: int) -> dict[int, bytes]:
    """Return the fields of ``/proc/PID/stat`` by their numbers, or none if the process is gone."""
    try:
        return dict(enumerate(_read_proc_file(pid, "stat").rpartition(b")")[2].split(), start=_STATE))
    except OSError:
        return {}


def _has_exited(pid: int) -> bool:
    return _read_status(pid).get(_STATE) in {None, b"Z", b"X"}


def _read_environment(pid: int) -> bytes:
    """Return the environment of a process. Linux shows none during an ``exec``, so this waits for the end of that."""
    deadline = time.monotonic() + _MAX_EXEC_SECONDS
    with suppress(OSError):
        while not (environment := _read_proc_file(pid, "environ")):
            if _has_no_environment(pid) or time.monotonic() > deadline:
                break
            time.sleep(0.001)
        return environment
    return b""


def _has_no_environment(pid: int) -> bool:
    """Return whether a process runs no program, or one that was given no variables."""
    status = _read_status(pid)
    if status.get(_MEMORY_SIZE, b"0") == b"0":
        return True
    is_loaded = status[_CODE_START] != b"0"
    return is_loaded and status.get(_ENVIRONMENT_START) == status.get(_ENVIRONMENT_END)


def _kill_all(find_pids: Callable[[], list[int]]) -> None:
    """Kill the processes that ``find_pids`` returns. Repeat until none is left, since a process may fork meanwhile.

    This gives up after ``GRACE_SECONDS``, since a process that runs as another user cannot be killed.
    """
    deadline = time.monotonic() + GRACE_SECONDS
    while (pids := find_pids()) and time.monotonic() < deadline:
        for pid in pids:
            with suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        time.sleep(0.005)


def _spawn_program(command: list[str], mark: str) -> int:
    """Start ``command`` in a new session, and return its process id once it runs the program. Raises OSError."""
    if sys.platform == "linux":
        prctl = ctypes.CDLL(None).prctl
        prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # orphans become children of this process
    error_reader, error_writer = os.pipe()  # a successful exec closes it
    if (pid := os.fork()) == 0:
        try:
            os.setsid()  # in a new session it cannot read or type in the user's terminal
            if sys.platform == "linux":
                prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
            for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
                signal.signal(ignored_by_python, signal.SIG_DFL)
            os.execvpe(command[0], command, os.environ | {MARK_VARIABLE: mark})  # noqa: S606
        except OSError as error:
            os.write(error_writer, str(error.errno).encode())
        finally:
            os._exit(127)
    os.close(error_writer)
    if error_number := int(os.read(error_reader, 16) or 0):
        os.waitpid(pid, 0)
        raise OSError(error_number, os.strerror(error_number))
    return pid


class _ChildProgram:
    """The program that the keeper has started, with its exit code once it has ended."""

    def __init__(self, command: list[str], mark: str) -> None:
        self.exit_code: int | None = None
        self._pid = _spawn_program(command, mark)

    def send_signal(self, signal_number: int) -> None:
        """Send a signal to the program's whole process group."""
        with suppress(OSError):
            os.killpg(self._pid, signal_number)

    def reap_children(self) -> bool:
        """Collect the children that have exited, and return whether this process still has a child."""
        try:
            while (pid_and_status := os.waitpid(-1, os.WNOHANG))[0]:
                if pid_and_status[0] == self._pid:
                    code = os.waitstatus_to_exitcode(pid_and_status[1])
                    self.exit_code = code if code >= 0 else 128 - code
        except ChildProcessError:
            return False
        return True

    def list_child_pids(self) -> list[int]:
        """List the ids of this process's children, which include the orphans that it has adopted."""
        own_pid = str(os.getpid()).encode()
        pids = _list_pids() if self.reap_children() else []
        return [pid for pid in pids if _read_status(pid).get(_PARENT_PID) == own_pid]


def _run_keeper(control_socket: int, mark: str, command: list[str]) -> int:
    """Run ``command`` until it exits or is told to end, kill all that it left, and return the keeper's exit code."""
    os.set_inheritable(control_socket, False)
    signal_reader, signal_writer = os.pipe()
    os.set_blocking(signal_writer, False)
    signal.set_wakeup_fd(signal_writer)
    for signal_number in (signal.SIGCHLD, signal.SIGTERM, signal.SIGHUP, signal.SIGINT):
        signal.signal(signal_number, lambda *_: None)
    try:
        program = _ChildProgram(command, mark)
    except OSError as error:
        os.write(control_socket, str(error.errno).encode())
        return 127
    with suppress(OSError):  # the parent is gone already
        os.write(control_socket, b"0")
    os.closerange(0, 2)
    kill_deadline: float | None = None
    while (
        program.reap_children()
        and program.exit_code is None
        and (kill_deadline is None or time.monotonic() < kill_deadline)
    ):
        watched, timeout = ([signal_reader], 0.05) if kill_deadline else ([signal_reader, control_socket], None)
        ready = select.select(watched, [], [], timeout)[0]
        caught_signals = set(os.read(signal_reader, 4096)) if signal_reader in ready else set()
        if kill_deadline is None and (control_socket in ready or caught_signals - {signal.SIGCHLD}):
            program.send_signal(signal.SIGTERM)
            kill_deadline = time.monotonic() + GRACE_SECONDS
    program.send_signal(signal.SIGKILL)
    if sys.platform == "linux":
        _kill_all(program.list_child_pids)
    else:
        kill_marked_processes(mark)
    return 128 + signal.SIGKILL if program.exit_code is None else program.exit_code


if __name__ == "__main__":
    os._exit(_run_keeper(int(sys.argv[1]), sys.argv[2], sys.argv[3:]))
