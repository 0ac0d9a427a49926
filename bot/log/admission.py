"""Checks a batch before it is appended: sizes, kinds and keys. A refused batch writes nothing."""

from collections.abc import Sequence

from bot.basics.vocabulary import Term
from bot.log.errors import Refused
from bot.log.port import PROTOCOL_KINDS
from bot.record.entry import MAX_BATCH_BYTES, MAX_ENTRY_BYTES, Proposal

MAX_WAITING_PROPOSALS = 10_000
"""The number of proposals that may wait for the disk. Further ones are refused with ``Overloaded``."""
MAX_KEY_CHARACTERS = 1_024
"""The maximum length of a key or a kind."""


def validate_batch(batch: Sequence[Proposal]) -> int:
    """Check the sizes, kinds and keys of ``batch``, and return its approximate size.

    The size is the number of bytes in the payloads plus the number of characters in the texts. The limits
    that are checked here apply to the payloads only. Raises ``Refused`` for a batch that the log never
    accepts.
    """
    payload_bytes = 0
    text_characters = 0
    for proposal in batch:
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            raise Refused(f"an entry has {len(proposal.payload)} bytes, {MAX_ENTRY_BYTES} at most")
        if proposal.kind in PROTOCOL_KINDS:
            raise Refused(f"{proposal.kind} is written by the agreement alone")
        if not (_is_storable(proposal.kind) and _is_storable(proposal.key)):
            raise Refused(f"kind and key: valid Unicode of at most {MAX_KEY_CHARACTERS} characters")
        payload_bytes += len(proposal.payload)
        for text in proposal.texts:
            text_characters += len(text.content)
    if payload_bytes > MAX_BATCH_BYTES:
        raise Refused(f"a batch has {payload_bytes} bytes, {MAX_BATCH_BYTES} at most")
    return payload_bytes + text_characters


def find_required_term(batch: Sequence[Proposal]) -> Term | None:
    """Return the only term in which ``batch`` may be appended, or None if any term will do."""
    for proposal in batch:
        if proposal.term is not None:
            return proposal.term
    return None


def _is_storable(name: str) -> bool:
    """Return whether a key or a kind is short enough and free of lone surrogates.

    A lone surrogate cannot be encoded as UTF-8, so it must not reach the writer.
    """
    return len(name) <= MAX_KEY_CHARACTERS and (
        name.isascii() or not any("\ud800" <= letter <= "\udfff" for letter in name)
    )
