"""The sandbox over real HTTP: API under ``/api``, pages under ``/``, controls under ``/_sandbox``.

Only this file has sockets and tasks; it only converts, waits and sends. Time comes from the clock that is passed in.
Webhooks are sent once, without retries. The server leaves signals to the program around it.
"""

import asyncio
import json
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AbstractContextManager, asynccontextmanager, nullcontext, suppress
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import httpx2
import structlog
import uvicorn
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.requests import Request as HttpRequest
from starlette.responses import JSONResponse
from starlette.responses import Response as HttpResponse
from starlette.routing import BaseRoute, Mount, Route
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp, Message, Receive, Scope, Send
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

from bot.basics.vocabulary import Instant
from bot.config.research import FAKES_PATH
from bot.lab.sandbox import control, log_storage
from bot.lab.sandbox.journal import as_json
from bot.lab.sandbox.model.records import Links
from bot.lab.sandbox.papers.fakes import FakePaperServices
from bot.lab.sandbox.web import breaking, oauth, registering, site
from bot.lab.sandbox.web.pages import HERE
from bot.lab.sandbox.wire import Answered, NoAnswer, Request, Response, Webhook
from bot.lab.sandbox.world import World
from bot.system.tasks import cancel_and_wait, wait_for

_EXTENSION = "sandbox.connection"


class _Connection(HttpToolsProtocol):
    """Passes itself to the application, for :func:`break_off`."""

    def on_message_begin(self) -> None:
        super().on_message_begin()
        self.scope["extensions"] = {_EXTENSION: {"transport": self.transport}}


async def break_off(scope: Scope, receive: Receive) -> None:
    """Close the connection without an answer. uvicorn takes that for the client's doing, and logs no error."""
    scope["extensions"][_EXTENSION]["transport"].close()
    while (await receive())["type"] != "http.disconnect":
        pass


class Server(uvicorn.Server):
    """``up`` is set when it has started."""

    def __init__(self, app: ASGIApp) -> None:
        config = uvicorn.Config(
            app, http=_Connection, log_level="error", lifespan="on", timeout_graceful_shutdown=1,
            ws="none", access_log=False, date_header=False,  # the world sets the date
        )  # fmt: skip
        super().__init__(config)
        self.up = asyncio.Event()

    def capture_signals(self) -> AbstractContextManager[None]:  # type: ignore[override]
        return nullcontext()

    async def startup(self, sockets: list[socket.socket] | None = None) -> None:
        await super().startup(sockets)
        self.up.set()


log = structlog.get_logger()

Clock = Callable[[], Instant]
LINES = 20
"""How many webhooks are sent at once."""
SECURITY_HEADERS = [
    (name.encode(), value.encode())
    for name, value in (
        ("content-security-policy", site.POLICY),
        ("x-content-type-options", "nosniff"),
        ("referrer-policy", "same-origin"),
    )
]


@dataclass(slots=True)
class Sandbox:
    """A world with a server. ``webhook_url`` may be set later: until then deliveries fail.

    ``kill``, which ends the bot, may be set later too: until then no page offers it. ``silence``: seconds after which a
    call without an answer is cut off, as on GitHub; ``delivery_timeout``: the same for a webhook, which then fails.
    ``delivered`` is called with each webhook and the status of its answer, or 0. ``git`` answers at the
    addresses that repositories are cloned from.
    """

    world: World
    journal_path: Path | None
    clock: Clock
    url: str = ""
    changed: asyncio.Event = field(default_factory=asyncio.Event)
    flying: set[asyncio.Task[None]] = field(default_factory=set)
    lines: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(LINES))
    written: int = 0
    kill: control.Kill | None = None
    delivered: Callable[[Webhook, int], None] = lambda hook, status: None
    silence: float = 10.0
    delivery_timeout: float = 10.0
    papers: FakePaperServices = field(default_factory=FakePaperServices)
    git: Callable[[HttpRequest], Awaitable[HttpResponse]] | None = None

    @property
    def webhook_url(self) -> str | None:
        return self.world.store.app.webhook_url

    @webhook_url.setter
    def webhook_url(self, url: str | None) -> None:
        store = self.world.store
        self.world.store = replace(store, app=replace(store.app, webhook_url=url))

    @property
    def api_url(self) -> str:
        return f"{self.url}/api"

    def touched(self) -> None:
        """Call this after every change: it writes the journal, and sends what is due."""
        self.write()
        self.changed.set()

    def write(self) -> None:
        """Append new entries to the journal file."""
        entries = self.world.journal[self.written :]
        self.written += len(entries)
        if self.journal_path is not None and entries:
            with self.journal_path.open("a", encoding="utf-8") as file:
                file.writelines(json.dumps(as_json(one)) + "\n" for one in entries)

    def idle(self) -> bool:
        """Whether no webhook and no late write is pending or in progress."""
        return self.world.idle() and not self.flying

    async def set_hook(self, http: HttpRequest) -> HttpResponse:
        """``PUT /_sandbox/hook`` ``{"url": …, "ping": true}``."""
        body: dict[str, Any] = await http.json()
        self.webhook_url = body["url"]
        if body.get("ping"):
            self.world.ping(self.clock())
        self.touched()
        return JSONResponse({})

    def breaking(self, world: World, request: Request, now: Instant) -> Response:
        return breaking.respond(world, request, now, self.kill)

    def stand_in(self, world: World, request: Request, now: Instant) -> Response:
        return self.papers.respond(request, now)

    def serve_log(self, world: World, request: Request, now: Instant) -> Response:
        return log_storage.serve_log(world.store, request, now)

    async def serve_git(self, http: HttpRequest) -> HttpResponse:
        if self.git is None:
            return HttpResponse("This sandbox has no git repositories.", 404)
        return await self.git(http)

    async def tell_idle(self, http: HttpRequest) -> HttpResponse:
        return JSONResponse({"idle": self.idle()})

    async def deliver(self) -> None:
        """Send webhooks when they are due, until cancelled."""
        async with httpx2.AsyncClient(timeout=httpx2.Timeout(None), trust_env=False) as client:
            try:
                while True:
                    self.changed.clear()
                    for hook in self.world.due_webhooks(self.clock()):
                        task = asyncio.create_task(self._deliver_one(client, hook))
                        self.flying.add(task)
                        task.add_done_callback(self.flying.discard)
                    self.write()
                    await self._until_due()
            finally:
                await cancel_and_wait(*self.flying)

    async def _until_due(self) -> None:
        due = self.world.next_due()
        wait = None if due is None else max(0.0, (due - self.clock()) / 1000)
        with suppress(TimeoutError):
            await wait_for(self.changed.wait(), wait)

    async def _deliver_one(self, client: httpx2.AsyncClient, hook: Webhook) -> None:
        status = 0
        try:
            async with self.lines:
                if self.webhook_url is not None:
                    headers = dict(hook.headers)
                    sent = client.post(self.webhook_url, content=hook.body, headers=headers)
                    status = (await wait_for(sent, self.delivery_timeout)).status_code
        except httpx2.TransportError, httpx2.InvalidURL, TimeoutError:
            pass  # recorded as a failed delivery, as on GitHub
        except Exception:  # recorded too, or the delivery would never be listed
            log.exception("the sandbox could not send a webhook")
        self.world.delivered(hook, status, self.clock())
        self.delivered(hook, status)
        self.touched()


def create_sandbox(world: World, webhook_url: str | None, journal_path: Path | None, clock: Clock) -> Starlette:
    """The ASGI application; its lifespan delivers webhooks. ``app.state.sandbox`` is the Sandbox."""
    box = Sandbox(world, journal_path, clock)
    box.webhook_url = webhook_url
    return _application(box)


@asynccontextmanager
async def running(
    world: World, webhook_url: str | None, journal_path: Path | None, clock: Clock, port: int = 0
) -> AsyncIterator[Sandbox]:
    """Serves on 127.0.0.1 until the block ends; port 0 takes a free one.

    The world gets its address first, so that all its links lead here.
    """
    app = create_sandbox(world, webhook_url, journal_path, clock)
    sandbox: Sandbox = app.state.sandbox
    with socket.create_server(("127.0.0.1", port)) as listening:
        sandbox.url = f"http://127.0.0.1:{listening.getsockname()[1]}"
        world.store = replace(world.store, links=Links(sandbox.url, sandbox.api_url))
        server = Server(app)
        serving = asyncio.create_task(server.serve([listening]))
        await server.up.wait()
        try:
            yield sandbox
        finally:
            server.should_exit = True
            await serving


def _application(sandbox: Sandbox) -> Starlette:
    @asynccontextmanager
    async def lifespan(_: Starlette) -> AsyncIterator[None]:
        delivering = asyncio.create_task(sandbox.deliver())
        try:
            yield
        finally:
            delivering.cancel()
            await asyncio.gather(delivering, return_exceptions=True)

    routes: list[BaseRoute] = [
        Mount("/api", app=_Api(sandbox)),
        Mount("/static", app=StaticFiles(directory=HERE / "static")),
        Route("/_sandbox/hook", sandbox.set_hook, methods=["PUT"]),
        Route("/_sandbox/idle", sandbox.tell_idle),
        Mount("/_sandbox", app=_Plain(sandbox, control.respond, "/_sandbox")),
        Mount(FAKES_PATH, app=_Plain(sandbox, sandbox.stand_in, FAKES_PATH)),
        Route(log_storage.PATH, _Plain(sandbox, sandbox.serve_log, "")),
        Route("/break", _Plain(sandbox, sandbox.breaking, "")),
        *(Route(path, _Plain(sandbox, registering.respond, "")) for path in registering.PATHS),
        Route(oauth.PATH, _Plain(sandbox, oauth.respond, "")),
        Route("/{owner}/{name}/info/refs", sandbox.serve_git),
        Route("/{owner}/{name}/git-{service}", sandbox.serve_git, methods=["POST"]),
        Mount("/", app=_Plain(sandbox, site.respond, "")),
    ]
    app = Starlette(routes=routes, middleware=[Middleware(_OwnOrigin)], lifespan=lifespan)
    app.state.sandbox = sandbox
    return app


class _OwnOrigin:
    """Outside the API, only this site's own pages may write, and every answer has a strict policy."""

    def __init__(self, app: ASGIApp) -> None:
        self.app = app

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http" or scope["path"].startswith(("/api/", *registering.OPEN)):
            await self.app(scope, receive, send)
            return
        headers = dict(scope["headers"])
        origin, host = headers.get(b"origin"), headers.get(b"host", b"")
        if scope["method"] not in ("GET", "HEAD") and origin not in (None, b"http://" + host):
            refused = HttpResponse("this page does not take forms of others", 403)
            await refused(scope, receive, send)
            return

        async def guarded(message: Message) -> None:
            if message["type"] == "http.response.start":
                message["headers"] = [*message["headers"], *SECURITY_HEADERS]
            await send(message)

        await self.app(scope, receive, guarded)


async def _received(scope: Scope, receive: Receive, prefix: str) -> Request:
    """An HTTP request in the world's own type."""
    http = HttpRequest(scope, receive)
    raw: bytes = scope.get("raw_path") or scope["path"].encode()
    path = unquote(raw.decode().partition("?")[0].removeprefix(prefix))
    query, headers = dict(http.query_params), dict(http.headers)
    return Request(http.method, path, query, headers, await http.body())


def _sent(response: Response) -> HttpResponse:
    return HttpResponse(response.body, response.status, dict(response.headers))


@dataclass(slots=True)
class _Plain:
    """Pages and controls: a function of world, request and time."""

    sandbox: Sandbox
    respond: Callable[[World, Request, Instant], Response]
    prefix: str

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = await _received(scope, receive, self.prefix)
        response = self.respond(self.sandbox.world, request, self.sandbox.clock())
        if request.method not in ("GET", "HEAD"):
            self.sandbox.touched()
        await _sent(response)(scope, receive, send)


@dataclass(slots=True)
class _Api:
    """``/api/…`` → ``World.handle``; a fault becomes a missing answer or a broken connection.

    ``/api/v3`` is the same: clients that are told only a host look for the API of GitHub Enterprise Server there.
    """

    sandbox: Sandbox

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        prefix = "/api/v3" if scope["path"].startswith("/api/v3/") else "/api"
        request = await _received(scope, receive, prefix)
        if request.method == "HEAD":  # the server leaves out the body
            request = replace(request, method="GET")
        answer = self.sandbox.world.handle(request, self.sandbox.clock())
        self.sandbox.touched()
        match answer:
            case Answered(response):
                await _sent(response)(scope, receive, send)
            case NoAnswer(kind):
                if kind != "broken-late":
                    with suppress(TimeoutError):
                        await wait_for(receive(), self.sandbox.silence)
                await break_off(scope, receive)
