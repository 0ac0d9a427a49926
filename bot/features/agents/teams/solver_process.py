"""Starts ``solver.py`` in the crews' interpreter when it is needed, and sends it one problem at a time."""

import asyncio
import contextlib
import json
from asyncio.subprocess import PIPE
from collections.abc import Callable
from pathlib import Path

from bot.basics.errors import Outage
from bot.crews.install_check import (
    CrewaiMissing,
    advise_installing_crewai,
    explain_missing_crewai,
    find_crew_environment,
)
from bot.crews.settings import CrewSettings
from bot.system.child_process import ChildProcess

SolutionValidator = Callable[[dict[int, int]], bool]

SOLVER_TIMEOUT_SECONDS = 30.0
"""The time that the solver has for one answer, including the start of its process."""


class SolverProcess:
    """The child process that computes optimal assignments. It is started on demand."""

    def __init__(self, settings: CrewSettings, deadline: float = SOLVER_TIMEOUT_SECONDS) -> None:
        self._settings = settings
        self._timeout_seconds = deadline
        self._lock = asyncio.Lock()
        self._process: ChildProcess | None = None
        self._closed = False

    async def solve(self, line: bytes, is_valid: SolutionValidator) -> dict[int, int]:
        """Send one problem to the solver, and return the index of the worker for each task's index.

        Raises Outage. If the call is cancelled, the process is killed.
        """
        idle_timeout = self._settings.idle
        try:
            async with self._lock, asyncio.timeout(self._timeout_seconds):
                if self._process is not None:
                    with contextlib.suppress(Outage):  # it has ended since the last question
                        return await self._request_solution(self._process, line, is_valid)
                if self._closed:
                    raise Outage("ecos is stopping")
                python = self._settings.python or find_crew_environment().python
                command = python, "-I", Path(__file__).with_name("solver.py"), idle_timeout / 1000
                environment = {**dict(self._settings.environment), "OPENBLAS_NUM_THREADS": "1"}
                self._process = await ChildProcess(command, environment, errors=PIPE).start()
                return await self._request_solution(self._process, line, is_valid)
        except TimeoutError:
            raise Outage(f"scipy took more than {self._timeout_seconds:g} s") from None
        except CrewaiMissing as error:
            raise Outage(f"SciPy comes with CrewAI. {error}") from None
        except OSError as error:
            remedy = explain_missing_crewai(self._settings)
            raise Outage(f"no interpreter for crews at {python} ({error.strerror}). {remedy}") from None

    async def close(self) -> None:
        self._closed = True
        if self._process is not None:
            self._process.kill()
        async with self._lock:
            await self._stop_process()

    async def _request_solution(
        self, process: ChildProcess, line: bytes, is_valid: SolutionValidator
    ) -> dict[int, int]:
        """Write one problem to ``process`` and return its validated answer. On failure, stop the process and
        raise Outage.
        """
        try:
            process.write(line + b"\n")
            answer = await process.stdout.readuntil()
        except asyncio.IncompleteReadError, asyncio.LimitOverrunError:
            reason = await self._stop_process() or "it ended without an answer"
            advice = ""
            if "No module" in reason:
                advice = f"; {advise_installing_crewai(is_named=self._settings.python is not None)}"
            raise Outage(f"the solver failed in {process.command[0]}: {reason}{advice}") from None
        except asyncio.CancelledError:
            await self._stop_process()
            raise
        with contextlib.suppress(ValueError, TypeError):
            if is_valid(worker_by_task := dict(json.loads(answer))):
                return worker_by_task
        await self._stop_process()  # its next line might answer this question
        raise Outage("the solver's answer is invalid: check ECOS_CREW_PYTHON")

    async def _stop_process(self) -> str:
        """Kill the solver's process, and return the last line of its error output."""
        process = self._process
        self._process = None
        if process is None:
            return ""
        try:
            process.kill()
            errors = await process.stderr.read()
        finally:
            await process.stop()
        return errors.decode(errors="replace").strip().rpartition("\n")[2][:200]
