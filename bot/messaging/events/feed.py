"""Follows the log and stores its events. It runs beside the replica, which never waits for it."""

import asyncio
from collections import deque
from collections.abc import Callable
from functools import cached_property
from time import monotonic

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.log.history import START_INDEX, HistoryReader
from bot.messaging.events.record import build_records
from bot.messaging.events.store import EventStore
from bot.orchestrator.runtime.recovery import recover_state
from bot.record import codec
from bot.record.clients import InboxMarkedRead
from bot.record.payload import Payload
from bot.state.events import EVENT_SOURCES, StateTransition, build_transition, is_uneventful
from bot.state.fold import evolve
from bot.state.model import State
from bot.system.notifier import Notifier

MAX_BUFFERED_ENTRIES = 2_000
"""How many entries the feed may be behind before it has to read and fold them itself."""
SAVE_INTERVAL_SECONDS = 1.0
"""The time after which the feed saves progress that produced no events."""
TIME_SLICE_SECONDS = 0.005
"""How long the feed works before it yields the event loop to others."""


class EventFeed:
    """Follows the log, derives the events of each entry, and saves them in the store."""

    def __init__(self, history: HistoryReader, store: EventStore, state: Callable[[], State]) -> None:
        self.store = store
        self.state = state
        """Returns the current state of the replica."""
        self.news = Notifier()
        """Is notified when the store has new records."""
        self.fault: str | None = None
        self._history = history
        self._buffered_entries: deque[tuple[State, State, Payload | None]] = deque(maxlen=MAX_BUFFERED_ENTRIES)
        self._entry_folded = Notifier()
        self._progress_made = Notifier()
        self._processed_state = State()
        """The state after the last entry that the feed has processed."""
        self._saved_index = START_INDEX
        self._saved_at = 0.0

    def on_entry_folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Take over an entry that the replica has folded, so that the feed need not fold it a second time."""
        # While progress is unsaved, ``run`` wakes by itself to save it.
        has_unsaved_progress = self._saved_index < before.applied_index
        if before is self._processed_state and has_unsaved_progress and is_uneventful(payload):
            self._processed_state = after
        else:
            self._buffered_entries.append((before, after, payload))
            self._entry_folded.notify_all()

    @property
    def entries_behind(self) -> int:
        """The number of folded entries that the feed has not processed yet.

        It is never negative, although a restarted member may have stored the events of more entries than it
        has folded.
        """
        return max(0, self.state().applied_index - self._processed_state.applied_index)

    async def wait_until_current(self) -> None:
        """Wait until the events of everything that has happened so far are stored.

        Raises Outage while the feed does not work.
        """
        target_index = self.state().applied_index
        while self._processed_state.applied_index < target_index:
            if self.fault is not None:
                raise Outage("ecos cannot store events at present; its log says why")
            await self._progress_made.wait(self._progress_made.notification_count, SAVE_INTERVAL_SECONDS)

    async def run(self) -> None:
        """Process new log entries until cancelled. Raises Outage, after which it can be run again."""
        await self._resume_from_store()
        while True:
            slice_end = monotonic() + TIME_SLICE_SECONDS
            target_index = self.state().applied_index
            while self._processed_state.applied_index < target_index and monotonic() < slice_end:
                self._process_next_entry()
            if monotonic() > self._saved_at + SAVE_INTERVAL_SECONDS:
                self.save_progress()
            self.fault = None
            self._progress_made.notify_all()
            if self.entries_behind:
                await asyncio.sleep(0)
            else:
                has_unsaved_progress = self._saved_index < self._processed_state.applied_index
                await self._entry_folded.wait(
                    self._entry_folded.notification_count, SAVE_INTERVAL_SECONDS if has_unsaved_progress else None
                )

    def save_progress(self) -> None:
        """Save how far the log has been processed, so that the next start need not fold it again."""
        if self._saved_index < self._processed_state.applied_index:
            self.store.add_records((), self._processed_state.applied_index)
            self._saved_index = self._processed_state.applied_index
            self._saved_at = monotonic()

    async def _resume_from_store(self) -> None:
        """Continue at the entry up to which the store is complete, rebuilding the state of that entry if necessary."""
        saved_index = self.store.find_resume_index()
        if self._saved_index != saved_index:
            states = (*(before for before, _, _ in self._buffered_entries), self.state())
            matching_state = next((state for state in states if state.applied_index == saved_index), None)
            if matching_state is None:
                self._processed_state = await asyncio.to_thread(recover_state, self._history, saved_index)
            else:
                self._processed_state = matching_state
            self._saved_index = saved_index

    def _process_next_entry(self) -> None:
        """Store the events of the next log entry, and move past it."""
        before, after, payload = self._take_next_entry()
        if isinstance(payload, InboxMarkedRead):
            self.store.set_inbox_position(payload.holder, (payload.index, payload.nth))
        step = build_transition(before, after, payload)
        changes = [change for source in EVENT_SOURCES.rows for change in source.changes(step)] if step else []
        if step and changes:
            cause_time = self._get_cause_time(step)
            new_records = build_records(step, changes, cause_time, self._secret_key, self._is_event_id_taken)
            self.store.add_records(new_records, after.applied_index)
            self._saved_index = after.applied_index
            self._saved_at = monotonic()
            self.news.notify_all()
        self._processed_state = after

    def _take_next_entry(self) -> tuple[State, State, Payload | None]:
        """Return the states before and after the next entry, and its payload.

        They come from the buffer if it has them. Otherwise the entry is read from the log and folded here.
        """
        buffered = self._buffered_entries
        state = self._processed_state
        while buffered and buffered[0][0].applied_index < state.applied_index:
            buffered.popleft()
        if buffered and buffered[0][0].applied_index == state.applied_index:
            return buffered.popleft()
        (committed,) = self._history.read_page(state.applied_index, 1)
        payload = codec.decode(committed.entry) if committed.first else None
        return state, evolve.fold_decoded_entry(state, committed, payload), payload

    @cached_property
    def _secret_key(self) -> bytes:
        """The key for the ids of events. The first entry has the random id of a replica, which readers never see."""
        return self._history.read_page(START_INDEX, 1)[0].entry.key.encode()

    def _is_event_id_taken(self, event_id: str) -> bool:
        return self.store.find_position(event_id) is not None

    def _get_cause_time(self, step: StateTransition) -> Instant:
        """Return when ecos received the cause of the entry in ``step``.

        The time of the entry itself would reveal how busy ecos is with hidden repositories.
        """
        return self._history.find_entries_by_key(step.payload.cause)[0].entry.recorded_at
