"""The bot's connection to the crews' supervisor: starts it when it is first needed, and kills it when it fails.

The supervisor's environment has only what is listed here. Its home and working directory are new, empty folders, and
of the bot's import path it gets only the package ``bot``. The model's key is sent through the pipe, since other
processes can read an environment in ``/proc``.
"""

import asyncio
import shutil
import tempfile
from asyncio.subprocess import DEVNULL
from pathlib import Path

import bot
from bot.crews.missing import check_crewai, explain_missing_crewai
from bot.crews.port import Job
from bot.crews.settings import CrewSettings
from bot.crews.wire import (
    FOREGROUND,
    LINE_LIMIT,
    Broken,
    Ended,
    Kill,
    Line,
    MalformedLine,
    Ready,
    Reply,
    Run,
    Start,
    model_line,
    order_line,
    read_news,
)
from bot.system.child_process import ChildProcess
from bot.system.places import create_home_folder

GRACE = 60.0
"""Seconds for the supervisor to end a run that it was told to kill. After that it is killed with all its runs."""

SWITCHES = {
    "CREWAI_DISABLE_TELEMETRY": "true",
    "CREWAI_DISABLE_TRACKING": "true",
    "CREWAI_DISABLE_VERSION_CHECK": "true",
    "CREWAI_TRACING_ENABLED": "false",
    "OTEL_SDK_DISABLED": "true",
    "PYTHONNOUSERSITE": "1",
    "PYTHONUTF8": "1",
    "TOKENIZERS_PARALLELISM": "false",
}
"""Turns off telemetry and messages of CrewAI and its libraries, whatever else is set."""


class Gone(Exception):
    """The supervisor has ended, or never started. The message is one line for people."""


class Absent(Gone):
    """There is no interpreter to start a supervisor with."""


class Pipe:
    """One supervisor, from its start to its end. Create it within a running loop."""

    def __init__(self, crew_settings: CrewSettings) -> None:
        self._settings = crew_settings
        self._folder = Path(tempfile.mkdtemp(prefix="ecos-crews-"))
        self._runs: dict[Run, asyncio.Queue[Line | Ended | Gone]] = {}
        self._last = 0
        self._process: ChildProcess | None = None
        self._ready: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._life = asyncio.create_task(self._live())
        self.gone: Gone | None = None

    async def ready(self) -> None:
        """Return when CrewAI is imported. Raises :class:`Gone`, or at once any other error that prevents the start."""
        await asyncio.wait({self._ready, self._life}, return_when=asyncio.FIRST_COMPLETED)
        if not self._ready.done():
            self._life.result()
        self._ready.result()

    async def begin(self, job: Job) -> Run:
        """Start ``job`` in its own process. Raises :class:`Gone`."""
        if self.gone:
            raise self.gone
        self._last += 1
        run = Run(self._last)
        self._runs[run] = asyncio.Queue()
        self._write(order_line(Start(run, job)))
        return run

    async def heard(self, run: Run) -> Line | Ended:
        """The next message about ``run``. Raises :class:`Gone`."""
        news = await self._runs[run].get()
        if isinstance(news, Gone):
            raise news
        if isinstance(news, Ended):
            del self._runs[run]
        return news

    def reply(self, run: Run, answer: str = "") -> None:
        """Let ``run`` go on after a booking or a question."""
        self._write(order_line(Reply(run, answer)))

    async def bury(self, run: Run) -> None:
        """Kill ``run`` and return when its process is gone; if that takes too long, kill the supervisor too."""
        self._write(order_line(Kill(run)))
        try:
            async with asyncio.timeout(GRACE):
                while run in self._runs and not self.gone:
                    await self.heard(run)
        except Gone:
            pass  # The supervisor's runs have ended with it.
        except TimeoutError:
            await self.close()

    async def close(self) -> None:
        """Kill the supervisor and all processes that it started, and delete its folder."""
        self._die(Gone("the crews were closed"))
        await self._life

    async def _live(self) -> None:
        try:
            self._process = await self._spawned()
        except OSError as error:
            python = self._settings.python
            is_missing = isinstance(error, FileNotFoundError)
            cannot_start = f"no interpreter for crews at {python}: {error.strerror}"
            self._die(Absent(explain_missing_crewai(python) if is_missing else cannot_start))
        else:
            if not self.gone:  # else it was closed during the start
                self._write(model_line(self._settings.model))
                why = await self._listen(self._process)
                self._die(await self._explain_end(why))
            await self._process.stop()
        shutil.rmtree(self._folder, ignore_errors=True)

    async def _explain_end(self, why: str) -> Gone:
        """Return the error for a supervisor that has ended. If it never got ready, CrewAI may be missing."""
        remedy = None
        if not self._ready.done():
            remedy = await asyncio.to_thread(check_crewai, self._settings)
        return Absent(remedy) if remedy else Gone(why)

    async def _spawned(self) -> ChildProcess:
        package = self._folder / "lib/bot"
        for folder in (package, self._folder / "work"):
            folder.mkdir(parents=True)
        # Not a link to the package: Windows lets only administrators make those.
        real = str(Path(bot.__file__).parent.absolute())
        (package / "__init__.py").write_text(f"__path__ = [{real!a}]\n", "ascii")
        home = self._folder / "home"
        options = () if self._settings.background else (FOREGROUND,)
        environment = {
            **dict(self._settings.environment),
            **SWITCHES,
            "PYTHONPATH": str(self._folder / "lib"),
            "CREWAI_STORAGE_DIR": str(home),
            **create_home_folder(home),
        }
        command = self._settings.python, "-P", "-m", "bot.crews.supervisor", *options
        return await ChildProcess(
            command, environment, self._folder / "work", errors=DEVNULL, line_limit=2 * LINE_LIMIT
        ).start()

    def _write(self, line: bytes) -> None:
        if self._process is not None and not self.gone:
            self._process.write(line)

    async def _listen(self, process: ChildProcess) -> str:
        """Pass on the supervisor's messages until it ends or sends something invalid; returns the reason."""
        why = "the crews' supervisor ended"
        try:
            while line := await process.stdout.readline():
                match read_news(line):
                    case Ready():
                        if not self._ready.done():
                            self._ready.set_result(None)
                    case Broken(reason):
                        why = f"no crew can work with {self._settings.python}: {reason}"
                    case Line() | Ended() as news:
                        if news.run in self._runs:  # else it has ended already
                            self._runs[news.run].put_nowait(news)
        except MalformedLine as error:
            why = str(error)
        except ValueError:
            why = "the crews' supervisor wrote a line that does not end"
        return why

    def _die(self, gone: Gone) -> None:
        """Tell everything that waits that the supervisor is gone, and kill it."""
        self.gone = self.gone or gone
        for queue in self._runs.values():
            queue.put_nowait(self.gone)
        if not self._ready.done():
            self._ready.set_exception(self.gone)
            self._ready.exception()  # mark it as retrieved: perhaps nothing waits for it
        if self._process is not None:
            self._process.kill()
