"""Real CrewAI with servers that refuse a parameter, want reasoning back, or cut a prompt or an answer in silence."""

import json
from dataclasses import replace

import pytest

from bot.crews.llm.errors import CrewAIError, RefusedPart, detect_refused_part
from bot.crews.model_client import ModelQuestion
from bot.crews.run_budget import RunBudget
from bot.crews.settings import ModelSettings
from bot.crews.tape import ModelAnswer
from bot.crews.worker.errors import describe_error
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.crews.client_harness import build_model_client, get_answer
from tests.crews.provider import Reply, answer_with_word_model, make_completion_reply
from tests.crews.roadmap import AMPLE_ALLOWANCE, make_crew_job


class Refusal(Exception):
    status_code = 400


def refuse(words):
    return Reply(400, json.dumps({"error": {"message": words}}).encode())


def change_reply(reply, change):
    body = json.loads(reply.body)
    change(body)
    return replace(reply, body=json.dumps(body).encode())


def build_client():
    return build_model_client(ModelSettings("openai/x"), RunBudget(AMPLE_ALLOWANCE, None), lambda: 0, lambda _: None)


@pytest.mark.parametrize(
    ("words", "part"),
    [
        ("invalid temperature: only 1 is allowed for this model", RefusedPart.TEMPERATURE),
        ("Unsupported value: 'temperature' does not support 0", RefusedPart.PARAMETERS),
        ("System role not supported", RefusedPart.SYSTEM_ROLE),
        ("Developer instruction is not enabled for this model", RefusedPart.SYSTEM_ROLE),
        ("'messages[0].role' does not support 'system' with this model", RefusedPart.SYSTEM_ROLE),
        ("Conversation roles must alternate user/assistant/user/assistant", RefusedPart.SYSTEM_ROLE),
        ("Missing `reasoning_content` in the assistant's tool call message", RefusedPart.REASONING),
        ("The system is overloaded", None),
    ],
)
def test_refusal_is_recognized_by_its_words(words, part):
    assert detect_refused_part(CrewAIError(describe_error(Refusal(words)))) is part


@pytest.mark.parametrize(("tokens", "is_used"), [(0, True), (255, True), (256, False), (2_048, False), (6_000, True)])
def test_answer_is_not_used_if_the_server_reports_far_fewer_tokens_than_were_sent(tokens, is_used):
    client = build_client()
    question = ModelQuestion([{"role": "user", "content": "word " * 6_000}])

    answer = get_answer(client, question, lambda request: ModelAnswer("done", tokens, 10))

    assert (answer is not None) is is_used
    assert client.fits_in_context("word " * 6_000) is is_used
    assert is_used or f"read only {tokens} tokens" in str(client.failure)


def test_reasoning_goes_back_with_its_tool_call_once_the_server_has_asked_for_it():
    client = build_client()
    tools = [{"name": "search"}]
    asked = {"role": "user", "content": "Plan it."}
    called = {"role": "assistant", "content": None, "tool_calls": [{"id": "a"}]}
    sent = []

    def answer(request):
        sent.append(request.question.messages[-1].get("reasoning_content"))
        if sent[-1] is None:
            raise Refusal("each earlier `reasoning_content` has to be sent again")
        return ModelAnswer("done")

    first = ModelAnswer("", calls=[("a", "search", "{}")], reasoning="I look first.")
    get_answer(client, ModelQuestion([asked], tools), lambda request: first)

    assert get_answer(client, ModelQuestion([asked, called], tools), answer).text == "done"
    assert sent == [None, "I look first."]
    assert client.takes_tools


@pytest.mark.slow
def test_refused_temperature_and_system_role_are_left_out_of_later_runs_too(asking, provider):
    def answer(messages):
        if "temperature" in provider.settings[-1]:
            return refuse("invalid temperature: this model runs at 1 only")
        return (
            refuse("System role not supported") if messages[0]["role"] == "system" else answer_with_word_model(messages)
        )

    provider.behaviour = answer

    assert [asking.run(make_crew_job()).engine for _ in range(2)] == [DraftAuthorKind.CREW] * 2
    assert len(provider.asked) == 2 + 2 * 2
    assert [message["role"] for message in provider.asked[-1]] == ["user"]
    assert {"max_tokens", "response_format", "stream"} <= provider.settings[-1].keys()


@pytest.mark.slow
def test_unfinished_reasoning_that_quotes_an_answer_is_never_used(asking, provider):
    thought = make_completion_reply('If nothing fitted I would write {"pairs": []}, but')
    cut_off = change_reply(thought, lambda body: body["choices"][0].update(finish_reason="length"))
    provider.behaviour = lambda _: cut_off

    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.fault) == (DraftAuthorKind.TEMPLATE, CrewFault.TOO_LONG)
    assert "ECOS_LLM_CONTEXT" in finished.trouble


@pytest.mark.slow
def test_cached_tokens_that_a_gateway_counts_apart_are_read_and_paid(asking, provider):
    usage = {"prompt_tokens": 260, "prompt_tokens_details": {"cached_tokens": 900}}
    provider.behaviour = lambda messages: change_reply(
        answer_with_word_model(messages), lambda body: body["usage"].update(usage)
    )

    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert asking.steps[0].spent.tokens == 260 + 900 + 100
