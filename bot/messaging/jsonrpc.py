"""Defines the limits, error codes and encoding that the JSON-RPC client and server share.

See https://www.jsonrpc.org/specification.
"""

import json
import zlib
from typing import Any

from bot.basics.record import Record
from bot.basics.vocabulary import Duration
from bot.config.messaging import MAX_REQUEST_SECONDS
from bot.record.plain import to_plain

DEFAULT_DEADLINE_MS = Duration(5_000)
MAX_DEADLINE_MS = Duration(1000 * MAX_REQUEST_SECONDS)
DEADLINE_HEADER = "ecos-deadline"
"""The header with the milliseconds that are left for a request. It is relative, so the two clocks need not agree."""
GZIP_THRESHOLD_BYTES = 1024
MAX_BODY_BYTES = 16_000_000
"""The largest request body, both before and after it is decompressed."""

PARSE_ERROR = -32700
INVALID_REQUEST = -32600
METHOD_NOT_FOUND = -32601
INVALID_PARAMS = -32602
INTERNAL_ERROR = -32603
USER_MISTAKE = 1
UNAVAILABLE = 2
FORBIDDEN = 3


class Nothing(Record):
    """The empty parameters or the empty result of an operation."""


def get_error_code(status: int) -> int:
    """Return the JSON-RPC error code for a request that is refused with this HTTP status."""
    return UNAVAILABLE if status == 503 else INVALID_REQUEST


def encode_body(document: Any, *, allow_gzip: bool = True) -> tuple[bytes, dict[str, str]]:
    """Encode ``document`` as JSON, compress it if it is large, and return the body with its headers.

    The JSON is ASCII, since texts from GitHub may contain lone surrogates.
    """
    body = json.dumps(to_plain(document), separators=(",", ":")).encode()
    headers = {"content-type": "application/json"}
    if allow_gzip and len(body) > GZIP_THRESHOLD_BYTES:
        return zlib.compress(body, 1, wbits=31), headers | {"content-encoding": "gzip"}
    return body, headers
