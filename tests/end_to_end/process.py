"""Helpers that run ``ecos`` as a separate process, and a GitHub proxy that can hold back responses."""

import asyncio
import atexit
import os
import subprocess
import sys
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from signal import SIGKILL, SIGTERM
from tempfile import TemporaryDirectory

import httpx2
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.log.reader import LedgerReader
from bot.state.fold import evolve
from bot.state.model import State
from tests.cli.living import LiveSandbox

POLL_INTERVAL_SECONDS = 0.002
ROOT = Path(__file__).parents[2]
FRESH_PROCESS_COMMAND = (sys.executable, "-m", "bot")
"""The command that starts ``ecos`` in a new interpreter, which does its own imports instead of using the fork
server.
"""


def get_inherited_environment() -> dict[str, str]:
    """Return the environment variables that a child process inherits from its test.

    ``XDG_STATE_HOME`` keeps the process from finding the demos that others run.
    """
    names = ("PATH", "HOME", "XDG_STATE_HOME", "WAKEPY_FAKE_SUCCESS")
    return {name: os.environ[name] for name in names if name in os.environ}


@cache
def get_fork_client_command(module: str = "tests.end_to_end.fork_server") -> tuple[str, ...]:
    """Return the command that runs ``ecos`` in a process that has already imported everything.

    The first call starts the fork server. See ``fork_client.py``.
    """
    folder = TemporaryDirectory(prefix="ecos-")
    address = f"{folder.name}/forks"
    server = subprocess.Popen(
        [sys.executable, "-m", module, address], cwd=ROOT, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    )

    def stop_server() -> None:
        server.communicate()
        folder.cleanup()

    atexit.register(stop_server)
    assert server.stdout is not None
    assert server.stdout.readline() == b"ready\n"
    client = Path(__file__).with_name("fork_client.py")
    return (sys.executable, "-I", "-S", str(client), address)


@dataclass(slots=True)
class EcosProcess:
    """A running ``ecos`` process, and its output once it has exited."""

    process: asyncio.subprocess.Process
    url: str
    """The URL that the process listens on, or an empty string if it is not a server."""
    out: str = ""
    err: str = ""

    async def wait_for_exit_code(self) -> int:
        """Wait for the process to exit, collect its output, and return its exit code.

        The process is killed if the wait is cancelled, so it never outlives the caller.
        """
        try:
            out, err = await self.process.communicate()
        finally:
            if self.process.returncode is None:
                self.process.kill()
        self.out += out.decode()
        self.err += err.decode()
        assert self.process.returncode is not None
        return self.process.returncode


async def spawn_ecos(
    environment: Mapping[str, str],
    *arguments: str,
    stdin: int = asyncio.subprocess.DEVNULL,
    command: tuple[str, ...] | None = None,
) -> asyncio.subprocess.Process:
    """Start ``ecos`` with ``arguments`` and piped output, through the fork server unless ``command`` names
    another program.
    """
    pipe = asyncio.subprocess.PIPE
    if command is None:
        command = await asyncio.to_thread(get_fork_client_command)
    return await asyncio.create_subprocess_exec(
        *command, *arguments, env=get_inherited_environment() | dict(environment), stdin=stdin, stdout=pipe, stderr=pipe
    )


async def ecos(environment: Mapping[str, str], *arguments: str) -> tuple[int, str, str]:
    """Run one ``ecos`` command, and return its exit code, standard output and standard error."""
    run = EcosProcess(await spawn_ecos(environment, *arguments), "")
    return await run.wait_for_exit_code(), run.out, run.err


@asynccontextmanager
async def run_ecos_serve(
    environment: Mapping[str, str], command: tuple[str, ...] | None = None, *options: str
) -> AsyncIterator[EcosProcess]:
    """Start ``ecos serve``, and yield it once it has printed the address that it listens on.

    If the server still runs at the end of the block, it gets SIGTERM and must exit with code 0.
    """
    process = await spawn_ecos(environment, "serve", *options, command=command)
    assert process.stdout is not None
    try:
        line = (await process.stdout.readline()).decode()
        if not line:
            raise AssertionError((await process.communicate())[1].decode())
        served = EcosProcess(process, line.split()[3], line)
        yield served
        if process.returncode is None:
            process.send_signal(SIGTERM)
            assert await served.wait_for_exit_code() == 0, served.err
    finally:
        if process.returncode is None:
            process.send_signal(SIGKILL)
            await process.communicate()


@asynccontextmanager
async def run_quick_bot(life: LiveSandbox, github: str) -> AsyncIterator[asyncio.subprocess.Process]:
    """Run a bot with short timeouts in its own process, send it the sandbox's webhooks, and kill it at the end."""
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        "-m",
        "tests.end_to_end.quick_bot",
        env=get_inherited_environment() | life.environment | {"ECOS_GITHUB_API_URL": f"{github}/api"},
        stdout=asyncio.subprocess.PIPE,
        cwd=ROOT,
    )
    assert process.stdout is not None
    try:
        line = (await process.stdout.readline()).decode()
        life.box.webhook_url = f"{line.split()[-1]}/webhooks"
        yield process
    finally:
        if process.returncode is None:
            process.send_signal(SIGKILL)
        await process.communicate()


async def wait_until(done: Callable[[], bool], *processes: asyncio.subprocess.Process) -> None:
    """Poll until ``done`` returns true, and fail if any of ``processes`` exits first."""
    while not done():
        assert all(process.returncode is None for process in processes)
        await asyncio.sleep(POLL_INTERVAL_SECONDS)


def load_state_from_ledger(life: LiveSandbox) -> State:
    """Return the bot's current state, rebuilt from its ledger on disk."""
    with LedgerReader(life.settings().ledger_path) as history:
        return evolve.fold_entries_up_to(history.read_rows(), history.get_head().index)


@dataclass(slots=True)
class DelayingProxy:
    """A proxy for GitHub that forwards every request, but holds back the responses to new comments until
    ``open`` is set.
    """

    target: str
    url: str = ""
    arrived: asyncio.Event = field(default_factory=asyncio.Event)
    """Set once the response to a new comment has reached the proxy."""
    open: asyncio.Event = field(default_factory=asyncio.Event)
    """The test sets this event to release the responses that are held back."""

    async def __call__(self, request: Request) -> Response:
        headers = {k: v for k, v in request.headers.items() if k not in ("host", "accept-encoding")}
        url = f"{self.target}{request.url.path}?{request.url.query}"
        async with httpx2.AsyncClient(trust_env=False) as client:
            answer = await client.request(request.method, url, headers=headers, content=await request.body())
        if request.method == "POST" and request.url.path.endswith("/comments"):
            self.arrived.set()
            await self.open.wait()
        response_headers = {k: v for k, v in answer.headers.items() if k not in ("content-length", "date")}
        return Response(answer.content, answer.status_code, response_headers)


@asynccontextmanager
async def run_delaying_proxy(target: str) -> AsyncIterator[DelayingProxy]:
    """Serve a ``DelayingProxy`` in front of the GitHub at ``target``, which is a URL without a path."""
    proxy = DelayingProxy(target)
    methods = ["GET", "POST", "PATCH", "PUT", "DELETE"]
    with open_listening_socket("127.0.0.1", 0) as listening:
        proxy.url = get_socket_url(listening)
        server = HttpServer(Starlette(routes=[Route("/{path:path}", proxy.__call__, methods=methods)]))
        server_task = asyncio.create_task(server.serve(sockets=[listening]))
        try:
            yield proxy
        finally:
            proxy.open.set()
            server.should_exit = True
            await server_task
