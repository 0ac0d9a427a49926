"""Runs complete bots in this process, which agents and their Yjs clients reach over sockets."""

import asyncio
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from itertools import count
from typing import Any

import httpx2
import yaml

from bot.app.lifecycle import Running
from bot.config.folder import get_operator_token_path
from bot.messaging.jsonrpc import UNAVAILABLE
from tests.cli import living
from tests.clients.with_pycrdt import Client


def build_story_yaml(issues: int) -> str:
    """Return the sandbox's story as YAML, with ``issues`` more issues in WAZAA and with FLUENCE private."""
    parsed = yaml.safe_load(living.STORY)
    repos = parsed["ecosystem"]["repositories"]
    repos["gerivdb/FLUENCE"]["visibility"] = "private"
    more = ({"number": 100 + index, "by": "anna", "title": "Work"} for index in range(issues))
    repos["gerivdb/WAZAA"]["issues"] += more
    return yaml.safe_dump(parsed)


@dataclass
class SessionHarness:
    """Calls the session operations of running replicas, and connects Yjs editors to them."""

    life: living.LiveSandbox
    up: dict[str, Running]
    """The running replicas by name."""
    web: httpx2.AsyncClient
    session: str = ""
    """The id of the session that was created last."""
    tokens: dict[str, str] = field(default_factory=dict)
    """The access token of each added agent, by name."""
    _clients: list[Client] = field(default_factory=list)
    _issues: Iterator[int] = field(default_factory=lambda: count(100))

    async def post(self, who: str, at: str, method: str, params: object) -> Any:
        """Send one JSON-RPC request as ``who`` to the replica ``at``, and return the whole response.

        A method with a slash goes to the MCP endpoint. A caller without a token of its own uses the
        terminal's.
        """
        run, path = self.up[at], "mcp" if "/" in method else "rpc"
        token = self.tokens.get(who) or get_operator_token_path(run.bot.settings.data_dir).read_text().strip()
        headers = {"authorization": f"Bearer {token}", "accept": "application/json, text/event-stream"}
        call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        return (await self.web.post(f"{run.url}/{path}", json=call, headers=headers)).json()

    async def call(self, method: str, who: str = "terminal", at: str = "a", **params: Any) -> Any:
        """Call a JSON-RPC method and return its result, retrying while the replica is unavailable, as in an
        election.
        """
        while "error" in (answer := await self.post(who, at, method, params)):
            assert answer["error"]["code"] == UNAVAILABLE, answer
            await asyncio.sleep(0.05)
        return answer["result"]

    async def tool(self, verb: str, who: str = "terminal", at: str = "a", **params: Any) -> Any:
        """Call ``session.<verb>`` for the current session, assert that it succeeded, and return the result."""
        result = await self.call(f"session.{verb}", who, at, session=self.session, **params)
        assert result["ok"], result
        return result

    async def texts(self, at: str = "a") -> list[str]:
        """Return the sorted texts of the current session's notes, as the replica ``at`` shows them."""
        return sorted(note["text"] for note in (await self.tool("show", at=at))["notes"])

    async def wait_until_present(self, *names: str, at: str = "a") -> None:
        """Wait until exactly the named agents are present in the current session. The terminal is ignored."""
        while True:
            everybody = (await self.tool("show", at=at))["participants"]
            if {participant["name"] for participant in everybody if participant["present"]} - {"terminal"} == {*names}:
                return
            await asyncio.sleep(0.02)

    async def add(self, name: str, repo: str = "WAZAA") -> None:
        """Register an agent for the repository ``repo``, and remember its token."""
        self.tokens[name] = (await self.call("agents.add", name=name, repositories=[repo]))["token"]

    async def create(self, item: str = "", **more: Any) -> str:
        """Create a session for ``item``, or for the next unused issue, make it the current one, and return its id."""
        item = item or f"WAZAA#{next(self._issues)}"
        self.session = (await self.call("session.create", item=item, **more))["session"]
        return self.session

    def url(self, at: str = "a") -> str:
        """Return the URL of the current session at the replica ``at``."""
        return f"{self.up[at].url}/sessions/{self.session}"

    async def editor(self, name: str, at: str = "a", client: int | None = None) -> Client:
        """Connect a Yjs client of the agent ``name`` to the current session, and return it."""
        self._clients.append(editor := Client(name, self.tokens[name], client))
        return await editor.join(self.url(at))

    async def leave(self) -> None:
        """Disconnect all Yjs clients that this harness has connected."""
        while self._clients:
            await self._clients.pop().switch_replica()


@asynccontextmanager
async def open_session_harness(life: living.LiveSandbox, up: dict[str, Running]) -> AsyncIterator[SessionHarness]:
    """Yield a harness for the replicas ``up`` with the agents ada and bob, and disconnect its editors at the end."""
    limits = httpx2.Limits(max_keepalive_connections=0)
    async with httpx2.AsyncClient(trust_env=False, limits=limits) as web:
        served = SessionHarness(life, up, web)
        for name in ("ada", "bob"):
            await served.add(name)
        try:
            yield served
        finally:
            await served.leave()
