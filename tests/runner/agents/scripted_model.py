"""A model on loopback that tells mini-swe-agent to run fixed commands."""

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest

MINI = Path(__file__).parents[3] / ".clients/mini/bin/mini"
needs_mini = pytest.mark.skipif(not MINI.exists(), reason="needs `make clients`")
SUBMIT = "echo COMPLETE_TASK_AND_SUBMIT_FINAL_OUTPUT"
KEY = "a-key-for-the-model"
PRICE = 0.25
"""Dollars for each answer."""


class Model(ThreadingHTTPServer):
    """It answers with ``commands`` in turn. ``{prompt}`` is the file that the task names."""

    commands: tuple[str, ...]
    asked: list[str]

    def profile(self, folder: Path, key: str = KEY) -> dict[str, Any]:
        """The shipped one, with this model."""
        prices = {"input_cost_per_token": PRICE, "output_cost_per_token": 0, "mode": "chat"}
        registry = {"openai/scripted": prices | {"litellm_provider": "openai"}}
        (folder / "prices.json").write_text(json.dumps(registry), "utf-8")
        return {
            "extends": "mini",
            "environment": {
                "PATH": f"{MINI.parent}:/usr/local/bin:/usr/bin:/bin",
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


class _Handler(BaseHTTPRequestHandler):
    server: Model

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if self.headers["Authorization"] != f"Bearer {KEY}":
            self._answer(401, {"error": {"message": "Incorrect API key provided"}})
            return
        self.server.asked.append(body)
        step = sum(one["role"] == "assistant" for one in json.loads(body)["messages"])
        (prompt,) = set(re.findall(r"in the file (\S+prompt\.md)", body))
        command = self.server.commands[step].replace("{prompt}", prompt)
        function = {"name": "bash", "arguments": json.dumps({"command": command})}
        call = {"id": f"call{step}", "type": "function", "function": function}
        message = {"role": "assistant", "content": "Next.", "tool_calls": [call]}
        choice = {"index": 0, "finish_reason": "tool_calls", "message": message}
        usage = {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2}
        self._answer(200, {"id": "a", "model": "scripted", "choices": [choice], "usage": usage})

    def _answer(self, status: int, body: object) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def scripted_model(*commands: str) -> Iterator[Model]:
    with Model(("127.0.0.1", 0), _Handler) as model:
        model.commands, model.asked = commands, []
        Thread(target=model.serve_forever).start()
        try:
            yield model
        finally:
            model.shutdown()
