"""A replica caches the payloads that it has just encoded, and decodes all other entries."""

from bot.basics.vocabulary import Index, Instant, Term
from bot.orchestrator.runtime.payload_cache import MAX_CACHED_PAYLOADS, PayloadCache
from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.payload import Parked

PARKED = Parked("cause", "reason")


def committed(proposal: Proposal) -> Entry:
    return Entry(Index(7), Term(1), proposal.kind, proposal.key, proposal.payload, Instant(0))


def test_encoded_payload_is_cached_until_its_entry_is_committed() -> None:
    own = PayloadCache()
    proposal = own.encode(PARKED, "key")

    assert proposal == codec.encode_as_proposal(PARKED, "key")
    assert own.decode(committed(proposal)) is PARKED
    again = own.decode(committed(proposal))
    assert again == PARKED
    assert again is not PARKED


def test_different_payload_with_same_key_is_decoded_instead_of_read_from_cache() -> None:
    own, other = PayloadCache(), Parked("cause", "another reason")
    own.encode(PARKED, "key")

    assert own.decode(committed(codec.encode_as_proposal(other, "key"))) == other


def test_uncommitted_payload_is_evicted_when_cache_is_full() -> None:
    own = PayloadCache()
    first = own.encode(PARKED, "key")
    for nth in range(MAX_CACHED_PAYLOADS):
        own.encode(Parked("cause", str(nth)), "key")

    assert own.decode(committed(first)) is not PARKED
