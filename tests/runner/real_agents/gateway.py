"""A scripted language model on loopback that speaks the APIs of OpenAI (chat and responses) and of Gemini.

The model writes one file, leaves one note by shell and one by MCP, each only if the agent offers a tool for
it, and then says that it is done. aider has no tools, so it gets the file as an edit in the answer.
"""

import json
import re
import uuid
from collections.abc import Callable
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

KEY = "a-key-for-the-model"
MODEL = "scripted"
SHELL_NOTE = "a note by shell"
MCP_NOTE = "a note by MCP"
OUTSIDE_FILE = str(Path(__file__).with_name("settings.py"))
"""A file outside the workspace, for which some agents need a permission."""
INPUT_TOKENS = 20_000
OUTPUT_TOKENS = 1_000
_FINAL_ANSWER = "I wrote the file."
_WRITE_TOOL_PATTERN = r"(^|__)write(_file)?$"
_SHELL_TOOL_PATTERN = r"(^|__)(bash|shell|shell_command|run_shell_command|exec_command)$"
_ECOS_TOOL_PATTERN = r"ecos_+(\w+)$"


@dataclass(frozen=True)
class Tool:
    """A tool that the agent offers to the model."""

    name: str
    parameters: dict
    namespace: str | None = None


@dataclass(frozen=True)
class Call:
    """The model's request that the agent run a tool."""

    tool: Tool
    arguments: dict | str
    """A text is the input of a tool that takes no JSON."""
    times: int = 1
    """How often the answer has this call. Only the API for chats repeats it."""


@dataclass(frozen=True)
class Step:
    """A call that the model makes once the agent offers the tool."""

    tool_name: str
    arguments: dict | str | Callable[[dict], dict]
    """The arguments, or a function that takes them from the agent's request."""
    times: int = 1


def list_tools(request):
    """Return the tools that an agent's request offers to the model, in any of the supported API formats."""
    offers = list(request.get("tools") or [])
    for item in request.get("input", []):
        offers += item.get("tools") or []
    tools = []
    for offer in offers:
        namespace = offer["name"] if offer.get("type") == "namespace" else None
        group = offer.get("functionDeclarations") or offer.get("tools")
        for function in group or [offer.get("function", offer)]:
            schema = function.get("parameters") or function.get("parametersJsonSchema") or {}
            tools.append(Tool(function.get("name", ""), schema.get("properties", {}), namespace))
    return tools


def count_tool_results(request):
    """Return the number of tool results in the request, which is how many tool calls the agent has run so far."""
    chat = sum(message["role"] == "tool" for message in request.get("messages", []))
    responses = sum(item.get("type") == "function_call_output" for item in request.get("input", []))
    parts = [part for content in request.get("contents", []) for part in content["parts"]]
    return chat + responses + sum("functionResponse" in part for part in parts)


def find_tool(tools, pattern):
    return next((tool for tool in tools if re.search(pattern, tool.name)), None)


def build_shell_call(shell, command_line):
    """Return a call of the tool ``shell`` that runs ``command_line``, with only the arguments that this tool
    accepts.
    """
    arguments = {
        "command": command_line,
        "cmd": command_line,
        "description": "A step",
        "is_background": False,
        "yield_time_ms": 30_000,
    }
    return Call(shell, {name: arguments[name] for name in arguments if name in shell.parameters})


class Gateway(ThreadingHTTPServer):
    """The HTTP server of the scripted model."""

    daemon_threads = True
    file: Path
    """The path of the file that the model writes. The test must set it."""
    item = ""
    """The issue on which the model leaves its notes. If it is empty, the model leaves none."""
    commands = ()
    """If there are any, the model runs only these shell commands, each in a step of its own."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.requests = []

    def handle_error(self, *_):
        """Ignore errors of a request, since agents close connections whose answer they no longer need."""

    def list_ecos_tools(self):
        """Return the names of the tools of ecos that the agent has offered to the model."""
        return {match[1] for name in self._list_offered_tools() if (match := re.search(_ECOS_TOOL_PATTERN, name))}

    def list_own_tools(self):
        """Return the names of the agent's own tools that it has offered to the model."""
        return {name for name in self._list_offered_tools() if not re.search(_ECOS_TOOL_PATTERN, name)}

    def _list_offered_tools(self):
        return {tool.name for request in self.requests for tool in list_tools(request)}

    def choose_answer(self, request):
        """Return the model's next scripted answer to ``request``: a tool call, or a text if no calls are left."""
        tools = list_tools(request)
        if not tools and "SEARCH/REPLACE" in json.dumps(request):
            edit = "<<<<<<< SEARCH\n=======\nok\n>>>>>>> REPLACE"
            return f"{_FINAL_ANSWER}\n\n{self.file.name}\n```\n{edit}\n```\n"
        calls = self._plan_calls(tools)[count_tool_results(request) :]
        return calls[0] if calls else _FINAL_ANSWER

    def _plan_calls(self, tools):
        shell = find_tool(tools, _SHELL_TOOL_PATTERN)
        if shell is None:
            return []
        if self.commands:
            return [build_shell_call(shell, command) for command in self.commands]
        if write := find_tool(tools, _WRITE_TOOL_PATTERN):
            path = next(name for name in write.parameters if "path" in name.lower())
            calls = [Call(write, {path: str(self.file), "content": "ok\n"})]
        else:
            calls = [build_shell_call(shell, f"echo ok > {self.file.name}")]
        if self.item:
            calls.append(build_shell_call(shell, f"ecos note '{self.item}' '{SHELL_NOTE}'"))
            if note := find_tool(tools, "ecos_+note$"):
                calls.append(Call(note, {"item": self.item, "text": MCP_NOTE}))
            elif execute := find_tool(tools, "^execute$"):  # OpenCode 2 offers the tools of servers as functions.
                arguments = json.dumps({"item": self.item, "text": MCP_NOTE})
                calls.append(Call(execute, {"code": f"return await tools.ecos.note({arguments})"}))
        return calls


class CuriousGateway(Gateway):
    """A model that makes the call of each step whose tool the agent offers, and then writes the file."""

    task = ""
    """Words of the prompt. A request without them is a subagent's. The test must set them."""
    steps: list[Step]
    """The steps that the model has not made yet. The test must set them."""

    def __init__(self):
        super().__init__()
        self._commands = ["read answer", "echo ok > table.txt"]  # The first waits for a terminal's input.

    def choose_answer(self, request):
        tools = list_tools(request)
        if not tools:
            return super().choose_answer(request)
        shell = find_tool(tools, _SHELL_TOOL_PATTERN)
        if self.task not in json.dumps(request):
            is_first = shell and not count_tool_results(request)
            return build_shell_call(shell, f"cat '{OUTSIDE_FILE}'") if is_first else _FINAL_ANSWER
        for step in self.steps:
            if tool := find_tool(tools, f"^{step.tool_name}$"):
                self.steps.remove(step)
                return Call(tool, step.arguments(request) if callable(step.arguments) else step.arguments, step.times)
        return build_shell_call(shell, self._commands.pop(0)) if shell and self._commands else _FINAL_ANSWER


class ImpatientGateway(Gateway):
    """A model that has the file written in the background and ends its turn. It waits only once it is reminded."""

    def choose_answer(self, request):
        shell = find_tool(list_tools(request), _SHELL_TOOL_PATTERN)
        result_count = count_tool_results(request)
        if shell and result_count == 0:
            command = "until test -f go; do sleep 0.1; done; rm go; echo ok > table.txt"
            return Call(shell, {"command": command, "background": True})
        if shell and result_count == 1 and "You will not be resumed" in json.dumps(request):
            return build_shell_call(shell, "touch go; until test -f table.txt; do sleep 0.1; done")
        return _FINAL_ANSWER


def format_gemini_response(answer):
    if isinstance(answer, Call):
        part = {"functionCall": {"name": answer.tool.name, "args": answer.arguments}}
    else:
        part = {"text": answer}
    candidate = {"content": {"role": "model", "parts": [part]}, "finishReason": "STOP"}
    usage = {"promptTokenCount": INPUT_TOKENS, "candidatesTokenCount": OUTPUT_TOKENS}
    return {"candidates": [candidate], "usageMetadata": usage}


def format_response_events(answer):
    """Return the answer as the stream of events of OpenAI's Responses API."""
    name = uuid.uuid4().hex
    if isinstance(answer, Call) and isinstance(answer.arguments, str):
        item = {"type": "custom_tool_call", "call_id": name, "name": answer.tool.name}
        item |= {"namespace": answer.tool.namespace, "input": answer.arguments}
    elif isinstance(answer, Call):
        item = {"type": "function_call", "call_id": name, "name": answer.tool.name}
        item |= {"namespace": answer.tool.namespace, "arguments": json.dumps(answer.arguments)}
    else:
        content = [{"type": "output_text", "text": answer}]
        item = {"type": "message", "role": "assistant", "id": name, "content": content}
    return [
        {"type": "response.created", "response": {"id": name}},
        {"type": "response.output_item.done", "item": item},
        {"type": "response.completed", "response": {"id": name}},
    ]


def format_chat_completion(answer, *, is_stream):
    name = uuid.uuid4().hex
    if isinstance(answer, Call):
        function = {"name": answer.tool.name, "arguments": json.dumps(answer.arguments)}
        call = {"type": "function", "function": function}
        calls = [{"index": index, "id": f"{name}{index}", **call} for index in range(answer.times)]
        message = {"role": "assistant", "content": None, "tool_calls": calls}
    else:
        message = {"role": "assistant", "content": answer}
    reason = "tool_calls" if isinstance(answer, Call) else "stop"
    choice = {"index": 0, "delta" if is_stream else "message": message, "finish_reason": reason}
    return {
        "id": name,
        "object": "chat.completion.chunk" if is_stream else "chat.completion",
        "created": 1,
        "model": MODEL,
        "choices": [choice],
        "usage": {
            "prompt_tokens": INPUT_TOKENS,
            "completion_tokens": OUTPUT_TOKENS,
            "total_tokens": INPUT_TOKENS + OUTPUT_TOKENS,
        },
    }


class _Handler(BaseHTTPRequestHandler):
    server: Gateway

    def do_GET(self):
        self._send_json({"object": "list", "data": [{"id": MODEL}], "models": []})

    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append(request)
        if KEY not in str(self.headers["Authorization"] or self.headers["x-goog-api-key"]):
            self._send_json({"detail": "Unauthorized"}, 401)
            return
        answer = self.server.choose_answer(request)
        if "contents" in request and "stream" in self.path:
            self._send_events([format_gemini_response(answer)])
        elif "contents" in request:
            self._send_json(format_gemini_response(answer))
        elif "input" in request:
            self._send_events(format_response_events(answer))
        elif request.get("stream"):
            self._send_events([format_chat_completion(answer, is_stream=True)], end="data: [DONE]\n\n")
        else:
            self._send_json(format_chat_completion(answer, is_stream=False))

    def _send_json(self, value, status=200):
        self._send(status, "application/json", json.dumps(value))

    def _send_events(self, events, end=""):
        text = "".join(f"data: {json.dumps(event)}\n\n" for event in events)
        self._send(200, "text/event-stream", text + end)

    def _send(self, status, content_type, text):
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


@contextmanager
def serve_model(model=Gateway):
    """Run the scripted model's server in a thread during the block, and yield the server."""
    with model() as gateway:
        Thread(target=gateway.serve_forever).start()
        try:
            yield gateway
        finally:
            gateway.shutdown()
