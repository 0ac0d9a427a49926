"""Receives an answer of OpenAI's API as a stream, and hands it to CrewAI in one piece.

CrewAI's own streaming loses the answer of a server that ignores ``stream``, and the words of each event that also
reports usage.
"""

import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

import httpx

from bot.crews.model_client import BYTES_A_TOKEN, Request, Streaming

Json = dict[str, Any]

_DATA = b"data:"
_LAST_EVENT = b"[DONE]"
_OTHER_FIELDS = (b":", b"event:", b"id:", b"retry:")
_THOUGHTS = ("reasoning_content", "reasoning")


class StreamingClient(httpx.Client):
    """The HTTP client for one call. ``clock``: monotonic milliseconds."""

    def __init__(self, call: Request, clock: Callable[[], int], **options: Any) -> None:
        super().__init__(follow_redirects=True, **options)
        self._call = call
        self._clock = clock

    def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        if not request.url.path.endswith("/chat/completions"):
            return super().send(request, **options)
        response = super().send(self._ask_for_stream(request), **options | {"stream": True})
        try:
            if not response.is_success:
                response.read()
                return response
            body = self._read_answer(response)
        finally:
            response.close()
        is_page = "html" in response.headers.get("content-type", "")
        headers = {"content-type": "text/html" if is_page else "application/json"}
        return httpx.Response(response.status_code, headers=headers, content=body, request=request)

    def _ask_for_stream(self, request: httpx.Request) -> httpx.Request:
        body = json.loads(request.content) | {"stream": True}
        if self._call.streaming is Streaming.WITH_USAGE:
            body["stream_options"] = {"include_usage": True}
        headers = request.headers.copy()
        headers.pop("content-length", None)
        headers["accept"] = "application/json, text/event-stream"
        return httpx.Request(
            request.method, request.url, headers=headers, json=body, extensions=request.extensions
        )

    def _read_answer(self, response: httpx.Response) -> bytes:
        """Return the body that the server would have sent without a stream."""
        answer = _Answer()
        plain_lines = list[bytes]()
        heard_at = self._clock()
        is_stream = False
        for line in _split_lines(response):
            size_before = answer.size
            is_stream = is_stream or line.startswith((_DATA, *_OTHER_FIELDS))
            if line.startswith(_DATA):
                answer.add_event(line.removeprefix(_DATA).strip())
            elif line.strip() and not line.startswith(_OTHER_FIELDS):
                plain_lines.append(line)
            if answer.is_closed:
                break
            if answer.size > size_before or not is_stream:
                heard_at = self._clock()
            # A gateway may keep the connection busy while its model says nothing.
            if self._clock() - heard_at > self._call.timeout:
                raise httpx.ReadTimeout("the model has fallen silent")
            if not self._call.go_on():
                raise httpx.ReadTimeout("the budget of seconds is used up")
        if plain_lines and not answer.size:
            return b"\n".join(plain_lines)  # the server ignores `stream`
        if not (answer.is_closed or answer.finish_reason):
            raise httpx.RemoteProtocolError("the answer broke off")
        return json.dumps(answer.build_completion(self._call.answer_tokens)).encode()


def _split_lines(response: httpx.Response) -> Iterator[bytes]:
    """Yield the lines as they arrive. ``iter_lines`` would also split at Unicode's line ends inside a text."""
    rest = b""
    for piece in response.iter_bytes():
        *lines, rest = (rest + piece).split(b"\n")
        yield from lines
    yield rest


@dataclass(slots=True)
class _Answer:
    """What the events have said so far. ``size``: the bytes that the model wrote, its thoughts included."""

    text: str = ""
    calls: list[Json] = field(default_factory=list)
    size: int = 0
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
        words = delta.get("content") or ""
        if isinstance(words, list):  # Mistral's parts, of which only the answer's have `text`
            self._count(str(words))
            self.text += "".join(part.get("text", "") for part in words)
        else:
            self._count(words)
            self.text += words
        self._count(next((str(delta[key]) for key in _THOUGHTS if delta.get(key)), ""))
        for piece in delta.get("tool_calls") or ():
            self._add_to_call(piece)

    def _add_to_call(self, piece: Json) -> None:
        """A new id begins a new call, since some servers give all calls the same index, or none."""
        call = self._calls_by_index.get(piece.get("index"))
        function = piece.get("function") or {}
        call_id = piece.get("id") or ""
        name = function.get("name") or ""
        if call is None or (name and call["function"]["name"] and call_id not in ("", call["id"])):
            call = {"id": "", "type": "function", "function": {"name": "", "arguments": ""}}
            self.calls.append(call)
            self._calls_by_index[piece.get("index")] = call
        arguments = function.get("arguments", "")
        if not isinstance(arguments, str):
            arguments = "" if arguments is None else json.dumps(arguments)
        call["id"] = call["id"] or call_id
        call["function"]["name"] = call["function"]["name"] or name
        call["function"]["arguments"] += arguments
        self._count(name + arguments)

    def _count(self, words: str) -> None:
        self.size += len(words.encode(errors="replace"))

    def build_completion(self, most_tokens: int) -> Json:
        if self.error:
            error = self.error if isinstance(self.error, dict) else {"message": str(self.error)}
            return {"error": error}
        for call in self.calls:
            call["function"]["arguments"] = call["function"]["arguments"] or "{}"
        message = {"role": "assistant", "content": self.text, "tool_calls": self.calls or None}
        choice = {"index": 0, "message": message, "finish_reason": self.finish_reason}
        usage = {"prompt_tokens": 0, "total_tokens": 0} | (self.usage or {})
        if not usage.get("completion_tokens"):
            usage["completion_tokens"] = self._estimate_tokens(most_tokens)
        return {"object": "chat.completion", "id": "", "choices": [choice], "usage": usage}

    def _estimate_tokens(self, most_tokens: int) -> int:
        """Only an answer that was cut off counts as ``most_tokens``."""
        if self.finish_reason == "length":
            return most_tokens
        return min(self.size // BYTES_A_TOKEN, most_tokens - 1)
