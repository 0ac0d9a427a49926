"""Reads and checks one message of MCP. https://modelcontextprotocol.io/specification/2026-07-28."""

import json
from base64 import b64decode
from collections.abc import Mapping
from typing import Any

from bot.api.arguments import JsonObject
from bot.basics.record import Record
from bot.config.values import quote_for_error
from bot.messaging.jsonrpc import INVALID_PARAMS, INVALID_REQUEST, PARSE_ERROR

HANDSHAKE_REVISIONS = ("2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05")
"""The older revisions of MCP, in which a client begins with ``initialize``."""
SUPPORTED_REVISIONS = ("2026-07-28", *HANDSHAKE_REVISIONS)
REVISION_META_KEY = "io.modelcontextprotocol/protocolVersion"
CAPABILITIES_META_KEY = "io.modelcontextprotocol/clientCapabilities"
HEADER_MISMATCH_CODE = -32020
UNSUPPORTED_REVISION_CODE = -32022


class ProtocolError(Exception):
    """An error of MCP, with its JSON-RPC error object and the HTTP ``status`` of the response."""

    def __init__(self, code: int, message: str, status: int = 400, **data: object) -> None:
        super().__init__(message)
        self.status = status
        self.error = {"code": code, "message": message} | ({"data": data} if data else {})


class McpRequest(Record):
    """One parsed request or notification of MCP."""

    id: str | int | None
    """The request's id. It is None in a notification."""
    method: str
    params: JsonObject


def parse_mcp_request(body: bytes) -> McpRequest:
    """Parse ``body`` as one JSON-RPC message. Raises ProtocolError if it is none."""
    try:
        message = json.loads(dump_compact_json(json.loads(body.decode("utf-8-sig", "replace"))))
    except ValueError, RecursionError:
        raise ProtocolError(PARSE_ERROR, "the message is not JSON") from None
    match message:
        case {"jsonrpc": "2.0", "method": str(method)} if type(message.get("id", 0)) in (str, int):
            params = message.get("params")
            if isinstance(params, dict | None):
                return McpRequest(message.get("id"), method, params or {})
    raise ProtocolError(
        INVALID_REQUEST, 'send one object with "jsonrpc": "2.0", "id", "method", and an object as "params"'
    )


def dump_compact_json(value: Any) -> str:
    """Return ``value`` as JSON without spaces.

    Each lone surrogate, such as half an emoji, becomes ``?``, since many programs cannot read it.
    """
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return text.encode(errors="replace").decode()


def is_modern_revision(request: McpRequest, headers: Mapping[str, str] | None) -> bool:
    """Tell whether ``request`` uses MCP 2026-07-28 or later, where each request names its revision.

    ``headers`` is None over stdio. Raises ProtocolError if the revision, the metadata or the headers are
    wrong.
    """
    meta = request.params.get("_meta")
    meta = meta if isinstance(meta, dict) else {}
    announced = (headers or {}).get("mcp-protocol-version")
    if REVISION_META_KEY not in meta:
        if request.method == "initialize":
            return False
        if announced in (None, *HANDSHAKE_REVISIONS) and request.method != "server/discover":
            return False
        _check_revision(announced or SUPPORTED_REVISIONS[0])
    if not (isinstance(meta.get(REVISION_META_KEY), str) and isinstance(meta.get(CAPABILITIES_META_KEY), dict)):
        raise ProtocolError(INVALID_PARAMS, f"params._meta needs {REVISION_META_KEY} and {CAPABILITIES_META_KEY}")
    if headers is not None:
        _check_header(headers, "MCP-Protocol-Version", meta[REVISION_META_KEY])
    _check_revision(meta[REVISION_META_KEY])
    if headers is not None:
        _check_header(headers, "Mcp-Method", request.method)
        if request.method == "tools/call" and "name" in request.params:
            _check_header(headers, "Mcp-Name", request.params["name"])
    return True


def _check_revision(revision: str) -> None:
    if revision not in SUPPORTED_REVISIONS:
        message = f"ecos does not know the revision {quote_for_error(revision)}: use {', '.join(SUPPORTED_REVISIONS)}"
        raise ProtocolError(UNSUPPORTED_REVISION_CODE, message, supported=SUPPORTED_REVISIONS, requested=revision)


def _check_header(headers: Mapping[str, str], name: str, expected: object) -> None:
    value = headers.get(name.lower(), "").strip()
    if name == "Mcp-Name" and value.startswith("=?base64?") and value.endswith("?="):
        try:
            value = b64decode(value[9:-2], validate=True).decode()
        except ValueError:
            raise ProtocolError(HEADER_MISMATCH_CODE, f"the header {name} is not Base64") from None
    if value != expected:
        message = f"the header {name} must be {quote_for_error(str(expected))}, as in the body"
        raise ProtocolError(HEADER_MISMATCH_CODE, message)
