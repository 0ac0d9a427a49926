"""Runs an agent, a set-up command or a test command, and ends all its processes.

Cancel a call to stop its program: it returns when no process is left. Each raises CannotStart, and OSError if the log
cannot be written.
"""

import asyncio
import os
import time
from asyncio.subprocess import PIPE
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import closing, suppress
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from bot.runner.agents.gh_config import write_gh_config
from bot.runner.agents.launch import CannotStart, Job, NotInWorkspace
from bot.runner.agents.log import Log
from bot.runner.agents.output import LONGEST_EVENT, READERS, Kind, Reader, Updates, cause_in
from bot.runner.agents.profiles import Command
from bot.runner.agents.summary import Summary
from bot.system.files import remove_file, remove_tree
from bot.system.private_files import create_private, make_private_folder
from bot.system.process_tree import ProcessTree, end_marked
from bot.system.tasks import cancel
from bot.system.terminal import join

if TYPE_CHECKING:
    from bot.runner.agents.acp_session import Session

_TICK = 0.5
_ASLEEP = 60
"""Seconds. If a tick takes longer, the machine slept, and that time counts against no limit."""
_LINGER = 30
"""Seconds that an agent may stay silent after it has reported its end."""
_DRAIN = 5
_CLEANUP = 30
_REPORTED: dict[Kind, str] = {
    "exited": "finished",
    "crashed": "reported an error",
    "limit": "stopped at a limit of its own",
    "sign-in": "is not signed in",
    "quota": "has used up its quota",
}


@dataclass(frozen=True)
class Ending:
    """``detail`` is a sentence of ecos, and may be shown on GitHub. ``output`` is the end of the log, and may not."""

    kind: Kind
    detail: str = ""
    output: str = ""


@dataclass
class Progress:
    """Kept up to date while an agent runs.

    ``seconds`` since its start; ``alive``: those up to its last sign of life, or up to a stop by the caller.
    ``dollars``: ``None`` until it reports a cost. ``line``: its last output. It is stopped at ``most_seconds`` or
    ``most_dollars``, which the caller may change.
    """

    on_start: Callable[[], object] = lambda: None
    seconds: float = 0
    alive: float = 0
    dollars: float | None = None
    line: str = ""
    most_seconds: float | None = None
    most_dollars: float | None = None


async def run_agent(job: Job, prompt: str, progress: Progress) -> Ending:
    """No money is spent on work that this machine could not test."""
    for command in job.profile.test_for(job.repository):
        with suppress(NotInWorkspace):  # the agent may write it
            job.resolved(job.wrapped(command))
    await end_leftovers(job)
    with suppress(PermissionError):  # a container wrote there as root
        remove_tree(job.files)
    _make_folders(job)
    data = prompt.encode(errors="replace")
    remove_file(job.prompt_file)
    with os.fdopen(create_private(job.prompt_file), "wb") as file:
        file.write(data)
    profile = job.profile
    reader = (Updates if profile.acp else READERS[profile.output])(job.files)
    run = _Run(job, "the agent", job.command(), reader, progress)
    run.silence = profile.silence
    progress.most_dollars = job.dollars
    progress.most_seconds = None if job.minutes is None else 60 * job.minutes
    if profile.acp:
        run.session = await asyncio.to_thread(_session, run.process.write)
        ending = await run.run(lambda: run.turn(data.decode()))
    else:
        ending = await run.run(lambda: run.exit(data if job.prompt_on_stdin else b""))
    Summary(job.folder).save_message(job.secrets.mask(reader.find_summary()))
    return ending


def _session(write: Callable[[bytes], None]) -> "Session":
    from bot.runner.agents.acp_session import Session  # noqa: PLC0415 it takes most of a second

    return Session(write)


async def run_setup(job: Job) -> Ending:
    """The kind is ``exited`` if each command succeeded, or there is none."""
    return await _run_all(job, "the set-up command", job.profile.setup_for(job.repository))


async def run_tests(job: Job) -> Ending:
    """As :func:`run_setup`."""
    return await _run_all(job, "the test command", job.profile.test_for(job.repository))


async def _run_all(job: Job, name: str, commands: tuple[Command, ...]) -> Ending:
    ending = Ending("exited")
    for command in commands:
        await end_leftovers(job)
        _make_folders(job)
        progress = Progress(most_seconds=job.profile.timeout)
        try:
            run = _Run(job, name, job.wrapped(command), None, progress)
        except NotInWorkspace as missing:
            return Ending("crashed", f"{name} cannot start: {missing}", str(missing))
        if (ending := await run.run(run.exit)).kind != "exited":
            break
    return ending


async def end_leftovers(job: Job) -> None:
    """End what still runs for this issue because a runner was killed."""
    if (job.folder / "running").exists():
        await end_marked(job.id)
        await _clean_up(job)
        remove_file(job.folder / "running")


async def _clean_up(job: Job) -> None:
    """A container is no child of the program that started it. The command fails if that has ended by itself."""
    if job.profile.cleanup:
        progress = Progress(most_seconds=_CLEANUP)
        run = _Run(job, "the clean-up command", job.filled(job.profile.cleanup), None, progress)
        run.is_cleanup = True
        await run.run(run.exit)


def _make_folders(job: Job) -> None:
    for folder in (job.folder, job.files):
        make_private_folder(folder)
    with suppress(PermissionError):  # a container wrote there as root, and it has no keyring
        write_gh_config(job.files)


async def _finish(work: Coroutine[Any, Any, None]) -> None:
    """A cancellation is raised only afterwards."""
    task = asyncio.create_task(work)
    cancelled = None
    while not task.done():
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError as error:
            cancelled = error
    task.result()
    if cancelled:
        raise cancelled


class _Run:
    """One program. Only an agent has a ``reader``."""

    silence: float | None = None
    session: "Session | None" = None
    is_cleanup = False

    def __init__(
        self, job: Job, name: str, command: Command, reader: Reader | None, progress: Progress
    ) -> None:
        self._job = job
        self._name = name
        self._command = command
        self._progress = progress
        self._is_agent = reader is not None
        self._reader = reader or Reader(job.files)
        self._variables = job.variables_for(agent=self._is_agent)
        self.process = ProcessTree(
            job.resolved(command), self._variables, job.workspace, errors=PIPE, mark=job.id
        )
        self._errors = deque[str](maxlen=3)
        self._printed = False
        self._tasks: list[asyncio.Task[None]] = []
        self._began = self._life = time.monotonic()
        self._stopped = True

    async def run(self, work: Callable[[], Awaitable[None]]) -> Ending:
        """``work`` returns when the program is done."""
        with closing(Log(self._job.log, self._job.secrets)) as self._log:
            self._log.add(f"--- {self._name}: {join(self._command)}")
            (self._job.folder / "running").touch()
            try:
                await self._start()
                ending = await self._watch(asyncio.ensure_future(work()))
            finally:
                await _finish(self._end())
            kind, words = ending or self._ending()
            output = self._log.tail
            self._log.add(f"--- {self._name} {words}")
        return Ending(kind, f"{self._name} {words}", output)

    async def _start(self) -> None:
        if self.is_cleanup:
            self.process.folder = self._job.folder  # the workspace may be gone
        try:
            await self.process.start()
        except OSError as error:
            raise CannotStart(
                f"{self._command[0]} cannot be started ({error.strerror}): check that it runs in a terminal"
            ) from None
        self._began = self._life = time.monotonic()
        self._tasks = [
            asyncio.create_task(self._read(self.process.stdout, self._output)),
            asyncio.create_task(self._read(self.process.stderr, self._error)),
        ]
        self._progress.on_start()

    async def exit(self, stdin: bytes = b"") -> None:
        self.process.write(stdin)
        self.process.stdin.close()
        await self.process.wait()

    async def turn(self, prompt: str) -> None:
        assert self.session
        self._reader.end, words = await self.session.turn(self._job, prompt)
        self._show([self._reader.rest() or None, f"--- {words}"])

    async def _watch(self, work: "asyncio.Task[None]") -> tuple[Kind, str] | None:
        """Why the program must be stopped; ``None`` if it is done."""
        progress = self._progress
        try:
            while True:
                before = time.monotonic()
                await asyncio.wait([work], timeout=_TICK)
                if (slept := time.monotonic() - before) > _ASLEEP:
                    self._began += slept
                    self._life = min(self._life + slept, time.monotonic())
                for task in (*self._tasks, work):
                    if task.done():
                        task.result()
                if work.done():
                    self._life = time.monotonic()
                    self._stopped = False
                self._measure()
                if work.done():
                    return None
                silent = progress.seconds - progress.alive
                reported = self._reader.end
                if self.silence and reported and silent >= min(self.silence, _LINGER):
                    return reported, _REPORTED[reported]
                if self.silence and silent >= self.silence:
                    return "silent", f"was silent for {_time(self.silence)}"
                if progress.most_seconds is not None and progress.seconds >= progress.most_seconds:
                    return "limit", f"was stopped after {_time(progress.most_seconds)}"
                spent = None if reported else progress.dollars
                if progress.most_dollars is not None and spent and spent >= progress.most_dollars:
                    return "limit", f"was stopped after it had spent ${spent:.2f}"
        except asyncio.CancelledError:
            # It is stopped from outside, so its silence so far was allowed.
            progress.alive = max(progress.alive, progress.seconds)
            raise
        finally:
            await _finish(cancel(work))

    def _measure(self) -> None:
        self._reader.poll()
        self._progress.dollars = self._reader.dollars
        self._progress.seconds = time.monotonic() - self._began
        self._progress.alive = max(self._progress.alive, self._life - self._began)

    async def _end(self) -> None:
        try:
            await self.process.end()
            if self._tasks:
                await asyncio.wait(self._tasks, timeout=_DRAIN)
                await cancel(*self._tasks)
        finally:
            await self.process.stop()
        self._reader.poll()
        self._progress.dollars = self._reader.dollars
        self._show([self._reader.rest() or None])
        if not self.is_cleanup and (self._stopped or self.session or self.process.returncode):
            await _clean_up(self._job)
        remove_file(self._job.folder / "running")

    def _ending(self) -> tuple[Kind, str]:
        code = self.process.returncode
        reader = self._reader
        profile = self._job.profile
        succeeded = not code or (self._is_agent and code in profile.success_codes)
        if reader.end and (reader.end != "exited" or succeeded or self.session):
            return reader.end, _REPORTED[reader.end]
        if not code and not self.session:
            return "exited", _REPORTED["exited"]
        errors = "\n".join(self._errors)
        by_wrapper = "bwrap: " in errors if profile.bubblewrap else code in (125, 126, 127)
        if profile.wrapped and by_wrapper and not (self._printed or self.is_cleanup):
            raise CannotStart(
                f"the wrapper of the profile {profile.name} could not start {self._name}: the issue's log "
                "says why. Check that the program exists inside the wrapper"
            )
        # An agent that gives up before its first event says why on standard error.
        if self._is_agent and not reader.has_events and (cause := cause_in(errors)):
            return cause, _REPORTED[cause]
        # Only now: an agent may use the same code when it succeeds and when it cannot sign in.
        if succeeded and not self.session:
            return "exited", _REPORTED["exited"]
        return "crashed", f"exited with code {code}"

    async def _read(
        self, stream: asyncio.StreamReader, take: Callable[[list[str], bool], None]
    ) -> None:
        """Any byte is a sign of life, even if its line never ends."""
        rest = bytearray()
        while data := await stream.read(2**16):
            self._life = time.monotonic()
            rest += data
            if b"\n" in data or len(rest) > LONGEST_EVENT:
                end = rest.rfind(b"\n") if b"\n" in data else len(rest)
                take(rest[:end].decode(errors="replace").split("\n"), False)
                del rest[: end + 1]
            await asyncio.sleep(0)  # a flood must not keep other slots from renewing their claims
        take([rest.decode(errors="replace")] if rest else [], True)

    def _output(self, lines: list[str], last: bool) -> None:
        self._printed |= bool(lines)
        self._show([self._reader.line(line) for line in lines])
        if self.session:
            for line in lines:
                self.session.feed(line)
            if last:
                self.session.feed(None)

    def _error(self, lines: list[str], last: bool) -> None:
        self._errors += (line[:2_000] for line in lines if line.strip())
        self._show([*lines])

    def _show(self, texts: list[str | None]) -> None:
        if shown := [text.removesuffix("\r") for text in texts if text is not None]:
            self._progress.line = self._log.add("\n".join(shown)) or self._progress.line


def _time(seconds: float) -> str:
    return f"{seconds:.3g} s" if seconds < 120 else f"{seconds / 60:.0f} minutes"
