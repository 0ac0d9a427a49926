"""A simulated GitHub for a group of processes: users write commands, and each webhook goes to a random member."""

import asyncio
import socket
from collections import Counter
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import ExitStack, asynccontextmanager, suppress
from copy import replace
from pathlib import Path
from random import Random

import httpx2
import yaml
from starlette.requests import ClientDisconnect, Request
from starlette.responses import JSONResponse
from starlette.types import Message, Receive, Scope, Send

from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.limits import Limits
from bot.lab.sandbox.model.records import Links
from bot.lab.sandbox.shell import Server
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from tests.cli.living import STORY, WAZAA
from tests.lab.sandbox.client import world_from

CONTESTED_ISSUE_NUMBERS = (1, 2)
"""The issues that agents claim."""
COMMANDS_PER_THREAD = 10
"""The number of commands in one thread. It is below the number that ecos answers per thread in an hour."""


def _build_world(threads: Sequence[int]) -> World:
    story = yaml.safe_load(STORY)
    issues = [{"number": number, "by": "anna", "title": "Work"} for number in (*CONTESTED_ISSUE_NUMBERS, *threads)]
    story["ecosystem"]["repositories"][str(WAZAA)]["issues"] += issues
    store = world_from(parse_story(yaml.safe_dump(story), "faults.yml"), None).store
    return World(store, allowance=Limits(10**9, None, None))


class GroupSandbox(shell.Sandbox):
    """A GitHub sandbox that gives each member its own URL, and that can hold back tokens and lists of comments.

    ``said`` counts the commands by thread. ``writes`` counts, by member, the write requests that arrived
    completely. Once a comment contains the marker ``awaited``, requests for lists of comments wait for the
    event ``woken``.
    """

    def __init__(self, folder: Path, commands: int, seed: int) -> None:
        self._threads = range(100, 102 + commands // COMMANDS_PER_THREAD)
        super().__init__(_build_world(self._threads), folder / "journal.jsonl", wall_clock)
        self.said, self.writes = Counter[int](), Counter[str]()
        self.urls: dict[str, str] = {}
        """The URL of the API for each member."""
        self.tokens = asyncio.Event()
        """While this event is not set, writes get 401 and requests for an access token wait."""
        self.tokens.set()
        self.waiting: set[str] = set()
        """The members that asked for an access token while ``tokens`` was not set."""
        self.listed = 0
        """The number of pages of webhook deliveries that members have read."""
        self.awaited, self.woken = "", asyncio.Event()
        self.route: Callable[[bool], str] = lambda _: ""
        """Returns the address to which a webhook goes. Its argument says whether the webhook is a redelivery."""
        self._dice = Random(seed)
        self._names: dict[int, str] = {}
        self._app = shell._application(self)

    async def post_commands(self, commands: int, pause: float = 0.05) -> None:
        """Post ``commands`` random commands in turn to the threads, and wait ``pause`` seconds after each."""
        for _ in range(commands):
            thread = self._threads[self.said.total() % len(self._threads)]
            other = self._dice.choice([number for number in self._threads if number != thread])
            command = self._dice.choice(("help link", "status", f"link #{other}"))
            self.world.act(acts.Comment("anna", WAZAA, thread, f"/ecos {command}"), wall_clock())
            self.said[thread] += 1
            self.touched()
            await asyncio.sleep(pause)

    def count_comments_with_marker(self, marker: str) -> int:
        return sum(marker in comment.body for comment in self.world.store.comments.values())

    @asynccontextmanager
    async def serve_members(self, host: str, names: Sequence[str]) -> AsyncIterator[None]:
        """Serve the API for the length of the block, on a separate port for each of the members ``names``."""
        with ExitStack() as stack:
            sockets = [stack.enter_context(socket.create_server((host, 0))) for _ in names]
            self._names = {s.getsockname()[1]: n for s, n in zip(sockets, names, strict=True)}
            self.urls = {name: f"http://{host}:{port}/api" for port, name in self._names.items()}
            self.url = self.urls[names[0]].removesuffix("/api")
            self.world.store = replace(self.world.store, links=Links(self.url, self.api_url))
            server = Server(self)
            server.config.timeout_keep_alive = 3_600  # else a late write may fail by chance
            work = asyncio.create_task(server.serve(sockets))
            await server.up.wait()
            try:
                yield
            finally:
                server.should_exit = True
                await work

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        path = scope.get("path", "")
        self.listed += path == "/api/app/hook/deliveries"
        with suppress(ClientDisconnect):
            if path.endswith("/access_tokens"):
                if not self.tokens.is_set():
                    self.waiting.add(self._names[scope["server"][1]])
                    await self.tokens.wait()
            elif scope.get("method", "GET") != "GET":
                await self._handle_write_request(scope, await Request(scope, receive).body(), send)
                return
            elif self.awaited and path.endswith("/comments") and self.count_comments_with_marker(self.awaited):
                await self.woken.wait()
            await self._app(scope, receive, send)

    async def _handle_write_request(self, scope: Scope, body: bytes, send: Send) -> None:
        async def receive() -> Message:
            return {"type": "http.request", "body": body}

        is_graphql_query = scope["path"].endswith("/graphql") and b"mutation" not in body
        if not is_graphql_query:
            self.writes[self._names[scope["server"][1]]] += 1
        expired = JSONResponse({"message": "Bad credentials"}, 401)
        await (self._app if self.tokens.is_set() else expired)(scope, receive, send)

    async def _deliver_one(self, client: httpx2.AsyncClient, hook: Webhook) -> None:
        """Send a webhook to the member that ``route`` chooses, and record the response.

        GitHub lists a delivery attempt before ecos's ``grace`` is over. That time is short here, so the
        attempt is listed at once.
        """
        self.world.store, _ = self.world._outbound.delivered(self.world.store, hook, 0, hook.due)
        url, status = self.route(len(self.world.store.deliveries[hook.guid].attempts) > 1), 0
        with suppress(httpx2.TransportError):
            headers = {**hook.headers, "connection": "close"}
            answer = await client.post(f"{url}/webhooks", content=hook.body, headers=headers)
            status = answer.status_code
        self.world.delivered(hook, status, self.clock())
        self.touched()
