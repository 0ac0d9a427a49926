"""The step in which a model writes search words for a plan."""

import json
from copy import replace

import pytest

from bot.crews.due_steps import build_crew_result, has_steps_left, validate_next_step
from bot.crews.port import Finished, Step
from bot.crews.search_words import MAX_PHRASES, SEARCH_WORDS_STEP, normalize_search_words, parse_search_words
from bot.crews.serialization import MalformedJson
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.crews.provider import make_completion_reply
from tests.crews.roadmap import PLAN, make_crew_job
from tests.crews.word_model import parse_data_block

BRIEF = replace(PLAN, work=(), search_language="French")
ANSWER = '{"phrases":["Sessions signées"]}'
STEP = Step(SEARCH_WORDS_STEP, ANSWER)


def test_answer_is_reduced_to_a_limited_number_of_plain_phrases():
    phrases = ["Signed\nsessions <!-- hidden -->", "Signed sessions", "…", *(f"mode {nth}" for nth in range(99))]

    answer = normalize_search_words(f"Here they are: {json.dumps({'phrases': phrases})}")

    assert parse_search_words(answer)[:2] == ("Signed sessions", "mode 0")
    assert len(parse_search_words(answer)) == MAX_PHRASES
    assert normalize_search_words(answer) == answer


@pytest.mark.parametrize("text", ["sessions", '{"pairs":[]}', '{"phrases":[]}', '{"phrases":["…"]}', '{"phrases":[1]}'])
def test_answer_without_phrases_is_refused(text):
    with pytest.raises(MalformedJson):
        normalize_search_words(text)


def test_one_step_completes_the_job():
    validate_next_step((), STEP, BRIEF)

    assert (has_steps_left((), BRIEF), has_steps_left((STEP,), BRIEF)) == (True, False)
    assert build_crew_result((STEP,), BRIEF, None, None) == Finished((), DraftAuthorKind.CREW)


@pytest.mark.parametrize(
    ("done", "step", "brief"),
    [
        ((STEP,), STEP, BRIEF),
        ((), STEP, PLAN),
        ((), Step("matching", '{"pairs":[]}'), BRIEF),
        ((), Step(SEARCH_WORDS_STEP, '{"phrases":["two\\nlines"]}'), BRIEF),
    ],
)
def test_step_of_a_worker_is_refused_if_it_is_not_due_or_not_normalized(done, step, brief):
    with pytest.raises(MalformedJson):
        validate_next_step(done, step, brief)


@pytest.mark.slow
def test_crew_writes_search_words_in_one_call(home, provider):
    provider.behaviour = lambda _: make_completion_reply(ANSWER)

    finished = home.run(replace(make_crew_job(), brief=BRIEF))

    assert finished.fault is None
    assert [(step.name, step.answer, step.spent.calls) for step in home.steps] == [(SEARCH_WORDS_STEP, ANSWER, 1)]
    assert parse_data_block(provider.asked[0][-1]["content"])["target"]["language"] == "French"


@pytest.mark.slow
def test_crew_gives_up_search_words_after_one_correction(home, provider):
    provider.behaviour = lambda _: make_completion_reply("I cannot help.")

    finished = home.run(replace(make_crew_job(), brief=BRIEF))

    assert (home.steps, finished.fault) == ([], CrewFault.INVALID_ANSWER)
    assert finished.trouble.startswith(SEARCH_WORDS_STEP)
    assert len(provider.asked) == 2


@pytest.mark.slow
def test_plan_that_exceeds_the_context_is_thinned_out(home, provider):
    provider.behaviour = lambda _: make_completion_reply(ANSWER, prompt_tokens=0)
    theory = tuple(replace(PLAN.theory[2], id=f"T{nth}", text="word " * 300) for nth in range(1, 801))

    finished = home.run(replace(make_crew_job(), brief=replace(BRIEF, theory=theory)))

    sent_ids = [int(line["id"][1:]) for line in parse_data_block(provider.asked[0][-1]["content"])["theory"]]
    assert finished.fault is None
    assert len(sent_ids) <= 400
    assert sent_ids[-1] > 700
