"""Runs ``ecos serve --group FILE`` in a fork of this process, with shorter timeouts and patches from ``builds.py``.

The member reports on standard output what it asks of the log and what it applies. It reads orders from
standard input, and exits when that is closed. Both are pipes with one JSON list per line, so SIGKILL and a
full disk lose no report.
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
from copy import replace
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

from httpcore2 import AsyncHTTP11Connection

from bot.app.lifecycle import Running
from bot.app.wiring import Bot
from bot.basics.vocabulary import Duration
from bot.cli.admin import serve
from bot.cli.main import main
from bot.cluster.etcd.engine import EtcdEngine
from bot.cluster.raft.engine import RaftEngine
from bot.config.settings import Settings
from bot.features.agents.tools.operations import ADD_AGENT
from bot.github.client import HttpGitHub
from bot.github.limits import RateLimits
from bot.github.writes.marker import find_marker, is_roll_up_marker
from bot.github.writes.task import WriteTimeouts
from bot.log.errors import NotCommitted
from bot.log.history import Change
from bot.log.ledger import Ledger
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.entry import CommittedEntry, Proposal
from bot.runner_api.agent_tools import AgentRow
from bot.state.snapshot import compute_state_hash
from bot.webhooks.endpoint import WebhookSettings
from tests.end_to_end import fork_server
from tests.end_to_end.quick_bot import SHORT_TIMEOUTS
from tests.faults.builds import PATCHES, OriginalFunction, wrap_function
from tests.faults.trace import compute_entry_digest

SECOND = Duration(1_000)
TIMEOUTS = replace(
    SHORT_TIMEOUTS,
    hook=WebhookSettings,
    github=RateLimits().speed_up(1_000),
    loop=replace(
        SHORT_TIMEOUTS.loop,
        longest_retry=SECOND,
        reconcile=Duration(500),
        timeouts=WriteTimeouts(Duration(300), Duration(200)),
        grace=SECOND,
        roll_up_gap=SECOND,
    ),
)
_append_numbers = count()


def send_report(*report: object) -> None:
    """Send a report to the test, as one line of JSON on standard output."""
    os.write(1, f"{json.dumps(report)}\n".encode())


async def _append_and_report(real: OriginalFunction, engine: object, batch: Sequence[Proposal]) -> object:
    numbers = [next(_append_numbers) for _ in batch]
    for number, proposal in zip(numbers, batch, strict=True):
        send_report("append", number, time.monotonic_ns(), compute_entry_digest(proposal))
    try:
        receipts = await real(engine, batch)
    except NotCommitted:
        for number in numbers:
            send_report("answer", number, time.monotonic_ns(), None)
        raise
    for number, receipt in zip(numbers, receipts, strict=True):
        send_report("answer", number, time.monotonic_ns(), receipt.index)
    return receipts


async def _run_barrier_and_report(real: OriginalFunction, engine: object) -> object:
    invoked, index = time.monotonic_ns(), await real(engine)
    send_report("barrier", invoked, time.monotonic_ns(), index)
    return index


def _record_and_report(real: OriginalFunction, context: WorkerContext, committed: CommittedEntry) -> object:
    entry, waited = committed.entry, context.state.waiting_causes
    payload = real(context, committed)
    decides = entry.key in waited and entry.key not in context.state.waiting_causes
    send_report("applied", entry.index, entry.term, compute_entry_digest(entry), entry.key if decides else None)
    return payload


class OrderHandler:
    """Executes the orders that the test sends to a member. Each public method is an order, called by its name."""

    def __init__(self, bot: Bot) -> None:
        self._bot = bot
        self._delay, self._delayed = 0.0, 0
        wrap_function(Ledger, "write", self._write_with_delay)

    async def add_agent(self, name: str) -> str:
        """Register an agent for the repository WAZAA, and return its token."""
        row = AgentRow(name, ("WAZAA",))
        return (await self._bot.operations.run(ADD_AGENT, OPERATOR_GRANT, row)).token

    async def hash(self) -> tuple[int, str]:
        """Return the index of the last applied entry, and the hash of the state."""
        return self._bot.state.applied_index, compute_state_hash(self._bot.state)

    async def limit_files(self) -> None:
        """Simulate a full disk by setting the process's limit for the size of files to zero."""
        resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))

    async def delay_writes(self, seconds: float) -> None:
        """Simulate a slow disk by delaying each synced write to the ledger by ``seconds``."""
        self._delay, self._delayed = seconds, 0

    async def freeze_at(self, moment: str) -> None:
        """Make the process stop itself with SIGSTOP when it writes its next reply to GitHub.

        ``moment`` is ``confirmed`` for just after the leadership was confirmed, or ``leaving`` for while the
        request is being sent.
        """
        times = count()

        def freeze(body: object) -> None:
            marker = find_marker(str(body))
            if marker and not is_roll_up_marker(marker) and not next(times):
                send_report("seen", {"frozen_at": marker})
                os.kill(os.getpid(), signal.SIGSTOP)

        def freeze_before_call(real: OriginalFunction, client: object, call: Any) -> object:
            freeze(call.body)
            return real(client, call)

        def freeze_before_body(real: OriginalFunction, connection: object, request: Any) -> object:
            freeze(b"".join(request.stream))
            return real(connection, request)

        if moment == "confirmed":
            wrap_function(HttpGitHub, "send", freeze_before_call)
        else:
            wrap_function(AsyncHTTP11Connection, "_send_request_body", freeze_before_body)

    def _write_with_delay(self, real: OriginalFunction, ledger: Ledger, change: Change) -> object:
        if self._delay and change.sync:
            time.sleep(self._delay)
            self._delayed += 1
        return real(ledger, change)

    async def _execute_orders(self) -> None:
        lines = asyncio.StreamReader()
        protocol = partial(asyncio.StreamReaderProtocol, lines)
        await asyncio.get_running_loop().connect_read_pipe(protocol, sys.stdin)
        async for line in lines:
            name, *arguments = json.loads(line)
            send_report("done", await getattr(self, name)(*arguments))
        os._exit(1)

    async def _report_status_forever(self) -> None:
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
                "applied": state.applied_index,
                "pending": sum(map(len, (state.waiting_causes, state.outbox, state.imports))),
                "delayed": self._delayed,
            }
            send_report("seen", seen)
            await asyncio.sleep(0.05)


@asynccontextmanager
async def _run_with_order_handler(real: OriginalFunction, settings: Settings, **more: object) -> AsyncIterator[Running]:
    async with real(settings, TIMEOUTS, **more) as run:
        orders = OrderHandler(run.bot)
        run.bot.supervisor.start_essential("orders", orders._execute_orders())
        run.bot.supervisor.start_essential("reports", orders._report_status_forever())
        yield run


def _start_member(arguments: list[str]) -> int:
    file, namespace, *patches = arguments
    send_report("seen", {"pid": os.getpid()})
    if namespace:
        with Path(namespace).open() as opened:
            assert ctypes.CDLL(None).setns(opened.fileno(), 0) == 0
    for patch in patches:
        PATCHES[patch]()
    for kind in (RaftEngine, EtcdEngine):
        wrap_function(kind, "append", _append_and_report)
        wrap_function(kind, "fetch_read_index", _run_barrier_and_report)
    wrap_function(WorkerContext, "apply_entry", _record_and_report)
    wrap_function(serve, "run_replica", _run_with_order_handler)
    return main(["serve", "--group", file])


if __name__ == "__main__":
    vars(fork_server).update(main=_start_member, ENTRIES={})
    sys.exit(fork_server.serve_forks(sys.argv[1]))
