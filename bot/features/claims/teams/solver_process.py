"""Starts ``solver.py`` in the crews' interpreter when it is needed, and asks it one question at a time."""

import asyncio
import contextlib
import json
from asyncio.subprocess import PIPE
from collections.abc import Callable
from pathlib import Path

from bot.crews.missing import explain_missing_crewai, write_install_command
from bot.crews.settings import CrewSettings
from bot.errors import Outage
from bot.system.child_process import ChildProcess

Check = Callable[[dict[int, int]], bool]

DEADLINE = 30.0
"""Seconds for one answer, with the start of the process."""


class SolverProcess:
    def __init__(self, settings: CrewSettings, deadline: float = DEADLINE) -> None:
        self._settings = settings
        self._deadline = deadline
        self._turn = asyncio.Lock()
        self._process: ChildProcess | None = None
        self._closed = False

    async def ask(self, line: bytes, valid: Check) -> dict[int, int]:
        """The worker of each task. Raises Outage. If the call is cancelled, the process is killed."""
        python = self._settings.python
        idle = self._settings.idle
        try:
            async with self._turn, asyncio.timeout(self._deadline):
                if self._process is not None:
                    with contextlib.suppress(Outage):  # it has ended since the last question
                        return await self._answer(self._process, line, valid)
                if self._closed:
                    raise Outage("ecos is stopping")
                command = python, "-I", Path(__file__).with_name("solver.py"), idle / 1000
                environment = {**dict(self._settings.environment), "OPENBLAS_NUM_THREADS": "1"}
                self._process = await ChildProcess(command, environment, errors=PIPE).start()
                return await self._answer(self._process, line, valid)
        except TimeoutError:
            raise Outage(f"scipy took more than {self._deadline:g} s") from None
        except OSError as error:
            raise Outage(
                f"no interpreter for crews at {python} ({error.strerror}). {explain_missing_crewai(python)}"
            ) from None

    async def close(self) -> None:
        self._closed = True
        if self._process is not None:
            self._process.kill()
        async with self._turn:
            await self._stop()

    async def _answer(self, process: ChildProcess, line: bytes, valid: Check) -> dict[int, int]:
        try:
            process.write(line + b"\n")
            answer = await process.stdout.readuntil()
        except (asyncio.IncompleteReadError, asyncio.LimitOverrunError):
            why = await self._stop() or "it ended without an answer"
            install = write_install_command(self._settings.python)
            advice = f"; run `{install}`" if "No module" in why else ""
            raise Outage(f"the solver failed in {self._settings.python}: {why}{advice}") from None
        except asyncio.CancelledError:
            await self._stop()
            raise
        with contextlib.suppress(ValueError, TypeError):
            if valid(given := dict(json.loads(answer))):
                return given
        await self._stop()  # its next line might answer this question
        raise Outage("the solver's answer is invalid: check ECOS_CREW_PYTHON")

    async def _stop(self) -> str:
        """Returns the last line of its errors."""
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
