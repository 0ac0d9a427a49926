"""Defines what code needs to post a job and wait for it, in a worker as in the handler of an operation."""

from collections.abc import Awaitable
from typing import Protocol

from bot.orchestrator.jobs.board import JobBoard
from bot.state.model import State


class Signal(Protocol):
    def set(self) -> None: ...

    def wait(self) -> Awaitable[object]: ...


class JobPoster(Protocol):
    """A ``WorkerContext``, or the ``Calls`` of a handler. Only the leader's board has runners."""

    @property
    def state(self) -> State: ...

    @property
    def job_board(self) -> JobBoard: ...

    @property
    def is_leading(self) -> bool: ...

    def create_signal(self) -> Signal: ...
