"""Converts proposals to a PBFT request, and back.

Texts become attachments of the request, so that they can be erased.
"""

from collections.abc import Sequence
from itertools import islice

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import ReplicaId, Term
from bot.cluster.frame import decode_text, encode_text
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.messages import Malformed, Request, decode, encode, hash_bytes
from bot.consensus.quorum import NodeId
from bot.record.entry import Proposal
from bot.record.text import Text, make_salted_text

_RequestBody = list[tuple[str, str, bytes, int | None, int]]
"""For each proposal: its kind, key, payload and term, and the number of its texts."""


def to_pbft_replica_id(node: NodeId) -> ReplicaId:
    return ReplicaId("executor" if node == EXECUTOR else f"replica-{node}")


def encode_request(batch: Sequence[Proposal], origin: NodeId, nonce: int, base: int) -> Request:
    """Pack the proposals of ``batch`` into one request, with their texts as attachments."""
    body = encode(
        [(proposal.kind, proposal.key, proposal.payload, proposal.term, len(proposal.texts)) for proposal in batch]
    )
    texts = tuple([encode_text(text) for proposal in batch for text in proposal.texts])
    return Request(origin, nonce, base, body, tuple(map(hash_bytes, texts)), texts)


def decode_proposals(request: Request) -> list[Proposal]:
    """Return the proposals in ``request``, without the texts that were erased. Raises Malformed."""
    body: _RequestBody = decode(request.body, _RequestBody)
    attachments = iter(request.attachments)
    try:
        return [
            Proposal(
                kind,
                key,
                payload,
                tuple(map(decode_text, filter(None, islice(attachments, text_count)))) if text_count else (),
                None if term is None else Term(term),
            )
            for kind, key, payload, term, text_count in body
        ]
    except (BrokenInvariant, ValueError) as error:
        raise Malformed(str(error)) from error


def is_valid_text(text: Text) -> bool:
    """Return whether the id of ``text`` is its digest, and the ledger can store the numbers of its place."""
    place = text.place
    numbers = () if place is None else (place.repo, place.number, place.comment)
    return text == make_salted_text(text.content, text.salt, place) and all(number < 2**63 for number in numbers)
