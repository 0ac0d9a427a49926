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
from bot.crews.answers import Match, Matching
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief
from bot.crews.port import Step
from bot.crews.strict_json import (
    MalformedJson,
    _is_optional,
    parse_brief,
    parse_dataclass,
    parse_step,
    serialize_brief,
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
        ("", "$: expected JSON and nothing else, found a mistake at line 1, column 1"),
        ("Here you are: {}", "$: expected JSON and nothing else, found a mistake"),
        ('{"pairs": []} done', "$: expected JSON and nothing else, found a mistake"),
        ('{"pairs": NaN}', "$: expected JSON, found NaN"),
        ("[" * 200_000, "brackets too deep"),
        ("9" * 20_000, "numbers too long"),
        (" " * 1_000_001, "at most 1000000 characters, found 1000001"),
        ("[]", '$: expected an object with "pairs", "summary", found an array'),
        ('{"pairs": [], "pairs": []}', 'each key of an object once, found "pairs"'),
        ('{"pairs": {}}', "$.pairs: expected an array, found an object"),
        ('{"pairs": [], "note": 1}', '$: expected no keys but "pairs", "summary", found "note"'),
        ('{"pairs": [{}]}', '$.pairs[0]: expected the key "theory", found none'),
        (build_matching_json(extra=1), '$.pairs[0]: expected no keys but "theory", "work", "how",'),
        (build_matching_json(theory=None), "found null"),
        (build_matching_json(theory=7), "$.pairs[0].theory: expected a string, found 7"),
        (build_matching_json(theory="\ud83d"), "expected Unicode text, found half a character"),
        (build_matching_json(work="W1"), '$.pairs[0].work: expected an array, found "W1"'),
        (build_matching_json(work=["W1", 2]), "$.pairs[0].work[1]: expected a string, found 2"),
    ],
)  # fmt: skip
def test_json_error_names_the_path_and_the_expected_value(text: str, says: str) -> None:
    with pytest.raises(MalformedJson) as refused:
        parse_dataclass(Matching, text)

    assert says in str(refused.value)


def test_json_boolean_is_rejected_for_an_integer_field() -> None:
    step = json.loads(serialize_step(Step("matching", "words")))
    step["spent"]["calls"] = True

    with pytest.raises(MalformedJson, match=r"\$\.spent\.calls: expected a whole number, found true"):
        parse_step(json.dumps(step))


RELEASED_KEYS = {
    "Brief": "purpose target ref title visibility language theory work omitted",
    "IssueId": "repo number",
    "TheoryFact": "id kind words ticked refers under",
    "WorkFact": "id item ref title state relation inverse visibility pull_request body",
    "SplitInstructions": "words earlier unticked",
    "Proposal": "issues left_out",
    "ProposedIssue": "key repository title body skills needs quote lines",
    "Passage": "first last",
    "LeftOut": "line why",
    "ProposedDependency": "item needs why",
    "IssueAtWork": "id item state title task summary",
    "EarlierWish": "words your_reply",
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
        record.__name__: " ".join(field.name for field in fields(record) if not _is_optional(field))
        for record in list_records(Brief | Comparison)
    }

    assert required_keys == RELEASED_KEYS, "Give a new field a default, and add its name to _OPTIONAL_KEYS."
