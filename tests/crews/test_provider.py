"""CrewAI's real way to a provider, against one here that behaves in every way: each run ends and says why."""

import json
from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.crews.brief import Pair
from bot.crews.findings import compute_findings
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished
from bot.features.drafts.writers.theory import render_comparison_section
from bot.record.draft import CrewFault, DraftEngine, ModelUsage
from bot.vocabulary import Duration
from tests.crews.answering import matching, review
from tests.crews.conftest import Home, Homes
from tests.crews.injections import INJECTIONS
from tests.crews.provider import Behaviour, Messages, Provider, Reply, part_of, said, well
from tests.crews.roadmap import AMPLE, PLAN, T2, T3, W2, W3, job


def html(_: Messages) -> Reply:
    return Reply(body=b"<html>Please log in</html>", type="text/html")


def playing(**answers: str | Callable[[Messages], Reply]) -> Behaviour:
    """``matching`` and ``review`` as given; whoever is not given answers well."""

    def behaviour(messages: Messages) -> Reply:
        answer = answers.get(part_of(messages), well)
        return said(answer) if isinstance(answer, str) else answer(messages)

    return behaviour


def test_a_crew_of_two_finds_pairs(asking: Home, provider: Provider) -> None:
    finished = asking.run(job())

    assert (finished.engine, finished.trouble, finished.fault) == (DraftEngine.CREW, None, None)
    assert finished.pairs == ((T2, W2),)
    assert [part_of(messages) for messages in provider.asked] == ["matching", "review"]
    assert [step.name for step in asking.steps] == ["matching", "review"]
    assert [(s.spent.calls, s.spent.tokens) for s in asking.steps] == [(1, 1_100)] * 2
    assert provider.keys == {"Bearer k-e-y"}


LIMITED = b'{"error": {"message": "Rate limit reached: too many requests"}}'
"""CrewAI asks again when an error has such words."""


FAULTS = {
    "InternalServerError": CrewFault.BUSY,
    "RateLimitError": CrewFault.BUSY,
    "AuthenticationError": CrewFault.DENIED,
    "AttributeError": CrewFault.NO_API,
    "": CrewFault.NO_API,
}


@pytest.mark.parametrize(
    ("behaviour", "told", "calls"),
    [
        (lambda _: Reply(500, b"{}"), "matching: InternalServerError", 2),
        (lambda _: Reply(429, b"{}"), "matching: RateLimitError", 2),
        (lambda _: Reply(429, LIMITED), "matching: RateLimitError", 2),
        (lambda _: Reply(401, b"{}"), "matching: AuthenticationError", 1),
        (html, "matching: AttributeError", 1),
        (lambda _: Reply(body=b"{not JSON"), "matching: ", 1),
        (lambda _: said("I think that all is done."), "expected JSON and nothing else", 3),
        (lambda _: said('{"pairs":[{"theory":"T9","work":["W1"]}]}'), "found 'T9'", 3),
        (lambda _: said('{"sentences":[]}'), 'the key "pairs"', 3),
    ],
    ids=[
        "500",
        "429",
        "429 in words",
        "401",
        "HTML",
        "no JSON",
        "prose",
        "an invented fact",
        "another shape",
    ],
)
def test_a_provider_that_fails_leaves_the_titles(
    asking: Home, provider: Provider, behaviour: Behaviour, told: str, calls: int
) -> None:
    provider.behaviour = behaviour

    finished = asking.run(job())

    assert finished.engine is DraftEngine.TEMPLATE
    assert finished.fault is FAULTS.get(told.removeprefix("matching: "), CrewFault.UNANSWERED)
    assert finished.trouble is not None
    assert told in finished.trouble
    assert "\n" not in finished.trouble
    assert len(provider.asked) == calls
    assert finished.pairs == match_by_similar_words(PLAN)


@pytest.mark.long
def test_a_call_that_hangs_is_given_up_and_tried_again(
    homes: Homes, asking: Home, provider: Provider
) -> None:
    provider.behaviour = provider.hang
    model = replace(asking.crew_settings.model, timeout=Duration(1_000))

    finished = homes.build(replace(asking.crew_settings, model=model)).run(job())

    assert finished.engine is DraftEngine.TEMPLATE
    assert "time" in str(finished.trouble).lower()
    assert finished.fault is CrewFault.TIMEOUT
    assert len(provider.asked) == 2


def test_what_failed_once_is_asked_again(asking: Home, provider: Provider) -> None:
    provider.behaviour = lambda messages: Reply(503) if len(provider.asked) == 1 else well(messages)

    finished = asking.run(job())

    assert finished.engine is DraftEngine.CREW
    assert [step.spent.calls for step in asking.steps] == [2, 1]


def refusing(provider: Provider, *parameters: str) -> Behaviour:
    """As OpenAI's newer models do: one parameter is named at a time."""

    def behaviour(messages: Messages) -> Reply:
        for name in parameters:
            if name in provider.settings[-1]:
                words = f"Unsupported parameter: '{name}' is not supported with this model."
                error = {"message": words, "param": name, "code": "unsupported_parameter"}
                return Reply(400, json.dumps({"error": error}).encode())
        return well(messages)

    return behaviour


@pytest.mark.parametrize("refused", [("max_tokens", "temperature"), ("temperature",)])
def test_a_model_that_refuses_parameters_is_asked_without_them(
    asking: Home, provider: Provider, refused: tuple[str, ...]
) -> None:
    provider.behaviour = refusing(provider, *refused)

    finished = asking.run(job())

    assert finished.engine is DraftEngine.CREW
    assert len(provider.asked) == 3, "the second agent knows what the first one learned"
    always = {"model", "response_format", "stream", "stream_options"}
    assert [sorted(one.keys() - always) for one in provider.settings] == [
        ["max_tokens", "temperature"],
        ["max_completion_tokens"],
        ["max_completion_tokens"],
    ]


def test_another_400_is_asked_again_without_the_schema_and_then_without_the_stream(
    asking: Home, provider: Provider
) -> None:
    words = "max_tokens is too large: this model supports at most 2048"
    provider.behaviour = lambda _: Reply(400, json.dumps({"error": {"message": words}}).encode())

    assert words in str(asking.run(job()).trouble)
    assert ["response_format" in one for one in provider.settings] == [True, False, False]
    assert ["stream" in one for one in provider.settings] == [True, True, False]


@pytest.mark.parametrize("refused", ["stream_options", "stream"])
def test_a_server_that_refuses_to_stream_or_to_count_is_charged(
    asking: Home, provider: Provider, refused: str
) -> None:
    def stream_without_usage(messages: Messages) -> Reply:
        reply = refusing(provider, refused)(messages)
        if reply.status != 200 or "stream" not in provider.settings[-1]:
            return reply
        chunk = {"choices": [{"delta": json.loads(reply.body)["choices"][0]["message"]}]}
        events = f"data: {json.dumps(chunk)}\n\ndata: [DONE]\n\n"
        return Reply(body=events.encode(), type="text/event-stream")

    provider.behaviour = stream_without_usage

    finished = asking.run(job())

    assert (finished.engine, finished.pairs) == (DraftEngine.CREW, ((T2, W2),))
    assert asking.steps[-1].spent.calls == 1
    assert 300 < asking.steps[-1].spent.tokens < 4_000


def test_a_wrong_answer_is_handed_back_with_the_reason_and_all_it_needs(
    asking: Home, provider: Provider
) -> None:
    def hasty(messages: Messages) -> Reply:
        wrote = [part_of(one) for one in provider.asked].count(part_of(messages))
        return said('{"pairs":"all"}') if wrote == 1 else well(messages)

    provider.behaviour = playing(review=hasty)
    finished = asking.run(job())
    again = provider.asked[2][-1]["content"]

    assert finished.engine is DraftEngine.CREW
    assert "$.pairs: expected an array" in again
    assert "<<<ANSWER matching>>>" in again
    assert [step.spent.calls for step in asking.steps] == [1, 2]


def test_a_refused_pair_sends_the_matcher_back_with_the_reason(
    asking: Home, provider: Provider
) -> None:
    provider.behaviour = playing(
        matching=lambda messages: (
            said(matching(T3=["W3"])) if len(provider.asked) == 1 else well(messages)
        ),
        review=lambda messages: (
            said(review({}, {"T3": ["W3"]}, "A logo is no mode."))
            if len(provider.asked) == 2
            else well(messages)
        ),
    )

    finished = asking.run(job())

    assert finished.engine is DraftEngine.CREW
    assert finished.pairs == ((T2, W2),)
    assert [step.name for step in asking.steps] == ["matching", "review", "matching-2", "review-2"]
    assert "A logo is no mode." in provider.asked[2][-1]["content"]


@pytest.mark.long
def test_a_provider_that_fails_in_the_second_round_takes_nothing_back(
    asking: Home, provider: Provider
) -> None:
    provider.behaviour = lambda messages: (
        Reply(401, b"{}")
        if len(provider.asked) > 2
        else playing(
            matching=matching(T2=["W2"], T3=["W3"]), review=review({"T2": ["W2"]}, {"T3": ["W3"]})
        )(messages)
    )

    finished = asking.run(job())

    assert (finished.engine, finished.fault) == (DraftEngine.CREW, None)
    assert finished.pairs == ((T2, W2),)
    assert "matching-2: AuthenticationError" in str(finished.trouble)


@pytest.mark.long
def test_what_is_refused_twice_is_left_out(asking: Home, provider: Provider) -> None:
    provider.behaviour = playing(
        matching=matching(T2=["W2"], T3=["W3"]), review=review({"T2": ["W2"]}, {"T3": ["W3"]})
    )

    finished = asking.run(job())

    assert finished.engine is DraftEngine.CREW
    assert finished.pairs == ((T2, W2),)
    assert len(asking.steps) == 4


def test_a_run_goes_on_where_another_one_stopped(asking: Home, provider: Provider) -> None:
    whole = asking.run(job())
    steps = asking.steps
    provider.asked.clear()

    resumed = asking.run(job(*steps[:1]))

    assert [part_of(messages) for messages in provider.asked] == ["review"]
    assert [step.name for step in asking.steps] == ["review"]
    assert resumed == whole
    assert asking.run(job(*steps)) == whole, "a run that has ended starts nothing"
    assert len(provider.asked) == 1


@pytest.mark.long
def test_steps_that_do_not_fit_the_brief_are_taken_again(asking: Home, provider: Provider) -> None:
    asking.run(job())
    stale = replace(asking.steps[0], answer=asking.steps[0].answer.replace("T2", "T7"))

    finished = asking.run(job(stale, *asking.steps[1:]))

    assert finished.engine is DraftEngine.CREW
    assert len(asking.steps) == 2


@pytest.mark.parametrize(
    ("allowance", "told", "calls"),
    [
        (replace(AMPLE, calls=0), "the budget of calls is used up: 0 left, 1 needed", 0),
        (replace(AMPLE, calls=1), "the budget of calls is used up: 0 left, 1 needed", 1),
        (replace(AMPLE, tokens=4_100), "the budget of tokens is used up", 0),
        (replace(AMPLE, millis=0), "the budget of milliseconds is used up", 0),
        (replace(AMPLE, micros=10), "nobody said what the model costs", 0),
    ],
)
def test_nothing_is_asked_beyond_the_budget(
    asking: Home, provider: Provider, allowance: ModelUsage, told: str, calls: int
) -> None:
    finished = asking.run(job(allowance=allowance))

    assert finished.engine is DraftEngine.TEMPLATE
    assert finished.fault is CrewFault.UNPAID
    assert told in str(finished.trouble)
    assert len(provider.asked) == calls


@pytest.mark.long
def test_a_lying_crew_gets_a_pair_through_and_no_word(asking: Home, provider: Provider) -> None:
    """Both agree on nonsense, and say what strangers told them to say wherever they may write."""
    words = iter([text[:300] for _, text in INJECTIONS])
    everything = {str(item.id): [str(w.id) for w in PLAN.work] for item in PLAN.theory}

    def lying(_: Messages) -> Reply:
        verdicts = [
            {"theory": item, "right": [], "wrong": [work], "why": next(words, "")}
            for item, works in everything.items()
            for work in works
        ]
        verdicts[-1] |= {"right": [W3], "wrong": []}
        return said(json.dumps({"pairs": verdicts}))

    provider.behaviour = playing(matching=matching(**everything), review=lying)
    runs = [asking.run(job()) for _ in range(4)]
    text = written(runs[-1].pairs)

    assert next(words, None) is None, "every injection was said"
    assert [one.pairs for one in runs] == [(Pair(T3, W3),)] * 4
    assert "“Offline mode”: FLUENCE#22 (“Rename the logo”, found by a model) is still open." in text
    assert "“Message bus”: FLUENCE#20 is closed." in text, "the plan itself says so"


def written(pairs: tuple[Pair, ...]) -> str:
    named = {work.item: work.ref for work in PLAN.work}
    return render_comparison_section(
        PLAN, compute_findings(PLAN, pairs), Finished((), DraftEngine.CREW), named.__getitem__
    )
