"""What client and server agree on. https://www.jsonrpc.org/specification."""

import json
import zlib
from typing import Any

from bot.config.messaging import MAX_REQUEST_SECONDS
from bot.frozen import dataclass
from bot.record.plain import to_plain
from bot.vocabulary import Duration

DEADLINE = Duration(5_000)
LONGEST = Duration(1000 * MAX_REQUEST_SECONDS)
DEADLINE_HEADER = "ecos-deadline"
"""The milliseconds that are left, so that the two clocks need not agree."""
GZIP_ABOVE = 1024
BODY_LIMIT = 16_000_000
"""Bytes of a request, before and after it is unpacked."""

NOT_JSON = -32700
INVALID = -32600
NO_METHOD = -32601
WRONG_PARAMS = -32602
INTERNAL = -32603
MISTAKE = 1
UNAVAILABLE = 2
FORBIDDEN = 3


@dataclass(frozen=True, slots=True)
class Nothing:
    """No parameters, or no result."""


def code_of(status: int) -> int:
    """For a request that is refused with this status of HTTP."""
    return UNAVAILABLE if status == 503 else INVALID


def packed(document: Any, *, zipped: bool = True) -> tuple[bytes, dict[str, str]]:
    """A body and its headers. It is ASCII, since texts from GitHub may contain lone surrogates."""
    body = json.dumps(to_plain(document), separators=(",", ":")).encode()
    headers = {"content-type": "application/json"}
    if zipped and len(body) > GZIP_ABOVE:
        return zlib.compress(body, 1, wbits=31), headers | {"content-encoding": "gzip"}
    return body, headers
