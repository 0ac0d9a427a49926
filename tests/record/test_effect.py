"""A replay decodes only the parts of a decision that change the state.

It leaves other versions and corrupt entries to the full codec.
"""

from copy import replace
from pathlib import Path

import pytest
from hypothesis import given, settings

from bot.basics.errors import BrokenInvariant, NewerLedger
from bot.basics.vocabulary import Index, Instant, Term
from bot.record import codec
from bot.record.detail import Details
from bot.record.observed import DecisionObservations
from bot.record.partial import decode_partial_decision
from bot.record.payload import Decided
from bot.state.fold.evolve import fold_entries_up_to
from tests.record.nouns import build_filled_value, build_value_strategy

GOLDEN = Path(__file__).parent / "golden"
BARE = replace(
    build_filled_value(Decided),
    observed=replace(build_filled_value(DecisionObservations), details=Details()),
    facts=(),
    actions=(),
)


@pytest.mark.slow
@given(build_value_strategy(Decided))
@settings(max_examples=40)
def test_partially_decoded_decision_has_the_facts_and_actions_of_the_full_decision(decided: Decided) -> None:
    decided = replace(decided, observed=replace(decided.observed, details=Details()))
    found = decode_partial_decision(codec.to_bytes(decided))
    versions = {codec.tag_record(record).version for record in (*decided.facts, *decided.actions)}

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
def test_replay_rejects_a_decision_entry_that_is_corrupt_or_of_a_newer_version(old: bytes, new: bytes) -> None:
    payload = codec.to_bytes(BARE)
    assert old in payload
    assert decode_partial_decision(payload) is not None

    with pytest.raises((BrokenInvariant, NewerLedger)):
        fold_entries_up_to(
            [(Index(1), Term(1), "decided", "key", payload.replace(old, new), Instant(0), True)], Index(1)
        )


def test_partial_decoder_returns_none_for_a_decision_of_an_older_version() -> None:
    payload = (GOLDEN / "decided.before.json").read_bytes()

    assert decode_partial_decision(payload) is None
