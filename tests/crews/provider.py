"""A minimal OpenAI-compatible server. Each test sets how it responds, and can inspect the requests that it received."""

import json
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from types import TracebackType
from typing import Any, Self

from bot.crews.answers import Part
from tests.crews import word_model

Messages = list[dict[str, str]]
ROLES = {"Matcher": Part.MATCHING, "Reviewer": Part.REVIEW}


@dataclass(frozen=True)
class Reply:
    """An HTTP response of the fake provider."""

    status: int = 200
    body: bytes = b""
    type: str = "application/json"
    headers: dict[str, str] = field(default_factory=dict)


Behaviour = Callable[[Messages], Reply]


def identify_agent(messages: Messages) -> Part:
    """Return which of the crew's agents the prompt is for. The first message tells each agent its role."""
    return next(part for role, part in ROLES.items() if f"You are {role}." in messages[0]["content"])


def make_completion_reply(text: str, prompt_tokens: int = 1_000, answer_tokens: int = 100) -> Reply:
    """Build a successful chat completion whose content is ``text``."""
    usage = {
        "prompt_tokens": prompt_tokens,
        "completion_tokens": answer_tokens,
        "total_tokens": prompt_tokens + answer_tokens,
    }
    message = {"role": "assistant", "content": text}
    answer = {
        "id": "1",
        "object": "chat.completion",
        "created": 0,
        "model": "fake",
        "choices": [{"index": 0, "finish_reason": "stop", "message": message}],
        "usage": usage,
    }
    return Reply(body=json.dumps(answer).encode())


def answer_with_word_model(messages: Messages) -> Reply:
    """Return a valid reply to the prompt, computed by the fake model that compares words."""
    return make_completion_reply(word_model.answer_prompt(identify_agent(messages), messages)[0])


@dataclass
class Provider:
    """A fake LLM provider that listens at ``provider.url`` inside ``with Provider() as provider:``."""

    behaviour: Behaviour = answer_with_word_model
    """The function that computes the reply to each request."""
    asked: list[Messages] = field(default_factory=list)
    """The messages of each request that was received."""
    settings: list[dict[str, Any]] = field(default_factory=list)
    """The fields of each request other than its messages."""
    keys: set[str] = field(default_factory=set)
    """The ``Authorization`` headers that were received."""
    let_go: threading.Event = field(default_factory=threading.Event)
    """The event that releases the requests that are blocked in :meth:`hang`."""

    def __enter__(self) -> Self:
        provider = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                length = int(self.headers["Content-Length"])
                table: dict[str, Any] = json.loads(self.rfile.read(length))
                messages: Messages = table.pop("messages")
                provider.asked.append(messages)
                provider.settings.append(table)
                provider.keys.add(self.headers["Authorization"])
                reply = provider.behaviour(messages)
                self.send_response(reply.status)
                self.send_header("Content-Type", reply.type)
                self.send_header("Content-Length", str(len(reply.body)))
                for name, value in reply.headers.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(reply.body)

            def log_message(self, *_: Any) -> None:
                pass

        class Server(ThreadingHTTPServer):
            daemon_threads = True

            def handle_error(self, *_: Any) -> None:
                pass  # a client that was killed

        self._server = Server(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self._server.server_port}/v1"
        self._thread = threading.Thread(target=self._server.serve_forever)
        self._thread.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self.let_go.set()
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()

    @property
    def environment(self) -> dict[str, str]:
        """The environment variables that point a bot or a worker at this provider."""
        return {"ECOS_LLM": "openai/fake", "ECOS_LLM_BASE_URL": self.url}

    def hang(self, messages: Messages) -> Reply:
        """Block until ``let_go`` is set, then reply with status 503. Use it as the ``behaviour``."""
        self.let_go.wait()
        return Reply(503)
