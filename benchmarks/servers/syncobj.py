"""A node of PySyncObj with its journal, which it does not sync. Arguments: mode, folder, position, all ports."""

import asyncio
import sys
import threading
import time

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

from benchmarks.servers.proposer import PAYLOAD, Proposer

MODES = {
    "batched": {},
    "unbatched": {"appendEntriesUseBatch": False},
    "quick": {"raftMinTimeout": 0.1, "raftMaxTimeout": 0.2},
}


class Log(SyncObj):
    @replicated
    def put(self, payload: bytes) -> None:
        pass


class Node(Proposer):
    def __init__(self, mode: str, folder: str, position: str, *ports: str) -> None:
        self.addresses = [f"127.0.0.1:{port}" for port in ports]
        me = self.addresses[int(position)]
        settings = SyncObjConf(
            journalFile=f"{folder}/{position}.journal",
            fullDumpFile=f"{folder}/{position}.dump",
            appendEntriesPeriod=0.005,
            autoTickPeriod=0.001,
            connectionRetryTime=0.1,
            **MODES[mode],
        )
        self.log = Log(me, [one for one in self.addresses if one != me], settings)

    async def leader(self) -> int | None:
        leader = self.log.getStatus()["leader"]
        return None if leader is None else self.addresses.index(leader.id)

    async def commit(self) -> bool:
        loop, errors = asyncio.get_running_loop(), asyncio.Queue()
        self.log.put(PAYLOAD, callback=lambda _, error: loop.call_soon_threadsafe(errors.put_nowait, error))
        return await errors.get() == FAIL_REASON.SUCCESS

    async def keep(self, flying: int, end: float) -> list[float | None]:
        """Each callback proposes again, in the thread of PySyncObj, so that asyncio costs it nothing."""
        taken, ended = [], threading.Semaphore(0)

        def propose() -> None:
            def answered(_: None, error: int) -> None:
                taken.append(time.monotonic() - start if error == FAIL_REASON.SUCCESS else None)
                propose()

            if (start := time.monotonic()) < end:
                self.log.put(PAYLOAD, callback=answered)
            else:
                ended.release()

        for _ in range(flying):
            propose()
        for _ in range(flying):
            if not ended.acquire(timeout=max(0, end + 5 - time.monotonic())):
                taken.append(None)  # noqa: PERF401 the callbacks append too
        return taken


if __name__ == "__main__":
    asyncio.run(Node(*sys.argv[1:]).serve())
