"""Simulates agents that compete for claims on a few issues.

Each call goes to a random member of the group, and only the responses are checked.
"""

import asyncio
import math
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import pairwise
from random import Random
from typing import Any

import httpx2

from bot.messaging.jsonrpc import DEADLINE_HEADER, UNAVAILABLE
from tests.faults.github import CONTESTED_ISSUE_NUMBERS
from tests.faults.processes import ProcessGroup


@dataclass(order=True)
class HeldClaim:
    """The period in which an agent held a claim: from the response that granted it to the first request to
    release it.
    """

    item: str
    token: int
    agent: str
    since: float
    until: float = math.inf


@dataclass
class Agents:
    """Agents that claim and release the same few issues, and record when they held each claim."""

    group: ProcessGroup
    client: httpx2.AsyncClient
    dice: Random
    held: list[HeldClaim] = field(default_factory=list)
    refused: int = 0
    """The number of claims that were refused because another agent held the issue."""
    stopping: bool = False
    _lost_claims: list[HeldClaim] = field(default_factory=list)
    _tokens: dict[str, str] = field(default_factory=dict)

    async def add(self, name: str) -> None:
        """Register an agent at the leader, and keep its token."""
        self._tokens[name] = await self.group.ask(await self.group.wait_for_acting_leader(), "add_agent", name)

    async def claim_until_stopped(self, name: str) -> None:
        """Let the agent ``name`` claim and release issues until ``stopping`` is set.

        A claim request that got no response may take effect later. The agent then finds that claim in its
        inbox.
        """
        while not self.stopping:
            answer, _ = await self._call_tool(name, "claim", item=f"WAZAA#{self.dice.choice(CONTESTED_ISSUE_NUMBERS)}")
            self.refused += not answer["ok"] and answer["holder"] != name
            claims = [answer] if answer["ok"] else (await self._call_tool(name, "inbox"))[0]["claims"]
            for claim in claims:
                await self._hold_and_release(HeldClaim(claim["item"], claim["token"], name, time.monotonic()))
            await asyncio.sleep(self.dice.uniform(0, 0.3))

    def find_claim_failures(self) -> Iterator[str]:
        """Yield a message for each claim that was lost, and for each that was held twice."""
        yield from (f"claim lost: {claim}" for claim in self._lost_claims)
        for first, following in pairwise(sorted(self.held)):
            if first.item == following.item and (first.token == following.token or following.since < first.until):
                yield f"claim held twice: {first} and {following}"

    async def _hold_and_release(self, held: HeldClaim) -> None:
        """Renew a claim, hold it for a moment and release it. Record it as lost if the group no longer knew it."""
        self.held.append(held)
        claim = {"item": held.item, "token": held.token}
        renewed, _ = await self._call_tool(held.agent, "claim", **claim)
        await asyncio.sleep(self.dice.uniform(0, 0.5))
        held.until = time.monotonic()
        released, repeated = await self._call_tool(held.agent, "release", **claim)
        if not renewed["ok"] or not (released["ok"] or repeated):
            self._lost_claims.append(held)

    async def _call_tool(self, name: str, tool: str, **params: object) -> tuple[Any, bool]:
        """Call a tool at random members until one responds. Return the result, and whether the call had to be repeated.

        Each retry has a longer timeout.
        """
        call = {"jsonrpc": "2.0", "id": 1, "method": f"work.{tool}", "params": params}
        headers, seconds = {"authorization": f"Bearer {self._tokens[name]}"}, 1
        while True:
            url = self.group.seen(self.dice.choice([*self.group.members])).url
            headers[DEADLINE_HEADER] = str(1_000 * min(seconds, 60))
            with suppress(httpx2.TransportError):
                sent = self.client.post(f"{url}/rpc", json=call, headers=headers, timeout=seconds)
                answer = (await sent).json()
                if "result" in answer:
                    return answer["result"], seconds > 1
                assert answer["error"]["code"] == UNAVAILABLE, f"{tool} at {url}: {answer}"
            seconds += 1
            await asyncio.sleep(0.1)
