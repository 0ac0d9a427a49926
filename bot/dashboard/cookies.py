"""Signed cookies. They hold all of a sign-in, so every member of a group accepts what another one set."""

import hmac
import json
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from starlette.requests import Request
from starlette.responses import Response

from bot.record.snapshots import Actor
from bot.vocabulary import Instant

LIFETIMES = {"user": 12 * 3600, "local": 12 * 3600, "sign-in": 600, "done": 30}
"""Seconds, for each kind of cookie. ``local`` is as ``user``, but is only sent below :attr:`Cookies.prefix`."""


@dataclass(frozen=True, slots=True)
class Visit:
    """One sign-in, with a random ``id``."""

    user: Actor
    id: str


def encoded(raw: bytes) -> str:
    return urlsafe_b64encode(raw).decode().rstrip("=")


def same(one: str, other: str) -> bool:
    return hmac.compare_digest(one.encode(), other.encode())


class Cookies:
    def __init__(self, key: bytes, now: Callable[[], Instant], secure: bool) -> None:
        self._key = key
        self._now = now
        self._secure = secure
        self._ended: dict[str, int] = {}
        self.prefix = f"/{hmac.digest(key, b'path prefix', 'sha256').hex()[:32]}"
        """A secret path; see ``prefix.py``."""

    def name(self, kind: str) -> str:
        """``__Host-`` keeps other hosts of the domain from setting it. It allows no path but ``/``."""
        return f"__Host-ecos-{kind}" if self._secure and kind != "local" else f"ecos-{kind}"

    def sign(self, purpose: str, text: str) -> str:
        return encoded(hmac.digest(self._key, f"{purpose} {text}".encode(), "sha256"))

    def seal(self, kind: str, *values: object) -> str:
        text = encoded(json.dumps([self._now() + LIFETIMES[kind] * 1000, *values]).encode())
        return f"{text}.{self.sign(kind, text)}"

    def read(self, request: Request, kind: str) -> list[Any] | None:
        text, _, signature = request.cookies.get(self.name(kind), "").partition(".")
        if not same(signature, self.sign(kind, text)):
            return None
        until, *values = json.loads(urlsafe_b64decode(f"{text}=="))
        return values if self._now() < until else None

    def set(self, response: Response, kind: str, value: str) -> Response:
        """An empty ``value`` deletes it."""
        age = LIFETIMES[kind] if value else 0
        path = f"{self.prefix}/" if kind == "local" else "/"
        response.set_cookie(
            self.name(kind), value, age, path=path, secure=self._secure, httponly=True
        )
        return response

    def of_user(self, user: Actor, visit: str, kind: str = "user") -> str:
        return self.seal(kind, visit, user.id, user.login)

    def visit(self, request: Request) -> Visit | None:
        found = self.read(request, "local") or self.read(request, "user")
        if not found or found[0] in self._ended:
            return None
        return Visit(Actor(*found[1:]), found[0])

    def csrf(self, visit: str) -> str:
        return self.sign("csrf", visit)

    def end(self, visit: Visit) -> None:
        """From now on this process refuses copies of its cookie."""
        now = self._now()
        self._ended = {one: until for one, until in self._ended.items() if until > now}
        self._ended[visit.id] = now + LIFETIMES["user"] * 1000
