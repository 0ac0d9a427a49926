"""Starts, watches and restarts the child processes of a local group: its members and its runners."""

import asyncio
import os
import shutil
import sys
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

import httpx2

from bot.api.shared_socket import SharedSocket
from bot.basics.backoff import compute_backoff
from bot.basics.errors import Misconfigured, Outage
from bot.cli.client import local_bot
from bot.cli.client.supervised import STOP_TIMEOUT_SECONDS
from bot.cluster.group.local import LOOPBACK, LocalGroup
from bot.cluster.group.status import ACTIVE_ROLES, GroupStatus
from bot.config.folder import get_bot_address_path, get_local_group_path
from bot.config.variables import get_data_dir
from bot.record.plain import from_plain
from bot.system.child_process import ChildProcess
from bot.system.private_files import ensure_private_file

WATCH_INTERVAL_S = 0.25
STATUS_TIMEOUT_S = 3.0
MAX_UNANSWERED_REQUESTS = 20
"""A member counts as frozen, and is killed, after this many status requests in a row have timed out."""
INITIAL_BACKOFF_S = 0.5
MAX_BACKOFF_S = 30.0
BACKOFF_RESET_AFTER_S = 60.0
"""If a process has run this long, the pause before its restart is reset to the initial one."""
MAX_LOG_BYTES = 20_000_000
_EXIT_MISCONFIGURED = 2
_PROJECT_ROOT = Path(__file__).parents[3]


def get_logs_dir(data: Path) -> Path:
    return data / "logs"


class SupervisedProcess(ABC):
    """An ``ecos`` child process that is restarted when it dies."""

    def __init__(
        self, name: str, environment: Mapping[str, str], log_path: Path, print_line: Callable[[str], None]
    ) -> None:
        self.name = name
        self.environment = environment
        self.fault: str | None = None
        """The configuration error because of which the process is no longer restarted, or None."""
        self._log_path = log_path
        self._print_line = print_line
        self._process: ChildProcess | None = None

    @property
    def is_running(self) -> bool:
        return self._process is not None and self._process.returncode is None

    async def keep_running(self, client: httpx2.AsyncClient) -> None:
        """Start the process, and restart it with backoff whenever it ends, until it exits as misconfigured.

        That error is stored in ``fault``. Cancelling this coroutine leaves the process running.
        """
        restarts = 0
        while True:
            started_at = time.monotonic()
            try:
                exit_code = await self._watch_until_exit(await self._start_process(), client)
            except OSError as error:
                outcome = f"cannot start ({error})"
            else:
                if exit_code == _EXIT_MISCONFIGURED:
                    self.fault = self._read_last_log_line()
                    return
                outcome = f"died of signal {-exit_code}" if exit_code < 0 else "stopped"
                if exit_code > 0:
                    outcome += f" ({self._read_last_log_line()})"
            if time.monotonic() > started_at + BACKOFF_RESET_AFTER_S:
                restarts = 0
            backoff = compute_backoff(INITIAL_BACKOFF_S, restarts, MAX_BACKOFF_S)
            self._print_line(f"{self.name} {outcome}; restart in {backoff:g} s")
            await asyncio.sleep(backoff)
            restarts += 1

    async def stop(self) -> None:
        if self._process is not None:
            await self._process.stop(STOP_TIMEOUT_SECONDS)

    def kill(self) -> None:
        if self._process is not None:
            self._process.kill()

    @abstractmethod
    async def _start_process(self) -> ChildProcess: ...

    @abstractmethod
    async def _watch_until_exit(self, process: ChildProcess, client: httpx2.AsyncClient) -> int:
        """Watch ``process`` until it ends, and return its exit code."""

    async def _spawn_ecos(self, *arguments: str, sockets: Sequence[int] = ()) -> ChildProcess:
        """Start ``ecos`` with ``arguments``, let it inherit ``sockets``, and append its output to the log file."""
        self._log_path.parent.mkdir(mode=0o700, exist_ok=True)
        ensure_private_file(self._log_path)
        safe_path_flag = () if Path.cwd() == _PROJECT_ROOT else ("-P",)  # another `bot` may be in this folder
        command = sys.executable, *safe_path_flag, "-m", "bot", *arguments
        with self._log_path.open("ab") as log:
            process = ChildProcess(command, self.environment, None, log, log, descriptors=sockets)
            self._process = await process.start()
        return process

    def _rotate_log(self) -> None:
        with suppress(OSError):  # The next call tries again.
            if self._log_path.stat().st_size > MAX_LOG_BYTES:
                shutil.copy(self._log_path, f"{self._log_path}.1")
                os.truncate(self._log_path, 0)

    def _read_last_log_line(self) -> str:
        with suppress(OSError, IndexError):
            return self._log_path.read_bytes()[-2_000:].decode(errors="replace").splitlines()[-1]
        return f"see {self._log_path}"


class MemberProcess(SupervisedProcess):
    """The process of one member of the local group.

    Without ``shared``, the member inherits no socket, and makes its own token.
    """

    def __init__(
        self,
        name: str,
        environment: Mapping[str, str],
        shared: SharedSocket | None,
        print_line: Callable[[str], None],
        command: str = "serve",
    ) -> None:
        data = get_data_dir(environment)
        local = LocalGroup(get_local_group_path(data))
        self.status: GroupStatus | None = None
        """The member's latest answer to a status request, or None while it does not answer."""
        self._folder = local.get_member_folder(name)
        self._group_file = local.group_folder.get_config_path(name)
        overrides = {"ECOS_DATA_DIR": str(self._folder), "ECOS_HOST": LOOPBACK, "ECOS_PORT": "0"}
        super().__init__(name, {**environment, **overrides}, get_logs_dir(data) / f"{name}.log", print_line)
        self._shared = shared
        self._command = command

    @property
    def is_up(self) -> bool:
        """Whether the member reports that it has an active role in the group, such as leader or follower."""
        rows = self.status.members if self.status else ()
        return any(row.name == self.name and row.role in ACTIVE_ROLES for row in rows)

    async def fetch_group_status(self, client: httpx2.AsyncClient, operation: str) -> GroupStatus | None:
        """Ask the member at its own address for the group's status. Return None if it does not answer.

        ``operation`` names the group request to send, such as ``status`` or ``current``.
        """
        with suppress(httpx2.HTTPError, Outage, Misconfigured, ValueError):
            url = f"{local_bot.read_bot_address(self.environment)}/operator"
            headers = {"authorization": f"Bearer {local_bot.read_terminal_token(self.environment)}"}
            response = await client.post(url, json={"group": operation}, headers=headers, timeout=STATUS_TIMEOUT_S)
            return from_plain(GroupStatus, response.raise_for_status().json())
        return None

    async def stop(self) -> None:
        await super().stop()
        self.status = None

    async def _start_process(self) -> ChildProcess:
        self._folder.mkdir(mode=0o700, exist_ok=True)
        get_bot_address_path(self._folder).unlink(missing_ok=True)
        shared = self._shared
        shared_sockets = (shared.listening, shared.dashboard) if shared else ()
        sockets = [shared_socket.fileno() for shared_socket in shared_sockets if shared_socket]
        options = [f"--shared={descriptor}" for descriptor in sockets] or ["--child"]
        process = await self._spawn_ecos(self._command, f"--group={self._group_file}", *options, sockets=sockets)
        process.write(shared.token.encode() if shared else b"")
        return process

    async def _watch_until_exit(self, process: ChildProcess, client: httpx2.AsyncClient) -> int:
        """Poll the member's status until its process ends, kill it if it freezes, and return its exit code.

        There is no time limit for starting up, since the ledger may be large.
        """
        timeouts_in_a_row = 0
        announced = False
        while (exit_code := process.returncode) is None:
            asked_at = time.monotonic()
            self.status = await self.fetch_group_status(client, "status")
            timed_out = self.status is None and time.monotonic() - asked_at >= STATUS_TIMEOUT_S
            timeouts_in_a_row = timeouts_in_a_row + 1 if timed_out else 0
            if self.is_up and not announced:
                announced = True
                self._print_line(f"{self.name} is up (pid {process.pid})")
            elif timeouts_in_a_row == 1:
                announced = False
                self._print_line(f"{self.name} does not answer")
            elif timeouts_in_a_row == MAX_UNANSWERED_REQUESTS:
                self._print_line(f"{self.name} is frozen, and is killed")
                process.kill()
            self._rotate_log()
            await asyncio.sleep(WATCH_INTERVAL_S)
        await self.stop()
        return exit_code


class RunnerProcess(SupervisedProcess):
    """The ``ecos run`` process for one profile. It finds the group by the data folder, and acts as the
    profile's agent.
    """

    def __init__(self, profile: str, environment: Mapping[str, str], print_line: Callable[[str], None]) -> None:
        runner_environment = {
            name: value for name, value in environment.items() if name not in ("ECOS_URL", "ECOS_TOKEN")
        }
        log = get_logs_dir(get_data_dir(environment)) / "runners" / f"{profile}.log"
        super().__init__(f"the runner of {profile}", runner_environment, log, print_line)
        self._profile = profile

    async def keep_running(self, client: httpx2.AsyncClient) -> None:
        await super().keep_running(client)
        self._print_line(f"{self.name} is not restarted: {self.fault}")

    async def _start_process(self) -> ChildProcess:
        return await self._spawn_ecos("run", f"--agent={self._profile}", "--child")

    async def _watch_until_exit(self, process: ChildProcess, client: httpx2.AsyncClient) -> int:
        self._print_line(f"{self.name} is started (pid {process.pid})")
        while (code := process.returncode) is None:
            self._rotate_log()
            await asyncio.sleep(WATCH_INTERVAL_S)
        await self.stop()
        return code
