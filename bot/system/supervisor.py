"""Runs the background work of a replica, so that no task ends unnoticed.

A task is either essential, and its end stops the replica, or it is restarted after an error. Each error is logged.
``/readyz`` and ``ecos doctor`` read the supervisor.
"""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, Protocol

import structlog

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.system.reports import TasksReport
from bot.system.tasks import cancel_and_wait

RESTART_DELAY_SECONDS = 1.0
"""The time before a part that failed is restarted. After a bug, it doubles with each failure in a row."""
MAX_RESTART_DELAY_SECONDS = 300.0

Task = asyncio.Task[None]


class RestartablePart(Protocol):
    """Background work that the replica can do without for a while, and that is restarted after an error."""

    fault: str | None
    """Why the part does not work. The supervisor sets this, and the part clears it when it works again."""

    async def run(self) -> None:
        """Do the part's work until the call is cancelled."""


class TaskSupervisor:
    """Runs a replica's background tasks: it reports when an essential one ends, and restarts the others."""

    def __init__(self) -> None:
        self._essential_tasks: dict[str, Task] = {}
        self._parts: dict[str, tuple[RestartablePart, Task]] = {}
        self._first_failed_task: Task | None = None
        self._essential_task_ended = asyncio.Event()

    def start_essential(self, name: str, work: Coroutine[Any, Any, None]) -> Task:
        """Run ``work`` as an essential task. When it ends, for whatever reason, the replica must stop."""
        task = self._essential_tasks[name] = asyncio.create_task(work, name=name)
        task.add_done_callback(self._on_essential_task_done)
        return task

    def keep_running(self, name: str, part: RestartablePart) -> None:
        """Run ``part``, and restart it whenever it fails."""
        self._parts[name] = part, asyncio.create_task(_run_with_restarts(name, part), name=name)

    async def stop_parts(self, *names: str) -> None:
        """Cancel the parts with these ``names``, and return when they have ended."""
        tasks = [self._parts.pop(name)[1] for name in names if name in self._parts]
        # A worker needs time to report that its job has stopped.
        await cancel_and_wait(*tasks, repeat_seconds=RESTART_DELAY_SECONDS)

    @property
    def ended_tasks(self) -> list[str]:
        """The names of the essential tasks that have ended."""
        return [name for name, task in self._essential_tasks.items() if task.done()]

    @property
    def faults(self) -> dict[str, str]:
        """The reason why each failing part fails, by the part's name."""
        return {name: part.fault for name, (part, _) in self._parts.items() if part.fault}

    async def wait(self) -> None:
        """Wait until an essential task has ended."""
        await self._essential_task_ended.wait()

    async def wait_and_raise_failure(self) -> None:
        """Wait until an essential task has ended. If any has failed, raise the error of the first that did."""
        await self.wait()
        if self._first_failed_task is not None:
            self._first_failed_task.result()

    def build_report(self) -> TasksReport:
        """Return the names of all tasks, the ended tasks and the faults as JSON, for ``ecos doctor``."""
        tasks = [*self._essential_tasks, *self._parts]
        return {"tasks": tasks, "ended": self.ended_tasks, "faults": self.faults}

    def _on_essential_task_done(self, task: Task) -> None:
        self._essential_task_ended.set()  # First, since logging fails too if the output is a closed pipe.
        if not task.cancelled() and (error := task.exception()) is not None:
            self._first_failed_task = self._first_failed_task or task
            structlog.get_logger().error("stopped by an error", task=task.get_name(), error=repr(error))


async def run_and_record_fault(name: str, part: RestartablePart, work: Callable[[], Awaitable[None]]) -> bool:
    """Run ``work`` once for ``part``, and return whether it failed because of a bug.

    An error is not raised. It becomes the part's ``fault``, and is logged if it is new.
    """
    try:
        await work()
    except Exception as error:  # noqa: BLE001 even a bug in a part must not stop the replica
        is_bug = not isinstance(error, Outage)
        fault = f"a bug in ecos: {type(error).__name__}, see its log" if is_bug else str(error)
        if fault != part.fault:
            structlog.get_logger().warning(f"{name}: {fault}", exc_info=is_bug)
        part.fault = fault
        return is_bug
    return False


async def _run_with_restarts(name: str, part: RestartablePart) -> None:
    """Run ``part`` forever, restarting it after a delay each time it ends. Repeated bugs lengthen the delay."""
    doublings = 0

    async def run_and_update_delay() -> None:
        nonlocal doublings
        try:
            await part.run()
        finally:
            doublings = doublings + 1 if part.fault else 0

    while True:
        if not await run_and_record_fault(name, part, run_and_update_delay):
            doublings = 0
        delay = compute_backoff(RESTART_DELAY_SECONDS, doublings, MAX_RESTART_DELAY_SECONDS)
        await asyncio.sleep(delay)
