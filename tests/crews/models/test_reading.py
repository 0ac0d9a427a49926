"""The JSON answer is extracted from the prose and the reasoning that a model writes around it."""

import json

import pytest

from bot.crews.answers import Match, Matching, PairReview, Review
from bot.crews.llm.answer_parsing import parse_model_answer, strip_reasoning
from bot.crews.serialization import MalformedJson
from tests.crews.roadmap import T2, W2

ANSWER = '{"pairs":[{"theory":"T2","work":["W2"]}]}'
FIRST_IDEA = '{"pairs":[{"theory":"T3","work":["W3"]}]}'


@pytest.mark.parametrize(
    "text",
    [
        f"Here it is:\n```json\n{ANSWER}\n```\nAsk me for more {{details}}.",
        f"<think>Perhaps {FIRST_IDEA}?</think>{ANSWER}",
        f'The form is {{"pairs": …}}, so {FIRST_IDEA}? No.\n</think>\n\n{ANSWER}',
        f"[THINK]{FIRST_IDEA}[/THINK]{ANSWER}",
        f'At first {FIRST_IDEA}, but in the end {ANSWER} {{"note": "done"}}',
        '{"thoughts":"a\nb","pairs":[{"theory":"T2","work":["W2"],"confidence":0.9}]}',
        '{"pairs":[{"theory":"T2","work":"W2"}]}',
    ],
)
def test_json_answer_is_extracted_from_surrounding_prose_and_reasoning(text: str) -> None:
    assert parse_model_answer(Matching, text) == Matching((Match(T2, (W2,)),))


def test_missing_or_null_key_in_a_model_answer_gets_its_default() -> None:
    text = '{"pairs":[{"theory":"T2","right":["W2"],"wrong":null}]}'

    assert parse_model_answer(Review, text) == Review((PairReview(T2, (W2,), (), ""),))


def test_closing_think_tag_inside_the_json_answer_is_preserved() -> None:
    text = json.dumps({"pairs": [{"theory": "T2", "why": "It only removes </think>."}]})

    assert strip_reasoning(text) == text
    assert strip_reasoning(f"<think>Hm.</think>\n{text}") == text


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (f"<think>Perhaps {FIRST_IDEA}, or", "expected JSON"),
        (f"Perhaps {FIRST_IDEA}</think>I do not know.", "expected JSON"),
        (ANSWER[:-2], "expected JSON"),
        ('{"pairs":[{"work":["W2"]}]}', "missing required field `theory`"),
        ('{"pairs":' * 5_000, "Expected `array`, got `object`"),
    ],
    ids=["thoughts without end", "only in thoughts", "cut off", "no line", "too deep"],
)
def test_model_output_without_a_complete_json_answer_is_rejected(text: str, error: str) -> None:
    with pytest.raises(MalformedJson, match=error):
        parse_model_answer(Matching, text)
