"""A process that runs an etcd-backed replica. It appends and reads until SIGTERM, and prints each call and
its result as JSON.

Its arguments are the ledger's path, the number of the replica, the number of this start, the group and the
endpoints.
"""

import asyncio
import json
import os
import signal
import sys
from contextlib import suppress
from itertools import count
from pathlib import Path
from time import monotonic_ns, time_ns

import structlog

from bot.basics.vocabulary import Instant, ReplicaId
from bot.cluster.etcd.engine import EtcdEngine
from bot.config.group import EtcdAddress
from bot.log.errors import NoLeader, NotCommitted, OutcomeUnknown
from bot.log.ledger import Ledger
from bot.record.entry import Proposal
from bot.record.text import make_salted_text


def print_event(*fields: object) -> None:
    """Print one JSON line with the monotonic time and ``fields``."""
    os.write(1, json.dumps([monotonic_ns(), *fields]).encode() + b"\n")


async def main(path: str, number: str, start_number: str, group: str, *endpoints: str) -> None:
    numbers, stop = count(), asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)

    async def append_until_stopped() -> None:
        while not stop.is_set():
            key = f"{number} {start_number} {next(numbers)}"
            print_event("asked", key)
            with suppress(OutcomeUnknown):
                try:
                    proposal = Proposal("received", key, b"", (make_salted_text(key, bytes(16)),))
                    print_event("appended", key, (await engine.append([proposal]))[0].index)
                except NoLeader:
                    print_event("refused", key)
            await asyncio.sleep(0.01)

    async def read_until_stopped() -> None:
        while not stop.is_set():
            with suppress(NotCommitted):
                if fence := engine.fence:
                    began = monotonic_ns()
                    await engine.confirm_leadership(fence)
                    print_event("confirmed", began, fence.term, fence.replica)
                print_event("read", monotonic_ns(), await engine.fetch_read_index())
            await asyncio.sleep(0.02)

    with Ledger(Path(path)) as ledger:
        address = EtcdAddress(endpoints, group)
        engine = EtcdEngine(ledger, ReplicaId(number), address, lambda: Instant(time_ns() // 10**6))
        await asyncio.gather(read_until_stopped(), *(append_until_stopped() for _ in range(4)))
        await engine.close()


if __name__ == "__main__":
    structlog.configure(logger_factory=structlog.PrintLoggerFactory(sys.stderr))
    asyncio.run(main(*sys.argv[1:]))
