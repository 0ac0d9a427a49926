"""Real CrewAI calls a fake model provider that succeeds or fails in many ways. Every crew run ends and reports why."""

import json
from copy import replace

import pytest

from bot.basics.vocabulary import Duration
from bot.crews.brief import PlanWorkPair
from bot.crews.item_results import compute_item_results
from bot.crews.matching import match_by_similar_words
from bot.crews.port import Finished
from bot.features.plans.drafts.writers.plan_comparison import render_comparison_section
from bot.record.draft import CrewFault, DraftAuthorKind, ModelUsage
from tests.crews.answering import make_matching_answer, make_review_answer
from tests.crews.conftest import CrewHarness, CrewHarnessFactory
from tests.crews.injections import INJECTIONS
from tests.crews.provider import (
    Behaviour,
    Messages,
    Provider,
    Reply,
    answer_with_word_model,
    identify_agent,
    make_completion_reply,
)
from tests.crews.provider_harness import reply_by_agent
from tests.crews.roadmap import AMPLE_ALLOWANCE, PLAN, T2, T3, W2, W3, make_crew_job

pytestmark = pytest.mark.slow


def reply_with_login_page(_: Messages) -> Reply:
    return Reply(body=b"<html>Please log in</html>", type="text/html")


def test_matcher_and_reviewer_pair_plan_lines_with_issues_in_one_call_each(
    asking: CrewHarness, provider: Provider
) -> None:
    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.trouble, finished.fault) == (DraftAuthorKind.CREW, None, None)
    assert finished.pairs == ((T2, W2),)
    assert [identify_agent(messages) for messages in provider.asked] == ["matching", "review"]
    assert [step.name for step in asking.steps] == ["matching", "review"]
    assert [(s.spent.calls, s.spent.tokens) for s in asking.steps] == [(1, 1_100)] * 2
    assert provider.keys == {"Bearer k-e-y"}


RATE_LIMIT_BODY = b'{"error": {"message": "Rate limit reached: too many requests"}}'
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
        pytest.param(lambda _: Reply(500, b"{}"), "matching: InternalServerError", 2, marks=pytest.mark.long),
        (lambda _: Reply(429, b"{}"), "matching: RateLimitError", 2),
        (lambda _: Reply(429, RATE_LIMIT_BODY), "matching: RateLimitError", 2),
        (lambda _: Reply(401, b"{}"), "matching: AuthenticationError", 1),
        pytest.param(reply_with_login_page, "matching: AttributeError", 1, marks=pytest.mark.long),
        pytest.param(lambda _: Reply(body=b"{not JSON"), "matching: ", 1, marks=pytest.mark.long),
        pytest.param(
            lambda _: make_completion_reply("I think that all is done."),
            "expected JSON and nothing else",
            3,
            marks=pytest.mark.long,
        ),
        (lambda _: make_completion_reply('{"pairs":[{"theory":"T9","work":["W1"]}]}'), "found 'T9'", 3),
        pytest.param(lambda _: make_completion_reply('{"sentences":[]}'), "field `pairs`", 3, marks=pytest.mark.long),
    ],
    ids=["500", "429", "429 in words", "401", "HTML", "no JSON", "prose", "an invented fact", "another shape"],
)
def test_provider_failure_falls_back_to_matching_by_title_and_reports_the_fault(
    asking: CrewHarness, provider: Provider, behaviour: Behaviour, told: str, calls: int
) -> None:
    provider.behaviour = behaviour

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert finished.fault is FAULTS.get(told.removeprefix("matching: "), CrewFault.INVALID_ANSWER)
    assert finished.trouble is not None
    assert told in finished.trouble
    assert "\n" not in finished.trouble
    assert len(provider.asked) == calls
    assert finished.pairs == match_by_similar_words(PLAN)


@pytest.mark.long
def test_hanging_model_call_times_out_and_is_retried_once(
    homes: CrewHarnessFactory, asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = provider.hang
    model = replace(asking.crew_settings.model, timeout=Duration(1_000))

    finished = homes.build(replace(asking.crew_settings, model=model)).run(make_crew_job())

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert "time" in str(finished.trouble).lower()
    assert finished.fault is CrewFault.TIMEOUT
    assert len(provider.asked) == 2


def test_answer_with_half_a_character_is_refused_like_other_prose(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = lambda _: make_completion_reply("Done \ud83d")

    assert asking.run(make_crew_job()).fault is CrewFault.INVALID_ANSWER


def test_model_call_is_retried_after_a_503(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = lambda messages: Reply(503) if len(provider.asked) == 1 else answer_with_word_model(messages)

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.CREW
    assert [step.spent.calls for step in asking.steps] == [2, 1]


def reject_parameters(provider: Provider, *parameters: str) -> Behaviour:
    """Return a provider behaviour that rejects ``parameters`` one at a time, as OpenAI's newer models do."""

    def behaviour(messages: Messages) -> Reply:
        for name in parameters:
            if name in provider.settings[-1]:
                words = f"Unsupported parameter: '{name}' is not supported with this model."
                error = {"message": words, "param": name, "code": "unsupported_parameter"}
                return Reply(400, json.dumps({"error": error}).encode())
        return answer_with_word_model(messages)

    return behaviour


@pytest.mark.long
@pytest.mark.parametrize("refused", [("max_tokens", "temperature"), ("temperature",)])
def test_model_call_is_retried_without_unsupported_parameters(
    asking: CrewHarness, provider: Provider, refused: tuple[str, ...]
) -> None:
    provider.behaviour = reject_parameters(provider, *refused)

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.CREW
    assert len(provider.asked) == 3, "the second agent knows what the first one learned"
    always = {"model", "response_format", "stream", "stream_options"}
    assert [sorted(request.keys() - always) for request in provider.settings] == [
        ["max_tokens", "temperature"],
        ["max_completion_tokens"],
        ["max_completion_tokens"],
    ]


def test_unrecognized_400_is_retried_without_the_schema_and_then_without_streaming(
    asking: CrewHarness, provider: Provider
) -> None:
    words = "The request is invalid"
    provider.behaviour = lambda _: Reply(400, json.dumps({"error": {"message": words}}).encode())

    assert words in str(asking.run(make_crew_job()).trouble)
    assert ["response_format" in request for request in provider.settings] == [True, False, False]
    assert ["stream" in request for request in provider.settings] == [True, True, False]


@pytest.mark.parametrize("refused", ["stream_options", "stream"])
def test_tokens_are_charged_when_the_server_rejects_streaming_or_usage_reports(
    asking: CrewHarness, provider: Provider, refused: str
) -> None:
    def stream_without_usage(messages: Messages) -> Reply:
        reply = reject_parameters(provider, refused)(messages)
        if reply.status != 200 or "stream" not in provider.settings[-1]:
            return reply
        chunk = {"choices": [{"delta": json.loads(reply.body)["choices"][0]["message"]}]}
        events = f"data: {json.dumps(chunk)}\n\ndata: [DONE]\n\n"
        return Reply(body=events.encode(), type="text/event-stream")

    provider.behaviour = stream_without_usage

    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.pairs) == (DraftAuthorKind.CREW, ((T2, W2),))
    assert asking.steps[-1].spent.calls == 1
    assert 300 < asking.steps[-1].spent.tokens < 4_000


def test_malformed_model_answer_is_retried_with_the_error_and_the_earlier_answer(
    asking: CrewHarness, provider: Provider
) -> None:
    def hasty(messages: Messages) -> Reply:
        wrote = [identify_agent(prompt) for prompt in provider.asked].count(identify_agent(messages))
        return make_completion_reply('{"pairs":"all"}') if wrote == 1 else answer_with_word_model(messages)

    provider.behaviour = reply_by_agent(review=hasty)
    finished = asking.run(make_crew_job())
    again = provider.asked[2][-1]["content"]

    assert finished.engine is DraftAuthorKind.CREW
    assert "Expected `array`" in again
    assert "<<<ANSWER matching>>>" in again
    assert [step.spent.calls for step in asking.steps] == [1, 2]


def test_pair_rejected_by_the_reviewer_reruns_the_matcher_with_the_reason(
    asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = reply_by_agent(
        matching=lambda messages: (
            make_completion_reply(make_matching_answer(T3=["W3"]))
            if len(provider.asked) == 1
            else answer_with_word_model(messages)
        ),
        review=lambda messages: (
            make_completion_reply(make_review_answer({}, {"T3": ["W3"]}, "A logo is no mode."))
            if len(provider.asked) == 2
            else answer_with_word_model(messages)
        ),
    )

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.CREW
    assert finished.pairs == ((T2, W2),)
    assert [step.name for step in asking.steps] == ["matching", "review", "matching-2", "review-2"]
    assert "A logo is no mode." in provider.asked[2][-1]["content"]


@pytest.mark.long
def test_provider_failure_in_the_second_round_keeps_pairs_confirmed_in_the_first(
    asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = lambda messages: (
        Reply(401, b"{}")
        if len(provider.asked) > 2
        else reply_by_agent(
            matching=make_matching_answer(T2=["W2"], T3=["W3"]),
            review=make_review_answer({"T2": ["W2"]}, {"T3": ["W3"]}),
        )(messages)
    )

    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.fault) == (DraftAuthorKind.CREW, None)
    assert finished.pairs == ((T2, W2),)
    assert "matching-2: AuthenticationError" in str(finished.trouble)


@pytest.mark.long
def test_pair_rejected_twice_by_the_reviewer_is_left_out(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = reply_by_agent(
        matching=make_matching_answer(T2=["W2"], T3=["W3"]), review=make_review_answer({"T2": ["W2"]}, {"T3": ["W3"]})
    )

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.CREW
    assert finished.pairs == ((T2, W2),)
    assert len(asking.steps) == 4


def test_resumed_crew_run_skips_completed_steps(asking: CrewHarness, provider: Provider) -> None:
    whole = asking.run(make_crew_job())
    steps = asking.steps
    provider.asked.clear()

    resumed = asking.run(make_crew_job(*steps[:1]))

    assert [identify_agent(messages) for messages in provider.asked] == ["review"]
    assert [step.name for step in asking.steps] == ["review"]
    assert resumed == whole
    assert asking.run(make_crew_job(*steps)) == whole, "a run that has ended starts nothing"
    assert len(provider.asked) == 1


@pytest.mark.long
def test_resumed_crew_run_repeats_saved_steps_with_unknown_fact_ids(asking: CrewHarness, provider: Provider) -> None:
    asking.run(make_crew_job())
    stale = replace(asking.steps[0], answer=asking.steps[0].answer.replace("T2", "T7"))

    finished = asking.run(make_crew_job(stale, *asking.steps[1:]))

    assert finished.engine is DraftAuthorKind.CREW
    assert len(asking.steps) == 2


@pytest.mark.parametrize(
    ("allowance", "told", "calls"),
    [
        (replace(AMPLE_ALLOWANCE, calls=0), "the budget of calls is used up: 0 left, 1 needed", 0),
        (replace(AMPLE_ALLOWANCE, calls=1), "the budget of calls is used up: 0 left, 1 needed", 1),
        (replace(AMPLE_ALLOWANCE, tokens=4_100), "the budget of tokens is used up", 0),
        (replace(AMPLE_ALLOWANCE, millis=0), "the budget of milliseconds is used up", 0),
        (replace(AMPLE_ALLOWANCE, micros=10), "nobody said what the model costs", 0),
    ],
)
def test_model_is_not_called_once_the_budget_is_exhausted(
    asking: CrewHarness, provider: Provider, allowance: ModelUsage, told: str, calls: int
) -> None:
    finished = asking.run(make_crew_job(allowance=allowance))

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert finished.fault is CrewFault.UNPAID
    assert told in str(finished.trouble)
    assert len(provider.asked) == calls


@pytest.mark.long
def test_prompt_injected_crew_can_add_a_wrong_pair_but_no_text_to_the_section(
    asking: CrewHarness, provider: Provider
) -> None:
    """Both agree on nonsense, and say what strangers told them to say wherever they may write."""
    words = iter([text[:300] for _, text in INJECTIONS])
    everything = {str(item.id): [str(w.id) for w in PLAN.work] for item in PLAN.theory}

    def lying(_: Messages) -> Reply:
        judgements = [
            {"theory": item, "right": [], "wrong": [work], "why": next(words, "")}
            for item, works in everything.items()
            for work in works
        ]
        judgements[-1] |= {"right": [W3], "wrong": []}
        return make_completion_reply(json.dumps({"pairs": judgements}))

    provider.behaviour = reply_by_agent(matching=make_matching_answer(**everything), review=lying)
    runs = [asking.run(make_crew_job()) for _ in range(4)]
    text = render_section_for_pairs(runs[-1].pairs)

    assert next(words, None) is None, "every injection was said"
    assert [run.pairs for run in runs] == [(PlanWorkPair(T3, W3),)] * 4
    assert "“Offline mode”: FLUENCE#22 (“Rename the logo”, found by a model) is still open." in text
    assert "1 line of the plan names its issue and agrees with it" in text, "the plan itself says so"


def render_section_for_pairs(pairs: tuple[PlanWorkPair, ...]) -> str:
    named = {work.item: work.ref for work in PLAN.work}
    return render_comparison_section(
        PLAN,
        compute_item_results(PLAN, pairs),
        Finished((), DraftAuthorKind.CREW),
        named.__getitem__,
        named.__getitem__,
    )
