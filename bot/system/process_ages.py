"""Tells how long ago the processes below a program were started. Not for Windows, where the job object knows that."""

import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

assert sys.platform != "win32"


class _Process(NamedTuple):
    pid: int
    parent_pid: int
    age_seconds: float


def list_ages_below_children(pid: int) -> list[float]:
    """List the ages, in seconds, of all descendants of the children of ``pid``. Raises OSError."""
    processes = _read_proc_folder() if sys.platform == "linux" else _ask_ps()
    ages: list[float] = []
    parents = {process.pid for process in processes if process.parent_pid == pid}
    while children := [process for process in processes if process.parent_pid in parents]:
        ages += (child.age_seconds for child in children)
        parents = {child.pid for child in children}
    return ages


def _read_proc_folder() -> list[_Process]:
    uptime_seconds = float(Path("/proc/uptime").read_bytes().split()[0])
    processes = []
    for file in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError, ValueError):  # It has just ended.
            state, parent_pid, *fields = file.read_bytes().rpartition(b")")[2].split()
            started_at_seconds = int(fields[17]) / os.sysconf("SC_CLK_TCK")
            if state != b"Z":
                processes.append(_Process(int(file.parent.name), int(parent_pid), uptime_seconds - started_at_seconds))
    return processes


def _ask_ps() -> list[_Process]:
    table = subprocess.run(("/bin/ps", "-xo", "pid=,ppid=,etime="), capture_output=True, check=False).stdout
    return [
        _Process(int(pid), int(parent_pid), _parse_elapsed_seconds(elapsed))
        for pid, parent_pid, elapsed in map(bytes.split, table.splitlines())
    ]


def _parse_elapsed_seconds(elapsed: bytes) -> int:
    """Parse a duration in the form ``[[DAYS-]HOURS:]MINUTES:SECONDS``."""
    numbers = reversed(elapsed.replace(b"-", b":").split(b":"))
    return sum(int(number) * unit for number, unit in zip(numbers, (1, 60, 3_600, 86_400), strict=False))
