"""Remembers the payloads that this replica proposes, so that it need not decode them when they are committed."""

from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Payload
from bot.record.text import Text

MOST = 256
"""At most so many payloads are remembered; at this limit all are dropped."""


class OwnEntries:
    """Has the ``encode`` and ``decode`` of the codec. Relies on its promise that decoding returns an equal value."""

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
