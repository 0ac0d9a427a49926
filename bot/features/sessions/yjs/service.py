"""The sessions of a running replica: reading, writing, their past, and who is present."""

import asyncio
import json
from collections.abc import Callable, Collection, Sequence
from hashlib import sha256
from operator import attrgetter
from time import monotonic
from typing import TYPE_CHECKING

from bot.consensus.gossip.port import Health, Standing
from bot.errors import UserMistake
from bot.features.sessions.yjs.document import RESERVED, Document
from bot.features.sessions.yjs.documents import Documents
from bot.features.sessions.yjs.edit import Edit, pieces, unpacked
from bot.features.sessions.yjs.room import Cursor
from bot.features.sessions.yjs.store import OVERHEAD, PAGE, Store
from bot.features.sessions.yjs.update import Insertion, Update, encode
from bot.messaging.peers import Peers
from bot.record.payload import Erased, Payload
from bot.record.session import TASK_KINDS, Erasure, Note, NoteKind, SessionId, Strategy
from bot.state.feature_tables.sessions import (
    SESSIONS,
    SessionContents,
    load_logged_notes,
    normalize_task_name,
)
from bot.state.model import State
from bot.system.notifier import Notifier
from bot.vocabulary import Instant, TextId

if TYPE_CHECKING:
    from bot.cluster.gossip import Gossip

SIZE = 8_000_000
"""Bytes of all edits of one session. Replicas that are cut off from one another each accept up to this."""
PRESENT = 300.0
"""Seconds for which a call counts as presence."""
MOST_PRESENT = 2_000
"""Participants that one replica reports as present, so that the list fits into a gossip message."""
FRESH = 1_000
"""A replica that was heard within this many milliseconds counts as having answered the last exchange."""


class Sessions:
    """``origin``: random for each start, so that no edit number is reused after a power loss or a restore.

    Its methods raise Outage if the store fails.
    """

    def __init__(
        self,
        store: Store,
        state: Callable[[], State],
        words: Callable[[TextId], str | None],
        now: Callable[[], Instant],
        origin: str,
    ) -> None:
        self.documents = Documents(store, state, words)
        self.gossip: Gossip | None = None
        self.fault: str | None = None
        self.now = now
        self.large = asyncio.Lock()
        self._store = store
        self._state = state
        self._words = words
        self._origin = origin
        self._changed = Notifier()
        self._seen: dict[tuple[str, str], float] = {}
        self._announced = b""

    def join(self, peers: Peers, members: Callable[[], Collection[str]]) -> None:
        from bot.cluster.gossip import Gossip  # noqa: PLC0415 only a group loads it

        self.gossip = Gossip(peers, self.documents, members, self._notified, self._number(""))

    def folded(self, before: State, after: State, payload: Payload | None) -> None:
        if isinstance(payload, Erased):
            self.documents.erased(payload.texts)
        if before.tables is not after.tables and SESSIONS.of(before) is not SESSIONS.of(after):
            self._changed.notify_all()

    async def run(self) -> None:
        while True:
            seen = self._changed.notification_count
            await self.documents.follow()
            self.documents.tidy()
            self.announce()
            self.fault = None
            await self._changed.wait(seen, 5.0)

    async def contents(self, name: SessionId, until: Instant | None = None) -> SessionContents:
        """The contents, with other replicas' edits if they answer at once. ``until``: as of that time."""
        session = SESSIONS.of(self._state()).get(name)
        if session is None:
            return SessionContents()
        logged = [one for one in session.logged if until is None or one.at <= until]
        if session.strategy is Strategy.STRONG:
            return SessionContents(load_logged_notes(logged, self._words))
        await self.documents.follow()
        if self.gossip is not None:
            await self.gossip.settle(name)
        unheard = sum(not is_heard(one) or one.ahead > 0 for one in self.standings(name))
        if until is None:
            document = (await self.documents.room(name)).document
        else:
            document = Document()
            document.add_logged(logged, self._words)
            for nth, edit in enumerate(await self.edits(name, until), 1):
                document.add(edit.update)
                if nth % PAGE == 0 or len(edit.update) > 1_000:
                    await asyncio.sleep(0)
        notes = sorted(document.notes, key=attrgetter(*Note.__match_args__))
        return SessionContents(tuple(notes), document.pad, self.filled(name), unheard)

    async def notes(self, name: SessionId) -> Collection[Note]:
        """The notes that this replica has, in any order."""
        await self.documents.follow()
        if name in self.documents.lengths():
            return (await self.documents.room(name)).document.notes
        return (await self.contents(name)).notes

    def is_missing(self, name: SessionId) -> bool:
        """Whether the ledger was restored without this session's document, and no other replica has sent it."""
        return name in self.documents.missing and not (self.gossip and self._store.sizes[name])

    async def edits(self, name: SessionId, until: Instant) -> list[Edit]:
        edits = [unpacked(one) async for *_, page in self._store.pages(name) for one in page]
        return [one for one in edits if one.at <= until]

    async def erasures(
        self, name: SessionId, notes: Collection[Note], *, pad: bool
    ) -> tuple[Erasure, ...]:
        """What to write to the log, so that each replica erases ``notes`` in the session's document."""
        await self.documents.follow()
        if name not in self.documents.lengths():
            return ()
        return (await self.documents.room(name)).document.erasures(notes, pad=pad)

    def filled(self, name: SessionId) -> float:
        return self._store.sizes[name] / SIZE

    def standings(self, name: SessionId) -> list[Standing]:
        return self.gossip.standings(name) if self.gossip else []

    async def note(self, name: SessionId, by: str, kind: NoteKind, text: str) -> Note:
        """Returns when it is on this replica's disk. Raises UserMistake if the session is full."""
        document = (await self.documents.room(name)).document
        client = RESERVED[1 + self._number(name) % (len(RESERVED) - 1)]
        clock = document.clocks.get(client, 0)
        at = self.now()
        # The new status of a task must win over the known ones, even over one from a clock that is ahead.
        if kind in TASK_KINDS:
            later = (one for one in document.notes if one.at >= at and one.kind in TASK_KINDS)
            times = (
                one.at + 1
                for one in later
                if normalize_task_name(one.text) == normalize_task_name(text)
            )
            at = Instant(max(times, default=at))
        note = Note(at, f"{by}/{client:x}-{clock:06}", by, kind, text)
        self.write(name, by, Update((Insertion(client, clock, 1, note, note.key),)))
        await self._store.flush()
        return note

    def write(self, name: SessionId, by: str, update: Update) -> None:
        """``update`` must already be checked. Raises UserMistake if the session is full."""
        edits = _edits(self.now(), by, update)
        self._require_room(name, edits)
        self._add(name, edits)

    async def write_large(self, name: SessionId, by: str, update: Update) -> None:
        """Like ``write``, but yields to other coroutines. The caller must hold the lock ``large``."""
        edits = await asyncio.to_thread(_edits, self.now(), by, update)
        self._require_room(name, edits)
        for one in edits:
            if name in self.documents.lengths():
                self._add(name, [one])
                await asyncio.sleep(0)

    def _require_room(self, name: SessionId, edits: Sequence[bytes]) -> None:
        if self._store.sizes[name] + sum(len(one) + OVERHEAD for one in edits) > SIZE:
            raise UserMistake(
                f"nothing was stored: a session takes {SIZE / 1e6:g} MB; close this one and create another"
            )

    async def copy(self, source: SessionId, until: Instant, name: SessionId) -> None:
        """The edits keep their writers and times."""
        edits = await self.edits(source, until)
        await self.documents.follow()
        if edits and name in self.documents.lengths():
            self._add(name, [one.packed() for one in edits])
            await self._store.flush()

    def show(self, name: SessionId, cursor: Cursor) -> None:
        body = json.dumps((name, *cursor)).encode()
        self._notified(body)
        if self.gossip is not None:
            self.gossip.notify(body)

    def saw(self, name: SessionId, by: str) -> None:
        self._seen[name, by] = monotonic()
        self.announce()

    def present(self, name: SessionId) -> set[str]:
        others = self.gossip.presence().values() if self.gossip else ()
        lists = (json.loads(one) for one in (self._announced, *others) if one)
        return {by for pairs in lists for session, by in pairs if session == name}

    def announce(self) -> None:
        """Tell the other replicas who is present here."""
        self._seen = {key: at for key, at in self._seen.items() if monotonic() - at < PRESENT}
        rooms = self.documents.rooms.items()
        pairs = {*self._seen, *((name, by) for name, room in rooms for by in room.editors.values())}
        body = json.dumps(sorted(pairs)[:MOST_PRESENT]).encode()
        if body != self._announced and self.gossip is not None:
            self.gossip.announce(body)
        self._announced = body

    def _add(self, name: SessionId, edits: Sequence[bytes]) -> None:
        self.documents.extend(name, self._origin, edits, own=True)
        if self.gossip is not None:
            self.gossip.spread(name, self._origin)

    def _notified(self, body: bytes) -> None:
        name, client, counter, state = json.loads(body)
        if room := self.documents.rooms.get(name):
            room.show((client, counter, state))

    def _number(self, name: str) -> int:
        return int.from_bytes(sha256(f"{self._origin}/{name}".encode()).digest()[:8], "big")


def _edits(at: Instant, by: str, update: Update) -> list[bytes]:
    return [Edit(at, by, encode(one)).packed() for one in pieces(update)]


def is_heard(one: Standing) -> bool:
    return one.health is Health.ALIVE and one.heard is not None and one.heard < FRESH
