"""JSON of briefs, answers and steps: it reads back, and what is not exactly right is refused in one useful line."""

import json
from dataclasses import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.crews.answers import Match, Matching
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, MAX_FACTS_PER_BRIEF, Brief
from bot.crews.port import Job, Step
from bot.crews.strict_json import (
    MalformedJson,
    parse_brief,
    parse_dataclass,
    parse_step,
    serialize_brief,
    serialize_step,
)
from bot.crews.wire import MAX_LINE_BYTES, CrewRunId, Start, encode_order, encode_run_message
from bot.vocabulary import DraftId, FactId, ItemState
from tests.crews.briefs import briefs, steps
from tests.crews.plan import BRIEF, work


@given(briefs())
def test_a_brief_reads_back(brief: Brief) -> None:
    assert parse_brief(serialize_brief(brief)) == brief


@given(steps)
def test_a_step_reads_back(step: Step) -> None:
    assert parse_step(serialize_step(step)) == step


@given(briefs(), steps)
def test_what_crosses_the_pipe_is_one_line_of_ascii(brief: Brief, step: Step) -> None:
    order = encode_order(Start(CrewRunId(1), Job(DraftId("1f0c7a2e"), brief, (step,))))
    for line in (order, encode_run_message(step)):
        assert line.isascii()
        assert line.index(b"\n") == len(line) - 1


@pytest.mark.parametrize("letter", ["\N{GRINNING FACE}", "\N{CJK UNIFIED IDEOGRAPH-6F22}", '"'])
def test_the_longest_brief_reads_back(letter: str) -> None:
    words = letter * MAX_FACT_TEXT_LENGTH
    full = replace(
        BRIEF,
        theory=(),
        work=tuple(
            replace(work(n, f"FLUENCE#{n}", words, ItemState.OPEN), body=words)
            for n in range(1, MAX_FACTS_PER_BRIEF + 1)
        ),
    )
    assert parse_brief(serialize_brief(full)) == full
    assert len(encode_order(Start(CrewRunId(1), Job(DraftId("1f0c7a2e"), full)))) < MAX_LINE_BYTES


jsons = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(),
    lambda inner: (
        st.lists(inner) | st.dictionaries(st.sampled_from(("pairs", "theory", "work", "x")), inner)
    ),
)


def refused(text: str) -> str:
    try:
        parse_dataclass(Matching, text)
    except MalformedJson as refusal:
        return str(refusal)
    return ""


@given(st.text() | jsons.map(json.dumps))
def test_any_text_is_an_answer_or_refused_in_one_line(text: str) -> None:
    refusal = refused(text)

    assert len(refusal.splitlines()) <= 1
    assert len(refusal) < 300


GOOD = {"theory": "T1", "work": ["W1"]}


def one(**changes: Any) -> str:
    return json.dumps({"pairs": [{**GOOD, **changes}]})


def test_a_good_answer_is_read() -> None:
    assert parse_dataclass(Matching, one()) == Matching((Match(FactId("T1"), (FactId("W1"),)),))


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("", "$: expected JSON and nothing else, found Expecting value at line 1, column 1"),
        ("Here you are: {}", "$: expected JSON and nothing else, found Expecting value"),
        ('{"pairs": []} done', "$: expected JSON and nothing else, found Extra data"),
        ('{"pairs": NaN}', "$: expected JSON, found NaN"),
        ("[" * 200_000, "brackets too deep"),
        ("9" * 20_000, "numbers too long"),
        (" " * 1_000_001, "at most 1000000 characters, found 1000001"),
        ("[]", '$: expected an object with "pairs", found an array'),
        ('{"pairs": [], "pairs": []}', 'each key of an object once, found "pairs"'),
        ('{"pairs": {}}', "$.pairs: expected an array, found an object"),
        ('{"pairs": [], "note": 1}', '$: expected no keys but "pairs", found "note"'),
        ('{"pairs": [{}]}', '$.pairs[0]: expected the key "theory", found none'),
        (one(extra=1), '$.pairs[0]: expected no keys but "theory", "work", found'),
        (one(theory=None), "found null"),
        (one(theory=7), "$.pairs[0].theory: expected a string, found 7"),
        (one(theory="\ud83d"), "expected Unicode text, found half a character"),
        (one(work="W1"), '$.pairs[0].work: expected an array, found "W1"'),
        (one(work=["W1", 2]), "$.pairs[0].work[1]: expected a string, found 2"),
    ],
)  # fmt: skip
def test_a_refusal_says_where_and_what(text: str, says: str) -> None:
    with pytest.raises(MalformedJson) as refused:
        parse_dataclass(Matching, text)

    assert says in str(refused.value)


def test_a_number_is_not_a_truth_and_a_truth_is_not_a_number() -> None:
    step = json.loads(serialize_step(Step("matching", "words")))
    step["spent"]["calls"] = True

    with pytest.raises(
        MalformedJson, match=r"\$\.spent\.calls: expected a whole number, found true"
    ):
        parse_step(json.dumps(step))
