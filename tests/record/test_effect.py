"""A replay reads only the effect of a decision, and leaves other versions and damage to the codec."""

from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings

from bot.errors import BrokenInvariant, NewerLedger
from bot.record import codec
from bot.record.detail import Details
from bot.record.observed import Observed
from bot.record.partial import decode_decision_effect
from bot.record.payload import Decided
from bot.state.fold.evolve import fold_entries_up_to
from bot.vocabulary import Index, Instant, Term
from tests.record.nouns import drawn, filled

GOLDEN = Path(__file__).parent / "golden"
BARE = replace(
    filled(Decided), observed=replace(filled(Observed), details=Details()), facts=(), actions=()
)


@given(drawn(Decided))
@settings(max_examples=40)
def test_the_effect_is_that_of_the_whole_decision(decided: Decided) -> None:
    decided = replace(decided, observed=replace(decided.observed, details=Details()))
    found = decode_decision_effect(codec.to_bytes(decided))
    versions = {codec.tag_record(one).version for one in (*decided.facts, *decided.actions)}

    assert (found is not None) is (versions <= {1})
    if found is None:
        return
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
    assert decode_decision_effect(payload) is not None

    with pytest.raises((BrokenInvariant, NewerLedger)):
        fold_entries_up_to(
            [(Index(1), Term(1), "decided", "key", payload.replace(old, new), Instant(0), True)],
            Index(1),
        )


def test_an_older_version_is_decoded_whole() -> None:
    payload = (GOLDEN / "decided.before.json").read_bytes()

    assert decode_decision_effect(payload) is None
