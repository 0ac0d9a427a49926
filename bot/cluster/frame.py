"""Encodes a proposal, with its texts, as the bytes that members of a group send to each other."""

import msgspec

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import CommentId, RepoId, TextId
from bot.record.entry import Proposal
from bot.record.text import Place, Text


class _WireText(msgspec.Struct, array_like=True):
    """A text as it is sent to other members."""

    id: str
    salt: bytes
    content: bytes
    place: tuple[int, int, int] | None


class _WireProposal(msgspec.Struct, array_like=True):
    """A proposal as it is sent to other members."""

    kind: str
    key: str
    payload: bytes
    texts: tuple[_WireText, ...]


_encode = msgspec.msgpack.Encoder().encode
_decode_wire_proposal = msgspec.msgpack.Decoder(_WireProposal).decode
_decode_wire_text = msgspec.msgpack.Decoder(_WireText).decode


def encode_proposal(proposal: Proposal) -> bytes:
    texts = tuple(map(_convert_text_to_wire, proposal.texts)) if proposal.texts else ()
    return _encode(_WireProposal(proposal.kind, proposal.key, proposal.payload, texts))


def decode_proposal(data: bytes) -> Proposal:
    """Decode a proposal. Raises ``BrokenInvariant`` for bytes that :func:`encode_proposal` did not write."""
    try:
        wire = _decode_wire_proposal(data)
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"no proposal in these bytes: {error}") from error
    texts = tuple(map(_convert_wire_to_text, wire.texts)) if wire.texts else ()
    return Proposal(wire.kind, wire.key, wire.payload, texts)


def encode_text(text: Text) -> bytes:
    return _encode(_convert_text_to_wire(text))


def decode_text(data: bytes) -> Text:
    """Decode a text. Raises ``BrokenInvariant`` for bytes that :func:`encode_text` did not write."""
    try:
        return _convert_wire_to_text(_decode_wire_text(data))
    except (msgspec.MsgspecError, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"no text in these bytes: {error}") from error


def _convert_text_to_wire(text: Text) -> _WireText:
    text_place = text.place
    place = None if text_place is None else (int(text_place.repo), text_place.number, int(text_place.comment))
    return _WireText(text.id, text.salt, text.content.encode("utf-8", "surrogatepass"), place)


def _convert_wire_to_text(wire: _WireText) -> Text:
    place = None
    if wire.place is not None:
        repo, number, comment = wire.place
        place = Place(RepoId(repo), number, CommentId(comment))
    content = wire.content.decode("utf-8", "surrogatepass")
    return Text(TextId(wire.id), wire.salt, content, place)
