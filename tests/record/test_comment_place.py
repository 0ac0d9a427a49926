"""A replay reads only where a received comment was written, and leaves all else to the codec."""

from dataclasses import replace

import pytest

from bot.errors import BrokenInvariant, NewerLedger
from bot.record import codec
from bot.record.inbound import CommentDeleted, CommentWritten, ItemWritten
from bot.record.link import Origin
from bot.record.partial import CommentPlace, decode_comment_place
from bot.record.payload import Parked, Payload, Received
from bot.state.fold.evolve import fold_entries_up_to
from bot.vocabulary import Index, Instant, Term
from tests.record.nouns import filled

WRITTEN: CommentWritten = filled(CommentWritten)


def test_the_place_of_a_comment_is_read() -> None:
    origin = Origin(WRITTEN.item.id, WRITTEN.comment.id)
    nowhere = replace(WRITTEN, source=replace(WRITTEN.source, repository=None))
    assert WRITTEN.source.repository is not None

    place = decode_comment_place(codec.to_bytes(Received(WRITTEN)))
    assert place == CommentPlace(WRITTEN.source.repository.id, origin)
    assert decode_comment_place(codec.to_bytes(Received(nowhere))) == CommentPlace(None, origin)


@pytest.mark.parametrize(
    "payload",
    [Received(filled(CommentDeleted)), Received(filled(ItemWritten)), Parked("cause", "reason")],
)
def test_all_else_is_left_to_the_codec(payload: Payload) -> None:
    assert decode_comment_place(codec.to_bytes(payload)) is None


@pytest.mark.parametrize(("old", "new"), [(b"}}}", b'},"version":2}}'), (b'"item":', b'"at":')])
def test_a_newer_or_damaged_comment_is_refused(old: bytes, new: bytes) -> None:
    written = codec.to_bytes(Received(WRITTEN))
    row = (Index(1), Term(1), "received", "key", written.replace(old, new, 1), Instant(0), True)
    assert old in written

    with pytest.raises((BrokenInvariant, NewerLedger)):
        fold_entries_up_to([row], Index(1))
