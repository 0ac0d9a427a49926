"""``agents``: agents claim linked issues from the whole bot over HTTP, beside one ``UPDATE … RETURNING`` in SQLite.

A paced claim's delay counts from when it was due, and includes new tries after a refused connection.
The repositories are not adopted, so ecos writes no labels.
"""

import asyncio
import tempfile
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path
from time import process_time
from typing import Any

import uvloop

from benchmarks.harness import machine
from benchmarks.harness.claimants import Caller, Table, measure
from benchmarks.harness.process import Process, free_port, python
from benchmarks.harness.report import Measures, Rows, spread
from benchmarks.harness.size import Size
from benchmarks.harness.waiting import measure_waiting
from benchmarks.inputs import sandbox
from benchmarks.inputs.delivery import Template, template
from benchmarks.servers.backlog import REPOSITORIES, ready
from bot.app.adapters import open_ledger
from bot.basics.vocabulary import RepoName
from bot.config.folder import get_operator_token_path
from bot.config.settings import read_settings
from bot.orchestrator.runtime.recovery import recover_state
from bot.system.garbage_collector import pause_garbage_collector
from bot.work.ranking import find_open_items, group_by_status
from bot.work.status import build_work_for_readers

PACES = {"one in 2 s": 2, "one a second": 1, "no pause": 0}
"""Seconds between two claims of an agent. A claim and its release are two calls."""
AIMED = 100
"""The aim is for up to so many agents, so their paced rows run longer. Rows with more take long, and run once."""
WAITING = 200
SETTLE = 0.5
"""Seconds in which the bot does what follows the answers."""
SQLITE = "SQLite, "


def run(size: Size) -> dict[str, Any]:
    rows, there, port, api = (
        Rows(),
        sandbox.found(sandbox.private_key(), empty=REPOSITORIES),
        free_port(),
        free_port(),
    )
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        folder = Path(name)
        (folder / "key").write_text(there.key, "ascii")
        environment = there.environment(f"http://127.0.0.1:{api}/api", folder / "data", port)
        with (
            Process(python("sandbox", api, folder / "key", *REPOSITORIES), core=machine.LOAD_CORE),
            Process(python("backlog", size.items), environment) as bot,
            closing(Table(folder / "peer", size.items, ready(size.items))) as table,
        ):
            terminal = Caller(port, get_operator_token_path(folder / "data").read_text("ascii"))
            uvloop.run(_check_backlog(terminal, size))
            agents = uvloop.run(_registered(terminal, "agent", 1 + max(size.agents)))
            for count in size.agents:
                for _ in range(size.repetitions if count <= AIMED else 1):
                    uvloop.run(_compare(rows, agents[: 1 + count], bot, table, size))
            notes = {"all ask for one item": uvloop.run(_race(agents[1:]))}
            deliveries = template(sandbox.SECRET, there.places(RepoName(sandbox.SPEAKER, REPOSITORIES[0])))
            # New ones, since `next` gives no agent an issue that it gave back.
            waiters = uvloop.run(_registered(terminal, "waiter", min(len(agents), 1 + WAITING)))
            notes["all wait for one item"] = uvloop.run(_waiting(waiters, deliveries))
        notes["ranking_us_an_item"] = _ranking(read_settings(environment).ledger_path)
        floor = {"sync": machine.sync_latency(folder, size.syncs)}
    names = [one for one in rows.samples if not one.startswith(SQLITE)]
    return {
        "name": "agents",
        "ecos": rows.table(names),
        "peers": rows.table(SQLITE + one for one in names),
        "floor": floor,
        "ratios": {
            f"ecos / SQLite, {one}, {what}": rows.ratio(one, SQLITE + one, what)
            for one in names
            for what in ("claims_a_second", "p99_ms")
        },
        "notes": {"items": size.items, **notes},
    }


async def _check_backlog(terminal: Caller, size: Size) -> None:
    with closing(terminal):
        counts = (await terminal.call("work.ready"))["counts"]
    assert counts["taken"] == size.items // 10, counts
    assert counts["ready"] >= ready(size.items), counts


async def _registered(terminal: Caller, prefix: str, count: int) -> list[Caller]:
    agents = []
    with closing(terminal):
        for nth in range(count):
            added = await terminal.call("agents.add", name=f"{prefix}-{nth}", repositories=REPOSITORIES)
            agents.append(Caller(terminal.port, added["token"]))
    return agents


async def _compare(rows: Rows, callers: Sequence[Caller], bot: Process, table: Table, size: Size) -> None:
    reader, *agents = callers
    for pace, period in PACES.items():
        seconds = 6 * period if period and len(agents) <= AIMED else 2
        name, times = f"{len(agents):,} agents, {pace}", (seconds * size.tempo, period * size.tempo)
        before, others = bot.cpu_seconds(), machine.Others.watch(bot.pid)
        found = await measure(agents, reader, *times)
        found["refused_connections"] = _disconnect(agents)
        reader.close()
        found["other_cores"] = others.cores()
        await asyncio.sleep(SETTLE * size.tempo)
        spent = bot.cpu_seconds() - before
        found["cpu_ms_a_claim_and_release"] = spent * 1000 / (found["claims"] + len(agents))
        rows.add(name, found)
        rows.add(SQLITE + name, await measure([table] * len(agents), table, *times))


async def _race(agents: Sequence[Caller]) -> dict[str, float]:
    """`next` offers each agent another item, so only here the log has to decide between them."""
    item = f"{REPOSITORIES[0]}#2"
    answers = await asyncio.gather(*(one.call("work.claim", item=item) for one in agents))
    return {
        "agents": len(agents),
        "got_it": sum(one["ok"] for one in answers),
        "refused_connections": _disconnect(agents),
    }


async def _waiting(callers: Sequence[Caller], deliveries: Template) -> Measures:
    holder, *agents = callers
    measures = await measure_waiting(holder, agents, f"{REPOSITORIES[1]}#1", deliveries)
    return {**measures, "refused_connections": _disconnect(callers)}


def _disconnect(agents: Sequence[Caller]) -> int:
    """Returns how often they were refused."""
    refused = sum(one.refused for one in agents)
    for one in agents:
        one.close()
        one.refused = 0
    return refused


def _ranking(path: Path) -> dict[str, float]:
    with closing(open_ledger(path)) as ledger, pause_garbage_collector():
        state, spent = recover_state(ledger), []
        for _ in range(5):
            start = process_time()
            work = build_work_for_readers(state, None)
            group_by_status(find_open_items(work), work)
            spent.append((process_time() - start) * 1e6 / len(state.items))
    return spread(spent)
