"""``ecos serve --group FILE`` with shorter pauses and patches of ``builds.py``, in a fork of this process.

It reports on standard output what it asks of the log and what it applies, takes orders on standard input, and ends with
that. Both are pipes with a JSON list in each line, so SIGKILL and a full disk lose no report.
"""

import asyncio
import ctypes
import json
import os
import resource
import signal
import sys
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

from httpcore import AsyncHTTP11Connection

from bot.app import Bot
from bot.cli.admin import serve
from bot.cli.main import main
from bot.cluster.etcd.engine import EtcdEngine
from bot.cluster.raft.engine import RaftEngine
from bot.config.settings import Settings
from bot.features.claims.operations import ADD_AGENT
from bot.features.claims.tools.arguments import AgentRow
from bot.github.client import HttpGitHub
from bot.github.limits import RateLimits
from bot.github.writes.marker import find_marker, is_roll_up_marker
from bot.github.writes.task import WriteTimeouts
from bot.log.history import Change
from bot.log.ledger import Ledger
from bot.log.outcome import NotCommitted
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.context import Context
from bot.record.entry import CommittedEntry, Proposal
from bot.running import Running
from bot.state.snapshot import compute_state_hash
from bot.vocabulary import Duration
from bot.webhooks.endpoint import WebhookSettings
from tests.end_to_end import fork_server
from tests.end_to_end.quick_bot import QUICK
from tests.faults.builds import PATCHES, Real, around
from tests.faults.trace import digest

SECOND = Duration(1_000)
TIMEOUTS = replace(
    QUICK,
    hook=WebhookSettings,
    github=RateLimits().speed_up(1_000),
    loop=replace(
        QUICK.loop,
        longest_retry=SECOND,
        reconcile=Duration(500),
        timeouts=WriteTimeouts(Duration(300), Duration(200)),
        grace=SECOND,
        roll_up_gap=SECOND,
    ),
)
_numbers = count()


def tell(*report: object) -> None:
    os.write(1, f"{json.dumps(report)}\n".encode())


async def _append(real: Real, engine: object, batch: Sequence[Proposal]) -> object:
    numbers = [next(_numbers) for _ in batch]
    for number, one in zip(numbers, batch, strict=True):
        tell("append", number, time.monotonic_ns(), digest(one))
    try:
        receipts = await real(engine, batch)
    except NotCommitted:
        for number in numbers:
            tell("answer", number, time.monotonic_ns(), None)
        raise
    for number, receipt in zip(numbers, receipts, strict=True):
        tell("answer", number, time.monotonic_ns(), receipt.index)
    return receipts


async def _barrier(real: Real, engine: object) -> object:
    invoked, index = time.monotonic_ns(), await real(engine)
    tell("barrier", invoked, time.monotonic_ns(), index)
    return index


def _record(real: Real, context: Context, committed: CommittedEntry) -> object:
    entry, waited = committed.entry, context.state.waiting
    payload = real(context, committed)
    decides = entry.key in waited and entry.key not in context.state.waiting
    tell("applied", entry.index, entry.term, digest(entry), entry.key if decides else None)
    return payload


class Orders:
    """Each public method is an order."""

    def __init__(self, bot: Bot) -> None:
        self._bot = bot
        self._delay, self._delayed = 0.0, 0
        around(Ledger, "write", self._write)

    async def add_agent(self, name: str) -> str:
        row = AgentRow(name, ("WAZAA",))
        return (await self._bot.operations.run(ADD_AGENT, OPERATOR_GRANT, row)).token

    async def hash(self) -> tuple[int, str]:
        return self._bot.state.applied, compute_state_hash(self._bot.state)

    async def limit_files(self) -> None:
        resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))

    async def delay_writes(self, seconds: float) -> None:
        self._delay, self._delayed = seconds, 0

    async def freeze_at(self, moment: str) -> None:
        """At the next reply: when the lead is ``confirmed``, or while the request is ``leaving``."""
        times = count()

        def freeze(body: object) -> None:
            marker = find_marker(str(body))
            if marker and not is_roll_up_marker(marker) and not next(times):
                tell("seen", {"frozen_at": marker})
                os.kill(os.getpid(), signal.SIGSTOP)

        def confirmed(real: Real, client: object, call: Any) -> object:
            freeze(call.body)
            return real(client, call)

        def leaving(real: Real, connection: object, request: Any) -> object:
            freeze(b"".join(request.stream))
            return real(connection, request)

        if moment == "confirmed":
            around(HttpGitHub, "send", confirmed)
        else:
            around(AsyncHTTP11Connection, "_send_request_body", leaving)

    def _write(self, real: Real, ledger: Ledger, change: Change) -> object:
        if self._delay and change.sync:
            time.sleep(self._delay)
            self._delayed += 1
        return real(ledger, change)

    async def _obey(self) -> None:
        lines = asyncio.StreamReader()
        protocol = partial(asyncio.StreamReaderProtocol, lines)
        await asyncio.get_running_loop().connect_read_pipe(protocol, sys.stdin)
        async for line in lines:
            name, *arguments = json.loads(line)
            tell("done", await getattr(self, name)(*arguments))
        os._exit(1)

    async def _report(self) -> None:
        bot, group = self._bot, self._bot.group
        assert group is not None
        while True:
            state, status = bot.state, group.build_status()
            seen = {
                "replica": group.mesh.me.replica,
                "term": status.term,
                "elected": group.engine.fence is not None,
                "acts": bot.shell.is_leading,
                "healthy": status.healthy and bool(state.installations),
                "differs": any(row.same_state is False for row in status.members),
                "applied": state.applied,
                "pending": sum(map(len, (state.waiting, state.outbox, state.imports))),
                "delayed": self._delayed,
            }
            tell("seen", seen)
            await asyncio.sleep(0.05)


@asynccontextmanager
async def _running(real: Real, settings: Settings, **more: object) -> AsyncIterator[Running]:
    async with real(settings, TIMEOUTS, **more) as run:
        orders = Orders(run.bot)
        run.bot.supervisor.start_essential("orders", orders._obey())
        run.bot.supervisor.start_essential("reports", orders._report())
        yield run


def _start(arguments: list[str]) -> int:
    file, namespace, *patches = arguments
    tell("seen", {"pid": os.getpid()})
    if namespace:
        with Path(namespace).open() as opened:
            assert ctypes.CDLL(None).setns(opened.fileno(), 0) == 0
    for patch in patches:
        PATCHES[patch]()
    for kind in (RaftEngine, EtcdEngine):
        around(kind, "append", _append)
        around(kind, "barrier", _barrier)
    around(Context, "record", _record)
    around(serve, "running", _running)
    return main(["serve", "--group", file])


if __name__ == "__main__":
    vars(fork_server).update(main=_start, ENTRIES={})
    sys.exit(fork_server.serve(sys.argv[1]))
