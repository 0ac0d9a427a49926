"""Keeps the log in memory, for tests and simulation. It behaves like the ledger, without a disk.

A real replica must never use it, since it is not durable.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import replace
from itertools import islice

from bot.basics.vocabulary import CommentId, Index, Instant, IssueId, TextId
from bot.log.chain import build_committed_entries, verify_chain
from bot.log.history import (
    ENTRIES_PER_PAGE,
    MAX_SNAPSHOTS,
    START_INDEX,
    Change,
    CommittedHead,
    ErasedTextFinder,
    LogCheck,
    LogSlot,
    LogTip,
    StoredSnapshot,
    Vote,
    find_no_erased_texts,
    validate_write,
)
from bot.log.jsonl_export import encode_line
from bot.record.entry import CommittedEntry, EntryRow
from bot.record.text import CREW_COMMENT_ID, Place, Text, compute_text_id


class MemoryHistory:
    """The log in memory. It implements ``History``, which documents the methods."""

    is_durable = False

    def __init__(self, once_kinds: Iterable[str] = (), erases: ErasedTextFinder = find_no_erased_texts) -> None:
        self._once_kinds = frozenset(once_kinds)
        self._find_erased_texts = erases
        self._slots: list[LogSlot] = []
        self._hashed_entries: list[tuple[CommittedEntry, bytes]] = []
        self._indexes_by_key: dict[str, set[Index]] = {}
        self._first_times: dict[tuple[str, str], Instant] = {}
        self._texts: dict[TextId, tuple[Text, Index]] = {}
        self._snapshots: dict[tuple[int, Index], StoredSnapshot] = {}
        self._vote = Vote()
        self._records: dict[str, dict[int, bytes]] = {}

    def get_vote(self) -> Vote:
        return self._vote

    def get_tip(self) -> LogTip:
        return LogTip(self._slots[-1].index, self._slots[-1].term) if self._slots else LogTip()

    def get_head(self) -> CommittedHead:
        if not self._hashed_entries:
            return CommittedHead()
        committed, digest = self._hashed_entries[-1]
        return CommittedHead(committed.entry.index, digest, committed.entry.recorded_at)

    def write(self, change: Change) -> tuple[CommittedEntry, ...]:
        head = self.get_head()
        validate_write(change, head, self.get_tip(), self._vote)
        self._vote = change.vote or self._vote
        for record in change.records:
            self._store_record(*record)
        if change.cut_after is not None:
            self._delete_slots_after(change.cut_after)
        for slot in change.slots:
            self._slots.append(slot)
            for text in slot.texts:
                self._texts.setdefault(text.id, (text, slot.index))
        if change.commit_to is None:
            return ()
        slots = self._slots[head.index : change.commit_to]
        hashed_entries = build_committed_entries(head, slots, self._first_times, self._once_kinds)
        for committed, _ in hashed_entries:
            entry = committed.entry
            self._indexes_by_key.setdefault(entry.key, set()).add(entry.index)
            if committed.first:
                self._first_times[entry.kind, entry.key] = entry.recorded_at
            for erased_id in self._find_erased_texts(entry):
                self._texts.pop(erased_id, None)
        self._hashed_entries += hashed_entries
        return tuple(committed for committed, _ in hashed_entries)

    def read_records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        return sorted(record for record in self._records.get(kind, {}).items() if record[0] > after)[:limit]

    def _store_record(self, kind: str, number: int, value: bytes | None) -> None:
        """Store a PBFT record, or delete it if ``value`` is None."""
        records = self._records.setdefault(kind, {})
        if value is None:
            records.pop(number, None)
        else:
            records[number] = value

    def _delete_slots_after(self, after: Index) -> None:
        del self._slots[after:]
        self._texts = {
            stored_id: text_and_index for stored_id, text_and_index in self._texts.items() if text_and_index[1] <= after
        }

    def slots(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[LogSlot, ...]:
        return tuple(self._keep_own_texts(slot) for slot in self._slots[after : after + limit])

    def _keep_own_texts(self, slot: LogSlot) -> LogSlot:
        """Return ``slot`` with only those texts that still exist and were first stored with it."""
        existing_texts = tuple(text for text in slot.texts if text.id in self._texts)
        own_texts = tuple(text for text in existing_texts if self._texts[text.id][1] == slot.index)
        return replace(slot, texts=own_texts)

    def read_page(self, after: Index, limit: int = ENTRIES_PER_PAGE) -> tuple[CommittedEntry, ...]:
        return tuple(committed for committed, _ in self._hashed_entries[after : after + limit])

    def read(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[CommittedEntry]:
        end = len(self._hashed_entries) if limit is None else after + limit
        yield from (committed for committed, _ in self._hashed_entries[after:end])

    def read_rows(self, after: Index = START_INDEX, limit: int | None = None) -> Iterator[EntryRow]:
        return map(CommittedEntry.to_row, self.read(after, limit))

    def get_entry(self, index: Index) -> CommittedEntry | None:
        return self._hashed_entries[index - 1][0] if 1 <= index <= len(self._hashed_entries) else None

    def find_entries_by_key(self, key: str) -> tuple[CommittedEntry, ...]:
        candidates = map(self.get_entry, sorted(self._indexes_by_key.get(key, ())))
        return tuple(committed for committed in candidates if committed is not None and committed.entry.key == key)

    def find_index_at_time(self, instant: Instant) -> Index:
        return Index(sum(committed.entry.recorded_at <= instant for committed in self.read()))

    def get_text(self, text_id: TextId) -> str | None:
        return self.get_texts([text_id]).get(text_id)

    def get_texts(self, ids: Iterable[TextId]) -> dict[TextId, str]:
        return {stored_id: self._texts[stored_id][0].content for stored_id in ids if stored_id in self._texts}

    def find_texts_at_place(self, place: Place, upto: Index, limit: int) -> tuple[TextId, ...]:
        text_ids = (
            stored_id
            for stored_id, (text, index) in self._texts.items()
            if index <= upto and text.place is not None and place.contains(text.place)
        )
        return tuple(islice(text_ids, limit))

    def find_stored_comments(self, item: IssueId) -> frozenset[CommentId]:
        item_place = Place(item.repo, item.number)
        places = (text.place for text, _ in self._texts.values())
        return frozenset(place.comment for place in places if place and item_place.contains(place)) - {
            0,
            CREW_COMMENT_ID,
        }

    def search_texts(self, words: Sequence[str], after: Index, upto: Index) -> tuple[tuple[TextId, Index], ...]:
        matches = (
            (index, stored_id)
            for stored_id, (text, index) in self._texts.items()
            if after < index <= upto and any(word.lower() in text.content.lower() for word in words)
        )
        return tuple((stored_id, index) for index, stored_id in sorted(matches))

    def save_snapshot(self, snapshot: StoredSnapshot) -> None:
        self._snapshots[snapshot.fold_version, snapshot.index] = snapshot
        for old in sorted(self._snapshots, key=lambda key: key[1])[:-MAX_SNAPSHOTS]:
            del self._snapshots[old]

    def get_latest_snapshot(self, fold_version: int) -> StoredSnapshot | None:
        candidates = [snapshot for snapshot in self._snapshots.values() if snapshot.fold_version == fold_version]
        return max(candidates, key=lambda snapshot: snapshot.index, default=None)

    def verify(self) -> LogCheck:
        for text, index in self._texts.values():
            content = text.content.encode("utf-8", "surrogatepass")
            if compute_text_id(text.salt, content) != text.id:
                return LogCheck(0, index, f"text {text.id} does not match its digest")
        return verify_chain(self._hashed_entries)

    def export(self, write: Callable[[bytes], object]) -> int:
        for committed, digest in self._hashed_entries:
            write(encode_line(committed, digest))
        return len(self._hashed_entries)

    def close(self) -> None:
        """Do nothing, since a log in memory has nothing to release."""
