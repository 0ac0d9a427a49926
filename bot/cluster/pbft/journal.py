"""Stores what a PBFT member executes in a ``History``: each batch as entries, and as a record to send to others.

A term is one run of the executor, as it is one run of a replica that is alone. Views leave no trace in the entries, so
that all members have the same hashes.
"""

from collections.abc import Sequence

from bot.cluster.frame import text_to_bytes
from bot.cluster.pbft.requests import proposals_in
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.messages import Batch, Digest, decode, encode, hash_of
from bot.consensus.pbft.storage import Executed, Kind, Ready
from bot.consensus.quorum import NodeId
from bot.frozen import replace
from bot.log.admission import find_required_term
from bot.log.history import Change, History, Slot
from bot.log.port import TERM_STARTED, Receipt
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Received
from bot.vocabulary import Index, Instant, Term

_RECEIVED = codec.get_kind_name(Received)
_Stored = tuple[int, int, Batch]
"""The entries of a batch are after the first index, up to the second. The batch has no attachments."""
Placed = dict[Digest, tuple[Receipt, ...] | None]
"""Where the proposals of each request are; ``None`` if they were bound to a term that has ended."""


class Journal:
    """Implements ``Storage``."""

    def __init__(self, history: History, me: NodeId) -> None:
        self._history, self._me = history, me

    def start(self) -> int:
        """Record a start on this disk, which also syncs what an earlier one left. Returns its number."""
        vote = self._history.get_vote()
        self._history.write(Change(replace(vote, starts=vote.starts + 1)))
        return vote.starts + 1

    def records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        return self._history.read_records(kind, after, limit)

    def batch(self, seq: int) -> Batch:
        ((_, data),) = self.records(Kind.BATCH.value, seq - 1, 1)
        stored: _Stored = decode(data, _Stored)
        after, upto, batch = stored
        texts: dict[Digest, bytes] = {}
        while after < upto and any(one.hashes for one in batch.requests):
            slots = self._history.slots(Index(after), upto - after)
            encoded = (text_to_bytes(text) for slot in slots for text in slot.texts)
            texts |= {hash_of(one): one for one in encoded}
            after = slots[-1].index
        requests = (
            replace(one, attachments=tuple(texts.get(each, b"") for each in one.hashes))
            for one in batch.requests
        )
        return replace(batch, requests=tuple(requests))

    def change(self, ready: Ready) -> tuple[Change, Placed]:
        """The write for ``ready``, and the results of this member's own requests."""
        slots: list[Slot] = []
        placed: Placed = {}
        received: dict[str, Receipt] = {}
        records = [(*key, value) for key, value in ready.records.items()]
        start = self._history.get_tip().index
        for one in ready.executed:
            after = start + len(slots)
            self._add(one, slots, placed, received)
            bare = tuple([replace(each, attachments=()) for each in one.batch.requests])
            stored = (after, start + len(slots), replace(one.batch, requests=bare))
            records.append((Kind.BATCH.value, one.batch.seq, encode(stored)))
        end = slots[-1].index if slots else None
        return Change(slots=slots, commit_to=end, sync=ready.sync, records=records), placed

    def _add(
        self, executed: Executed, slots: list[Slot], placed: Placed, received: dict[str, Receipt]
    ) -> None:
        """``received``: the keys of that kind among ``slots``."""
        last, stamp = slots[-1] if slots else self._history.get_tip(), Instant(executed.batch.stamp)
        index, term = last.index, last.term
        for digest, request in executed.requests.items():
            proposals, first = proposals_in(request), len(slots)
            ended = request.origin == EXECUTOR and find_required_term(proposals) not in (None, term)
            if request.origin != EXECUTOR and (earlier := self._earlier(proposals, received)):
                placed[digest] = (earlier,)
                continue
            for one in () if ended else proposals:
                index, term = Index(index + 1), Term(term + (one.kind == TERM_STARTED))
                slots.append(Slot(index, term, one.kind, one.key, one.payload, stamp, one.texts))
                if one.kind == _RECEIVED:
                    received.setdefault(one.key, Receipt(index, term))
            if request.origin == self._me:
                receipts = tuple([Receipt(one.index, one.term) for one in slots[first:]])
                placed[digest] = None if ended else receipts

    def _earlier(
        self, proposals: Sequence[Proposal], received: dict[str, Receipt]
    ) -> Receipt | None:
        """Where this webhook is already. A liar could hold back an approved copy, to bring back erased texts later."""
        if len(proposals) != 1 or proposals[0].kind != _RECEIVED:
            return None
        entries = (one.entry for one in self._history.find_entries_by_key(proposals[0].key))
        known = (Receipt(one.index, one.term) for one in entries if one.kind == _RECEIVED)
        return next(known, None) or received.get(proposals[0].key)
