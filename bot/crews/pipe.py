"""The bot's connection to the crews' supervisor: starts it when it is first needed, and kills it when it fails.

The supervisor's environment has only what is listed here. Its home and working directory are new, empty folders, and
of the bot's code it gets only ``worker/``. The model's key is sent through the pipe, since other
processes can read an environment in ``/proc``.
"""

import asyncio
import json
import shutil
import tempfile
from asyncio.subprocess import DEVNULL
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from bot.crews import worker
from bot.crews.install_check import CrewaiMissing, check_crewai, explain_missing_crewai, select_crew_python
from bot.crews.llm.providers import resolve_model_route
from bot.crews.settings import CrewSettings
from bot.crews.wire import (
    Broken,
    CrewRunId,
    Ended,
    Line,
    MalformedLine,
    Ready,
    decode_run_message,
    decode_supervisor_message,
)
from bot.crews.worker.messages import FOREGROUND_OPTION, MAX_LINE_BYTES
from bot.system.child_process import ChildProcess
from bot.system.places import create_home_folder

KILL_GRACE_SECONDS = 60.0
"""How long the supervisor may take to end a run that it was told to kill. After that it is killed with all its runs."""

WORKER_PACKAGE = "ecos_worker"
"""The name under which the crews' interpreter imports ``worker/``."""

FORCED_ENVIRONMENT = {
    "CREWAI_DISABLE_TELEMETRY": "true",
    "CREWAI_DISABLE_TRACKING": "true",
    "CREWAI_DISABLE_VERSION_CHECK": "true",
    "CREWAI_TRACING_ENABLED": "false",
    "OTEL_SDK_DISABLED": "true",
    "LITELLM_LOCAL_MODEL_COST_MAP": "True",  # or it downloads its list of prices at each start
    # On import, CrewAI loads the first `.env` above its own files, which under uv or pipx may be the home folder's.
    "PYTHON_DOTENV_DISABLED": "1",
    "PYTHONNOUSERSITE": "1",
    "PYTHONUTF8": "1",
    "TOKENIZERS_PARALLELISM": "false",
}
"""The variables that turn off the telemetry, messages and `.env` files of CrewAI and its libraries."""


class SupervisorGone(Exception):
    """Raised if the crews' supervisor has ended or never started. The message is one line for people."""


class SupervisorNotInstalled(SupervisorGone):
    """Raised if there is no interpreter with CrewAI in which to start a supervisor."""


class RunEnded(Exception):
    """Raised if the process of a run has ended while it was needed. The message is one line for people."""


class SupervisorConnection:
    """Starts one supervisor process and talks to it until it ends. Create it within a running event loop."""

    def __init__(self, crew_settings: CrewSettings) -> None:
        self._settings = crew_settings
        self._folder = Path(tempfile.mkdtemp(prefix="ecos-crews-"))
        self._queue_by_run: dict[CrewRunId, asyncio.Queue[Line | Ended | SupervisorGone]] = {}
        self._last_run_number = 0
        self._process: ChildProcess | None = None
        self._ready: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._lifecycle_task = asyncio.create_task(self._run_supervisor())
        self.gone: SupervisorGone | None = None
        """The error that says why the supervisor is gone, or None while it is starting or running."""

    async def wait_until_ready(self) -> None:
        """Wait until the supervisor has imported CrewAI.

        Raises :class:`SupervisorGone`, or at once any other error that prevents the start.
        """
        await asyncio.wait({self._ready, self._lifecycle_task}, return_when=asyncio.FIRST_COMPLETED)
        if not self._ready.done():
            self._lifecycle_task.result()
        self._ready.result()

    def start_run(self) -> CrewRunId:
        """Start a process for one crew run, and return the run's number. Raises :class:`SupervisorGone`."""
        if self.gone:
            raise self.gone
        self._last_run_number += 1
        run = CrewRunId(self._last_run_number)
        try:
            variables = _create_home(self._folder / f"work/run-{run}")
        except OSError as error:  # such as a cleaner that has emptied the temporary folder
            self._abort(SupervisorGone(f"the crew's folder cannot be made: {error.strerror}"))
            raise SupervisorGone(str(self.gone)) from None
        self._queue_by_run[run] = asyncio.Queue()
        self._write(run=run, start=variables)
        return run

    async def exchange(self, run: CrewRunId, message: Mapping[str, object]) -> tuple[str, Any]:
        """Send ``message`` to the process of ``run``, and return the kind and the content of its next message.

        Raises :class:`SupervisorGone`, :class:`RunEnded` or :class:`MalformedLine`.
        """
        self._write(run=run, line=json.dumps(message))
        match await self._receive_message(run):
            case Ended(_, exit_description):
                raise RunEnded(f"the crew's process ended before its course: {exit_description}")
            case Line(_, text):
                return decode_run_message(text)

    async def _receive_message(self, run: CrewRunId) -> Line | Ended:
        message = await self._queue_by_run[run].get()
        if isinstance(message, SupervisorGone):
            raise message
        if isinstance(message, Ended):
            del self._queue_by_run[run]
        return message

    async def kill_run(self, run: CrewRunId) -> None:
        """Kill ``run`` and wait until its process is gone. If that takes too long, kill the supervisor too."""
        self._write(run=run, kill=True)
        try:
            async with asyncio.timeout(KILL_GRACE_SECONDS):
                while run in self._queue_by_run and not self.gone:
                    await self._receive_message(run)
        except SupervisorGone:
            pass  # The supervisor's runs have ended with it.
        except TimeoutError:
            await self.close()

    async def close(self) -> None:
        """Kill the supervisor and all processes that it started, and delete its folder."""
        self._abort(SupervisorGone("the crews were closed"))
        await self._lifecycle_task

    async def _run_supervisor(self) -> None:
        """Start the supervisor, pass on its messages until it ends, and then delete its folder."""
        try:
            python = select_crew_python(self._settings)
            self._process = await self._spawn_supervisor(python)
        except CrewaiMissing as error:
            self._abort(SupervisorNotInstalled(str(error)))
        except OSError as error:
            is_missing = isinstance(error, FileNotFoundError)
            cannot_start = f"no interpreter for crews at {python}: {error.strerror}"
            self._abort(SupervisorNotInstalled(explain_missing_crewai(self._settings) if is_missing else cannot_start))
        else:
            if not self.gone:  # else it was closed during the start
                self._write(provider=resolve_model_route(self._settings.model).provider)
                reason = await self._dispatch_messages(self._process)
                self._abort(await self._explain_end(reason))
            await self._process.stop()
        shutil.rmtree(self._folder, ignore_errors=True)

    async def _explain_end(self, reason: str) -> SupervisorGone:
        """Return the error for a supervisor that has ended. If it never got ready, CrewAI may be missing."""
        remedy = None
        if not self._ready.done():
            remedy = await asyncio.to_thread(check_crewai, self._settings)
        return SupervisorNotInstalled(remedy) if remedy else SupervisorGone(reason)

    async def _spawn_supervisor(self, python: Path) -> ChildProcess:
        package = self._folder / "lib" / WORKER_PACKAGE
        for folder in (package, self._folder / "work"):
            folder.mkdir(parents=True)
        # Not a link to the package: Windows lets only administrators make those.
        real_package_path = str(Path(worker.__file__).parent.absolute())
        (package / "__init__.py").write_text(f"__path__ = [{real_package_path!a}]\n", "ascii")
        options = () if self._settings.background else (FOREGROUND_OPTION,)
        environment = {
            **dict(self._settings.environment),
            **FORCED_ENVIRONMENT,
            "PYTHONPATH": str(self._folder / "lib"),
            **_create_home(self._folder / "home"),
        }
        command = python, "-P", "-m", f"{WORKER_PACKAGE}.supervisor", *options
        return await ChildProcess(
            command, environment, self._folder / "work", errors=DEVNULL, line_limit=2 * MAX_LINE_BYTES
        ).start()

    def _write(self, **message: object) -> None:
        if self._process is not None and not self.gone:
            self._process.write(json.dumps(message).encode() + b"\n")

    async def _dispatch_messages(self, process: ChildProcess) -> str:
        """Pass the supervisor's messages to their runs until it ends or sends something invalid, and return
        the reason.
        """
        end_reason = "the crews' supervisor ended"
        try:
            while line := await process.stdout.readline():
                match decode_supervisor_message(line):
                    case Ready():
                        if not self._ready.done():
                            self._ready.set_result(None)
                    case Broken(reason):
                        end_reason = f"no crew can work with {process.command[0]}: {reason}"
                    case Line() | Ended() as message:
                        if message.run in self._queue_by_run:  # else it has ended already
                            self._queue_by_run[message.run].put_nowait(message)
        except MalformedLine as error:
            end_reason = str(error)
        except ValueError:
            end_reason = "the crews' supervisor wrote a line that does not end"
        return end_reason

    def _abort(self, error: SupervisorGone) -> None:
        """Fail everything that waits for the supervisor with ``error``, or with an earlier one, and kill the
        supervisor.
        """
        self.gone = self.gone or error
        for queue in self._queue_by_run.values():
            queue.put_nowait(self.gone)
        if not self._ready.done():
            self._ready.set_exception(self.gone)
            self._ready.exception()  # mark it as retrieved: perhaps nothing waits for it
        if self._process is not None:
            self._process.kill()


def _create_home(folder: Path) -> dict[str, str]:
    """Create ``folder``, and return the variables that make CrewAI keep all its files there."""
    return {**create_home_folder(folder), "CREWAI_STORAGE_DIR": str(folder)}
