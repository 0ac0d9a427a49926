"""Converts proposals to a request of the protocol, and back. Texts are its attachments, so that they can be erased."""

from collections.abc import Sequence
from itertools import islice

from bot.cluster.frame import text_from_bytes, text_to_bytes
from bot.consensus.pbft.committee import EXECUTOR
from bot.consensus.pbft.messages import Malformed, Request, decode, encode, hash_of
from bot.consensus.quorum import NodeId
from bot.errors import BrokenInvariant
from bot.record.entry import Proposal
from bot.record.text import Text, make_salted_text
from bot.vocabulary import ReplicaId, Term

_Body = list[tuple[str, str, bytes, int | None, int]]
"""Of each proposal: kind, key, payload, term, and how many texts it has."""


def replica_of(node: NodeId) -> ReplicaId:
    return ReplicaId("executor" if node == EXECUTOR else f"replica-{node}")


def request_of(batch: Sequence[Proposal], origin: NodeId, nonce: int, base: int) -> Request:
    body = encode([(one.kind, one.key, one.payload, one.term, len(one.texts)) for one in batch])
    texts = tuple([text_to_bytes(text) for one in batch for text in one.texts])
    return Request(origin, nonce, base, body, tuple(map(hash_of, texts)), texts)


def proposals_in(request: Request) -> list[Proposal]:
    """Without erased texts. Raises Malformed."""
    body: _Body = decode(request.body, _Body)
    attachments = iter(request.attachments)
    try:
        return [
            Proposal(
                kind,
                key,
                payload,
                tuple(map(text_from_bytes, filter(None, islice(attachments, texts))))
                if texts
                else (),
                None if term is None else Term(term),
            )
            for kind, key, payload, term, texts in body
        ]
    except (BrokenInvariant, ValueError) as error:
        raise Malformed(str(error)) from error


def is_sound(text: Text) -> bool:
    """Whether its id is its digest, and the ledger can store its place."""
    at = text.place
    numbers = () if at is None else (at.repo, at.number, at.comment)
    return text == make_salted_text(text.content, text.salt, at) and all(
        one < 2**63 for one in numbers
    )
