"""Stores what a PBFT member executes in a ``History``: each batch as entries, and as a record to send to others.

A term is one run of the executor, just as it is one run of a replica that is alone. Views leave no trace in
the entries, so that all members have the same hashes.
"""

from collections.abc import Sequence

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, Term
from bot.cluster.frame import encode_text
from bot.cluster.pbft.requests import decode_proposals
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.messages import Batch, Digest, decode, encode, hash_bytes
from bot.consensus.pbft.storage import ExecutedBatch, PbftReady, RecordKind
from bot.consensus.quorum import NodeId
from bot.log.admission import find_required_term
from bot.log.history import Change, History, LogSlot
from bot.log.port import TERM_STARTED, Receipt
from bot.record import codec
from bot.record.entry import Proposal
from bot.record.payload import Received

_RECEIVED_KIND = codec.get_kind_name(Received)
_StoredBatch = tuple[int, int, Batch]
"""Two log indexes and a batch without its attachments.

The entries of the batch are those after the first index, up to the second.
"""
ReceiptsByRequest = dict[Digest, tuple[Receipt, ...] | None]
"""For each request's digest, where its proposals are in the log.

The value is None if the proposals were bound to a term that has ended.
"""


class PbftJournal:
    """Implements ``PbftStorage`` on a ``History``, and converts executed batches to log entries."""

    def __init__(self, history: History, me: NodeId) -> None:
        self._history, self._me = history, me

    def record_start(self) -> int:
        """Record that the member starts on this disk, and return the number of this start.

        The write also syncs whatever an earlier start left unsynced.
        """
        vote = self._history.get_vote()
        self._history.write(Change(replace(vote, starts=vote.starts + 1)))
        return vote.starts + 1

    def read_records(self, kind: str, after: int, limit: int) -> Sequence[tuple[int, bytes]]:
        return self._history.read_records(kind, after, limit)

    def read_batch(self, seq: int) -> Batch:
        """Load the executed batch ``seq``, and restore its attachments from the texts that are not erased."""
        ((_, record),) = self.read_records(RecordKind.BATCH.value, seq - 1, 1)
        stored: _StoredBatch = decode(record, _StoredBatch)
        after, upto, batch = stored
        texts: dict[Digest, bytes] = {}
        while after < upto and any(request.hashes for request in batch.requests):
            slots = self._history.slots(Index(after), upto - after)
            encoded = (encode_text(text) for slot in slots for text in slot.texts)
            texts |= {hash_bytes(data): data for data in encoded}
            after = slots[-1].index
        requests = (
            replace(request, attachments=tuple(texts.get(text_hash, b"") for text_hash in request.hashes))
            for request in batch.requests
        )
        return replace(batch, requests=tuple(requests))

    def build_history_change(self, ready: PbftReady) -> tuple[Change, ReceiptsByRequest]:
        """Return the write that stores ``ready``, and the receipts of this member's own requests."""
        slots: list[LogSlot] = []
        receipts_by_request: ReceiptsByRequest = {}
        webhook_receipts: dict[str, Receipt] = {}
        records = [(*key, value) for key, value in ready.records.items()]
        start = self._history.get_tip().index
        for executed in ready.executed:
            after = start + len(slots)
            self._add_batch_entries(executed, slots, receipts_by_request, webhook_receipts)
            bare_requests = tuple([replace(request, attachments=()) for request in executed.batch.requests])
            stored = (after, start + len(slots), replace(executed.batch, requests=bare_requests))
            records.append((RecordKind.BATCH.value, executed.batch.seq, encode(stored)))
        end = slots[-1].index if slots else None
        return Change(slots=slots, commit_to=end, sync=ready.sync, records=records), receipts_by_request

    def _add_batch_entries(
        self,
        executed: ExecutedBatch,
        slots: list[LogSlot],
        receipts_by_request: ReceiptsByRequest,
        webhook_receipts: dict[str, Receipt],
    ) -> None:
        """Append the entries of an executed batch to ``slots``, and record their receipts in ``receipts_by_request``.

        ``webhook_receipts`` holds the receipt of each ``Received`` entry among ``slots``, by key.
        """
        last, stamp = slots[-1] if slots else self._history.get_tip(), Instant(executed.batch.stamp)
        index, term = last.index, last.term
        for digest, request in executed.requests.items():
            proposals, first_slot = decode_proposals(request), len(slots)
            term_has_ended = request.origin == EXECUTOR and find_required_term(proposals) not in (None, term)
            if request.origin != EXECUTOR and (earlier := self._find_duplicate_webhook(proposals, webhook_receipts)):
                receipts_by_request[digest] = (earlier,)
                continue
            for proposal in () if term_has_ended else proposals:
                index, term = Index(index + 1), Term(term + (proposal.kind == TERM_STARTED))
                slots.append(LogSlot(index, term, proposal.kind, proposal.key, proposal.payload, stamp, proposal.texts))
                if proposal.kind == _RECEIVED_KIND:
                    webhook_receipts.setdefault(proposal.key, Receipt(index, term))
            if request.origin == self._me:
                receipts = tuple([Receipt(slot.index, slot.term) for slot in slots[first_slot:]])
                receipts_by_request[digest] = None if term_has_ended else receipts

    def _find_duplicate_webhook(
        self, proposals: Sequence[Proposal], webhook_receipts: dict[str, Receipt]
    ) -> Receipt | None:
        """If ``proposals`` is a single webhook that is in the log already, return the receipt of that earlier entry.

        Without this check, a liar could hold back an approved copy, to bring back erased texts later.
        """
        if len(proposals) != 1 or proposals[0].kind != _RECEIVED_KIND:
            return None
        entries = (committed.entry for committed in self._history.find_entries_by_key(proposals[0].key))
        receipts = (Receipt(entry.index, entry.term) for entry in entries if entry.kind == _RECEIVED_KIND)
        return next(receipts, None) or webhook_receipts.get(proposals[0].key)
