"""Puts an agent's tool calls together from its events, in which a call and its result come apart."""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass
from typing import Any

from bot.basics.nested import get_nested_value
from bot.runner.agents.loops.rule import ToolCall

_MAX_OPEN_CALLS = 200
_CODEX_CALL_TYPES = ("command_execution", "mcp_tool_call", "collab_tool_call", "file_change", "web_search")


@dataclass(frozen=True)
class _CallUpdate:
    """What one event says of a call. An empty field leaves what earlier events said."""

    call_id: object
    tool: object = None
    title: object = None
    arguments: object = None
    places: object = None
    result: object = None
    status: object = None
    caller: object = None
    first_title: object = None
    """The title with which a call of ACP began. ACP has no names of tools, and later titles describe the work."""


class ToolCallReader:
    """Reads the calls of ACP, Claude Code, Cursor, Codex and Gemini, whose events cannot be taken for each other."""

    def __init__(self) -> None:
        self.has_seen_call = False
        self._open_calls: dict[str, tuple[float, _CallUpdate]] = {}
        """The start of each call that has not ended, and all that is known of it."""

    def read_ended_calls(self, event: dict[str, Any], now: float) -> Iterator[ToolCall]:
        for update in _list_updates(event):
            self.has_seen_call = True
            started_at, known = self._open_calls.pop(str(update.call_id), (now, update))
            if update.arguments and not (known.arguments or update.result):
                started_at = now  # Until now, the model was writing the call.
            known = replace(known, **{name: value for name, value in vars(update).items() if value})
            has_failed = known.status in ("failed", "error", "declined")
            if not has_failed and known.status not in ("completed", "success"):
                self._open_calls[str(update.call_id)] = started_at, known
                if len(self._open_calls) > _MAX_OPEN_CALLS:
                    del self._open_calls[next(iter(self._open_calls))]
            elif known.arguments or known.places or known.result or has_failed:  # A title alone may fit any call.
                arguments = known.arguments or {"command": known.title, "places": known.places}
                yield ToolCall(
                    tool=str(known.tool or ""),
                    arguments=arguments if isinstance(arguments, dict) else {"command": arguments},
                    result=known.result,
                    has_failed=has_failed,
                    seconds=now - started_at,
                    ended_at=now,
                    title=str(known.title or ""),
                    caller=str(known.caller or ""),
                )

    def find_open_tool(self) -> str:
        """Return the tool of the latest call that has not ended, in the agent's words, or an empty text."""
        for _, call in reversed(self._open_calls.values()):
            is_being_written = call.status == "pending" and not call.arguments  # The model has the turn.
            is_late_title = call.title and not (call.first_title or call.status)  # Its call has ended.
            name = call.first_title or call.title or call.tool
            if name and not (is_being_written or is_late_title):
                return str(name)
        return ""


def _list_updates(event: dict[str, Any]) -> Iterator[_CallUpdate]:
    match event:
        case {"params": {"update": {"toolCallId": call_id} as call} | {"toolCall": {"toolCallId": call_id} as call}}:
            yield _CallUpdate(
                call_id,
                tool=call.get("kind"),
                title=call.get("title"),
                arguments=call.get("rawInput"),
                places=call.get("locations"),
                result=call.get("content") or call.get("rawOutput"),
                status=call.get("status"),
                first_title=call.get("title") if call.get("sessionUpdate") == "tool_call" else None,
            )
        case {"message": {"content": [*blocks]}}:
            yield from _list_claude_updates(blocks, event.get("parent_tool_use_id"))
        case {"type": "tool_call", "call_id": call_id, "tool_call": {**calls}}:  # Cursor
            for tool, call in calls.items():
                if isinstance(call, dict):
                    status = event.get("subtype")
                    yield _CallUpdate(
                        call_id, tool, arguments=call.get("args"), result=call.get("result"), status=status
                    )
        case {"item": {"type": item_type} as item} if item_type in _CODEX_CALL_TYPES:
            yield _CallUpdate(
                item.get("id"),
                tool=item.get("tool") or item_type,
                arguments=item.get("arguments") or item.get("command") or item.get("changes") or item.get("query"),
                result=item.get("aggregated_output") or item.get("result") or item.get("error"),
                status=item.get("status", "completed") if event.get("type") == "item.completed" else None,
            )
        case {"type": "tool_use" | "tool_result", "tool_id": call_id}:  # Gemini
            yield _CallUpdate(
                call_id,
                tool=event.get("tool_name"),
                arguments=event.get("parameters"),
                result=event.get("output") or get_nested_value(event, "error", "message"),
                status=event.get("status"),
            )
        case _:
            pass


def _list_claude_updates(blocks: list[Any], caller: object) -> Iterator[_CallUpdate]:
    for block in blocks:
        match block:
            case {"type": "tool_use", "id": call_id}:
                yield _CallUpdate(call_id, tool=block.get("name"), arguments=block.get("input"), caller=caller)
            case {"type": "tool_result", "tool_use_id": call_id}:
                status = "failed" if block.get("is_error") else "completed"
                yield _CallUpdate(call_id, result=block.get("content"), status=status)
            case _:
                pass
