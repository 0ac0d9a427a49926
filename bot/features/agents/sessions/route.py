"""The WebSocket route ``/sessions/{id}``, which admits the Yjs clients of agents."""

import asyncio
from collections import Counter
from collections.abc import Collection
from contextlib import suppress
from copy import replace
from dataclasses import dataclass, field
from functools import partial

from starlette.responses import PlainTextResponse
from starlette.websockets import WebSocket, WebSocketDisconnect, WebSocketDisconnected

from bot.api.caller import build_caller
from bot.api.calls import Calls
from bot.api.http import HEADERS_BY_STATUS
from bot.basics.errors import Outage, UserMistake
from bot.features.agents.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.agents.sessions.tools.service import commit_session_call
from bot.features.agents.sessions.yjs.binary import Malformed
from bot.features.agents.sessions.yjs.editor import EditorConnection, encode_notice, find_unowned_client_ids
from bot.features.agents.sessions.yjs.service import SessionService
from bot.features.agents.sessions.yjs.warnings import SESSION_CLOSED_MESSAGE
from bot.messaging.access import RepositoryAccess
from bot.messaging.tokens import TokenManager
from bot.record.clients import ApiTokenGrant
from bot.record.session import NoteConsistencyStrategy, SessionId
from bot.state.feature_tables.sessions import SESSIONS, SessionRecord
from bot.webhooks.request_body import BodyRefused

SUBPROTOCOL = "ecos"
"""The WebSocket subprotocol of ecos. Browsers cannot set headers, so they offer this one, and the token as a second."""
MAX_CONNECTIONS = 200
"""The most connections that one replica accepts in all."""
MAX_CONNECTIONS_PER_AGENT = 20
"""The most connections that one replica accepts from one agent."""
TIMEOUT_SECONDS = 5.0
"""How long to wait for the log, and for a client to take its last message."""
CLOSE_CODE_REFUSED = 4403
"""The WebSocket close code after which y-websocket does not connect again."""
CLOSE_CODE_TRY_AGAIN = 1013
"""The WebSocket close code after which the client connects again."""
DISCONNECT_ERRORS = (WebSocketDisconnect, WebSocketDisconnected)
BAD_TOKEN_MESSAGE = "the agent's token is missing, wrong or revoked: `ecos agent add` makes one"


@dataclass
class SessionEndpoint:
    """The WebSocket endpoint that authenticates Yjs clients and connects them to a session's document."""

    sessions: SessionService
    calls: Calls
    access: RepositoryAccess
    tokens: TokenManager
    _open_connections: Counter[str] = field(default_factory=Counter)

    async def handle_connection(self, socket: WebSocket) -> None:
        """Authenticate a WebSocket client, and serve it until it disconnects."""
        subprotocols = socket.scope.get("subprotocols", [])
        scheme, _, bearer = socket.headers.get("authorization", "").partition(" ")
        token = bearer.strip() if scheme.lower() == "bearer" else socket.query_params.get("token")
        token = token or next((subprotocol for subprotocol in subprotocols if subprotocol != SUBPROTOCOL), "")
        try:
            is_caught_up = not token or await self.tokens.group.try_catch_up()
            grant = self._admit_client(token)
        except BodyRefused as refused:
            denial = PlainTextResponse(f"{refused}\n", refused.status, HEADERS_BY_STATUS[refused.status])
            await socket.send_denial_response(denial)
            return
        rights = _ConnectionRights(self, SessionId(socket.path_params["session"]), token, grant, is_caught_up)
        self._open_connections[grant.name] += 1
        try:
            with suppress(*DISCONNECT_ERRORS):
                await socket.accept(SUBPROTOCOL if SUBPROTOCOL in subprotocols else None)
                await self._serve_editor(socket, rights)
        finally:
            self._open_connections[grant.name] -= 1

    def _admit_client(self, token: str) -> ApiTokenGrant:
        """Return the grant of an agent's token. Raises Refused if the token is invalid or there are too many
        connections.
        """
        grant = self.tokens.find_grant(token)
        if grant is None or not grant.agent:
            raise BodyRefused(401, BAD_TOKEN_MESSAGE)
        if (
            self._open_connections[grant.name] >= MAX_CONNECTIONS_PER_AGENT
            or self._open_connections.total() >= MAX_CONNECTIONS
        ):
            raise BodyRefused(
                429, f"a replica takes {MAX_CONNECTIONS} editors, {MAX_CONNECTIONS_PER_AGENT} of one agent: close some"
            )
        return grant

    async def _serve_editor(self, socket: WebSocket, rights: _ConnectionRights) -> None:
        """Run the Yjs protocol on an accepted socket. After an error, close it with a code that says whether
        to reconnect.
        """
        try:
            await rights.check_access()
            room = await self.sessions.documents.get_or_load_room(rights.session)
            editor = EditorConnection(self.sessions, rights.session, room, rights)
            await editor.run(partial(_receive_message, socket), partial(_send_message, socket))
        except (UserMistake, Outage) as error:
            reason = str(error).encode()[:123].decode(errors="ignore")
            with suppress(TimeoutError):
                async with asyncio.timeout(TIMEOUT_SECONDS):
                    if is_refused := isinstance(error, UserMistake):
                        await socket.send_bytes(encode_notice(str(error)))
                    await socket.close(CLOSE_CODE_REFUSED if is_refused else CLOSE_CODE_TRY_AGAIN, reason)


@dataclass(frozen=True, slots=True)
class _ConnectionRights:
    """The rights of one connected agent in one session. It implements the editor's protocol ``EditorRights``."""

    endpoint: SessionEndpoint
    session: SessionId
    token: str
    grant: ApiTokenGrant
    current: bool
    """Whether the replica had caught up with its group when the client connected."""

    @property
    def name(self) -> str:
        return self.grant.name

    async def check_access(self) -> tuple[SessionRecord, str | None]:
        """Return the session and the reason why the agent may not write in it, if any. Raise an error if it
        may not read.

        The agent's roles in all repositories are asked for, so that an outage does not show which sessions
        exist.
        """
        endpoint = self.endpoint
        caller = await build_caller(self.grant, endpoint.access, endpoint.calls.ports)
        if endpoint.tokens.find_grant(self.token) != self.grant:
            raise UserMistake(BAD_TOKEN_MESSAGE)
        session = SESSIONS.of(caller.state).get(self.session)
        if session is None or session.item.repo not in caller.sees:
            error_type = UserMistake if self.current else Outage
            raise error_type("this is no session that you can see: `ecos session --list` shows their ids")
        if session.strategy is NoteConsistencyStrategy.STRONG:
            raise UserMistake("a strong session has no Yjs document: use `ecos session` or the tools")
        if session.item.repo not in caller.works:
            return session, "nothing was stored: writing needs triage access on the session's issue"
        return session, None if session.closed is None else SESSION_CLOSED_MESSAGE

    async def register_client_ids(self, clients: Collection[int]) -> None:
        endpoint = self.endpoint
        if fault := endpoint.tokens.group.fault:
            raise Outage(fault)
        holder = (await build_caller(self.grant, endpoint.access, endpoint.calls.ports)).holder
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                await endpoint.tokens.group.catch_up()
                session, _ = await self.check_access()
                call = SessionCalled(session.item, SessionVerb.JOIN, self.session, holder)
                editors = tuple(sorted(find_unowned_client_ids(clients, session)))
                await commit_session_call(endpoint.calls, replace(call, editors=editors))
        except TimeoutError:
            raise Outage("the group does not answer") from None


async def _send_message(socket: WebSocket, message: bytes) -> None:
    with suppress(*DISCONNECT_ERRORS):  # what the client sent before it left is still to be read
        await socket.send_bytes(message)


async def _receive_message(socket: WebSocket) -> bytes:
    match await socket.receive():
        case {"bytes": bytes(data)}:
            return data
        case {"type": "websocket.disconnect"}:
            raise WebSocketDisconnect
        case _:
            raise Malformed
