"""``ecos`` as a process of its own, and a way to it that holds answers back."""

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

import httpx
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.log.reader import LedgerReader
from bot.state.fold import evolve
from bot.state.model import State
from tests.cli.living import Life

GLANCE = 0.002
ROOT = Path(__file__).parents[2]
FRESH = (sys.executable, "-m", "bot")
"""A process that imports what it needs."""


def inherited() -> dict[str, str]:
    """The variables that a process gets from its test. The last one keeps it from the demos of others."""
    names = ("PATH", "HOME", "XDG_STATE_HOME")
    return {name: os.environ[name] for name in names if name in os.environ}


@cache
def forked(module: str = "tests.end_to_end.fork_server") -> tuple[str, ...]:
    """``ecos`` in a process that has imported everything: see ``fork_client.py``."""
    folder = TemporaryDirectory(prefix="ecos-")
    address = f"{folder.name}/forks"
    server = subprocess.Popen(
        [sys.executable, "-m", module, address],
        cwd=ROOT,
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
    )

    def end() -> None:
        server.communicate()
        folder.cleanup()

    atexit.register(end)
    assert server.stdout is not None
    assert server.stdout.readline() == b"ready\n"
    client = Path(__file__).with_name("fork_client.py")
    return (sys.executable, "-I", "-S", str(client), address)


@dataclass(slots=True)
class Served:
    """A running bot, and what it printed once it ended."""

    process: asyncio.subprocess.Process
    url: str
    out: str = ""
    err: str = ""

    async def ends(self) -> int:
        """Wait for the end; its exit code. Nothing outlives whoever waits for it."""
        try:
            out, err = await self.process.communicate()
        finally:
            if self.process.returncode is None:
                self.process.kill()
        self.out += out.decode()
        self.err += err.decode()
        assert self.process.returncode is not None
        return self.process.returncode


async def begin(
    environment: Mapping[str, str],
    *arguments: str,
    stdin: int = asyncio.subprocess.DEVNULL,
    command: tuple[str, ...] | None = None,
) -> asyncio.subprocess.Process:
    pipe = asyncio.subprocess.PIPE
    if command is None:
        command = await asyncio.to_thread(forked)
    return await asyncio.create_subprocess_exec(
        *command,
        *arguments,
        env=inherited() | dict(environment),
        stdin=stdin,
        stdout=pipe,
        stderr=pipe,
    )


async def ecos(environment: Mapping[str, str], *arguments: str) -> tuple[int, str, str]:
    """One command: exit code, standard output, standard error."""
    run = Served(await begin(environment, *arguments), "")
    return await run.ends(), run.out, run.err


@asynccontextmanager
async def serving(
    environment: Mapping[str, str], command: tuple[str, ...] | None = None, *options: str
) -> AsyncIterator[Served]:
    """``ecos serve``, from the line that says where it listens; told to stop at the end, if it still runs."""
    process = await begin(environment, "serve", *options, command=command)
    assert process.stdout is not None
    try:
        line = (await process.stdout.readline()).decode()
        if not line:
            raise AssertionError((await process.communicate())[1].decode())
        served = Served(process, line.split()[3], line)
        yield served
        if process.returncode is None:
            process.send_signal(SIGTERM)
            assert await served.ends() == 0, served.err
    finally:
        if process.returncode is None:
            process.send_signal(SIGKILL)
            await process.communicate()


@asynccontextmanager
async def alive(life: Life, github: str) -> AsyncIterator[asyncio.subprocess.Process]:
    """A bot with short timeouts, killed at the end."""
    process = await asyncio.create_subprocess_exec(
        sys.executable,
        "-m",
        "tests.end_to_end.quick_bot",
        env=inherited() | life.environment | {"ECOS_GITHUB_API_URL": f"{github}/api"},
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


async def until(done: Callable[[], bool], *at_work: asyncio.subprocess.Process) -> None:
    """Wait for what the processes ``at_work`` have to bring about, as long as they run."""
    while not done():
        assert all(process.returncode is None for process in at_work)
        await asyncio.sleep(GLANCE)


def folded(life: Life) -> State:
    with LedgerReader(life.settings().ledger_path) as history:
        return evolve.fold_entries_up_to(history.read_rows(), history.get_head().index)


@dataclass(slots=True)
class Gate:
    """A GitHub whose answers to new comments wait until ``open`` is set; ``arrived`` tells that one does."""

    target: str
    url: str = ""
    arrived: asyncio.Event = field(default_factory=asyncio.Event)
    open: asyncio.Event = field(default_factory=asyncio.Event)

    async def __call__(self, request: Request) -> Response:
        headers = {k: v for k, v in request.headers.items() if k not in ("host", "accept-encoding")}
        url = f"{self.target}{request.url.path}?{request.url.query}"
        async with httpx.AsyncClient(trust_env=False) as client:
            answer = await client.request(
                request.method, url, headers=headers, content=await request.body()
            )
        if request.method == "POST" and request.url.path.endswith("/comments"):
            self.arrived.set()
            await self.open.wait()
        kept = {k: v for k, v in answer.headers.items() if k not in ("content-length", "date")}
        return Response(answer.content, answer.status_code, kept)


@asynccontextmanager
async def gate(target: str) -> AsyncIterator[Gate]:
    """A gate before the GitHub at ``target``, which is an address without a path."""
    before = Gate(target)
    methods = ["GET", "POST", "PATCH", "PUT", "DELETE"]
    with open_listening_socket("127.0.0.1", 0) as listening:
        before.url = get_socket_url(listening)
        server = HttpServer(
            Starlette(routes=[Route("/{path:path}", before.__call__, methods=methods)])
        )
        work = asyncio.create_task(server.serve(sockets=[listening]))
        try:
            yield before
        finally:
            before.open.set()
            server.should_exit = True
            await work
