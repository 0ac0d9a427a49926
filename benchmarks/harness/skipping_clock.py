"""A clock that ecos and the simulated GitHub share, and that skips the time in which both only wait.

Work takes its real time, and each timer of ecos still fires. So hours under GitHub's real limits pass in minutes.
"""

import mmap
import os
import selectors
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from time import monotonic_ns, time_ns

from bot.basics.vocabulary import Instant

_SKIPPED_NS, _HOLDS = range(2)
_QUIET_SECONDS = 0.001


class SkippingClock:
    """Processes that open the same ``path`` have the same time. Only ecos skips, and only the benchmark holds."""

    def __init__(self, path: Path) -> None:
        self.path = path
        with path.open("a+b") as file:
            file.truncate(mmap.PAGESIZE)
            self._shared = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")

    def __call__(self) -> Instant:
        return Instant(self.read_wall_ns() // 1_000_000)

    def read_wall_ns(self) -> int:
        return time_ns() + self._shared[_SKIPPED_NS]

    def read_monotonic_ns(self) -> int:
        return monotonic_ns() + self._shared[_SKIPPED_NS]

    def skip(self, seconds: float) -> None:
        self._shared[_SKIPPED_NS] += round(seconds * 1e9)

    @property
    def is_held(self) -> bool:
        return self._shared[_HOLDS] > 0

    @contextmanager
    def hold(self) -> Iterator[None]:
        """Follow real time within the block."""
        self._shared[_HOLDS] += 1
        try:
            yield
        finally:
            self._shared[_HOLDS] -= 1


class SkippingSelector(selectors.EpollSelector):
    """Lets an event loop skip to its next timer, if neither this process nor its parent has any work."""

    def __init__(self, clock: SkippingClock) -> None:
        super().__init__()
        self._clock = clock

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        if timeout is None or timeout <= _QUIET_SECONDS or _has_child():
            return super().select(timeout)
        events = super().select(_QUIET_SECONDS)
        if events or _is_other_thread_working() or self._clock.is_held:
            return events
        events = super().select(0)  # A thread may have answered just before it fell asleep.
        if not events:
            self._clock.skip(timeout - _QUIET_SECONDS)
        return events


def _has_child() -> bool:
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def _is_other_thread_working() -> bool:
    """Return whether the parent or another thread of this process runs, or waits for a core or the disk."""
    others = (thread.native_id for thread in threading.enumerate() if thread is not threading.current_thread())
    return not all(map(_is_asleep, (os.getppid(), *others)))


def _is_asleep(thread_id: int | None) -> bool:
    try:
        status = Path(f"/proc/{thread_id}/task/{thread_id}/stat").read_bytes()
    except OSError:  # It is just starting or ending.
        return False
    return status.rpartition(b") ")[2].startswith(b"S")
