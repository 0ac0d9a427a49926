"""Lets an attempt or a job know which of its programs runs now, however deep in its code that was started."""

import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from contextvars import ContextVar

from bot.runner.agents.progress import ProgramProgress
from bot.runner_api.activity import MAX_ACTIVITY_CHARS, Activity

MIN_SILENCE_SECONDS = 15
"""A shorter pause in an agent's output is not called a silence."""

_current_tracker = ContextVar["ActivityTracker | None"]("activity_tracker", default=None)
_following_trackers: list[ActivityTracker] = []


class ActivityTracker:
    """Knows the running programs of one attempt or job. ``tell`` prints a sentence about it for the person."""

    def __init__(self, subject: str, tell: Callable[[str], None], *, job_kind: str = "") -> None:
        self.subject = subject
        self.job_kind = job_kind
        self.tell = tell
        self.describers: list[Callable[[], Activity]] = []

    @property
    def current(self) -> Activity | None:
        """What the program that was started last is doing, or ``None`` if none runs."""
        return self.describers[-1]() if self.describers else None

    @contextmanager
    def follow_programs(self) -> Iterator[None]:
        """Follow the programs that the block starts, and those of the tasks that it creates."""
        token = _current_tracker.set(self)
        _following_trackers.append(self)
        try:
            yield
        finally:
            _following_trackers.remove(self)
            _current_tracker.reset(token)


def list_trackers() -> list[ActivityTracker]:
    """List those of all attempts and jobs of this process, which may have several loops of jobs but has one screen."""
    return [*_following_trackers]


def tell_person(sentence: str) -> None:
    if tracker := _current_tracker.get():
        with suppress(OSError):  # A closed output is no fault of the program.
            tracker.tell(f"{tracker.subject}: {sentence}")


def describe_agent(progress: ProgramProgress) -> Activity:
    silent_seconds = int(progress.silent_seconds)
    if progress.outage and progress.outage.stop_at_seconds is None:
        return Activity("outage", silent_seconds, progress.outage.gateway[:MAX_ACTIVITY_CHARS])
    if silent_seconds < MIN_SILENCE_SECONDS:
        return Activity("agent", int(progress.seconds))
    return Activity("tool" if progress.open_tool else "silence", silent_seconds, progress.open_tool)


def show_agent(progress: ProgramProgress) -> AbstractContextManager[None]:
    return _show(lambda: describe_agent(progress))


def show_command(command: str, progress: ProgramProgress) -> AbstractContextManager[None]:
    name = " ".join(command.split())[:MAX_ACTIVITY_CHARS]
    return _show(lambda: Activity("command", int(progress.seconds), name))


def show_wait_for_gateway(gateway: str, earlier_seconds: float) -> AbstractContextManager[None]:
    since = time.monotonic() - earlier_seconds
    return _show(lambda: Activity("outage", int(time.monotonic() - since), gateway[:MAX_ACTIVITY_CHARS]))


@contextmanager
def _show(describe: Callable[[], Activity]) -> Iterator[None]:
    tracker = _current_tracker.get()
    describers = tracker.describers if tracker else []
    describers.append(describe)
    try:
        yield
    finally:
        describers.remove(describe)
