"""Unit tests of the task supervisor. ``test_app.py`` tests it within a whole bot."""

import asyncio
from dataclasses import dataclass, field

import pytest
import structlog
from structlog.testing import capture_logs

from bot.basics.errors import Outage
from bot.system.supervisor import TaskSupervisor

pytestmark = pytest.mark.anyio


@dataclass
class Flaky:
    errors: list[Exception]
    fault: str | None = None
    works: asyncio.Event = field(default_factory=asyncio.Event)

    async def run(self) -> None:
        if self.errors:
            raise self.errors.pop(0)
        self.fault = None
        self.works.set()
        await asyncio.Event().wait()


async def test_supervisor_restarts_crashed_task_with_backoff_and_logs_each_fault_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    supervisor, sleep, seen = TaskSupervisor(), asyncio.sleep, []
    part = Flaky([KeyError("a text"), KeyError(), KeyError(), Outage("Redis is down")])

    async def pause(seconds: float) -> None:
        seen.append((seconds, supervisor.faults["part"]))
        await sleep(0)

    with monkeypatch.context() as patch, capture_logs() as logged:
        patch.setattr(asyncio, "sleep", pause)
        supervisor.keep_running("part", part)
        await part.works.wait()
    bug = "a bug in ecos: KeyError, see its log"
    assert seen == [(1, bug), (2, bug), (4, bug), (1, "Redis is down")]
    assert [record["event"] for record in logged] == [f"part: {bug}", "part: Redis is down"]
    assert supervisor.build_report() == {"tasks": ["part"], "ended": [], "faults": {}}
    await supervisor.stop_parts("part")
    assert supervisor.build_report()["tasks"] == []


async def test_the_error_of_an_essential_task_is_logged_and_raised() -> None:
    supervisor = TaskSupervisor()
    with capture_logs() as logged:
        supervisor.start_essential("server", Flaky([KeyError("x")]).run())
        with pytest.raises(KeyError):
            await supervisor.wait_and_raise_failure()
    assert (supervisor.ended_tasks, logged[0]["task"]) == (["server"], "server")


async def test_failure_of_an_essential_task_is_noticed_although_the_log_is_a_closed_pipe(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def write_to_closed_pipe() -> None:
        raise BrokenPipeError

    async def print_progress() -> None:
        write_to_closed_pipe()

    monkeypatch.setattr(structlog, "get_logger", write_to_closed_pipe)
    monkeypatch.setattr(asyncio.get_running_loop(), "call_exception_handler", lambda _: None)
    supervisor = TaskSupervisor()
    supervisor.start_essential("runner", print_progress())
    waiting = asyncio.create_task(supervisor.wait_and_raise_failure())
    for _ in range(10):
        await asyncio.sleep(0)

    assert isinstance(waiting.exception(), BrokenPipeError)
