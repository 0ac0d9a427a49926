"""Provides earlier states of master issues for the "as of" view, by replaying the log. One replay runs at a time.

A long replay runs in a process of its own: in a thread, collecting and freeing a second state would block the
event loop.
"""

import asyncio
import sys
from copy import replace
from functools import partial
from pathlib import Path

from cachetools import FIFOCache

from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.dashboard import replay
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.threads import SharedTasks, run_in_thread
from bot.dashboard.visible_state import filter_visible_state
from bot.log.reader import LedgerReader
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.state import snapshot
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.system.child_process import ChildProcess

MAX_ENTRIES_IN_THREAD = 2_000
"""A replay of up to this many log entries runs in a thread instead of a child process."""
REPLAY_TIMEOUT_SECONDS = 60.0
"""The time allowed for a replay, including the wait for its turn."""
MAX_PENDING_REPLAYS = 4
MAX_CACHED_STATES = 32


class PastStates:
    """Replays the log to get earlier states of master issues, and caches them."""

    def __init__(self, parts: BotParts) -> None:
        self._ledger = parts.ledger
        self._parts = parts
        self._cached_states = FIFOCache[tuple[IssueId, Index], State](MAX_CACHED_STATES)
        self._shared_tasks = SharedTasks[State](max_concurrent=1)
        self._pending_slots = asyncio.Semaphore(MAX_PENDING_REPLAYS)
        self._spare_process: ChildProcess | None = None

    async def start_spare_process(self) -> None:
        """Start the process for the next replay in advance, which saves that replay half a second. End it
        with :meth:`close`.
        """
        if self._spare_process is None and not self._shared_tasks.is_busy and isinstance(self._ledger, LedgerReader):
            self._spare_process = await _start_replay_process(self._ledger)

    async def close(self) -> None:
        if self._spare_process is not None:
            await self._spare_process.stop()
            self._spare_process = None

    async def load_state_at(self, master: IssueId, instant: Instant) -> State:
        """Return the state of ``master`` as it was at ``instant``. Raises Outage or UserMistake.

        The state is not filtered for a viewer; :func:`build_past_viewer` does that.
        """
        key = master, await run_in_thread(self._ledger.find_index_at_time, instant)
        if key in self._cached_states:
            return self._cached_states[key]
        if self._pending_slots.locked():
            raise Outage("too many earlier states are being read")
        try:
            async with self._pending_slots, asyncio.timeout(REPLAY_TIMEOUT_SECONDS):
                return await self._shared_tasks.run(key, partial(self._replay_and_cache, *key))
        except TimeoutError:
            raise UserMistake("Reading the history took too long. Try an earlier time.") from None

    async def _replay_and_cache(self, master: IssueId, upto: Index) -> State:
        state = await self._replay_log(master, upto)
        state = trust_unknown_writers(state) if is_filled_by_scan(self._parts.state) else state
        self._cached_states[master, upto] = state
        return state

    async def _replay_log(self, master: IssueId, upto: Index) -> State:
        """Replay the log up to the entry ``upto``, in a thread or a child process, and return the state
        around ``master``.
        """
        if upto <= MAX_ENTRIES_IN_THREAD or not isinstance(self._ledger, LedgerReader):
            return await run_in_thread(replay.replay_plan_state, self._ledger, upto, master)
        spare = self._spare_process
        self._spare_process = None
        process = spare if spare and spare.returncode is None else await _start_replay_process(self._ledger)
        process.write(f"{upto} {master.repo} {master.number}\n".encode())
        try:
            async with asyncio.timeout(REPLAY_TIMEOUT_SECONDS):
                saved = await process.stdout.read()
                await process.wait()
        finally:
            await process.stop()
        if process.returncode:
            raise Outage("a replay failed: run `ecos log verify`")
        return await run_in_thread(snapshot.deserialize_state, saved)


async def _start_replay_process(ledger: LedgerReader) -> ChildProcess:
    command = sys.executable, "-m", replay.__name__, ledger.path.absolute()
    return await ChildProcess(command, folder=Path(__file__).parents[2]).start()


def build_past_viewer(viewer: Viewer, past_state: State, instant: Instant) -> Viewer:
    """Return a copy of ``viewer`` that looks at ``past_state``.

    The copy sees only the items that the viewer sees today, under today's names and titles.
    """
    today = viewer.audience.state
    current_items = {
        item: current_item
        for item in past_state.items
        if (current_item := today.items.get(today.transferred_to.get(item, item)))
    }
    state = replay.restrict_to_items(past_state, current_items)
    for item, current_item in current_items.items():
        state.items = state.items.set(item, replace(state.items[item], title=current_item.title))
    for repo, repository in today.repositories.items():
        state.repositories = state.repositories.set(repo, repository)
    visible_state = filter_visible_state(state, today.repositories)
    return replace(viewer, audience=replace(viewer.audience, state=visible_state, now=instant))
