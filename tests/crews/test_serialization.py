"""Briefs, answers and steps round-trip through JSON, and invalid JSON is rejected with a useful one-line error."""

import json
from collections.abc import Iterator
from copy import replace
from dataclasses import fields, is_dataclass
from typing import Any, get_args, get_type_hints

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import FactId, ItemState
from bot.crews.answers import Match, Matching, PairReview, Review
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief
from bot.crews.port import Step
from bot.crews.serialization import (
    MalformedJson,
    _is_written_when_empty,
    parse_brief,
    parse_dataclass,
    parse_step,
    serialize_brief,
    serialize_dataclass,
    serialize_step,
)
from bot.features.plans.drafts.stamps import MAX_WORK_ITEMS
from bot.features.plans.drafts.writers.comparison import Comparison
from tests.crews.briefs import briefs, steps
from tests.crews.plan import BRIEF, make_work_fact


@pytest.mark.slow
@given(briefs())
def test_crew_brief_round_trips_through_json(brief: Brief) -> None:
    assert parse_brief(serialize_brief(brief)) == brief


@pytest.mark.slow
@given(steps)
def test_crew_step_round_trips_through_json(step: Step) -> None:
    assert parse_step(serialize_step(step)) == step


@pytest.mark.slow
@pytest.mark.parametrize("letter", ["\N{GRINNING FACE}", "\N{CJK UNIFIED IDEOGRAPH-6F22}", '"'])
def test_largest_crew_brief_round_trips(letter: str) -> None:
    words = letter * MAX_FACT_TEXT_LENGTH
    full = replace(
        BRIEF,
        theory=(),
        work=tuple(
            replace(make_work_fact(n, f"FLUENCE#{n}", words, ItemState.OPEN), body=words)
            for n in range(1, MAX_WORK_ITEMS + 1)
        ),
    )
    assert parse_brief(serialize_brief(full)) == full


jsons = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(),
    lambda inner: st.lists(inner) | st.dictionaries(st.sampled_from(("pairs", "theory", "work", "x")), inner),
)


def get_parse_error(text: str) -> str:
    try:
        parse_dataclass(Matching, text)
    except MalformedJson as refusal:
        return str(refusal)
    return ""


@pytest.mark.slow
@given(st.text() | jsons.map(json.dumps))
def test_arbitrary_text_parses_or_fails_with_a_short_one_line_error(text: str) -> None:
    refusal = get_parse_error(text)

    assert len(refusal.splitlines()) <= 1
    assert len(refusal) < 300


GOOD = {"theory": "T1", "work": ["W1"]}


def build_matching_json(**changes: Any) -> str:
    return json.dumps({"pairs": [{**GOOD, **changes}]})


def test_valid_matcher_answer_is_parsed() -> None:
    assert parse_dataclass(Matching, build_matching_json()) == Matching((Match(FactId("T1"), (FactId("W1"),)),))


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("", "$: expected JSON and nothing else"),
        ("Here you are: {}", "JSON is malformed: invalid character (byte 0)"),
        ('{"pairs": []} done', "JSON is malformed: trailing characters"),
        ('{"pairs": NaN}', "JSON is malformed"),
        ('{"note": ' + "[" * 900_000, "while deserializing"),
        ("9" * 20_000, "out of range"),
        (" " * 1_000_001, "at most 1000000 characters, found 1000001"),
        ("[]", "Expected `object`, got `array`"),
        ('{"pairs": {}}', "Expected `array`, got `object` - at `$.pairs`"),
        ('{"pairs": [{}]}', "missing required field `theory` - at `$.pairs[0]`"),
        (build_matching_json(theory=None), "got `null`"),
        (build_matching_json(theory=7), "Expected `str`, got `int` - at `$.pairs[0].theory`"),
        (build_matching_json(theory="\ud83d"), "surrogate"),
        ('{"pairs": [], "summary": "\ud83d"}', "surrogate"),
        (build_matching_json(work="W1"), "Expected `array`, got `str` - at `$.pairs[0].work`"),
        (build_matching_json(work=["W1", 2]), "Expected `str`, got `int` - at `$.pairs[0].work[1]`"),
    ],
    ids=lambda value: ascii(value[:30]),
)
def test_json_error_names_the_path_and_the_expected_value(text: str, says: str) -> None:
    with pytest.raises(MalformedJson) as refused:
        parse_dataclass(Matching, text)

    assert says in str(refused.value)


def test_serialized_answer_has_the_spelling_that_releases_stored():
    matching = Matching((Match(FactId("T1"), ()),), summary="é")
    review = Review((PairReview(FactId("T1")),))

    assert serialize_dataclass(matching) == '{"pairs":[{"theory":"T1","work":[]}],"summary":"é"}'
    assert serialize_dataclass(review) == '{"pairs":[{"theory":"T1","right":[],"wrong":[],"why":""}]}'


def test_json_boolean_is_rejected_for_an_integer_field() -> None:
    step = json.loads(serialize_step(Step("matching", "words")))
    step["spent"]["calls"] = True

    with pytest.raises(MalformedJson, match=r"Expected `int`, got `bool` - at `\$\.spent\.calls`"):
        parse_step(json.dumps(step))


RELEASED_KEYS = {
    "Brief": "purpose target ref title visibility language theory work omitted",
    "TheoryFact": "id kind words ticked refers under",
    "WorkFact": "id item ref title state relation inverse visibility pull_request body",
    "SplitInstructions": "words earlier unticked",
    "SplitDraft": "issues left_out",
    "ProposedIssue": "key repository title body skills needs quote lines",
    "Passage": "first last",
    "LeftOut": "line why",
    "ProposedDependency": "item needs why",
    "IssueAtWork": "id item state title task summary",
    "EarlierPlanFeedback": "words your_reply",
    "WorkSearch": "item_count repository_count candidates added",
    "Match": "theory work",
    "Comparison": "theory work matches engine model names_gaps fault unjudged",
    "ComparedWork": "id item",
}
"""The keys that each stored brief and comparison has, whichever release wrote it."""


def list_records(hint: Any) -> Iterator[type]:
    if is_dataclass(hint):
        yield hint
    for inner in get_type_hints(hint).values() if is_dataclass(hint) else get_args(hint):
        yield from list_records(inner)


def test_stored_briefs_and_comparisons_need_no_key_that_a_release_did_not_write() -> None:
    required_keys = {
        record.__name__: " ".join(field.name for field in fields(record) if _is_written_when_empty(field))
        for record in list_records(Brief | Comparison)
    }

    assert required_keys == RELEASED_KEYS, "Give a new field a default."
