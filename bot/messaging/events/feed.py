"""Follows the log and stores its events. It runs beside the replica, which never waits for it."""

import asyncio
from collections import deque
from collections.abc import Callable
from time import monotonic

from bot.errors import Outage
from bot.log.history import START, Reading
from bot.messaging.events.record import records
from bot.messaging.events.store import Store
from bot.orchestrator.runtime.recovery import recover_state
from bot.record import codec
from bot.record.clients import InboxRead
from bot.record.payload import Payload
from bot.state.events import EVENT_SOURCES, Transition, build_transition, is_uneventful
from bot.state.fold import evolve
from bot.state.model import State
from bot.system.notifier import Notifier
from bot.vocabulary import Instant

RECENT = 2_000
"""Entries that the feed may be behind before it has to read and fold them itself."""
SAVE = 1.0
"""Seconds after which progress without events is saved."""
SLICE = 0.005
"""Seconds of work after which others get the event loop."""


class Feed:
    """``state``: the replica's. ``news`` rings when there are new records."""

    def __init__(self, history: Reading, store: Store, state: Callable[[], State]) -> None:
        self.store = store
        self.state = state
        self.news = Notifier()
        self.fault: str | None = None
        self._history = history
        self._recent: deque[tuple[State, State, Payload | None]] = deque(maxlen=RECENT)
        self._folded = Notifier()
        self._progress = Notifier()
        self._at = State()
        self._saved = START
        self._saved_at = 0.0

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        """Called with each entry that the replica folds, so that it is not folded twice."""
        # While progress is unsaved, ``run`` wakes by itself to save it.
        unsaved = self._saved < before.applied
        if before is self._at and unsaved and is_uneventful(payload):
            self._at = after
        else:
            self._recent.append((before, after, payload))
            self._folded.notify_all()

    @property
    def behind(self) -> int:
        """A member that starts again may have stored more events than it has folded entries."""
        return max(0, self.state().applied - self._at.applied)

    async def current(self) -> None:
        """Return when all that has happened until now is stored. Raises Outage while the feed does not work."""
        upto = self.state().applied
        while self._at.applied < upto:
            if self.fault is not None:
                raise Outage("ecos cannot store events at present; its log says why")
            await self._progress.wait(self._progress.notification_count, SAVE)

    async def run(self) -> None:
        """Raises Outage; it can then be run again."""
        await self._resume()
        while True:
            end = monotonic() + SLICE
            upto = self.state().applied
            while self._at.applied < upto and monotonic() < end:
                self._advance()
            if monotonic() > self._saved_at + SAVE:
                self.save()
            self.fault = None
            self._progress.notify_all()
            if self.behind:
                await asyncio.sleep(0)
            else:
                unsaved = self._saved < self._at.applied
                await self._folded.wait(self._folded.notification_count, SAVE if unsaved else None)

    def save(self) -> None:
        """Note how far the log is read, so that a start need not fold it again."""
        if self._saved < self._at.applied:
            self.store.add((), self._at.applied)
            self._saved = self._at.applied
            self._saved_at = monotonic()

    async def _resume(self) -> None:
        saved = self.store.resume()
        if self._saved != saved:
            states = (*(before for before, _, _ in self._recent), self.state())
            known = next((one for one in states if one.applied == saved), None)
            if known is None:
                self._at = await asyncio.to_thread(recover_state, self._history, saved)
            else:
                self._at = known
            self._saved = saved

    def _advance(self) -> None:
        before, after, payload = self._next()
        if isinstance(payload, InboxRead):
            self.store.see(payload.holder, (payload.index, payload.nth))
        step = build_transition(before, after, payload)
        changes = (
            [one for source in EVENT_SOURCES.rows for one in source.changes(step)] if step else []
        )
        if step and changes:
            # The first entry has the random id of a replica, which readers never see.
            key = self._history.page(START, 1)[0].entry.key.encode()
            made = records(step, changes, self._time(step), key, self._taken)
            self.store.add(made, after.applied)
            self._saved = after.applied
            self._saved_at = monotonic()
            self.news.notify_all()
        self._at = after

    def _next(self) -> tuple[State, State, Payload | None]:
        recent = self._recent
        at = self._at
        while recent and recent[0][0].applied < at.applied:
            recent.popleft()
        if recent and recent[0][0].applied == at.applied:
            return recent.popleft()
        (committed,) = self._history.page(at.applied, 1)
        payload = codec.decode(committed.entry) if committed.first else None
        return at, evolve.fold_decoded_entry(at, committed, payload), payload

    def _taken(self, event: str) -> bool:
        return self.store.find(event) is not None

    def _time(self, step: Transition) -> Instant:
        """When the cause came. The time of the entry itself would show how busy ecos is with hidden repositories."""
        return self._history.by_key(step.payload.cause)[0].entry.recorded_at
