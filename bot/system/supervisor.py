"""Runs the background work of a replica, so that no task ends unnoticed.

A task is either essential, and its end stops the replica, or it is restarted after an error. Each error is logged.
``/readyz`` and ``ecos doctor`` read the supervisor.
"""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Protocol

import structlog

from bot.errors import Outage
from bot.system.tasks import cancel

PAUSE = 1.0
"""Seconds before a part that failed is restarted. After a bug, it doubles with each failure in a row."""
LONGEST_PAUSE = 300.0

Task = asyncio.Task[None]


class Part(Protocol):
    """Work that the replica can do without for a while."""

    fault: str | None
    """Why it does not work. The supervisor sets it; the part clears it when it works again."""

    async def run(self) -> None:
        """Until it is cancelled."""


class Supervisor:
    def __init__(self) -> None:
        self._essential: dict[str, Task] = {}
        self._parts: dict[str, tuple[Part, Task]] = {}
        self._first: Task | None = None
        self._ended = asyncio.Event()

    def start(self, name: str, work: Coroutine[Any, Any, None]) -> Task:
        """Run essential work. When it ends, for whatever reason, the replica must stop."""
        task = self._essential[name] = asyncio.create_task(work, name=name)
        task.add_done_callback(self._note_end)
        return task

    def keep(self, name: str, part: Part) -> None:
        """Run ``part``, and restart it whenever it fails."""
        self._parts[name] = part, asyncio.create_task(_restarting(name, part), name=name)

    async def stop(self, *names: str) -> None:
        """Cancel these parts, and return when they have ended."""
        tasks = [self._parts.pop(name)[1] for name in names if name in self._parts]
        await cancel(*tasks, again=PAUSE)  # a worker needs time to report that its job has stopped

    @property
    def ended(self) -> list[str]:
        """The essential tasks that have ended."""
        return [name for name, task in self._essential.items() if task.done()]

    @property
    def faults(self) -> dict[str, str]:
        """Why each part that fails does so."""
        return {name: part.fault for name, (part, _) in self._parts.items() if part.fault}

    async def wait(self) -> None:
        """Return when an essential task has ended."""
        await self._ended.wait()

    async def broken(self) -> None:
        """Wait until an essential task has ended, and raise the first error of one."""
        await self.wait()
        if self._first is not None:
            self._first.result()

    def report(self) -> dict[str, Any]:
        """For ``ecos doctor``, as JSON."""
        tasks = [*self._essential, *self._parts]
        return {"tasks": tasks, "ended": self.ended, "faults": self.faults}

    def _note_end(self, task: Task) -> None:
        if not task.cancelled() and (error := task.exception()) is not None:
            self._first = self._first or task
            structlog.get_logger().error(
                "stopped by an error", task=task.get_name(), error=repr(error)
            )
        self._ended.set()


async def attempt(name: str, part: Part, work: Callable[[], Awaitable[None]]) -> bool:
    """Do ``work`` of ``part`` once; an error becomes its fault, and is logged if it is new. True if it was a bug."""
    try:
        await work()
    except Exception as error:  # noqa: BLE001 even a bug in a part must not stop the replica
        bug = not isinstance(error, Outage)
        fault = f"a bug in ecos: {type(error).__name__}, see its log" if bug else str(error)
        if fault != part.fault:
            structlog.get_logger().warning(f"{name}: {fault}", exc_info=bug)
        part.fault = fault
        return bug
    return False


async def _restarting(name: str, part: Part) -> None:
    pause = PAUSE

    async def run() -> None:
        nonlocal pause
        try:
            await part.run()
        finally:
            pause = min(2 * pause, LONGEST_PAUSE) if part.fault else PAUSE

    while True:
        if not await attempt(name, part, run):
            pause = PAUSE
        await asyncio.sleep(pause)
