"""A user who types commands, writes comments and opens pages, and notes how long each takes."""

import asyncio
import os
import signal
import subprocess
import sys
import time
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import NamedTemporaryFile

import httpx2

from benchmarks.everyday.installation import Installation
from benchmarks.harness import machine
from benchmarks.harness.process import python
from benchmarks.harness.report import Measures, Rows
from benchmarks.inputs.busy_tracker import OWNER, Place
from benchmarks.servers.timed_ecos import UNPACED
from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import Effect
from bot.lab.sandbox.journal import Requested
from bot.system.clock import wall_clock

ECOS = (sys.executable, "-m", "bot")
PATIENCE_SECONDS = 1_800
GLANCE_SECONDS = 0.005
QUIET_SECONDS = 0.3
QUIET_CPU_SECONDS = 0.015
REPLY_EFFECTS = ("comment-created", "reaction-created")


@dataclass(frozen=True, slots=True)
class Program:
    """A process that keeps running."""

    process: subprocess.Popen[bytes]
    output: Path

    def read_output(self) -> str:
        return self.output.read_text("utf-8", "replace")

    async def wait_until(self, condition: Callable[[], object], glance_seconds: float = GLANCE_SECONDS) -> None:
        """Wait for ``condition``. Fail if this program ends first."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{self.process.args} did not get on: {self.read_output()[-3_000:]}")
            await asyncio.sleep(glance_seconds)


@dataclass(slots=True)
class User:
    """Each method that takes a ``row`` adds its measures to that row, unless it is None."""

    installation: Installation
    rows: Rows = field(default_factory=Rows)
    bot: Program | None = None

    @asynccontextmanager
    async def run_bot(self) -> AsyncIterator[Program]:
        """Run ``ecos serve`` without its pauses for GitHub's rate limits, and wait until it has read everything."""
        command = python("timed_ecos", UNPACED, "serve")
        async with self.start(command, self.installation.build_app_environment()) as bot:
            self.bot = bot
            try:
                while not await self._has_imported():
                    await bot.wait_until(lambda: bot.process.poll() is None)
                    await asyncio.sleep(1)
                await self.wait_for_rest(10 * QUIET_SECONDS)
                yield bot
            finally:
                self.bot = None

    async def _has_imported(self) -> bool:
        async with httpx2.AsyncClient(timeout=PATIENCE_SECONDS, trust_env=False) as client:
            with suppress(httpx2.TransportError):
                metrics = await client.get(f"http://127.0.0.1:{self.installation.port}/metrics")
                waiting = [line for line in metrics.text.splitlines() if line.startswith('ecos_waiting{what="imports"')]
                return any(float(line.split()[1]) == 0 for line in waiting)
        return False

    async def wait_for_rest(self, seconds: float = QUIET_SECONDS) -> None:
        """Wait until the bot has asked GitHub nothing, and used almost no CPU, for ``seconds``."""
        github = self.installation.github
        while self.bot is not None:
            entries, cpu = len(github.world.journal), self._read_bot_cpu()
            await asyncio.sleep(seconds)
            is_idle = self._read_bot_cpu() - cpu < QUIET_CPU_SECONDS * seconds / QUIET_SECONDS
            if is_idle and github.idle() and len(github.world.journal) == entries:
                return

    async def type(self, row: str | None, *arguments: object, variables: Mapping[str, str] | None = None) -> str:
        """Run ``ecos`` with ``arguments`` to its end, and return its output."""
        return await self.run(row, [*ECOS, *map(str, arguments)], variables)

    async def run(self, row: str | None, command: list[str], variables: Mapping[str, str] | None = None) -> str:
        await self.wait_for_rest()
        with self.measure(row) as measures:
            exit_code, output, measures["client_cpu_s"] = await asyncio.to_thread(self._run, command, variables)
        if exit_code:
            raise RuntimeError(f"{command} failed: {output}")
        return output

    def _run(self, command: list[str], variables: Mapping[str, str] | None) -> tuple[int, str, float]:
        with self._spawn(command, variables, subprocess.PIPE) as process:
            assert process.stdout is not None
            output = process.stdout.read().decode()
            _, status, usage = os.wait4(process.pid, 0)
        return os.waitstatus_to_exitcode(status), output, usage.ru_utime + usage.ru_stime

    @asynccontextmanager
    async def start_ecos(
        self, row: str | None, ready_text: str, *arguments: str, variables: Mapping[str, str] | None = None
    ) -> AsyncIterator[Program]:
        """Start a command that keeps running, and measure until it prints ``ready_text``."""
        await self.wait_for_rest()
        async with self.start([*ECOS, *arguments], variables) as program:
            with self.measure(row) as measures:
                await program.wait_until(lambda: ready_text in program.read_output())
                measures["client_cpu_s"] = machine.cpu_seconds(program.process.pid)
            yield program

    @asynccontextmanager
    async def start(self, command: list[str], variables: Mapping[str, str] | None = None) -> AsyncIterator[Program]:
        with NamedTemporaryFile(dir=self.installation.folder, suffix=".log") as output:
            process = self._spawn(command, variables, output.fileno())
            try:
                yield Program(process, Path(output.name))
            finally:
                process.send_signal(signal.SIGTERM)
                await asyncio.to_thread(process.wait)

    def _spawn(self, command: list[str], variables: Mapping[str, str] | None, output: int) -> subprocess.Popen[bytes]:
        environment = {"PATH": os.environ["PATH"], **self.installation.build_user_environment(), **(variables or {})}
        return subprocess.Popen(
            command,
            env=environment,
            cwd=environment["HOME"],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
        )

    def act(self, act: acts.Act) -> Effect:
        """Do something on GitHub, which sends its webhook."""
        effect = self.installation.github.world.act(act, wall_clock())
        self.installation.github.touched()
        return effect

    async def comment(self, row: str | None, item: Place, text: str, *, replies: bool = True) -> None:
        """Comment on ``item``, and measure until ecos's comment there. Without ``replies``, a reaction is enough."""
        assert self.bot is not None
        await self.wait_for_rest()
        journal = self.installation.github.world.journal
        start, at = len(journal), item.find_id(self.installation.store)
        kinds = REPLY_EFFECTS[:1] if replies else REPLY_EFFECTS

        def has_replied() -> bool:
            effects = (entry.effect for entry in journal[start:] if isinstance(entry, Requested) and entry.effect)
            return any(one.kind in kinds and (one.repo, one.number) == (at.repo, at.number) for one in effects)

        with self.measure(row):
            self.act(acts.Comment(OWNER, item.repo_name, item.number, text))
            await self.bot.wait_until(has_replied, GLANCE_SECONDS / 5)

    @contextmanager
    def measure(self, row: str | None) -> Iterator[Measures]:
        measures: Measures = {}
        began, bot_cpu = time.perf_counter(), self._read_bot_cpu()
        yield measures
        measures["wall_s"] = time.perf_counter() - began
        if self.bot is not None:
            measures["bot_cpu_s"] = self._read_bot_cpu() - bot_cpu
        if row is not None:
            self.rows.add(row, measures)
            print(f"{row}: {measures['wall_s']:.3f} s", file=sys.stderr)

    def _read_bot_cpu(self) -> float:
        return machine.cpu_seconds(self.bot.process.pid) if self.bot else 0
