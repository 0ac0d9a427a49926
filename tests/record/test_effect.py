"""A replay reads only the effect of a decision, and leaves other versions and damage to the codec."""

from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings

from bot.errors import BrokenInvariant, NewerLedger
from bot.record import codec
from bot.record.detail import Details
from bot.record.effect import Effect, effect_or_payload
from bot.record.entry import Entry
from bot.record.observed import Observed
from bot.record.payload import Decided
from bot.vocabulary import Index, Instant, Term
from tests.record.nouns import drawn, filled

GOLDEN = Path(__file__).parent / "golden"
BARE = replace(
    filled(Decided), observed=replace(filled(Observed), details=Details()), facts=(), actions=()
)


def entry(payload: bytes) -> Entry:
    return Entry(Index(7), Term(1), "decided", "key", payload, Instant(0))


@given(drawn(Decided))
@settings(max_examples=40)
def test_the_effect_is_that_of_the_whole_decision(decided: Decided) -> None:
    decided = replace(decided, observed=replace(decided.observed, details=Details()))
    found = effect_or_payload(entry(codec.to_bytes(decided)))
    versions = {codec.tag(one).version for one in (*decided.facts, *decided.actions)}

    assert isinstance(found, Effect if versions <= {1} else Decided)
    assert (found.cause, found.based_on) == (decided.cause, decided.based_on)
    assert (found.observed.at, found.observed.app) == (decided.observed.at, decided.observed.app)
    assert (found.facts, found.actions) == (decided.facts, decided.actions)


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (b'{"version":2,', b'{"version":21,'),
        (b'"facts":[]', b'"facts":[{"kind":"from-a-newer-ecos","data":{}}]'),
        (b'"details":[]', b'"details":[{"kind":"from-a-newer-ecos","data":{}}]'),
        (b'"cause":"', b'"cause":"\xff'),
        (b"]}", b"]"),
    ],
)
def test_a_newer_or_damaged_decision_is_refused(old: bytes, new: bytes) -> None:
    payload = codec.to_bytes(BARE)
    assert old in payload
    assert isinstance(effect_or_payload(entry(payload)), Effect)

    with pytest.raises((BrokenInvariant, NewerLedger)):
        effect_or_payload(entry(payload.replace(old, new)))


def test_an_older_version_is_decoded_whole() -> None:
    payload = (GOLDEN / "decided.before.json").read_bytes()

    assert effect_or_payload(entry(payload)) == codec.from_bytes("decided", payload)
