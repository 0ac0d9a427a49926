"""A network between the parts of a lab, which names the kind of each request and lets chosen ones fail."""

import asyncio
import json
import re
from collections.abc import Callable
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from enum import StrEnum
from functools import partial

from starlette.responses import Response

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration
from bot.lab.runs.lab import TOKEN
from bot.lab.sandbox.faults import ErrorStatus, LateWrite, Rule, TimeoutAfter
from bot.lab.sandbox.routes import route_of
from bot.orchestrator.jobs import board
from bot.runner.git import clone
from bot.runner.github import sender as github
from bot.runner.github import unclear_writes
from bot.runner.publishing import shared_description
from bot.system.tasks import cancel_and_wait

LATE_SECONDS = 0.3
GIT_PUSH = "git POST receive-pack"


class Way(StrEnum):
    """How a request fails."""

    REFUSED = "refused"
    LOST = "lost"
    """It is done, but its answer is lost."""
    LATE = "late"
    """It gets no answer, and is done a little later."""


_API_FAULTS = {
    Way.REFUSED: ErrorStatus(502),
    Way.LOST: TimeoutAfter(),
    Way.LATE: LateWrite(Duration(int(LATE_SECONDS * 1000))),
}


def shorten_pauses(monkeypatch):
    """Shorten the runner's pauses, which do not follow the lab's clock."""
    for module in (github, clone):
        monkeypatch.setattr(module, "READ_PAUSES_SECONDS", (0,) * len(module.READ_PAUSES_SECONDS))
    monkeypatch.setattr(unclear_writes, "SETTLE_PAUSES_SECONDS", (0, 1.5 * LATE_SECONDS))
    monkeypatch.setattr(shared_description, "SECTION_WAITS_SECONDS", (0,))
    monkeypatch.setattr(board, "MAX_PAUSE", 1_000)


@dataclass
class Network:
    """Carries the requests of bot and runner to GitHub, those of git, and the runner's calls of the bot.

    A kind begins with ``bot``, ``runner``, ``git`` or ``rpc``, as in ``runner GET /pulls``.
    """

    choose_fault: Callable[[str], Way | None] = lambda _: None

    def connect(self, machine):
        self.kinds = set()
        self.failed_kinds = set()
        self._late_tasks = []
        stage = machine.lab.stage
        stage.box.silence = 0.01
        stage.world.handle = partial(self._carry_api_request, stage.world, stage.world.handle)
        stage.box.git = partial(self._carry_git_request, stage.box.git)
        bot = machine.parts.bot
        bot._send = partial(self._carry_call, bot._send)

    async def aclose(self):
        await cancel_and_wait(*self._late_tasks)

    def _note_request(self, kind):
        self.kinds.add(kind)
        if way := self.choose_fault(kind):
            self.failed_kinds.add(kind)
        return way

    def _carry_api_request(self, world, handle, request, now):
        if way := self._note_request(_name_api_request(request)):
            world.faults = replace(world.faults, rules=(Rule(_API_FAULTS[way], "*"),))
        return handle(request, now)

    async def _carry_git_request(self, respond, request):
        command = re.search(rb"command=([a-z-]+)", await request.body())
        service = request.path_params.get("service") or request.query_params["service"]
        name = command[1].decode() if command else service.removeprefix("git-")
        if await self._spoil(f"git {request.method} {name}", partial(respond, request)):
            return Response("Bad Gateway", 502)
        return await respond(request)

    async def _carry_call(self, send, operation, *arguments):
        if await self._spoil(f"rpc {operation.name}", partial(send, operation, *arguments)):
            raise Outage("ecos gave no answer")
        return await send(operation, *arguments)

    async def _spoil(self, kind, perform):
        """Return whether this request fails. If so, it is performed as its fault demands."""

        async def perform_late():
            await asyncio.sleep(LATE_SECONDS)
            with suppress(Exception):  # Nobody waits for its answer.
                await perform()

        way = self._note_request(kind)
        if way is Way.LOST:
            await perform()
        elif way is Way.LATE:
            self._late_tasks.append(asyncio.create_task(perform_late()))
        return way is not None


def _name_api_request(request):
    sender = "runner" if TOKEN in request.headers.get("authorization", "") else "bot"
    found = route_of(request.method, re.sub(r"^/repositories/\d+", "/repos/a/b", request.path))
    path = found[0].path if found else request.path
    if path == "/graphql":
        path += " " + re.search(r"{\s*(\w+)", json.loads(request.body)["query"])[1]
    return f"{sender} {request.method} {re.sub(r'^/repos/[^/]+/[^/]+/', '/', path)}"
