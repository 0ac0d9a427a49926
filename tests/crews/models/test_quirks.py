"""Real CrewAI with servers that refuse a parameter, want reasoning back, or cut a prompt or an answer in silence."""

import json
import re
from copy import replace

import pytest

from bot.crews.llm.errors import (
    AnswerCutOff,
    CrewAIError,
    NoRoomForAnswer,
    RefusedPart,
    classify_model_error,
    list_refused_parts,
)
from bot.crews.llm.prompt_size import is_prompt_cut
from bot.crews.llm.server_quirks import ServerQuirks
from bot.crews.model_calls import build_call
from bot.crews.model_client import ModelQuestion
from bot.crews.run_budget import RunBudget
from bot.crews.settings import ModelSettings
from bot.crews.tape import ModelAnswer
from bot.crews.worker.errors import describe_error
from bot.record.draft import CrewFault, DraftAuthorKind
from tests.crews.client_harness import build_model_client, get_answer
from tests.crews.provider import Reply, answer_with_word_model, make_completion_reply
from tests.crews.roadmap import AMPLE_ALLOWANCE, PLAN, make_crew_job
from tests.crews.split.script import build_planner_answer, build_proposed_issue

QUESTION = ModelQuestion([{"role": "system", "content": "Be brief."}, {"role": "user", "content": "Plan it."}])


class Refusal(Exception):
    status_code = 400


def refuse(words):
    return Reply(400, json.dumps({"error": {"message": words}}).encode())


def change_reply(reply, change):
    body = json.loads(reply.body)
    change(body)
    return replace(reply, body=json.dumps(body).encode())


def build_client(name="openai/x", quirks=None, **settings):
    client = build_model_client(
        ModelSettings(name, **settings), RunBudget(AMPLE_ALLOWANCE, None), lambda: 0, lambda _: None
    )
    return replace(client, shared_quirks=quirks or ServerQuirks())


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
        ("Range of max_tokens should be [1, 8192]", RefusedPart.ANSWER_LIMIT),
        ("Unknown field: max_completion_tokens", RefusedPart.PARAMETERS),
        ("`max_tokens` must be at most 8192, which is less than the `context_window`", RefusedPart.ANSWER_LIMIT),
        ("phi4-reasoning does not support tools", RefusedPart.TOOLS),
        ("The system is overloaded", None),
    ],
)
def test_refusal_is_recognized_by_its_words(words, part):
    assert next(iter(list_refused_parts(CrewAIError(describe_error(Refusal(words))))), None) is part


@pytest.mark.parametrize(
    ("name", "refused", "sent"),
    [
        ("hosted_vllm/x", {"max_tokens"}, {"max_completion_tokens"}),
        ("openai/gpt-5", {"max_completion_tokens"}, {"max_tokens"}),
        ("openai/x", {"temperature", "max_completion_tokens"}, {"max_tokens"}),
        ("openai/x", {"max_tokens", "max_completion_tokens"}, set()),
    ],
)
def test_limit_is_sent_under_a_name_that_the_server_takes(name, refused, sent):
    client = build_client(name)

    def answer(request):
        options = build_call(client.model, request)["llm"]
        for parameter in sorted(refused & options.keys()):
            raise Refusal(f"Unsupported parameter: {parameter}")
        assert {option for option in options if option.endswith("tokens")} == sent
        return ModelAnswer("done")

    assert get_answer(client, QUESTION, answer).text == "done"


def test_limit_that_is_too_high_for_the_server_is_lowered_to_the_one_that_it_names():
    limits = []

    def answer(request):
        limits.append(request.answer_tokens)
        if request.answer_tokens > 8_192:
            raise Refusal("Error code: 400 - the valid range of max_tokens is [1, 8192]")
        return ModelAnswer("done", 10, min(request.answer_tokens, 5_000))

    assert get_answer(build_client(), QUESTION, answer).answer_tokens == 5_000
    assert limits == [4_000, 16_000, 8_192]


def test_refusal_that_quotes_the_request_is_not_remembered_unless_the_server_then_answers():
    quirks = ServerQuirks()

    def answer(request):
        raise Refusal("No such model. You sent {'temperature': 0, 'messages': [{'role': 'system'}]}")

    assert get_answer(build_client(quirks=quirks), QUESTION, answer) is None
    assert quirks == ServerQuirks()


def test_refused_system_role_is_found_although_the_error_also_quotes_the_temperature():
    quirks = ServerQuirks()
    question = ModelQuestion([*QUESTION.messages, {"role": "user", "content": "Now."}])

    def answer(request):
        if len(request.question.messages) > 1:
            raise Refusal("System role not supported. The plan says: measure the temperature")
        return ModelAnswer(request.question.messages[0]["content"])

    assert get_answer(build_client(quirks=quirks), question, answer).text == "Be brief.\n\nPlan it.\n\nNow."
    assert not quirks.takes_system_role


@pytest.mark.parametrize(
    ("text", "tokens", "is_cut"),
    [
        pytest.param("நாங்கள் திட்டமிடுகிறோம் " * 500, 2_500, False, id="Tamil"),
        pytest.param("导出所有发票" * 1_000, 3_500, False, id="Chinese"),
        pytest.param("导出所有发票" * 2_000, 3_000, True, id="Chinese, cut"),
        pytest.param(f"{' ' * 40}# {'=' * 76}\n" * 300, 1_200, False, id="code"),
        pytest.param("word " * 6_000, 4_095, True, id="exactly a usual context"),
        pytest.param("word " * 4_000, 4_096, False, id="a usual context by chance"),
    ],
)
def test_prompt_counts_as_cut_only_if_no_tokenizer_explains_the_count(text, tokens, is_cut):
    assert is_prompt_cut([text], tokens) is is_cut


def test_small_count_is_no_cut_if_the_server_has_read_such_a_prompt_before():
    client = build_client()
    question = ModelQuestion([{"role": "user", "content": "word " * 6_000}])

    get_answer(client, question, lambda request: ModelAnswer("wrong", 6_000, 10))

    assert get_answer(client, question, lambda request: ModelAnswer("done", 300, 10)).text == "done"


@pytest.mark.parametrize(
    ("reply", "context", "failure", "setting"),
    [
        (ModelAnswer("x" * 600, 10, 200), 128_000, NoRoomForAnswer, "ECOS_LLM_CONTEXT"),
        (ModelAnswer("x" * 600), 128_000, NoRoomForAnswer, "ECOS_LLM_CONTEXT"),
        (ModelAnswer("", 10, 200, calls=[("a", "search", "{}")]), 128_000, NoRoomForAnswer, "ECOS_LLM_CONTEXT"),
        (ModelAnswer("x" * 60_000), 2_000, NoRoomForAnswer, "ECOS_LLM_CONTEXT"),
        (ModelAnswer("x" * 60_000), 128_000, AnswerCutOff, "ECOS_LLM_ANSWER_TOKENS"),
        (ModelAnswer("x", 10, 15_990), 128_000, AnswerCutOff, "ECOS_LLM_ANSWER_TOKENS"),
    ],
)
def test_cut_answer_names_the_one_setting_that_helps(reply, context, failure, setting):
    client = build_client(context=context)

    assert get_answer(client, QUESTION, lambda request: replace(reply, is_cut_off=True)) is None
    assert type(client.failure) is failure
    assert re.findall(r"ECOS_\w+", str(client.failure)) == [setting]


@pytest.mark.parametrize(("tokens", "is_used"), [(0, True), (255, True), (256, False), (2_048, False), (6_000, True)])
def test_answer_is_not_used_if_the_server_reports_far_fewer_tokens_than_were_sent(tokens, is_used):
    client = build_client()
    question = ModelQuestion([{"role": "user", "content": "word " * 6_000}])

    answer = get_answer(client, question, lambda request: ModelAnswer("done", tokens, 10))

    assert (answer is not None) is is_used
    assert client.fits_in_context("word " * 6_000) is is_used
    assert is_used or f"read only {tokens} tokens" in str(client.failure)


@pytest.mark.parametrize("key", ["reasoning_content", "reasoning"])
def test_reasoning_goes_back_with_its_tool_call_once_the_server_has_asked_for_it(key):
    client = build_client()
    tools = [{"name": "search"}]
    asked = {"role": "user", "content": "Plan it."}
    called = {"role": "assistant", "content": None, "tool_calls": [{"id": "a"}]}
    sent = []

    def answer(request):
        sent.append([message.get(key) for message in request.question.messages[1:]])
        if None in sent[-1]:
            raise Refusal(f"each earlier `{key}` has to be sent again")
        return ModelAnswer("done")

    for earlier_calls, thought in enumerate(["I look first.", "I look again."]):
        reply = ModelAnswer("", calls=[("a", "search", "{}")], reasoning=thought)
        get_answer(client, ModelQuestion([asked, *[called] * earlier_calls], tools), lambda request, reply=reply: reply)

    assert get_answer(client, ModelQuestion([asked, called, called], tools), answer).text == "done"
    assert sent == [[None, None], ["I look first.", "I look again."]]
    assert client.takes_tools


@pytest.mark.slow
def test_signatures_go_back_with_their_tool_call_unasked(asking, provider):
    details = [{"type": "reasoning.encrypted", "data": "abc"}]
    signature = {"google": {"thought_signature": "def"}}
    call = {"id": "a", "type": "function", "function": {"name": "repositories", "arguments": "{}"}}
    signed = {"tool_calls": [call | {"extra_content": signature}], "reasoning_details": details}
    calling = change_reply(
        make_completion_reply(""), lambda body: body["choices"][0]["message"].update(signed, reasoning="Hm.")
    )
    provider.behaviour = lambda _: calling if len(provider.asked) == 1 else Reply(401)

    asking.run(replace(make_crew_job(), brief=replace(PLAN, text="Sell gift cards.")))

    assert {"role": "assistant", "content": None, **signed} in provider.asked[1]


@pytest.mark.slow
def test_answer_whose_hidden_reasoning_used_up_the_limit_is_asked_again_with_a_higher_one(asking, provider):
    def cut_off(body):
        body["choices"][0]["finish_reason"] = "length"
        body["usage"]["total_tokens"] = 1_000 + 4_000

    def answer(messages):
        reply = answer_with_word_model(messages)
        return change_reply(reply, cut_off) if len(provider.asked) == 1 else reply

    provider.behaviour = answer

    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert [request["max_tokens"] for request in provider.settings[:2]] == [4_000, 16_000]


@pytest.mark.slow
@pytest.mark.parametrize("reason", ["content_filter", "error", "refusal", "time_limit"])
def test_answer_that_the_server_broke_off_is_never_used(asking, provider, reason):
    thought = make_completion_reply('If nothing fitted I would write {"pairs": []}, but')
    provider.behaviour = lambda _: change_reply(thought, lambda body: body["choices"][0].update(finish_reason=reason))

    finished = asking.run(make_crew_job())

    assert finished.engine is DraftAuthorKind.TEMPLATE
    assert f"cut off the answer, and gave the reason {reason}" in finished.trouble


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
@pytest.mark.parametrize("reason", ["length", "token_limit", "max_output_tokens"])
def test_unfinished_reasoning_that_quotes_an_answer_is_never_used(asking, provider, reason):
    thought = make_completion_reply('If nothing fitted I would write {"pairs": []}, but')
    cut_off = change_reply(thought, lambda body: body["choices"][0].update(finish_reason=reason))
    provider.behaviour = lambda _: cut_off

    finished = asking.run(make_crew_job())

    assert (finished.engine, finished.fault) == (DraftAuthorKind.TEMPLATE, CrewFault.ANSWER_CUT)
    assert "ECOS_LLM_CONTEXT" in finished.trouble


@pytest.mark.slow
@pytest.mark.parametrize(
    "cached",
    [
        {"prompt_tokens_details": {"cached_tokens": 900}},
        {"cache_read_input_tokens": 200, "cache_creation_input_tokens": 700},
    ],
)
def test_cached_tokens_that_a_gateway_counts_apart_are_read_and_paid(asking, provider, cached):
    usage = {"prompt_tokens": 260, **cached}
    provider.behaviour = lambda messages: change_reply(
        answer_with_word_model(messages), lambda body: body["usage"].update(usage)
    )

    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW
    assert asking.steps[0].spent.tokens == 260 + 900 + 100


@pytest.mark.parametrize("status", [200, 400, 403, 502])
@pytest.mark.parametrize(
    ("refused", "words"),
    [
        ("temperature", "temperature must be 1"),
        ("max_tokens", "This model doesn't accept max_tokens"),
        ("max_tokens", "Invalid parameter: max_tokens"),
        ("system", "messages.0.role: Input should be 'user' or 'assistant'"),
        ("system", "'system' is not one of the known values"),
        ("system", "system: Extra inputs are not permitted"),
    ],
)
def test_named_parameter_or_role_is_left_out_whatever_the_words_and_the_status(status, refused, words):
    client = build_client(attempts=1)

    def answer(request):
        call = build_call(client.model, request)
        if refused in (*call["llm"], call["messages"][0]["role"]):
            refusal = Refusal(words)
            refusal.status_code = status
            raise refusal
        return ModelAnswer("done")

    assert get_answer(client, QUESTION, answer).text == "done"


@pytest.mark.parametrize("code", [429, "502"])
def test_error_in_the_body_of_a_successful_response_has_the_status_that_it_names(code):
    error = Refusal("the upstream stream ended before the tool call")
    error.status_code, error.body = 200, {"code": code}

    described = CrewAIError(describe_error(error))

    assert (classify_model_error(described), list_refused_parts(described)) == (CrewFault.BUSY, [])


def test_answer_that_is_cut_at_the_limit_that_the_server_named_does_not_blame_the_context():
    client = build_client()

    def answer(request):
        if request.answer_tokens > 2_048:
            raise Refusal("max_tokens must be at most 2048")
        return ModelAnswer("x", 10, 2_048, is_cut_off=True)

    assert get_answer(client, QUESTION, answer) is None
    assert classify_model_error(client.failure) is CrewFault.ANSWER_LIMIT
    assert "the most that the server allows" in str(client.failure)
    assert client.may_ask_with_less()


@pytest.mark.parametrize("tag", ["thought", "reasoning"])
def test_reasoning_whose_tag_is_never_closed_is_no_answer(tag):
    reply = ModelAnswer(f'<{tag}>If nothing fitted I would write {{"pairs": []}}, but')

    assert get_answer(build_client(), QUESTION, lambda request: reply) is None


@pytest.mark.slow
def test_answer_in_parts_is_read_without_streaming_too(asking, provider):
    def divide(body):
        message = body["choices"][0]["message"]
        message["content"] = [{"type": "thinking", "thinking": []}, {"type": "text", "text": message["content"]}]

    provider.behaviour = lambda messages: change_reply(answer_with_word_model(messages), divide)

    assert asking.run(make_crew_job()).engine is DraftAuthorKind.CREW


@pytest.mark.slow
@pytest.mark.parametrize(("wanted_key", "keeps_tools"), [("reasoning_content", True), ("thinking_blocks", False)])
def test_split_is_proposed_although_the_server_does_not_say_how_it_wants_reasoning_back(
    asking, provider, wanted_key, keeps_tools
):
    call = {"id": "a", "type": "function", "function": {"name": "repositories", "arguments": "{}"}}
    calling = change_reply(
        make_completion_reply(""), lambda body: body["choices"][0]["message"].update(tool_calls=[call], reasoning="Hm.")
    )
    proposal = build_planner_answer(build_proposed_issue("a", "Sell cards"))
    answered_with_tools = []

    def answer(messages):
        if len(provider.asked) == 1:
            return calling
        if any("tool_calls" in message and wanted_key not in message for message in messages):
            return refuse("In thinking mode, the thoughts must be passed back")
        answered_with_tools.append("tools" in provider.settings[-1])
        return make_completion_reply(json.dumps(proposal | {"problems": []}))

    provider.behaviour = answer

    finished = asking.run(replace(make_crew_job(), brief=replace(PLAN, text="Sell gift cards.")))

    assert finished.proposal, finished.trouble
    assert answered_with_tools[0] is keeps_tools
