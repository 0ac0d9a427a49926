"""A fake language model, served on the loopback interface, that tells mini-swe-agent to run fixed commands."""

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest

MINI_EXECUTABLE = Path(__file__).parents[3] / ".clients/mini/bin/mini"
needs_mini = pytest.mark.skipif(not MINI_EXECUTABLE.exists(), reason="needs `make clients`")
SUBMIT_COMMAND = "echo COMPLETE_TASK_AND_SUBMIT_FINAL_OUTPUT"
"""The shell command with which mini-swe-agent finishes its task."""
MODEL_API_KEY = "a-key-for-the-model"
DOLLARS_PER_ANSWER = 0.25
"""The cost of each answer of the model, in dollars."""


class ScriptedModelServer(ThreadingHTTPServer):
    """An OpenAI-compatible HTTP server that answers each request with the next of its shell commands."""

    commands: tuple[str, ...]
    """The shell commands, in order. ``{prompt}`` is replaced with the prompt file that the task names."""
    asked: list[str]
    """The bodies of the requests that had the right API key."""

    def profile(self, folder: Path, key: str = MODEL_API_KEY) -> dict[str, Any]:
        """Return a profile that extends the built-in ``mini`` to use this model, and write its price list to
        ``folder``.
        """
        prices = {"input_cost_per_token": DOLLARS_PER_ANSWER, "output_cost_per_token": 0, "mode": "chat"}
        registry = {"openai/scripted": prices | {"litellm_provider": "openai", "max_input_tokens": 100_000}}
        (folder / "prices.json").write_text(json.dumps(registry), "utf-8")
        return {
            "extends": "mini",
            "environment": {
                "PATH": f"{MINI_EXECUTABLE.parent}:/usr/local/bin:/usr/bin:/bin",
                "MSWEA_MODEL_NAME": "openai/scripted",
                "MSWEA_GLOBAL_CONFIG_DIR": str(folder / "mini"),
                "OPENAI_API_BASE": f"http://127.0.0.1:{self.server_port}/v1",
                "OPENAI_API_KEY": key,
                "NO_PROXY": "127.0.0.1",
                "LITELLM_MODEL_REGISTRY_PATH": str(folder / "prices.json"),
                # Without these, LiteLLM downloads a price list.
                "LITELLM_OFFLINE_MODE": "true",
                "LITELLM_LOCAL_MODEL_COST_MAP": "true",
            },
        }


class _ChatCompletionHandler(BaseHTTPRequestHandler):
    server: ScriptedModelServer

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if self.headers["Authorization"] != f"Bearer {MODEL_API_KEY}":
            self._send_json(401, {"error": {"message": "Incorrect API key provided"}})
            return
        self.server.asked.append(body)
        step = sum(earlier_message["role"] == "assistant" for earlier_message in json.loads(body)["messages"])
        (prompt,) = set(re.findall(r"in the file (\S+prompt\.md)", body))
        command = self.server.commands[step].replace("{prompt}", prompt)
        function = {"name": "bash", "arguments": json.dumps({"command": command})}
        call = {"id": f"call{step}", "type": "function", "function": function}
        message = {"role": "assistant", "content": "Next.", "tool_calls": [call]}
        choice = {"index": 0, "finish_reason": "tool_calls", "message": message}
        usage = {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2}
        self._send_json(200, {"id": "a", "model": "scripted", "choices": [choice], "usage": usage})

    def _send_json(self, status: int, body: object) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def serve_scripted_model(*commands: str) -> Iterator[ScriptedModelServer]:
    """Serve a model that answers with ``commands`` in turn, on a free local port, until the context ends."""
    with ScriptedModelServer(("127.0.0.1", 0), _ChatCompletionHandler) as model:
        model.commands, model.asked = commands, []
        Thread(target=model.serve_forever).start()
        try:
            yield model
        finally:
            model.shutdown()
