"""Turns an outcome into a response: JSON, ETag and 304, and the headers of every answer."""

import hashlib
from collections.abc import Mapping
from email.utils import formatdate
from functools import lru_cache

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.call import Outcome
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.shapes.json import encode
from bot.lab.sandbox.wire import Request, Response

API_VERSION = "2022-11-28"


def http_date(now: Instant) -> str:
    """``now`` in the format of RFC 9110 §5.6.7."""
    return _date(now // 1000)


@lru_cache(maxsize=1)
def _date(seconds: int) -> str:
    return formatdate(seconds, usegmt=True)


def respond(request: Request, outcome: Outcome, common: Mapping[str, str]) -> Response:
    """200 becomes 304 if the client has the content already."""
    body = encode(outcome.body)
    headers = dict(common) | dict(outcome.headers or {})
    if body:
        headers["content-type"] = "application/json; charset=utf-8"
    headers["x-github-media-type"] = "github.v3; format=json"
    headers["x-github-api-version-selected"] = API_VERSION
    if request.method == "GET" and outcome.status == 200:
        # an ETag holds for one token only
        link = (headers.get("link", "") + request.headers.get("authorization", "")).encode()
        headers["etag"] = f'W/"{hashlib.sha256(_select_tagged(outcome, body) + link).hexdigest()}"'
        if headers["etag"] in request.headers.get("if-none-match", ""):
            return Response(304, {k: v for k, v in headers.items() if k != "content-type"}, b"")
    return Response(outcome.status, headers, body)


def _select_tagged(outcome: Outcome, body: bytes) -> bytes:
    """Return what the ETag covers. That of a repository misses its merge methods."""
    if not (isinstance(outcome.body, dict) and "allow_merge_commit" in outcome.body):
        return body
    return encode({key: value for key, value in outcome.body.items() if not key.startswith("allow_")})


def refused(request: Request, refusal: Refusal) -> Outcome:
    """A moved resource is 301 for GET and 307 for writes, so that the client keeps the method."""
    status = refusal.status
    body = refusal.json()
    if status == 301:
        status = 301 if request.method == "GET" else 307
        body = {"message": refusal.message, "url": refusal.headers["location"]} | {
            "documentation_url": body["documentation_url"]
        }
    return Outcome(status, body, headers=refusal.headers)
