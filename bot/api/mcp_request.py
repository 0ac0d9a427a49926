"""Reads and checks one message of MCP. https://modelcontextprotocol.io/specification/2026-07-28."""

import json
from base64 import b64decode
from collections.abc import Mapping
from typing import Any

from bot.api.arguments import JsonObject
from bot.config.values import quote_for_error
from bot.frozen import dataclass
from bot.messaging.jsonrpc import INVALID, NOT_JSON, WRONG_PARAMS

WITH_HANDSHAKE = ("2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05")
REVISIONS = ("2026-07-28", *WITH_HANDSHAKE)
REVISION = "io.modelcontextprotocol/protocolVersion"
CAPABILITIES = "io.modelcontextprotocol/clientCapabilities"
HEADER_MISMATCH = -32020
UNSUPPORTED_REVISION = -32022


class ProtocolError(Exception):
    """``status``: of HTTP."""

    def __init__(self, code: int, message: str, status: int = 400, **data: object) -> None:
        super().__init__(message)
        self.status = status
        self.error = {"code": code, "message": message} | ({"data": data} if data else {})


@dataclass(frozen=True, slots=True)
class McpRequest:
    """``id``: None in a notification."""

    id: str | int | None
    method: str
    params: JsonObject


def read_request(body: bytes) -> McpRequest:
    """Raises ProtocolError."""
    try:
        message = json.loads(compact(json.loads(body.decode("utf-8-sig", "replace"))))
    except (ValueError, RecursionError):
        raise ProtocolError(NOT_JSON, "the message is not JSON") from None
    match message:
        case {"jsonrpc": "2.0", "method": str(method)} if type(message.get("id", 0)) in (str, int):
            params = message.get("params")
            if isinstance(params, dict | None):
                return McpRequest(message.get("id"), method, params or {})
    raise ProtocolError(
        INVALID, 'send one object with "jsonrpc": "2.0", "id", "method", and an object as "params"'
    )


def compact(value: Any) -> str:
    """JSON with ``?`` for each lone surrogate, such as half an emoji, which many programs cannot read."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="replace").decode()


def is_modern(request: McpRequest, headers: Mapping[str, str] | None) -> bool:
    """Whether it is of 2026-07-28 or later, where each request names its revision. Raises ProtocolError.

    ``headers``: None over stdio.
    """
    meta = request.params.get("_meta")
    meta = meta if isinstance(meta, dict) else {}
    announced = (headers or {}).get("mcp-protocol-version")
    if REVISION not in meta:
        if request.method == "initialize":
            return False
        if announced in (None, *WITH_HANDSHAKE) and request.method != "server/discover":
            return False
        _check_revision(announced or REVISIONS[0])
    if not (isinstance(meta.get(REVISION), str) and isinstance(meta.get(CAPABILITIES), dict)):
        raise ProtocolError(WRONG_PARAMS, f"params._meta needs {REVISION} and {CAPABILITIES}")
    if headers is not None:
        _check_header(headers, "MCP-Protocol-Version", meta[REVISION])
    _check_revision(meta[REVISION])
    if headers is not None:
        _check_header(headers, "Mcp-Method", request.method)
        if request.method == "tools/call" and "name" in request.params:
            _check_header(headers, "Mcp-Name", request.params["name"])
    return True


def _check_revision(revision: str) -> None:
    if revision not in REVISIONS:
        message = f"ecos does not know the revision {quote_for_error(revision)}: use {', '.join(REVISIONS)}"
        raise ProtocolError(UNSUPPORTED_REVISION, message, supported=REVISIONS, requested=revision)


def _check_header(headers: Mapping[str, str], name: str, expected: object) -> None:
    value = headers.get(name.lower(), "").strip()
    if name == "Mcp-Name" and value.startswith("=?base64?") and value.endswith("?="):
        try:
            value = b64decode(value[9:-2], validate=True).decode()
        except ValueError:
            raise ProtocolError(HEADER_MISMATCH, f"the header {name} is not Base64") from None
    if value != expected:
        message = f"the header {name} must be {quote_for_error(str(expected))}, as in the body"
        raise ProtocolError(HEADER_MISMATCH, message)
