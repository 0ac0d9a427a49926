"""A replay decodes only the location of a received comment, and leaves all other entries to the full codec."""

from copy import replace

import pytest

from bot.basics.errors import BrokenInvariant, NewerLedger
from bot.basics.vocabulary import Index, Instant, Term
from bot.record import codec
from bot.record.inbound import CommentDeleted, CommentWritten, ItemWritten
from bot.record.link import Origin
from bot.record.partial import CommentPlace, decode_comment_place
from bot.record.payload import Parked, Payload, Received
from bot.state.fold.evolve import fold_entries_up_to
from tests.record.nouns import build_filled_value

WRITTEN: CommentWritten = build_filled_value(CommentWritten)


def test_partial_decoder_reads_repository_issue_and_id_of_a_received_comment() -> None:
    origin = Origin(WRITTEN.item.id, WRITTEN.comment.id)
    nowhere = replace(WRITTEN, source=replace(WRITTEN.source, repository=None))
    assert WRITTEN.source.repository is not None

    place = decode_comment_place(codec.to_bytes(Received(WRITTEN)))
    assert place == CommentPlace(WRITTEN.source.repository.id, origin)
    assert decode_comment_place(codec.to_bytes(Received(nowhere))) == CommentPlace(None, origin)


@pytest.mark.parametrize(
    "payload",
    [
        Received(build_filled_value(CommentDeleted)),
        Received(build_filled_value(ItemWritten)),
        Parked("cause", "reason"),
    ],
)
def test_comment_location_decoder_returns_none_for_other_payloads(payload: Payload) -> None:
    assert decode_comment_place(codec.to_bytes(payload)) is None


@pytest.mark.parametrize(("old", "new"), [(b"}}}", b'},"version":2}}'), (b'"item":', b'"at":')])
def test_replay_rejects_a_comment_entry_that_is_corrupt_or_of_a_newer_version(old: bytes, new: bytes) -> None:
    written = codec.to_bytes(Received(WRITTEN))
    row = (Index(1), Term(1), "received", "key", written.replace(old, new, 1), Instant(0), True)
    assert old in written

    with pytest.raises((BrokenInvariant, NewerLedger)):
        fold_entries_up_to([row], Index(1))
