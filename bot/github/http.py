"""Helpers that the bot's and the runner's GitHub clients share, for comparing URLs and reading response bodies."""

import json
from typing import Any

import httpx2

API_VERSION = "2022-11-28"
MIN_TOKEN_LENGTH = 8
"""The length of the shortest token that is removed from errors. A shorter one is no secret, and may equal any
word of an answer.
"""


def is_same_origin(url: httpx2.URL, other: httpx2.URL) -> bool:
    return (url.scheme, url.host, url.port) == (other.scheme, other.host, other.port)


def decode_json(content: bytes | None) -> Any:
    """Parse a body. Returns ``None`` for anything but JSON, such as the HTML page of a proxy."""
    try:
        return json.loads(content) if content else None
    except ValueError, RecursionError:
        return None


def remove_token(token: str, error: bytes | None) -> bytes | None:
    """Remove the token from the body of an error, in which a server or a proxy may quote the request."""
    if error is None or len(token) < MIN_TOKEN_LENGTH:
        return error
    return error.replace(token.encode(), b"(removed)")
