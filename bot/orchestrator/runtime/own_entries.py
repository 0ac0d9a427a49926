"""Remembers the payloads that this replica proposes, so that it need not decode them when they are committed."""

from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Payload
from bot.record.text import Text

MOST = 256
"""The size of the cache. It is cleared when it is full."""


class OwnEntries:
    """The codec's ``encode`` and ``decode`` with a cache. Relies on decoding to return an equal value."""

    def __init__(self) -> None:
        self._proposed: dict[tuple[str, bytes], Payload] = {}

    def encode(self, payload: Payload, key: str, texts: tuple[Text, ...] = ()) -> Proposal:
        proposal = codec.encode(payload, key, texts)
        if len(self._proposed) >= MOST:
            self._proposed.clear()
        self._proposed[proposal.kind, proposal.payload] = payload
        return proposal

    def decode(self, entry: Entry) -> Payload:
        return self._proposed.pop((entry.kind, entry.payload), None) or codec.decode(entry)
