"""The tools as an MCP server, over HTTP or stdio. The library is slow to import: import this file on first use."""

import json
import sys
from collections.abc import Awaitable, Callable, Mapping
from enum import EnumType
from typing import Any

import msgspec
import structlog
from anyio import AsyncFile, open_file
from mcp import types
from mcp.server.lowlevel import Server
from mcp.server.stdio import stdio_server
from mcp.server.streamable_http_manager import StreamableHTTPSessionManager
from starlette.types import Message, Scope, Send

from bot import __version__
from bot.api.arguments import failure
from bot.api.operation import Effect, Tool
from bot.config.values import quoted
from bot.errors import Misconfigured, Outage, UserMistake
from bot.record.plain import from_plain

Call = Callable[[Tool[Any, Any], Any], Awaitable[Mapping[str, Any]]]
"""Runs a tool with its arguments. May raise UserMistake, Misconfigured or Outage."""

INSTRUCTIONS = (
    "ecos hands out GitHub issues, so that no two workers take the same one. Call next (or claim), keep its token, "
    'read context, then work and leave notes. Finish with a pull request that says "Closes #N" and name it in done, '
    "or give up with release. Any call renews your claims; by default they end after an hour without one. "
    "If your token is refused, stop work on that issue. Look at inbox between steps. "
    "If context lists a session, join it, and write what you learn with session_note."
)

log = structlog.get_logger()


def _described(tool: Tool[Any, Any]) -> types.Tool:
    definitions = msgspec.json.schema(tool.params)["$defs"]
    schema = definitions[tool.params.__name__]
    fields = schema["properties"].items()
    return types.Tool(
        name=tool.tool_name,
        description=schema["description"],
        inputSchema={
            "type": "object",
            "properties": {name: _flat(field, definitions) for name, field in fields},
            "required": schema["required"],
            "additionalProperties": False,
        },
        annotations=types.ToolAnnotations(
            readOnlyHint=tool.effect is Effect.READS,
            destructiveHint=tool.effect is Effect.IRREVERSIBLE,
        ),
    )


def _flat(schema: dict[str, Any], definitions: dict[str, Any]) -> dict[str, Any]:
    """One type, since some clients refuse ``anyOf`` and ``null``; and without what tells a model nothing."""
    flat = schema | schema.get("anyOf", [{}])[0]
    if reference := flat.pop("$ref", None):
        flat["enum"] = definitions[reference.rpartition("/")[2]]["enum"]
    flat |= {"type": "string"} if "enum" in flat else {}
    return {
        key: value
        for key, value in flat.items()
        if key not in ("anyOf", "maxLength") and value not in (None, "", 2**53)
    }


class McpServer:
    def __init__(self, tools: Mapping[str, Tool[Any, Any]]) -> None:
        self._tools = tools
        self._listed = types.ListToolsResult(tools=[*map(_described, tools.values())])

    async def over_http(self, call: Call, scope: Scope, body: bytes, send: Send) -> None:
        """Answer one request. Nothing is kept for the next, which may be another agent's."""

        async def receive() -> Message:
            return {"type": "http.request", "body": _mended(body.decode(errors="replace")).encode()}

        manager = StreamableHTTPSessionManager(
            self._server(call), json_response=True, stateless=True
        )
        async with manager.run():
            await manager.handle_request(scope, receive, send)

    async def over_stdio(self, call: Call) -> None:
        """Answer requests until standard input ends."""
        server = self._server(call)
        async with (
            # The library would close standard output.
            await open_file(sys.stdout.fileno(), "w", encoding="utf-8", closefd=False) as output,
            stdio_server(_Lines(sys.stdin.buffer), output) as (reading, writing),
        ):
            await server.run(reading, writing, server.create_initialization_options())

    def _server(self, call: Call) -> Server:
        async def listed(_: types.ListToolsRequest) -> types.ServerResult:
            return types.ServerResult(self._listed)

        async def called(request: types.CallToolRequest) -> types.ServerResult:
            try:
                result = await call(*self._checked(request.params))
            except (UserMistake, Misconfigured, Outage) as error:
                result = failure(error)
            except Exception:  # the library would send its text to the agent, and log nothing
                log.exception("a tool failed", tool=request.params.name)
                result = {"ok": False, "message": "this is a bug in ecos: its log has the details"}
            text = _json(msgspec.to_builtins(result))
            answer = types.CallToolResult(
                content=[types.TextContent(type="text", text=text)],
                structuredContent=json.loads(text),
                isError=result.get("ok") is False,
            )
            return types.ServerResult(answer)

        server = Server("ecos", __version__, INSTRUCTIONS)
        server.request_handlers |= {types.ListToolsRequest: listed, types.CallToolRequest: called}
        return server

    def _checked(self, params: types.CallToolRequestParams) -> tuple[Tool[Any, Any], Any]:
        tool = self._tools.get(params.name)
        if tool is None:
            raise UserMistake(
                f"there is no tool {quoted(params.name)}: use {', '.join(self._tools)}"
            )
        # Some models send null for each argument that they leave out.
        given = {key: value for key, value in (params.arguments or {}).items() if value is not None}
        try:
            return tool, from_plain(tool.params, given)
        except ValueError as error:
            names = ", ".join(map(_with_choices, msgspec.structs.fields(tool.params)))
            raise UserMistake(f"wrong arguments: {str(error)[:200]}; it takes {names}") from None


def _with_choices(field: msgspec.structs.FieldInfo) -> str:
    choices = "|".join(field.type) if isinstance(field.type, EnumType) else ""
    return f"{field.name} ({choices})" if choices else field.name


class _Lines(AsyncFile[Any]):
    async def readline(self) -> str:
        return _mended((await super().readline()).decode(errors="replace"))


def _json(value: Any) -> str:
    """With ``?`` for each lone surrogate, such as half an emoji: the library can neither read nor write those."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="replace").decode()


def _mended(request: str) -> str:
    try:
        return _json(json.loads(request))
    except json.JSONDecodeError:
        return request  # the library says what is wrong
    except (ValueError, RecursionError):  # a huge number or deep nesting, on which it would fail
        return "not JSON"
