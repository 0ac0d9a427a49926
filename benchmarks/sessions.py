"""``sessions``: Yjs clients at three replica processes, beside pycrdt documents that exchange updates in memory."""

import asyncio
from asyncio.subprocess import PIPE
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import AsyncExitStack, closing, contextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from pathlib import Path
from random import Random
from statistics import median
from tempfile import TemporaryDirectory
from time import monotonic
from typing import Any

import uvloop

from benchmarks import group_reply
from benchmarks.harness import machine
from benchmarks.harness.claimants import Caller
from benchmarks.harness.process import python
from benchmarks.harness.report import Measures, Rows, percentile
from benchmarks.harness.size import Size
from benchmarks.inputs import sandbox
from bot.config.folder import get_bot_address_path, get_operator_token_path
from bot.system.garbage_collector import freeze_and_tune_collector
from tests.clients.with_pycrdt import Client

BARE = "pycrdt, "
NOTE = "The cache is cleared too late. ".ljust(100, ".")
WRITES = 20


def run(size: Size) -> dict[str, Any]:
    freeze_and_tune_collector()
    rows, others = Rows(), machine.Others.watch()
    with TemporaryDirectory(prefix="bench-", dir=size.folder) as folder:
        uvloop.run(_measure(rows, Path(folder), size))
        floor = {"sync": machine.sync_latency(Path(folder), size.syncs)}
    names = [one for one in rows.samples if not one.startswith(BARE)]
    return {
        "name": "sessions",
        "ecos": rows.table(names),
        "peers": rows.table(BARE + one for one in names),
        "floor": floor,
        "ratios": {
            f"ecos / pycrdt, {one}, {what}": rows.ratio(one, BARE + one, what)
            for one in names
            for what in rows.samples[BARE + one][0]
        },
        "notes": {"cores_used_by_others": round(others.cores(), 2)},
    }


async def _measure(rows: Rows, folder: Path, size: Size) -> None:
    async with AsyncExitStack() as stack:
        await group_reply.imported((await group_reply.start(stack, folder, "abc"))[0])
        ports = [int(get_bot_address_path(folder / one).read_text().rpartition(":")[2]) for one in "abc"]
        with closing(Caller(ports[0], get_operator_token_path(folder / "a").read_text("ascii"))) as terminal:
            added = await terminal.call("agents.add", name="ada", repositories=[sandbox.REPO.name])
        prober = await asyncio.create_subprocess_exec(*python("prober", *ports), stdin=PIPE, stdout=PIPE)
        stack.push_async_callback(prober.wait)
        stack.callback(prober.terminate)
        bench = _Bench(rows, ports, added["token"], prober)
        stack.push_async_callback(bench.leave)
        for _ in range(size.repetitions):
            await bench.rounds("sync", _one_note, size.commands)
            await bench.rounds("conflict", _conflict, size.commands)
            await bench.offline(size.items)
        for times in (1, 10, 100):
            await bench.growth(times * size.notes)


def _one_note(clients: Sequence[Client], nth: int) -> None:
    clients[nth % 3].note(NOTE)


def _conflict(clients: Sequence[Client], nth: int) -> None:
    """Each replaces the same word, and gives the same task another status."""
    for one, kind in zip(clients, ("todo", "doing", "done"), strict=True):
        with one.send_edits(), one.doc.transaction():
            one.pad.clear()
            one.pad.insert(0, f"{kind} {nth}")
        one.note(f"task {nth}", kind=kind)


@contextmanager
def _timed(found: Measures, name: str) -> Iterator[None]:
    start = monotonic()
    yield
    found[name] = (monotonic() - start) * 1000


async def _in_memory(clients: Sequence[Client]) -> None:
    for one in clients:
        for other in clients:
            if other is not one:
                other.doc.apply_update(one.doc.get_update(other.doc.get_state()))


async def _arrived(clients: Sequence[Client], notes: int) -> None:
    """Each client's last edit is a note."""
    for one in clients:
        await one.until(partial(lambda client: len(client.notes) == notes, one))


@dataclass
class _Bench:
    rows: Rows
    ports: list[int]
    token: str
    prober: asyncio.subprocess.Process
    session: str = ""
    clients: list[Client] = field(default_factory=list)
    issues: Iterator[int] = field(default_factory=lambda: count(1))

    async def rounds(self, row: str, edit: Callable[[Sequence[Client], int], None], times: int) -> None:
        """The first three rounds register the client ids, and are left out."""
        await self._create()
        await self._join(0, 1, 2)
        for name, clients in ((row, self.clients), (BARE + row, self._three())):
            found = Measures()
            for nth in range(3 + times):
                had = len(clients[0].notes)
                with _timed(found, str(nth)):
                    edit(clients, nth)
                    notes = sum(len(one.notes) for one in clients) - 2 * had
                    await (_arrived(clients, notes) if name == row else _in_memory(clients))
                assert len({str(one.pad) for one in clients}) == 1
            taken = sorted([*found.values()][3:])
            self.rows.add(name, {f"p{p}_ms": percentile(taken, p / 100) for p in (50, 99)})

    async def offline(self, edits: int) -> None:
        await self._create()
        await self._join(1, 2)
        writer, dice, ours, bare = self.clients[0], Random(1), Measures(), Measures()
        for nth in range(edits // 2):
            writer.type("word ", 5 * dice.randint(0, nth))
            writer.note(NOTE)
        await self._stall()
        with _timed(ours, "ms"):
            await self._join(0)
            await _arrived(self.clients, edits // 2)
        assert len({str(one.pad) for one in self.clients}) == 1
        ours["stall_ms"] = await self._stall()
        with _timed(bare, "ms"):
            await _in_memory([writer, *self._three()[1:]])
        self._add(f"{edits:,} offline edits", ours, bare)

    async def growth(self, notes: int) -> None:
        """The second replica only stores the notes, until a client asks for them."""
        await self._create()
        (writer, reader, _), ours, bare = self.clients, Measures(), Measures()
        for _ in range(notes):
            writer.note(NOTE)
        await self._join(2)
        await self._stall()
        with _timed(ours, "upload_ms"):
            await self._join(0)
            await _arrived(self.clients[2:], notes)
        ours["upload_stall_ms"] = await self._stall()
        with _timed(ours, "first_load_ms"):
            await self._join(1)
            await _arrived([reader], notes)
        self.clients.append(self._three()[0])
        with _timed(ours, "load_ms"):
            await self._join(3)
        ours["kb"] = len(reader.doc.get_update()) / 1000
        await self.leave()
        ours["write_ms"] = await _median(partial(self._tool, "note", text=NOTE), WRITES)
        ours["show_ms"] = await _median(partial(self._tool, "show"), 3)
        ours["stall_ms"] = await self._stall()
        with _timed(bare, "load_ms"):
            (copy := self._three()[0]).doc.apply_update(whole := writer.doc.get_update())
        with _timed(bare, "write_ms"):
            for _ in range(WRITES):
                copy.note(NOTE)
        bare["write_ms"] /= WRITES
        with _timed(bare, "show_ms"):
            copy.notes.to_py()
        self._add(f"{notes:,} notes", ours, bare | {"kb": len(whole) / 1000})

    async def leave(self) -> None:
        while self.clients:
            await self.clients.pop().switch_replica()

    def _add(self, row: str, ours: Measures, bare: Measures) -> None:
        self.rows.add(row, ours)
        self.rows.add(BARE + row, bare)

    def _three(self) -> list[Client]:
        return [Client("ada", self.token) for _ in range(3)]

    async def _create(self) -> None:
        await self.leave()
        self.session = (await self._tool("create", item=f"{sandbox.REPO}#{next(self.issues)}"))["session"]
        self.clients = self._three()

    async def _join(self, *which: int) -> None:
        for nth in which:
            url = f"http://127.0.0.1:{self.ports[nth % 3]}/sessions/{self.session}"
            await self.clients[nth].join(url)

    async def _tool(self, verb: str, **params: object) -> Any:
        params |= {} if verb == "create" else {"session": self.session}
        with closing(Caller(self.ports[0], self.token)) as agent:
            result = await agent.call(f"session.{verb}", **params)
        assert result["ok"], result
        return result

    async def _stall(self) -> float:
        assert self.prober.stdin is not None
        assert self.prober.stdout is not None
        self.prober.stdin.write(b"\n")
        return float(await self.prober.stdout.readline())


async def _median(call: Callable[[], Awaitable[object]], times: int) -> float:
    found = Measures()
    for nth in range(times):
        with _timed(found, str(nth)):
            await call()
    return median(found.values())
