"""``/sessions/{id}``: admits the Yjs clients of agents over WebSocket."""

import asyncio
from collections import Counter
from collections.abc import Collection
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial

from starlette.responses import PlainTextResponse
from starlette.websockets import WebSocket, WebSocketDisconnect, WebSocketDisconnected

from bot.api.caller import caller_of
from bot.api.calls import Calls
from bot.api.http import ADVICE
from bot.errors import Outage, UserMistake
from bot.features.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.sessions.tools.service import commit_call
from bot.features.sessions.yjs.binary import Malformed
from bot.features.sessions.yjs.editor import Editor, notice, unowned
from bot.features.sessions.yjs.service import Sessions
from bot.features.sessions.yjs.warnings import CLOSED
from bot.messaging.access import Access
from bot.messaging.tokens import Tokens
from bot.record.clients import Grant
from bot.record.session import SessionId, Strategy
from bot.state.feature_tables.sessions import SESSIONS, Session
from bot.webhooks.request_body import BodyRefused

PROTOCOL = "ecos"
"""Browsers cannot set headers, so they offer this subprotocol, and the token as a second one."""
MOST = 200
MOST_OF_ONE = 20
"""Connections to one replica: in all, and of one agent."""
TIMEOUT = 5.0
"""Seconds for the log, and for a client to take its last message."""
REFUSED = 4403
TRY_AGAIN = 1013
"""Close codes. After the first, y-websocket does not connect again."""
GONE = (WebSocketDisconnect, WebSocketDisconnected)
NO_TOKEN = "the agent's token is missing, wrong or revoked: `ecos agent add` makes one"  # noqa: S105


@dataclass
class SessionEndpoint:
    sessions: Sessions
    calls: Calls
    access: Access
    tokens: Tokens
    _open: Counter[str] = field(default_factory=Counter)

    async def answer(self, socket: WebSocket) -> None:
        offered = socket.scope.get("subprotocols", [])
        scheme, _, bearer = socket.headers.get("authorization", "").partition(" ")
        token = bearer.strip() if scheme.lower() == "bearer" else socket.query_params.get("token")
        token = token or next((one for one in offered if one != PROTOCOL), "")
        try:
            current = not token or await self.tokens.group.try_catch_up()
            grant = self._admitted(token)
        except BodyRefused as refused:
            denial = PlainTextResponse(f"{refused}\n", refused.status, ADVICE[refused.status])
            await socket.send_denial_response(denial)
            return
        rights = _Rights(self, SessionId(socket.path_params["session"]), token, grant, current)
        self._open[grant.name] += 1
        try:
            with suppress(*GONE):
                await socket.accept(PROTOCOL if PROTOCOL in offered else None)
                await self._serve(socket, rights)
        finally:
            self._open[grant.name] -= 1

    def _admitted(self, token: str) -> Grant:
        grant = self.tokens.holder(token)
        if grant is None or not grant.agent:
            raise BodyRefused(401, NO_TOKEN)
        if self._open[grant.name] >= MOST_OF_ONE or self._open.total() >= MOST:
            raise BodyRefused(
                429, f"a replica takes {MOST} editors, {MOST_OF_ONE} of one agent: close some"
            )
        return grant

    async def _serve(self, socket: WebSocket, rights: "_Rights") -> None:
        try:
            await rights.check()
            room = await self.sessions.documents.room(rights.session)
            editor = Editor(self.sessions, rights.session, room, rights)
            await editor.run(partial(_receive, socket), partial(_send, socket))
        except (UserMistake, Outage) as error:
            reason = str(error).encode()[:123].decode(errors="ignore")
            with suppress(TimeoutError):
                async with asyncio.timeout(TIMEOUT):
                    if refused := isinstance(error, UserMistake):
                        await socket.send_bytes(notice(str(error)))
                    await socket.close(REFUSED if refused else TRY_AGAIN, reason)


@dataclass(frozen=True, slots=True)
class _Rights:
    """``current``: the replica had caught up with its group when the client came."""

    endpoint: SessionEndpoint
    session: SessionId
    token: str
    grant: Grant
    current: bool

    @property
    def name(self) -> str:
        return self.grant.name

    async def check(self) -> tuple[Session, str | None]:
        """The roles in all repositories are asked for, so that an outage does not show which sessions exist."""
        endpoint = self.endpoint
        caller = await caller_of(self.grant, endpoint.access, endpoint.calls.ports)
        if endpoint.tokens.holder(self.token) != self.grant:
            raise UserMistake(NO_TOKEN)
        session = SESSIONS.of(caller.state).get(self.session)
        if session is None or session.item.repo not in caller.sees:
            error = UserMistake if self.current else Outage
            raise error(
                "this is no session that you can see: `ecos session --list` shows their ids"
            )
        if session.strategy is Strategy.STRONG:
            raise UserMistake(
                "a strong session has no Yjs document: use `ecos session` or the tools"
            )
        if session.item.repo not in caller.works:
            return session, "nothing was stored: writing needs triage rights on the session's issue"
        return session, None if session.closed is None else CLOSED

    async def register(self, clients: Collection[int]) -> None:
        endpoint = self.endpoint
        if fault := endpoint.tokens.group.fault:
            raise Outage(fault)
        holder = (await caller_of(self.grant, endpoint.access, endpoint.calls.ports)).holder
        try:
            async with asyncio.timeout(TIMEOUT):
                await endpoint.tokens.group.catch_up()
                session, _ = await self.check()
                call = SessionCalled(session.item, SessionVerb.JOIN, self.session, holder)
                editors = tuple(sorted(unowned(clients, session)))
                await commit_call(endpoint.calls, replace(call, editors=editors))
        except TimeoutError:
            raise Outage("the group does not answer") from None


async def _send(socket: WebSocket, message: bytes) -> None:
    with suppress(*GONE):  # what the client sent before it left is still to be read
        await socket.send_bytes(message)


async def _receive(socket: WebSocket) -> bytes:
    match await socket.receive():
        case {"bytes": bytes(data)}:
            return data
        case {"type": "websocket.disconnect"}:
            raise WebSocketDisconnect
        case _:
            raise Malformed
