"""Remembers the payloads that this replica proposes, so that it need not decode them when they are committed."""

from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Payload
from bot.record.text import Text

MAX_CACHED_PAYLOADS = 256
"""The maximum number of payloads in the cache. The cache is cleared when it is full."""


class PayloadCache:
    """Encodes and decodes log entries like the codec, but skips decoding the payloads that it has encoded itself.

    This relies on decoding to return a value that equals the encoded one.
    """

    def __init__(self) -> None:
        self._proposed: dict[tuple[str, bytes], Payload] = {}

    def encode(self, payload: Payload, key: str, texts: tuple[Text, ...] = ()) -> Proposal:
        proposal = codec.encode_as_proposal(payload, key, texts)
        if len(self._proposed) >= MAX_CACHED_PAYLOADS:
            self._proposed.clear()
        self._proposed[proposal.kind, proposal.payload] = payload
        return proposal

    def decode(self, entry: Entry) -> Payload:
        return self._proposed.pop((entry.kind, entry.payload), None) or codec.decode(entry)
