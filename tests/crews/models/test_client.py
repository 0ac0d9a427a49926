"""How the model client handles each kind of error and of incomplete answer. The fake clock advances only on sleep."""

import asyncio
from base64 import b64encode
from copy import replace
from dataclasses import dataclass, field
from pathlib import Path

import httpx
import pytest

from bot.crews.llm.errors import ModelCallFailed, PromptTooLong
from bot.crews.model_client import ModelQuestion, Request
from bot.crews.run_budget import RunBudget
from bot.crews.settings import DEFAULT_SPLIT_BUDGET, SECRET_PLACEHOLDER, ModelSettings
from bot.crews.tape import ModelAnswer
from bot.crews.worker.messages import StreamingMode
from bot.record.draft import ModelUsage
from tests.crews.client_harness import build_model_client, get_answer
from tests.crews.roadmap import AMPLE_ALLOWANCE

QUESTION = ModelQuestion([{"role": "user", "content": "word " * 900}], schema={"name": "Answer"})
"""About 1,500 tokens."""
DONE = ModelAnswer("done", 10, 1)


class HttpError(Exception):
    """Has the attributes of the errors of OpenAI's and Anthropic's libraries."""

    def __init__(self, status: int, text: str = "", headers: dict[str, str] | None = None) -> None:
        super().__init__(text)
        self.status_code, self.response = status, httpx.Response(status, headers=headers)


@dataclass
class Server:
    replies: list[ModelAnswer | Exception]
    model: ModelSettings = ModelSettings("openai/x")
    allowance: ModelUsage = AMPLE_ALLOWANCE
    requests: list[Request] = field(default_factory=list)
    slept: list[float] = field(default_factory=list)
    booked: list[ModelUsage] = field(default_factory=list)

    def __post_init__(self) -> None:
        budget = RunBudget(self.allowance, None)
        self.client = build_model_client(
            self.model, budget, lambda: round(1000 * sum(self.slept)), self.slept.append, self.booked.append
        )

    def answer(self, question: ModelQuestion = QUESTION) -> str:
        """Return the client's answer to ``question``, or the failure message if it gets none."""
        answer = get_answer(self.client, question, self._reply)
        return answer.text if answer else str(self.client.failure)

    def _reply(self, request: Request) -> ModelAnswer:
        self.requests.append(request)
        if isinstance(reply := self.replies.pop(0), Exception):
            raise reply
        return reply


@pytest.mark.parametrize(
    ("headers", "seconds"),
    [
        ({"Retry-After": "20"}, 20),
        ({"Retry-After": "Mon, 05 Jan 2026 10:00:30 GMT", "Date": "Mon, 05 Jan 2026 10:00:00 GMT"}, 30),
        ({"Retry-After": "soon"}, 0.5),
        ({"Retry-After": "nan"}, 0.5),
    ],
)
def test_retry_after_header_is_obeyed_and_charged_to_the_time_budget(headers: dict[str, str], seconds: float) -> None:
    server = Server([HttpError(429, headers=headers), DONE])

    assert server.answer() == "done"
    assert server.slept == [seconds]
    assert server.client.take_step_cost().millis == 1000 * seconds


def test_retry_after_longer_than_the_time_budget_fails_without_waiting() -> None:
    server = Server([HttpError(429, headers={"Retry-After": "3600"})])

    assert server.answer() == "the provider asks to wait 3600 s, and the budget has 300 s left"
    assert server.slept == []


def test_model_call_timeout_is_capped_by_the_remaining_time_budget() -> None:
    server = Server([DONE], allowance=replace(AMPLE_ALLOWANCE, millis=7_000))
    server.answer()

    assert server.requests[0].timeout == 7_000


@pytest.mark.parametrize("text", ["", "<think>Let me see", '{"pairs":['])
def test_truncated_answer_is_retried_once_with_a_higher_token_limit(text: str) -> None:
    server = Server([ModelAnswer(text, 10, 4_000), DONE, ModelAnswer(text, 10, 16_000)])

    assert server.answer() == "done"
    assert server.answer().startswith("the answer was cut off after 16000 tokens")
    assert [request.answer_tokens for request in server.requests] == [4_000, 16_000, 16_000]


@pytest.mark.parametrize(
    "reply",
    [
        HttpError(400, "'response_format.type' must be 'text' or 'json_object'"),
        HttpError(500, "Failed to parse grammar"),
        HttpError(422, "Unprocessable"),
        ModelAnswer("", 10, 50),
    ],
)
def test_response_schema_is_omitted_after_the_server_fails_on_it(reply: ModelAnswer | Exception) -> None:
    server = Server([reply, DONE, DONE])

    assert [server.answer(), server.answer()] == ["done", "done"]
    assert [bool(request.question.schema) for request in server.requests] == [True, False, False]


def test_last_retry_after_unexplained_500s_omits_the_response_schema() -> None:
    server = Server([HttpError(500), HttpError(500), DONE])

    assert server.answer() == "done"
    assert [bool(request.question.schema) for request in server.requests] == [True, True, False]


@pytest.mark.parametrize(
    "text",
    [
        "'max_tokens' is too large: 4000. This model's maximum context length is 4096 tokens",
        "request (5000 tokens) exceeds the available context size (4096 tokens), try increasing it",
        "prompt is too long: 5000 tokens > 4096 maximum",
    ],
)
def test_context_window_size_is_learned_from_the_error_message(text: str) -> None:
    server = Server([HttpError(400, text), DONE])

    assert server.answer() == "done"
    assert 2_500 < server.requests[1].answer_tokens < 2_600
    assert not server.client.fits_in_context("word " * 2_000)


def test_prompt_larger_than_the_context_window_is_not_sent() -> None:
    server = Server([], ModelSettings("openai/x", context=2_000))

    assert "ECOS_LLM_CONTEXT" in server.answer()
    assert isinstance(server.client.failure, PromptTooLong)
    assert server.client.spent == ModelUsage()


def test_unsupported_tools_and_context_size_errors_are_recorded_and_replayed(tmp_path: Path) -> None:
    with_tools = replace(QUESTION, tools=[{"name": "search"}])
    errors: list[ModelAnswer | Exception] = [
        HttpError(400, "x does not support tools"),
        HttpError(400, "maximum context length is 1024 tokens"),
    ]

    for model in (ModelSettings("openai/x", record=str(tmp_path)), ModelSettings("openai/x", replay=str(tmp_path))):
        server = Server(errors, model)
        server.answer(with_tools)

        assert not server.client.takes_tools
        assert "in a context of 1024" in server.answer()


@pytest.mark.parametrize(
    ("refusals", "streaming"),
    [
        (["Unrecognized request argument: stream_options"], StreamingMode.WITHOUT_USAGE),
        (["Streaming is not supported with tools"] * 2, StreamingMode.OFF),
        (["Bad request"], StreamingMode.OFF),
    ],
)
def test_rejected_streaming_option_is_omitted_from_later_requests(refusals, streaming):
    server = Server([*(HttpError(400, words) for words in refusals), DONE, DONE])
    question = ModelQuestion(QUESTION.messages, tools=[{"name": "search"}])

    assert [server.answer(question), server.answer(question)] == ["done", "done"]
    assert [request.streaming for request in server.requests[-2:]] == [streaming] * 2
    assert server.client.takes_tools


def test_endless_streamed_answer_is_charged_periodically_and_stops_at_the_time_budget():
    server = Server([], allowance=replace(AMPLE_ALLOWANCE, millis=100_000))

    async def write_forever(request):
        while await request.go_on():
            server.slept.append(10)
        raise ModelCallFailed("stopped")

    assert asyncio.run(server.client.get_answer(QUESTION, write_forever)) is None
    assert [spent.millis for spent in server.booked] == [60_000, 90_000, 100_000, 100_000]


def test_default_split_budget_covers_20_tool_calls_and_4_proposals_at_20_tokens_a_second():
    server = Server([], allowance=DEFAULT_SPLIT_BUDGET)
    answers = [60] * 20 + [3_999, 500, 3_999, 3_999, 3_999]

    for number, tokens in enumerate(answers):
        prompt_tokens = 4_000 + 2_000 * min(number, 20)

        def write(request, answered=ModelAnswer("done", prompt_tokens, tokens)):
            server.slept.append(15 + answered.answer_tokens / 20)
            return answered

        get_answer(server.client, ModelQuestion([{"role": "user", "content": "abc" * prompt_tokens}]), write)

    assert server.client.spent.calls == len(answers)
    assert server.client.spent.millis < DEFAULT_SPLIT_BUDGET.millis


@pytest.mark.parametrize("secret", ["k-e-y", "s3cret", b64encode(b"user:s3cret").decode()])
def test_key_or_password_that_the_model_repeats_is_removed_from_its_answer(secret: str) -> None:
    model = ModelSettings("openai/x", "http://user:s3cret@127.0.0.1", key="k-e-y")
    server = Server([ModelAnswer(f"You sent {secret}", 10, 1)], model)

    assert server.answer() == f"You sent {SECRET_PLACEHOLDER}"
