"""What a process does to itself: lowers its priority, or separates itself from its parent."""

import ctypes
import os
import signal
import sys

START_METHOD = "fork" if sys.platform == "linux" else "spawn"
"""For multiprocessing. Windows cannot fork, and libraries of macOS may crash after a fork."""
LEAST = 19
"""The lowest priority, for systems without idle scheduling."""
_PR_SET_PDEATHSIG = 1
"""The option of Linux's prctl(2) for the signal that a process gets when its parent dies."""


def stand_back() -> None:
    """Run only on idle cores. The processes that this one starts do so too.

    A low priority (nice value) would not be enough: a process that wakes up would still wait for the end of the current
    time slice. The process must also stay in its parent's session: Linux divides the cores between sessions first.
    """
    if sys.platform == "win32":
        from bot.system.windows import lower_priority  # noqa: PLC0415

        lower_priority()
    elif sys.platform == "linux":
        try:
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
        except OSError:  # a sandbox that forbids it
            os.nice(LEAST)
    else:
        os.nice(LEAST)


def after_fork(parent: int, kept: int) -> None:
    """Die with ``parent``, and close all its files but the descriptor ``kept``. A spawned process has none of them."""
    if sys.platform == "linux" and START_METHOD == "fork":
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent:
            os._exit(1)
        os.closerange(3, kept)
        os.closerange(kept + 1, os.sysconf("SC_OPEN_MAX"))
