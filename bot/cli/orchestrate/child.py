"""The processes of members and runners: starts them, watches them, and restarts them."""

import asyncio
import os
import shutil
import sys
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

import httpx

from bot.api.shared_socket import Shared
from bot.cli.client import local_bot
from bot.cli.client.supervised import STOP_S
from bot.cluster.group.local import LOOPBACK, LocalGroup
from bot.cluster.group.status import UP, GroupStatus
from bot.config.folder import get_bot_address_path, get_local_group_path
from bot.config.variables import get_data_dir
from bot.errors import Misconfigured, Outage
from bot.record.plain import from_plain
from bot.system.child_process import ChildProcess
from bot.system.private_files import ensure_private_file

LOOK_S = 0.25
ANSWER_S = 3.0
FROZEN = 20
"""Questions in a row without an answer, after which a member is killed."""
FIRST_PAUSE_S = 0.5
LONGEST_PAUSE_S = 30.0
STABLE_S = 60.0
"""After a run this long, the pause before a restart is the first one again."""
LOG_BYTES = 20_000_000
_MISCONFIGURED = 2
_HERE = Path(__file__).parents[3]


def logs_in(data: Path) -> Path:
    return data / "logs"


class Kept(ABC):
    """An ``ecos`` process that is restarted when it dies. ``fault``: why it is not."""

    def __init__(
        self, name: str, environment: Mapping[str, str], log: Path, say: Callable[[str], None]
    ) -> None:
        self.name = name
        self.environment = environment
        self.fault: str | None = None
        self._log = log
        self._say = say
        self._process: ChildProcess | None = None

    @property
    def runs(self) -> bool:
        return self._process is not None and self._process.returncode is None

    async def keep(self, client: httpx.AsyncClient) -> None:
        """Until it has a ``fault``. Cancelling leaves the process running."""
        pause = FIRST_PAUSE_S
        while True:
            began = time.monotonic()
            try:
                code = await self._watch(await self._start(), client)
            except OSError as error:
                how = f"cannot start ({error})"
            else:
                if code == _MISCONFIGURED:
                    self.fault = self._last_line()
                    return
                how = f"died of signal {-code}" if code < 0 else "stopped"
                if code > 0:
                    how += f" ({self._last_line()})"
            if time.monotonic() > began + STABLE_S:
                pause = FIRST_PAUSE_S
            self._say(f"{self.name} {how}; restart in {pause:g} s")
            await asyncio.sleep(pause)
            pause = min(2 * pause, LONGEST_PAUSE_S)

    async def stop(self) -> None:
        if self._process is not None:
            await self._process.stop(STOP_S)

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()

    @abstractmethod
    async def _start(self) -> ChildProcess: ...

    @abstractmethod
    async def _watch(self, process: ChildProcess, client: httpx.AsyncClient) -> int:
        """Returns its exit code."""

    async def _spawn(self, *words: str, sockets: Sequence[int] = ()) -> ChildProcess:
        self._log.parent.mkdir(mode=0o700, exist_ok=True)
        ensure_private_file(self._log)
        safe = () if Path.cwd() == _HERE else ("-P",)  # another `bot` may be in this folder
        command = sys.executable, *safe, "-m", "bot", *words
        with self._log.open("ab") as log:
            process = ChildProcess(command, self.environment, None, log, log, descriptors=sockets)
            self._process = await process.start()
        return process

    def _rotate(self) -> None:
        with suppress(OSError):  # The next call tries again.
            if self._log.stat().st_size > LOG_BYTES:
                shutil.copy(self._log, f"{self._log}.1")
                os.truncate(self._log, 0)

    def _last_line(self) -> str:
        with suppress(OSError, IndexError):
            return self._log.read_bytes()[-2_000:].decode(errors="replace").splitlines()[-1]
        return f"see {self._log}"


class Child(Kept):
    """A member. ``status``: its last answer, while it answers.

    Without ``shared``, it gets no socket, and makes its own token.
    """

    def __init__(
        self,
        name: str,
        environment: Mapping[str, str],
        shared: Shared | None,
        say: Callable[[str], None],
        command: str = "serve",
    ) -> None:
        data = get_data_dir(environment)
        local = LocalGroup(get_local_group_path(data))
        self.status: GroupStatus | None = None
        self._folder = local.folder(name)
        self._file = local.files.file(name)
        own = {"ECOS_DATA_DIR": str(self._folder), "ECOS_HOST": LOOPBACK, "ECOS_PORT": "0"}
        super().__init__(name, {**environment, **own}, logs_in(data) / f"{name}.log", say)
        self._shared = shared
        self._command = command

    @property
    def up(self) -> bool:
        rows = self.status.members if self.status else ()
        return any(row.name == self.name and row.role in UP for row in rows)

    async def ask(self, client: httpx.AsyncClient, what: str) -> GroupStatus | None:
        """At its own address. None if it does not answer."""
        with suppress(httpx.HTTPError, Outage, Misconfigured, ValueError):
            url = f"{local_bot.address(self.environment)}/operator"
            signed = {"authorization": f"Bearer {local_bot.token(self.environment)}"}
            answer = await client.post(url, json={"group": what}, headers=signed, timeout=ANSWER_S)
            return from_plain(GroupStatus, answer.raise_for_status().json())
        return None

    async def stop(self) -> None:
        await super().stop()
        self.status = None

    async def _start(self) -> ChildProcess:
        self._folder.mkdir(mode=0o700, exist_ok=True)
        get_bot_address_path(self._folder).unlink(missing_ok=True)
        shared = self._shared
        given = (shared.listening, shared.dashboard) if shared else ()
        sockets = [one.fileno() for one in given if one]
        options = [f"--shared={one}" for one in sockets] or ["--child"]
        process = await self._spawn(
            self._command, f"--group={self._file}", *options, sockets=sockets
        )
        process.write(shared.token.encode() if shared else b"")
        return process

    async def _watch(self, process: ChildProcess, client: httpx.AsyncClient) -> int:
        """A start may take any time: the ledger may be large."""
        silent = 0
        announced = False
        while (code := process.returncode) is None:
            began = time.monotonic()
            self.status = await self.ask(client, "status")
            timed_out = self.status is None and time.monotonic() - began >= ANSWER_S
            silent = silent + 1 if timed_out else 0
            if self.up and not announced:
                announced = True
                self._say(f"{self.name} is up (pid {process.pid})")
            elif silent == 1:
                announced = False
                self._say(f"{self.name} does not answer")
            elif silent == FROZEN:
                self._say(f"{self.name} is frozen, and is killed")
                process.kill()
            self._rotate()
            await asyncio.sleep(LOOK_S)
        await self.stop()
        return code


class RunnerChild(Kept):
    """``ecos run`` with ``profile``. It finds the group by the data folder, and acts as the profile's agent."""

    def __init__(
        self, profile: str, environment: Mapping[str, str], say: Callable[[str], None]
    ) -> None:
        kept = {k: v for k, v in environment.items() if k not in ("ECOS_URL", "ECOS_TOKEN")}
        log = logs_in(get_data_dir(environment)) / "runners" / f"{profile}.log"
        super().__init__(f"the runner of {profile}", kept, log, say)
        self._profile = profile

    async def keep(self, client: httpx.AsyncClient) -> None:
        await super().keep(client)
        self._say(f"{self.name} is not restarted: {self.fault}")

    async def _start(self) -> ChildProcess:
        return await self._spawn("run", f"--agent={self._profile}", "--child")

    async def _watch(self, process: ChildProcess, client: httpx.AsyncClient) -> int:
        self._say(f"{self.name} is started (pid {process.pid})")
        while (code := process.returncode) is None:
            self._rotate()
            await asyncio.sleep(LOOK_S)
        await self.stop()
        return code
