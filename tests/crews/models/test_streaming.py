"""How streamed events from different model servers are assembled into one answer, and when the stream times out."""

import json

import httpx
import pytest

from bot.crews.worker.messages import StreamingMode
from bot.crews.worker.streaming import StreamingClient

USAGE = {"prompt_tokens": 7, "completion_tokens": 3, "total_tokens": 10}
DONE = b"data: [DONE]\n\n"


def event(finish_reason=None, usage=None, **delta):
    chunk = {"choices": [{"delta": delta, "finish_reason": finish_reason}], "usage": usage}
    return f"data: {json.dumps(chunk, ensure_ascii=False)}\r\n\r\n".encode()


def receive(pieces, go_on=lambda: True):
    """Each piece arrives ten seconds after the last. The model may be silent for a minute."""
    now = 0

    def send_slowly():
        nonlocal now
        for piece in pieces:
            now += 10
            yield piece

    def respond(request):
        assert json.loads(request.content)["stream"] is True
        return httpx.Response(200, content=send_slowly())

    call = {"answer_tokens": 100, "timeout_ms": 60_000, "streaming": StreamingMode.WITH_USAGE}
    with StreamingClient(call, go_on, lambda: now, transport=httpx.MockTransport(respond)) as client:
        return client.post("http://127.0.0.1/v1/chat/completions", json={}).json()


def test_steadily_streamed_answer_may_take_longer_than_the_timeout():
    thoughts = [event(reasoning_content="Hm. ")] * 10
    stream = event(content="é\u2028", usage=USAGE) * 20 + DONE
    pieces = [stream[start : start + 51] for start in range(0, len(stream), 51)]

    answer = receive([*thoughts, *pieces])

    assert answer["choices"][0]["message"]["content"] == "é\u2028" * 20
    assert answer["usage"] == USAGE


@pytest.mark.parametrize("noise", [b": still there\n\n", event(content="")])
def test_keep_alives_and_empty_chunks_do_not_reset_the_stream_timeout(noise):
    with pytest.raises(httpx.ReadTimeout, match="silent"):
        receive([event(content="A"), *[noise] * 7, event("stop")])


def test_stream_is_aborted_when_the_time_budget_runs_out():
    with pytest.raises(httpx.ReadTimeout, match="budget"):
        receive([event(content="A"), event("stop")], go_on=lambda: False)


def test_truncated_stream_raises_a_protocol_error():
    with pytest.raises(httpx.RemoteProtocolError):
        receive([event(content="A")])


def test_error_event_in_the_stream_is_returned_as_the_response():
    error = {"error": {"code": 502, "message": "gone"}}

    assert receive([event(content="A"), f"data: {json.dumps(error)}\n\n".encode()]) == error


def test_non_streamed_response_to_a_streaming_request_is_accepted():
    whole = {"choices": [{"message": {"content": "data: A"}}], "usage": USAGE}

    assert receive([b"\n"] * 9 + [json.dumps(whole, indent=1).encode()]) == whole


@pytest.mark.parametrize(
    ("finish_reason", "size", "tokens"), [("stop", 60, 30), ("length", 240, 100), ("length", 30, 20)]
)
def test_stream_without_usage_estimates_tokens_from_content_and_reasoning(finish_reason, size, tokens):
    answer = receive([event(reasoning="x" * size), event(finish_reason, content="y" * 30)])

    assert answer["usage"]["completion_tokens"] == tokens


def test_stream_that_runs_far_past_the_limit_is_ended_as_cut_off():
    answer = receive([*[event(content="again " * 100)] * 50, event("stop")])

    assert answer["choices"][0]["finish_reason"] == "length"
    assert len(answer["choices"][0]["message"]["content"]) == 2_400


def test_fragments_of_signed_reasoning_are_joined_and_signatures_are_kept():
    block = {"type": "reasoning.text", "index": 0, "format": "claude"}
    encrypted = {"type": "reasoning.encrypted", "index": 0, "data": "abc"}
    fragments = [block | {"text": "I "}, block | {"text": "look."}, block | {"signature": "s"}, encrypted]
    call = {"id": "a", "function": {"name": "search"}, "extra_content": {"google": {"thought_signature": "t"}}}

    answer = receive([*(event(reasoning_details=[part]) for part in fragments), event(tool_calls=[call]), DONE])

    message = answer["choices"][0]["message"]
    assert message["reasoning_details"] == [block | {"text": "I look.", "signature": "s"}, encrypted]
    assert message["tool_calls"][0]["extra_content"] == call["extra_content"]


@pytest.mark.parametrize("indexes", [(0, 1), (0, 0), (None, None)])
def test_streamed_tool_call_fragments_are_reassembled(indexes):
    first, second = indexes
    pieces = [
        {"index": first, "id": "a", "function": {"name": "search", "arguments": '{"words":'}},
        {"index": first, "function": {"arguments": '"cart"}'}},
        {"index": second, "id": "b", "function": {"name": "repositories"}},
    ]

    answer = receive([*(event(tool_calls=[piece]) for piece in pieces), DONE])

    calls = answer["choices"][0]["message"]["tool_calls"]
    assert [(call["id"], *call["function"].values()) for call in calls] == [
        ("a", "search", '{"words":"cart"}'),
        ("b", "repositories", "{}"),
    ]
