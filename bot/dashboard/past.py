"""Earlier states of master issues, for "as of". One replay runs at a time.

A long one runs in a process of its own: in a thread, collecting and freeing a second state would hold the event loop.
"""

import asyncio
import sys
from dataclasses import replace
from functools import partial
from pathlib import Path

from bot.dashboard import replay
from bot.dashboard.page import Parts, Viewer
from bot.dashboard.threads import Jobs, in_thread
from bot.dashboard.view import seen_by
from bot.errors import Outage, UserMistake
from bot.log.reader import LedgerReader
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.state import snapshot
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.system.child_process import ChildProcess
from bot.vocabulary import Index, Instant, IssueId

SHORT = 2_000
"""Entries that are replayed in a thread."""
SECONDS = 60.0
"""For a replay, with the wait for its turn."""
WAITING = 4
KEPT = 32


class Past:
    def __init__(self, parts: Parts) -> None:
        self._ledger = parts.ledger
        self._parts = parts
        self._kept: dict[tuple[IssueId, Index], State] = {}
        self._jobs = Jobs[State](at_once=1)
        self._places = asyncio.Semaphore(WAITING)
        self._spare: ChildProcess | None = None

    async def prepare(self) -> None:
        """Start the process of the next replay, which saves it half a second. End it with :meth:`close`."""
        if self._spare is None and not self._jobs.busy and isinstance(self._ledger, LedgerReader):
            self._spare = await _start(self._ledger)

    async def close(self) -> None:
        if self._spare is not None:
            await self._spare.stop()
            self._spare = None

    async def state(self, master: IssueId, at: Instant) -> State:
        """It hides nothing; see :func:`looking_back`. Raises Outage or UserMistake."""
        key = master, await in_thread(self._ledger.at, at)
        if key in self._kept:
            return self._kept[key]
        if self._places.locked():
            raise Outage("too many earlier states are being read")
        try:
            async with self._places, asyncio.timeout(SECONDS):
                return await self._jobs.run(key, partial(self._keep, *key))
        except TimeoutError:
            raise UserMistake("Reading the history took too long. Try an earlier time.") from None

    async def _keep(self, master: IssueId, upto: Index) -> State:
        state = await self._replay(master, upto)
        state = trust_unknown_writers(state) if is_filled_by_scan(self._parts.state) else state
        self._kept[master, upto] = state
        if len(self._kept) > KEPT:
            del self._kept[next(iter(self._kept))]
        return state

    async def _replay(self, master: IssueId, upto: Index) -> State:
        if upto <= SHORT or not isinstance(self._ledger, LedgerReader):
            return await in_thread(replay.replayed, self._ledger, upto, master)
        spare = self._spare
        self._spare = None
        process = spare if spare and spare.returncode is None else await _start(self._ledger)
        process.write(f"{upto} {master.repo} {master.number}\n".encode())
        try:
            async with asyncio.timeout(SECONDS):
                saved = await process.stdout.read()
                await process.wait()
        finally:
            await process.stop()
        if process.returncode:
            raise Outage("a replay failed: run `ecos log verify`")
        return await in_thread(snapshot.deserialize_state, saved)


async def _start(ledger: LedgerReader) -> ChildProcess:
    command = sys.executable, "-m", replay.__name__, ledger.path.absolute()
    return await ChildProcess(command, folder=Path(__file__).parents[2]).start()


def looking_back(viewer: Viewer, then: State, at: Instant) -> Viewer:
    """``viewer`` in the state ``then``, with only the items that they see today, under today's names and titles."""
    today = viewer.audience.state
    now = {
        one: known for one in then.items if (known := today.items.get(today.moved.get(one, one)))
    }
    state = replay.only(then, now)
    for one, known in now.items():
        state.items = state.items.set(one, replace(state.items[one], title=known.title))
    for repo, home in today.repositories.items():
        state.repositories = state.repositories.set(repo, home)
    seen = seen_by(state, today.repositories)
    return replace(viewer, audience=replace(viewer.audience, state=seen, now=at))
