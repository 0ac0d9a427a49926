"""The agents of the benchmark ``agents``: what they do, and how they reach ecos and SQLite."""

import asyncio
import json
import random
import re
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from time import monotonic
from typing import Any, NamedTuple, Protocol

import apsw

from benchmarks.harness.report import Measures, percentile

RETRY, ATTEMPTS = 0.25, 100
"""After how many seconds, on average, and how often an agent connects again when it is refused."""
LOOKS = 10
"""How often a second one more agent asks what is ready."""


class Held(NamedTuple):
    """From the answer that gave it until its release was sent."""

    item: str
    since: float
    until: float


class Claimant(Protocol):
    async def claim(self) -> tuple[str, int]:
        """The best item, and its token."""

    async def release(self, item: str, token: int) -> None: ...

    async def ready(self) -> None: ...


def doubles(claims: Iterable[Held]) -> int:
    """How many were given while somebody held the item."""
    found, ends = 0, dict[str, float]()
    for item, since, until in sorted(claims):
        found += since < ends.get(item, 0)
        ends[item] = max(until, ends.get(item, 0))
    return found


async def measure(agents: Sequence[Claimant], reader: Claimant, seconds: float, period: float) -> Measures:
    """Each claims an item and then releases its previous one, once a ``period`` or without pause.

    With a period, a delay counts from when the claim was due, so that an agent that falls behind hides nothing.
    """
    delays, looks, claims = list[float](), list[float](), list[Held]()

    async def look() -> None:
        while not looks or monotonic() < start + seconds:
            asked = monotonic()
            await reader.ready()
            looks.append((monotonic() - asked) * 1000)
            await asyncio.sleep(random.uniform(0, 2 / LOOKS))

    async def take(agent: Claimant) -> tuple[str, int, float]:
        return *await agent.claim(), monotonic()

    async def give(agent: Claimant, item: str, token: int, since: float) -> None:
        claims.append(Held(item, since, monotonic()))
        await agent.release(item, token)

    async def work(nth: int, agent: Claimant) -> None:
        due = start + random.uniform(0, period)
        while max(due, monotonic()) < start + seconds:
            await asyncio.sleep(due - monotonic())
            asked = min(due, monotonic())
            previous, held[nth] = held[nth], await take(agent)
            delays.append((monotonic() - asked) * 1000)
            await give(agent, *previous)
            due = due + period if period else monotonic()

    held = await asyncio.gather(*map(take, agents))
    start = monotonic()
    await asyncio.gather(look(), *(work(*one) for one in enumerate(agents)))
    spent = max(seconds, monotonic() - start)
    await asyncio.gather(*(give(agent, *one) for agent, one in zip(agents, held, strict=True)))
    delays.sort()
    looks.sort()
    return {
        "claims": len(delays),
        "claims_a_second": len(delays) / spent,
        "p50_ms": percentile(delays, 0.5),
        "p99_ms": percentile(delays, 0.99),
        "ready_p50_ms": percentile(looks, 0.5),
        "ready_p99_ms": percentile(looks, 0.99),
        "double_claims": doubles(claims),
    }


@dataclass
class Caller:
    """An agent with a token and a connection of its own. ``refused``: how often ecos closed that, or answered 503."""

    port: int
    token: str
    refused: int = 0
    _streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    async def claim(self) -> tuple[str, int]:
        result = await self.call("work.next")
        assert result["ok"], result
        return result["item"], result["token"]

    async def release(self, item: str, token: int) -> None:
        result = await self.call("work.release", item=item, token=token)
        assert result["ok"], result

    async def ready(self) -> None:
        result = await self.call("work.ready")
        assert result["counts"]["ready"], result

    async def call(self, method: str, **params: object) -> Any:
        body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
        request = (
            f"POST /rpc HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer {self.token}\r\n"
            f"Ecos-Deadline: 60000\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        )
        for _ in range(ATTEMPTS):
            try:
                answer = await self._send(request.encode())
            except ConnectionError, asyncio.IncompleteReadError:
                self.refused += 1
                self.close()
                await asyncio.sleep(random.uniform(0, 2 * RETRY))
            else:
                assert "result" in answer, answer
                return answer["result"]
        raise RuntimeError(f"{method} was refused {ATTEMPTS} times")

    def close(self) -> None:
        if self._streams:
            self._streams[1].close()
        self._streams = None

    async def _send(self, request: bytes) -> Any:
        self._streams = self._streams or await asyncio.open_connection("127.0.0.1", self.port)
        reader, writer = self._streams
        if writer.is_closing():
            raise ConnectionResetError
        writer.write(request)
        head = await reader.readuntil(b"\r\n\r\n")
        if head.startswith(b"HTTP/1.1 503"):
            raise ConnectionRefusedError
        (length,) = re.findall(rb"content-length: (\d+)", head)
        return json.loads(await reader.readexactly(int(length)))


class Table:
    """SQLite without HTTP, rights or links. All agents queue for one connection, so none sleeps on a locked file."""

    def __init__(self, path: Path, items: int, ready: int) -> None:
        self._thread = ThreadPoolExecutor(1)
        self._db = apsw.Connection(str(path))
        self._db.execute(
            "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
            "CREATE TABLE items (id INTEGER PRIMARY KEY, ready, held DEFAULT 0, token DEFAULT 0);"
            "CREATE INDEX free ON items (id) WHERE ready AND NOT held"
        ).fetchall()
        with self._db:
            rows = ((nth < ready,) for nth in range(items))
            self._db.executemany("INSERT INTO items (ready) VALUES (?)", rows)

    async def claim(self) -> tuple[str, int]:
        ((item, token),) = await self._run(
            "UPDATE items SET held = 1, token = token + 1 WHERE id ="
            " (SELECT id FROM items WHERE ready AND NOT held ORDER BY id LIMIT 1) RETURNING id, token"
        )
        return str(item), token

    async def release(self, item: str, token: int) -> None:
        await self._run("UPDATE items SET held = 0 WHERE id = ? AND token = ?", int(item), token)

    async def ready(self) -> None:
        await self._run("SELECT id FROM items WHERE ready AND NOT held ORDER BY id LIMIT 10")

    def close(self) -> None:
        self._thread.shutdown()
        self._db.close()

    async def _run(self, statement: str, *values: int) -> Any:
        return await asyncio.get_running_loop().run_in_executor(
            self._thread, lambda: self._db.execute(statement, values).fetchall()
        )
