"""Receives an answer of OpenAI's API as a stream, and hands it to CrewAI in one piece.

CrewAI's own streaming loses the answer of a server that ignores ``stream``, and the words of each event that also
reports usage.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import httpx

from .messages import Call, StreamingMode, estimate_answer_tokens

Json = dict[str, Any]

_DATA_FIELD = b"data:"
_LAST_EVENT = b"[DONE]"
_OTHER_FIELDS = (b":", b"event:", b"id:", b"retry:")
_REASONING_KEYS = ("reasoning_content", "reasoning")
_CALL_SIGNATURE_KEYS = ("extra_content", "provider_specific_fields")
"""The keys of a tool call under which Gemini and LiteLLM's gateway send the signature of the model's reasoning."""
_PROGRESS_INTERVAL_SECONDS = 1
_MAX_CHARACTERS_PER_TOKEN = 20


@dataclass(frozen=True, slots=True)
class AnswerExtras:
    """The parts of an answer that CrewAI drops."""

    reasoning: str = ""
    signatures: str = ""
    cached_tokens: int = 0
    """The tokens of the prompt that were read from a cache or written to it."""


class StreamingClient(httpx.Client):
    """An HTTP client for one model call, which requests the answer as a stream and returns it as one response.

    While the answer arrives, ``may_go_on`` is asked whether the budget has more time. ``clock`` returns the monotonic
    time in seconds.
    """

    def __init__(self, call: Call, may_go_on: Callable[[], bool], clock: Callable[[], float], **options: Any) -> None:
        super().__init__(follow_redirects=True, **options)
        self._call = call
        self._may_go_on = may_go_on
        self._clock = clock
        self.extras = AnswerExtras()

    def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        if not request.url.path.endswith("/chat/completions"):
            return super().send(request, **options)
        options["stream"] = True
        is_streamed = self._call["streaming"] != StreamingMode.OFF
        response = super().send(self._build_streaming_request(request) if is_streamed else request, **options)
        try:
            if not response.is_success:
                response.read()
                return response
            body = self._read_answer(response)
        finally:
            response.close()
        self.extras = _read_extras(body)
        is_page = "html" in response.headers.get("content-type", "")
        headers = {"content-type": "text/html" if is_page else "application/json"}
        return httpx.Response(response.status_code, headers=headers, content=body, request=request)

    def _build_streaming_request(self, request: httpx.Request) -> httpx.Request:
        body = json.loads(request.content) | {"stream": True}
        if self._call["streaming"] == StreamingMode.WITH_USAGE:
            body["stream_options"] = {"include_usage": True}
        headers = request.headers.copy()
        headers.pop("content-length", None)
        headers["accept"] = "application/json, text/event-stream"
        return httpx.Request(request.method, request.url, headers=headers, json=body, extensions=request.extensions)

    def _read_answer(self, response: httpx.Response) -> bytes:
        """Read the stream to its end, and return the body that the server would have sent without streaming."""
        answer = _StreamedAnswer()
        plain_lines = list[bytes]()
        last_progress_at = last_asked_at = self._clock()
        is_stream = False
        for line in _split_lines(response):
            size_before = answer.size
            is_stream = is_stream or line.startswith((_DATA_FIELD, *_OTHER_FIELDS))
            if line.startswith(_DATA_FIELD):
                answer.add_event(line.removeprefix(_DATA_FIELD).strip())
            elif line.strip() and not line.startswith(_OTHER_FIELDS):
                plain_lines.append(line)
            if len(answer.text) + len(answer.reasoning) > _MAX_CHARACTERS_PER_TOKEN * self._call["answer_tokens"]:
                # The server refuses or ignores the limit, and the budget covers no more than that.
                answer.finish_reason = "length"
                break
            if answer.is_closed:
                break
            if answer.size > size_before or not is_stream:
                last_progress_at = self._clock()
            # A gateway may keep the connection busy while its model says nothing.
            if self._clock() - last_progress_at > self._call["timeout_ms"] / 1000:
                raise httpx.ReadTimeout("the model has fallen silent")
            if self._clock() - last_asked_at >= _PROGRESS_INTERVAL_SECONDS:
                last_asked_at = self._clock()
                if not self._may_go_on():
                    raise httpx.ReadTimeout("the budget of seconds is used up")
        if plain_lines and not answer.size:
            return b"\n".join(plain_lines)  # the server ignores `stream`
        if not (answer.is_closed or answer.finish_reason):
            raise httpx.RemoteProtocolError("the answer ended early")
        return json.dumps(answer.build_completion(self._call["answer_tokens"])).encode()


def _read_extras(body: bytes) -> AnswerExtras:
    try:
        completion = json.loads(body)
        message = completion["choices"][0]["message"]
        return AnswerExtras(
            reasoning=_get_reasoning(message),
            signatures=_serialize_signatures(message),
            cached_tokens=_count_cached_tokens(completion.get("usage") or {}),
        )
    except (ValueError, LookupError, TypeError, AttributeError):
        return AnswerExtras()  # The provider's library says what is wrong with such a body.


def _serialize_signatures(message: Json) -> str:
    signatures = {"tool_calls": [_get_call_signatures(call) for call in message.get("tool_calls") or ()]}
    if details := message.get("reasoning_details"):  # OpenRouter's form
        signatures["reasoning_details"] = details
    return json.dumps(signatures) if signatures["tool_calls"] else ""


def _get_call_signatures(call: Json) -> Json:
    return {key: call[key] for key in _CALL_SIGNATURE_KEYS if call.get(key)}


def _count_cached_tokens(usage: Json) -> int:
    """Count the cached tokens, for which gateways use the names of OpenAI, Anthropic or DeepSeek."""
    read_counts = (
        (usage.get("prompt_tokens_details") or {}).get("cached_tokens"),
        usage.get("cache_read_input_tokens"),
        usage.get("prompt_cache_hit_tokens"),
    )
    return max(int(count or 0) for count in read_counts) + int(usage.get("cache_creation_input_tokens") or 0)


def _get_reasoning(message: Json) -> str:
    return next((str(message[key]) for key in _REASONING_KEYS if message.get(key)), "")


def _split_lines(response: httpx.Response) -> Iterator[bytes]:
    """Yield the lines of the response as they arrive.

    ``iter_lines`` is not used, since it would also split at Unicode's line ends inside a text.
    """
    rest = b""
    for piece in response.iter_bytes():
        *lines, rest = (rest + piece).split(b"\n")
        yield from lines
    yield rest


@dataclass(slots=True)
class _StreamedAnswer:
    """Accumulates the events of a stream into one answer of the model."""

    text: str = ""
    reasoning: str = ""
    reasoning_details: list[Json] = field(default_factory=list)
    calls: list[Json] = field(default_factory=list)
    size: int = 0
    """The number of bytes that the model has written, including its reasoning."""
    usage: Json | None = None
    finish_reason: str | None = None
    error: object = None
    is_closed: bool = False
    _calls_by_index: dict[int | None, Json] = field(default_factory=dict)

    def add_event(self, data: bytes) -> None:
        if data == _LAST_EVENT:
            self.is_closed = True
            return
        event = json.loads(data or b"{}", strict=False)
        if event.get("error"):
            self.error = event["error"]
            self.is_closed = True
        self.usage = event.get("usage") or self.usage
        for choice in event.get("choices") or ():
            self.finish_reason = choice.get("finish_reason") or self.finish_reason
            # Some gateways send the whole message as their only event.
            self._add_delta(choice.get("delta", choice.get("message")) or {})

    def _add_delta(self, delta: Json) -> None:
        content = delta.get("content") or ""
        if isinstance(content, list):  # Mistral's parts, of which only the answer's have `text`
            self._add_to_size(str(content))
            self.text += "".join(part.get("text", "") for part in content)
        else:
            self._add_to_size(content)
            self.text += content
        reasoning = _get_reasoning(delta)
        self._add_to_size(reasoning)
        self.reasoning += reasoning
        for fragment in delta.get("reasoning_details") or ():
            self._add_reasoning_detail(fragment)
            if not reasoning:
                self._add_to_size(fragment.get("text") or fragment.get("summary") or "")
        for fragment in delta.get("tool_calls") or ():
            self._add_tool_call_fragment(fragment)

    def _add_reasoning_detail(self, fragment: Json) -> None:
        """Append a fragment of text to the block that it continues, since one signature covers the whole block."""
        block = self.reasoning_details[-1] if self.reasoning_details else {}
        text_key = {"reasoning.text": "text", "reasoning.summary": "summary"}.get(fragment.get("type", ""))
        if text_key is None or any(block.get(key) != fragment.get(key) for key in ("type", "index")):
            self.reasoning_details.append(fragment)
            return
        text = (block.get(text_key) or "") + (fragment.get(text_key) or "")
        block.update({key: value for key, value in fragment.items() if value})
        block[text_key] = text

    def _add_tool_call_fragment(self, fragment: Json) -> None:
        """Append a fragment to the tool call with the same index, or begin a new call if there is none.

        Some servers give all calls the same index, or none. So a fragment with a new id also begins a new
        call, but only if both the fragment and the current call have a function name.
        """
        call = self._calls_by_index.get(fragment.get("index"))
        function = fragment.get("function") or {}
        call_id = fragment.get("id") or ""
        name = function.get("name") or ""
        if call is None or (name and call["function"]["name"] and call_id not in ("", call["id"])):
            call = {"id": "", "type": "function", "function": {"name": "", "arguments": ""}}
            self.calls.append(call)
            self._calls_by_index[fragment.get("index")] = call
        arguments = function.get("arguments", "")
        if not isinstance(arguments, str):
            arguments = "" if arguments is None else json.dumps(arguments)
        call.update(_get_call_signatures(fragment))
        call["id"] = call["id"] or call_id
        call["function"]["name"] = call["function"]["name"] or name
        call["function"]["arguments"] += arguments
        self._add_to_size(name + arguments)

    def _add_to_size(self, text: str) -> None:
        self.size += len(text.encode(errors="replace"))

    def build_completion(self, max_tokens: int) -> Json:
        """Return the accumulated answer as the body of a chat completion that was not streamed."""
        if self.error:
            error = self.error if isinstance(self.error, dict) else {"message": str(self.error)}
            return {"error": error}
        for call in self.calls:
            call["function"]["arguments"] = call["function"]["arguments"] or "{}"
        message = {
            "role": "assistant",
            "content": self.text,
            "tool_calls": self.calls or None,
            "reasoning_content": self.reasoning,
            "reasoning_details": self.reasoning_details,
        }
        choice = {"index": 0, "message": message, "finish_reason": self.finish_reason}
        usage = {"prompt_tokens": 0, "total_tokens": 0} | (self.usage or {})
        if not usage.get("completion_tokens"):
            is_cut_off = self.finish_reason == "length"
            usage["completion_tokens"] = estimate_answer_tokens(self.size, max_tokens, is_cut_off=is_cut_off)
        return {"object": "chat.completion", "id": "", "choices": [choice], "usage": usage}
