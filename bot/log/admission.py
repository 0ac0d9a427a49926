"""Checks a batch before it is appended: sizes, kinds and keys. A refused batch writes nothing."""

from collections.abc import Sequence

from bot.log.outcome import Refused
from bot.log.port import PROTOCOL_KINDS
from bot.record.entry import MAX_BATCH_BYTES, MAX_ENTRY_BYTES, Proposal
from bot.vocabulary import Term

WAITING_LIMIT = 10_000
"""Proposals that may wait for the disk; further ones are refused with ``Overloaded``."""
KEY_LIMIT = 1_024
"""Maximum length of a key or kind, in characters."""


def admit(batch: Sequence[Proposal]) -> int:
    """Return the size of the batch in bytes, texts included. Raises ``Refused`` for what the log never takes."""
    payloads = 0
    texts = 0
    for proposal in batch:
        if len(proposal.payload) > MAX_ENTRY_BYTES:
            raise Refused(f"an entry has {len(proposal.payload)} bytes, {MAX_ENTRY_BYTES} at most")
        if proposal.kind in PROTOCOL_KINDS:
            raise Refused(f"{proposal.kind} is written by the agreement alone")
        if not (_storable(proposal.kind) and _storable(proposal.key)):
            raise Refused(f"kind and key: valid Unicode of at most {KEY_LIMIT} characters")
        payloads += len(proposal.payload)
        for text in proposal.texts:
            texts += len(text.content)
    if payloads > MAX_BATCH_BYTES:
        raise Refused(f"a batch has {payloads} bytes, {MAX_BATCH_BYTES} at most")
    return payloads + texts


def term_of(batch: Sequence[Proposal]) -> Term | None:
    """The only term in which ``batch`` may be appended, if there is one."""
    for proposal in batch:
        if proposal.term is not None:
            return proposal.term
    return None


def _storable(name: str) -> bool:
    """A lone surrogate cannot be encoded as UTF-8, so it must not reach the writer."""
    return len(name) <= KEY_LIMIT and (
        name.isascii() or not any("\ud800" <= letter <= "\udfff" for letter in name)
    )
