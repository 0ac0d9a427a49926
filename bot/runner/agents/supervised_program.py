"""Watches one running program: reads its output, enforces its limits, and ends all of its processes."""

import asyncio
import time
from asyncio.subprocess import PIPE
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine
from contextlib import AbstractContextManager, closing
from dataclasses import dataclass
from typing import Any

from bot.runner.agents.acp_session import AcpSession
from bot.runner.agents.activity import show_agent, show_command
from bot.runner.agents.cannot_start import BubblewrapFailed, CannotStart
from bot.runner.agents.fence.bubblewrap import explain_failed_start
from bot.runner.agents.launch import LaunchSpec, format_command
from bot.runner.agents.log import ProgramLog, record_log_sources, strip_control_characters
from bot.runner.agents.loops.watch import LoopWatch
from bot.runner.agents.output import (
    MAX_EVENT_BYTES,
    ExitKind,
    JsonEventReader,
    OutputReader,
    classify_error,
    extract_final_error,
)
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.stop_rule import EXIT_DESCRIPTIONS, find_reason_to_stop
from bot.runner.agents.suite_output import SuiteOutput
from bot.system.code_pages import decode_program_output
from bot.system.files import remove_file
from bot.system.process_tree import ProcessTree
from bot.system.tasks import cancel_and_wait
from bot.toolchains.missing_programs import read_missing_program
from bot.toolchains.project_command import Command, ProjectCommand

_POLL_SECONDS = 0.5
"""The time between two checks of a running program's limits."""
_MACHINE_SLEEP_SECONDS = 60
"""If one poll takes longer than this, the machine was asleep, and that time counts against no limit."""
_DRAIN_SECONDS = 5
"""How long to wait for the remaining output of a program that has ended."""
_CLOCK_TOLERANCE_SECONDS = 0.001
"""The correction for a sleep of the machine may round the time of the last output. That is no new output."""
_OUTPUT_DELAY_SECONDS = 0.5
"""How long after the start of a command the agent's line about it may be read."""
_CLEANUP_TIMEOUT_SECONDS = 30
_MAX_CALL_CHARS = 120
_NO_COMMAND = ProjectCommand(())


@dataclass(frozen=True)
class ProgramEnding:
    """How an agent, a set-up command or a test command ended."""

    kind: ExitKind
    detail: str = ""
    """A sentence that ecos wrote about the ending. It may be shown on GitHub."""
    output: str = ""
    """The end of the log. It must not be shown on GitHub."""
    command: ProjectCommand = _NO_COMMAND
    """The set-up or test command that ended, without the wrapper."""
    exit_code: int | None = None
    silent_tool: str = ""
    """The tool inside whose call an agent fell silent, if there is one."""
    printed: str = ""
    """The ``output`` without the runner's own lines."""
    refused_calls: tuple[str, ...] = ()
    """The calls for which an agent was refused a permission, each as one short line without secrets."""


async def run_cleanup_command(launch_spec: LaunchSpec) -> None:
    """Run the profile's clean-up command, if it has one, to stop the launch's container.

    A container is no child of the program that started it, so it needs a command of its own. The command
    fails if the container has already ended by itself, and that failure is ignored.
    """
    if launch_spec.profile.cleanup:
        progress = ProgramProgress(most_seconds=_CLEANUP_TIMEOUT_SECONDS)
        run = SupervisedProgram(
            launch_spec, "the clean-up command", launch_spec.expand_command(launch_spec.profile.cleanup), None, progress
        )
        run.is_cleanup = True
        await run.run(run.wait_for_exit)


async def _run_shielded(work: Coroutine[Any, Any, None]) -> None:
    """Run ``work`` to its end even if the caller is cancelled. The cancellation is raised only afterwards."""
    task = asyncio.create_task(work)
    cancellation = None
    while not task.done():
        try:
            await asyncio.wait([task])
        except asyncio.CancelledError as error:
            cancellation = error
    task.result()
    if cancellation:
        raise cancellation


type _LazyAcpSession = AcpSession
"""A dataclass evaluates the types of its fields, which would load the SDK of ACP. An alias is evaluated late."""


class SupervisedProgram:
    """One execution of a program: starts it, logs its output, enforces its limits, and ends its processes.

    ``reader`` is given only if the program is an agent.
    """

    max_silence_seconds: float | None = None
    session: _LazyAcpSession | None = None
    is_cleanup = False
    label = ""
    """The command as people know it, without its wrapper."""
    suite_output: SuiteOutput | None = None

    def __init__(
        self,
        launch_spec: LaunchSpec,
        name: str,
        command: Command,
        reader: OutputReader | None,
        progress: ProgramProgress,
    ) -> None:
        self._launch_spec = launch_spec
        self._name = name
        self._command = command
        self._progress = progress
        self._is_agent = reader is not None
        self._reader = reader or OutputReader(launch_spec.agent_files_folder)
        self._variables = launch_spec.build_environment(agent=self._is_agent)
        whole_command = launch_spec.resolve_program(command, agent=self._is_agent)
        self.process = ProcessTree(
            whole_command, self._variables, launch_spec.working_folder, errors=PIPE, mark=launch_spec.id
        )
        self._last_error_lines = deque[str](maxlen=30)
        self._has_printed = False
        self._silent_tool = ""
        self._loop_watch = LoopWatch(launch_spec.workspace)
        self._reader_tasks: list[asyncio.Task[None]] = []
        self._started_at = self._last_alive_at = time.monotonic()
        self._was_stopped = True
        """True unless the program's work has ended by itself."""

    async def run(self, work: Callable[[], Awaitable[None]]) -> ProgramEnding:
        """Start the program, supervise it until it is done or must be stopped, and return how it ended.

        ``work`` talks to the program, and returns when the program is done.
        """
        with closing(ProgramLog(self._launch_spec.log, self._launch_spec.secrets)) as self._log, self._show_activity():
            record_log_sources(self._launch_spec.log, self._launch_spec.sources)
            self._log.append_text(
                f"--- {self._name}: {format_command(ProjectCommand(self._command, self._launch_spec.subfolder))}",
                is_own=True,
            )
            (self._launch_spec.folder / "running").touch()
            try:
                await self._start_process()
                ending = await self._watch_limits(asyncio.ensure_future(work()))
            finally:
                await _run_shielded(self._end_processes())
            kind, description = ending or self._classify_exit()
            if self._silent_tool:
                description += f" inside its tool `{self._silent_tool}`"
            output = self._log.tail
            self._log.append_text(f"--- {self._name} {description}", is_own=True)
        detail = f"{self._name} {description}"
        return ProgramEnding(
            kind,
            detail,
            output,
            silent_tool=self._silent_tool,
            printed=self._log.printed_tail,
            refused_calls=tuple(map(self._shorten_call, self._reader.refused_calls)),
        )

    def _show_activity(self) -> AbstractContextManager[None]:
        if self._is_agent and not self._launch_spec.profile.script:
            return show_agent(self._progress)
        label = self.label or (self._launch_spec.profile.name if self._is_agent else self._name)
        return show_command(strip_control_characters(label), self._progress)

    async def _start_process(self) -> None:
        if self.is_cleanup:
            self.process.folder = self._launch_spec.folder  # the workspace may be gone
        try:
            await self.process.start()
        except OSError as error:
            raise CannotStart(
                f"{self._command[0]} cannot be started ({error.strerror}): check that it runs in a terminal",
                self._command[0],
            ) from None
        self._started_at = self._last_alive_at = time.monotonic()
        self._reader_tasks = [
            asyncio.create_task(self._read_stream(self.process.stdout, self._handle_stdout)),
            asyncio.create_task(self._read_stream(self.process.stderr, self._handle_stderr)),
        ]
        self._progress.on_start()

    def has_new_process(self) -> bool:
        silent_seconds = time.monotonic() - self._last_alive_at
        return self.process.has_started_process_within(silent_seconds + _OUTPUT_DELAY_SECONDS)

    async def wait_for_exit(self, stdin: bytes = b"") -> None:
        """Send ``stdin`` to the program, close its input, and wait until it exits."""
        self.process.write(stdin)
        self.process.stdin.close()
        await self.process.wait()

    async def run_acp_turn(self, prompt: str) -> None:
        """Send ``prompt`` over the Agent Client Protocol, and wait until the agent has ended its turn."""
        assert self.session
        self._reader.end, description = await self.session.run_turn(self._launch_spec, prompt)
        self._log_texts([self._reader.flush_partial_line() or None])
        # The description of any other ending is the agent's error.
        is_own = self._reader.end == "exited"
        self._progress.line = self._log.append_text(f"--- {description}", is_own=is_own)

    async def _watch_limits(self, work: asyncio.Task[None]) -> tuple[ExitKind, str] | None:
        """Wait until ``work`` is done or the program exceeds a limit.

        Return the kind of ending and the reason if the program must be stopped, or ``None`` if it is done.
        """
        progress = self._progress
        repeated_call = self._loop_watch.repeated_call
        endings: list[asyncio.Future[Any]] = [work, repeated_call]
        try:
            while True:
                poll_started_at = time.monotonic()
                await asyncio.wait(endings, timeout=_POLL_SECONDS, return_when=asyncio.FIRST_COMPLETED)
                if (elapsed_seconds := time.monotonic() - poll_started_at) > _MACHINE_SLEEP_SECONDS:
                    self._started_at += elapsed_seconds
                    self._last_alive_at = min(self._last_alive_at + elapsed_seconds, time.monotonic())
                for task in (*self._reader_tasks, work):
                    if task.done():
                        task.result()
                if work.done():
                    self._last_alive_at = time.monotonic()
                    self._was_stopped = False
                self._update_progress()
                if work.done():
                    return None
                if repeated_call.done():
                    call = self._shorten_call(repeated_call.result().name) or "a call"
                    return "looped", f"kept repeating `{call}` with the same result and no changed file"
                if reason := find_reason_to_stop(progress, self.max_silence_seconds, self._reader.end):
                    if reason[0] == "silent":  # Once it is told to stop, the agent ends its calls.
                        self._silent_tool = progress.open_tool
                    return reason
        except asyncio.CancelledError:
            # It is stopped from outside, so its silence so far was allowed.
            progress.alive = max(progress.alive, progress.counted_seconds)
            raise
        finally:
            # An early second cancellation would cut short the agent's time to report its cost.
            await _run_shielded(cancel_and_wait(work, repeat_seconds=5))

    def _shorten_call(self, call: str) -> str:
        """Return the agent's words for a ``call`` as one short piece of code, without secrets or local paths."""
        call = self._launch_spec.secrets.mask(strip_control_characters(call))
        call = call.replace(str(self._launch_spec.workspace), ".").replace(
            str(self._launch_spec.workspace.parent), ".."
        )
        return " ".join(call.replace("`", "'").split())[:_MAX_CALL_CHARS]

    def _update_progress(self) -> None:
        progress = self._progress
        self._reader.poll_report_file()
        progress.record_cost(self._reader.dollars)
        progress.seconds = progress.earlier_seconds + time.monotonic() - self._started_at
        tool = self._loop_watch.calls.find_open_tool()
        progress.open_tool = tool and self._shorten_call(tool)
        alive = progress.earlier_seconds + self._last_alive_at - self._started_at
        if alive > progress.alive + _CLOCK_TOLERANCE_SECONDS:
            progress.outage = None
        progress.alive = max(progress.alive, alive)
        progress.has_called_tool = self._loop_watch.calls.has_seen_call

    async def _end_processes(self) -> None:
        """End all processes of the program, log their remaining output, and run the clean-up command if needed."""
        try:
            await self.process.terminate_all()
            if self._reader_tasks:
                await asyncio.wait(self._reader_tasks, timeout=_DRAIN_SECONDS)
                await cancel_and_wait(*self._reader_tasks)
        finally:
            await self.process.stop()
        self._reader.poll_report_file()
        self._progress.record_cost(self._reader.dollars)
        if self.session and not self.session.has_sent_prompt:  # It has had nothing to ask its model.
            self._progress.record_cost(self._reader.dollars or 0)
        self._log_texts([self._reader.flush_partial_line() or None])
        if not self.is_cleanup and (self._was_stopped or self.session or self.process.returncode):
            await run_cleanup_command(self._launch_spec)
        remove_file(self._launch_spec.folder / "running")

    def _classify_exit(self) -> tuple[ExitKind, str]:
        """Return the kind and the description of the ending of a program that was done by itself.

        Raises CannotStart if the wrapper could not start the program.
        """
        exit_code = self.process.returncode
        reader = self._reader
        profile = self._launch_spec.profile
        succeeded = not exit_code or (self._is_agent and exit_code in profile.success_codes)
        if reader.end and (reader.end != "exited" or succeeded or self.session):
            return reader.end, EXIT_DESCRIPTIONS[reader.end]
        if not exit_code and not self.session:
            return "exited", EXIT_DESCRIPTIONS["exited"]
        errors = extract_final_error(self._last_error_lines)
        if profile.has_wrapper and not (self._has_printed or self.is_cleanup):
            self._raise_wrapper_error(errors)
        if self._is_agent and reader.is_cause_on_stderr() and (cause := classify_error(errors)):
            return cause, EXIT_DESCRIPTIONS[cause]
        # Only now: an agent may use the same code when it succeeds and when it cannot sign in.
        if succeeded and not self.session:
            return "exited", EXIT_DESCRIPTIONS["exited"]
        return "crashed", f"exited with code {exit_code}"

    def _raise_wrapper_error(self, errors: str) -> None:
        """Raise CannotStart if the wrapper is why a program has failed that printed nothing but ``errors``."""
        profile = self._launch_spec.profile
        if profile.bubblewrap and "bwrap: " in errors and "bwrap: execvp " not in errors:
            raise BubblewrapFailed(profile.name, self._launch_spec.secrets.mask(explain_failed_start(errors)))
        if self._is_agent:
            self._launch_spec.refuse_hidden_program(read_missing_program(errors), agent=True)
        if "bwrap: " in errors if profile.bubblewrap else self.process.returncode in (125, 126, 127):
            raise CannotStart(
                f"the `wrapper` of the profile {profile.name} could not start {self._name}: the issue's log "
                "says why. Check that the program exists inside that isolation"
            )

    async def _read_stream(
        self, stream: asyncio.StreamReader, handle_lines: Callable[[list[str], bool], Awaitable[None]]
    ) -> None:
        """Read ``stream`` to its end, and pass its lines to ``handle_lines``, with a flag that marks the last call.

        Any byte counts as a sign of life, even if its line never ends.
        """
        buffer = bytearray()
        while data := await stream.read(2**16):
            self._last_alive_at = time.monotonic()
            buffer += data
            if b"\n" in data or len(buffer) > MAX_EVENT_BYTES:
                end = buffer.rfind(b"\n") if b"\n" in data else len(buffer)
                await handle_lines(decode_program_output(buffer[:end]).split("\n"), False)
                del buffer[: end + 1]
            await asyncio.sleep(0)  # a flood must not keep other slots from renewing their claims
        await handle_lines([decode_program_output(buffer)] if buffer else [], True)

    async def _handle_stdout(self, lines: list[str], is_last: bool) -> None:
        self._has_printed |= bool(lines)
        self._log_texts([self._reader.feed_line(line) for line in lines])
        if self.session:
            for line in lines:
                self.session.feed_line(line)
            if is_last or self._loop_watch.is_stop_ignored:
                self.session.feed_line(None)
        if isinstance(self._reader, JsonEventReader):
            await self._loop_watch.feed_lines(lines)

    async def _handle_stderr(self, lines: list[str], is_last: bool) -> None:
        self._last_error_lines += (line[:2_000] for line in lines if line.strip())
        self._log_texts([*lines])

    def _log_texts(self, texts: list[str | None]) -> None:
        """Write the texts that are not ``None`` to the log, and keep the last line in the progress."""
        if lines := [text.removesuffix("\r") for text in texts if text is not None]:
            self._progress.line = self._log.append_text("\n".join(lines)) or self._progress.line
            if self.suite_output:
                self.suite_output.add_lines(lines)
