"""Agents that contend for a few issues. Each call goes to a random member, and only the answers are judged."""

import asyncio
import math
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import pairwise
from random import Random
from typing import Any

import httpx

from bot.messaging.jsonrpc import DEADLINE_HEADER, UNAVAILABLE
from tests.faults.github import CONTESTED
from tests.faults.processes import Group


@dataclass(order=True)
class Held:
    """From when ``agent`` heard that it has the claim until it first asked to release it."""

    item: str
    token: int
    agent: str
    since: float
    until: float = math.inf


@dataclass
class Agents:
    """``refused``: claims of what another one had."""

    group: Group
    client: httpx.AsyncClient
    dice: Random
    held: list[Held] = field(default_factory=list)
    refused: int = 0
    stopping: bool = False
    _lost: list[Held] = field(default_factory=list)
    _tokens: dict[str, str] = field(default_factory=dict)

    async def add(self, name: str) -> None:
        self._tokens[name] = await self.group.ask(await self.group.leader(), "add_agent", name)

    async def work(self, name: str) -> None:
        """A claim without an answer may take effect later: the inbox has it then."""
        while not self.stopping:
            answer, _ = await self._call(name, "claim", item=f"WAZAA#{self.dice.choice(CONTESTED)}")
            self.refused += not answer["ok"] and answer["holder"] != name
            claims = [answer] if answer["ok"] else (await self._call(name, "inbox"))[0]["claims"]
            for one in claims:
                await self._hold(Held(one["item"], one["token"], name, time.monotonic()))
            await asyncio.sleep(self.dice.uniform(0, 0.3))

    def failures(self) -> Iterator[str]:
        yield from (f"claim lost: {one}" for one in self._lost)
        for first, then in pairwise(sorted(self.held)):
            if first.item == then.item and (first.token == then.token or then.since < first.until):
                yield f"claim held twice: {first} and {then}"

    async def _hold(self, held: Held) -> None:
        self.held.append(held)
        claim = {"item": held.item, "token": held.token}
        kept, _ = await self._call(held.agent, "claim", **claim)
        await asyncio.sleep(self.dice.uniform(0, 0.5))
        held.until = time.monotonic()
        released, repeated = await self._call(held.agent, "release", **claim)
        if not kept["ok"] or not (released["ok"] or repeated):
            self._lost.append(held)

    async def _call(self, name: str, tool: str, **params: object) -> tuple[Any, bool]:
        """The result, and whether the call had to be repeated. Each try waits longer."""
        call = {"jsonrpc": "2.0", "id": 1, "method": f"work.{tool}", "params": params}
        headers, seconds = {"authorization": f"Bearer {self._tokens[name]}"}, 1
        while True:
            url = self.group.seen(self.dice.choice([*self.group.members])).url
            headers[DEADLINE_HEADER] = str(1_000 * min(seconds, 60))
            with suppress(httpx.TransportError):
                sent = self.client.post(f"{url}/rpc", json=call, headers=headers, timeout=seconds)
                answer = (await sent).json()
                if "result" in answer:
                    return answer["result"], seconds > 1
                assert answer["error"]["code"] == UNAVAILABLE, f"{tool} at {url}: {answer}"
            seconds += 1
            await asyncio.sleep(0.1)
