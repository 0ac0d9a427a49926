"""Whole bots in this process, reached over sockets by agents and their Yjs clients."""

import asyncio
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from itertools import count
from typing import Any

import httpx
import yaml

from bot.config.folder import get_operator_token_path
from bot.messaging.jsonrpc import UNAVAILABLE
from bot.running import Running
from tests.cli import living
from tests.clients.with_pycrdt import Client


def story(issues: int) -> str:
    """WAZAA gets so many issues, and FLUENCE is private."""
    known = yaml.safe_load(living.STORY)
    repos = known["ecosystem"]["repositories"]
    repos["gerivdb/FLUENCE"]["visibility"] = "private"
    more = ({"number": 100 + nth, "by": "anna", "title": "Work"} for nth in range(issues))
    repos["gerivdb/WAZAA"]["issues"] += more
    return yaml.safe_dump(known)


@dataclass
class Served:
    """``up``: the replicas by name. ``session``: the one that was created last."""

    life: living.Life
    up: dict[str, Running]
    web: httpx.AsyncClient
    session: str = ""
    tokens: dict[str, str] = field(default_factory=dict)
    _clients: list[Client] = field(default_factory=list)
    _issues: Iterator[int] = field(default_factory=lambda: count(100))

    async def post(self, who: str, at: str, method: str, params: object) -> Any:
        run, path = self.up[at], "mcp" if "/" in method else "rpc"
        token = (
            self.tokens.get(who)
            or get_operator_token_path(run.bot.settings.data_dir).read_text().strip()
        )
        headers = {
            "authorization": f"Bearer {token}",
            "accept": "application/json, text/event-stream",
        }
        call = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        return (await self.web.post(f"{run.url}/{path}", json=call, headers=headers)).json()

    async def call(self, method: str, who: str = "terminal", at: str = "a", **params: Any) -> Any:
        """It outlasts an election."""
        while "error" in (answer := await self.post(who, at, method, params)):
            assert answer["error"]["code"] == UNAVAILABLE, answer
            await asyncio.sleep(0.05)
        return answer["result"]

    async def tool(self, verb: str, who: str = "terminal", at: str = "a", **params: Any) -> Any:
        result = await self.call(f"session.{verb}", who, at, session=self.session, **params)
        assert result["ok"], result
        return result

    async def texts(self, at: str = "a") -> list[str]:
        return sorted(one["text"] for one in (await self.tool("show", at=at))["notes"])

    async def present(self, *names: str, at: str = "a") -> None:
        """Wait until just these agents are."""
        while True:
            everybody = (await self.tool("show", at=at))["participants"]
            if {one["name"] for one in everybody if one["present"]} - {"terminal"} == {*names}:
                return
            await asyncio.sleep(0.02)

    async def add(self, name: str, repo: str = "WAZAA") -> None:
        self.tokens[name] = (await self.call("agents.add", name=name, repositories=[repo]))["token"]

    async def create(self, item: str = "", **more: Any) -> str:
        item = item or f"WAZAA#{next(self._issues)}"
        self.session = (await self.call("session.create", item=item, **more))["session"]
        return self.session

    def url(self, at: str = "a") -> str:
        return f"{self.up[at].url}/sessions/{self.session}"

    async def editor(self, name: str, at: str = "a", client: int | None = None) -> Client:
        self._clients.append(one := Client(name, self.tokens[name], client))
        return await one.join(self.url(at))

    async def leave(self) -> None:
        while self._clients:
            await self._clients.pop().go()


@asynccontextmanager
async def serving(life: living.Life, up: dict[str, Running]) -> AsyncIterator[Served]:
    limits = httpx.Limits(max_keepalive_connections=0)
    async with httpx.AsyncClient(trust_env=False, limits=limits) as web:
        served = Served(life, up, web)
        for name in ("ada", "bob"):
            await served.add(name)
        try:
            yield served
        finally:
            await served.leave()
