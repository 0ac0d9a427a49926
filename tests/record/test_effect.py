"""A replay reads only the effect of a decision, and leaves other versions and damage to the codec."""

from dataclasses import replace

import pytest
from hypothesis import given, settings

from bot.record import codec
from bot.record.effect import effect
from bot.record.entry import Entry
from bot.record.payload import Decided
from bot.vocabulary import Index, Instant, Term
from tests.record.nouns import drawn, filled


def entry(payload: bytes) -> Entry:
    return Entry(Index(7), Term(1), "decided", "key", payload, Instant(0))


@given(drawn(Decided))
@settings(max_examples=40)
def test_the_effect_is_that_of_the_whole_decision(decided: Decided) -> None:
    payload = codec.to_bytes(decided)
    found = effect(entry(payload))

    if found is None:
        assert payload.count(b'"version":2') > 1, "only a value past version 1 needs the codec"
        return
    assert (found.cause, found.based_on) == (decided.cause, decided.based_on)
    assert (found.observed.at, found.observed.app) == (decided.observed.at, decided.observed.app)
    assert (found.facts, found.actions) == (decided.facts, decided.actions)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (b'{"version":2,', b"{"),
        (b'{"version":2,', b'{"version":21,'),
        (b'"facts":[]', b'"facts":[{"kind":"from-a-newer-ecos","data":{}}]'),
        (b'"cause":"', b'"cause":"\xff'),
        (b"]}", b"]"),
    ],
)
def test_all_else_is_left_to_the_codec(old: bytes, new: bytes) -> None:
    payload = codec.to_bytes(replace(filled(Decided), facts=(), actions=()))
    assert old in payload
    assert effect(entry(payload)) is not None

    assert effect(entry(payload.replace(old, new))) is None
