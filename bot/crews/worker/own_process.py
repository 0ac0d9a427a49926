"""Changes the current process: lowers its priority, or separates it from its parent after a fork."""

import ctypes
import os
import signal
import subprocess
import sys

START_METHOD = "fork" if sys.platform == "linux" else "spawn"
"""The start method for ``multiprocessing``. Windows cannot fork, and libraries of macOS may crash after a fork."""
LOWEST_PRIORITY_NICENESS = 19
"""The nice value of the lowest priority, for systems without idle scheduling."""
_CURRENT_PROCESS = ctypes.c_void_p(-1)
"""The handle by which a process of Windows names itself."""
_PR_SET_PDEATHSIG = 1
"""The option of Linux's prctl(2) for the signal that a process gets when its parent dies."""


def use_idle_priority() -> None:
    """Make this process, and the processes that it starts, run only on idle cores.

    A low priority (nice value) would not be enough: another process that wakes up would still wait for the
    end of the current time slice. This process must also stay in its parent's session, since Linux divides
    the cores between sessions first.
    """
    if sys.platform == "win32":
        ctypes.windll.kernel32.SetPriorityClass(_CURRENT_PROCESS, subprocess.IDLE_PRIORITY_CLASS)
    elif sys.platform == "linux":
        try:
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        except OSError:  # a sandbox that forbids it
            os.nice(LOWEST_PRIORITY_NICENESS)
    else:
        os.nice(LOWEST_PRIORITY_NICENESS)


def isolate_forked_process(parent_pid: int, kept_descriptor: int) -> None:
    """Make this forked process die with its parent, and close the files that it inherited.

    Only the standard streams and ``kept_descriptor`` stay open. A spawned process has none of the parent's
    files, so nothing is done for it.
    """
    if sys.platform == "linux" and START_METHOD == "fork":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent_pid:
            os._exit(1)
        os.closerange(3, kept_descriptor)
        os.closerange(kept_descriptor + 1, os.sysconf("SC_OPEN_MAX"))
