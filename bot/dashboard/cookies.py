"""Signs and reads the dashboard's cookies.

The cookies hold the whole state of a sign-in, so every member of a group accepts what another member has set.
"""

import hmac
import json
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from starlette.requests import Request
from starlette.responses import Response

from bot.basics.vocabulary import Instant
from bot.config.dashboard_memory import DashboardMemory
from bot.record.snapshots import Actor

SESSION_KINDS = ("user", "local", "json")
"""The kinds of cookies that prove a sign-in.

``user`` is for all paths, ``local`` is only sent below ``SignedCookies.prefix``, and ``json`` only reads the JSON
at its own path. ``prefix.py`` says who gets which.
"""
COOKIE_LIFETIME_SECONDS = dict.fromkeys(SESSION_KINDS, 12 * 3600) | {"sign-in": 600, "done": 30}
REMEMBERED_SIGN_IN_SECONDS = 30 * 86_400
"""How long a sign-in lasts on a dashboard that also remembers sign-outs over a restart."""
_SIGNING_PURPOSES = {"user": "user 2"}
"""Version 0.6 also gave curl a ``user`` cookie, which reached other ports. Its signatures must not count."""


@dataclass(frozen=True, slots=True)
class SignInSession:
    """One sign-in of a user, identified by a random ``id``."""

    user: Actor
    id: str


def encode_base64url(raw: bytes) -> str:
    return urlsafe_b64encode(raw).decode().rstrip("=")


def is_equal_constant_time(first: str, second: str) -> bool:
    return hmac.compare_digest(first.encode(), second.encode())


class SignedCookies:
    """Creates, verifies and deletes the dashboard's signed cookies.

    Without a ``memory``, they are valid only as long as ``operator_key``. The prefix lasts as long as ``key``.
    """

    def __init__(
        self,
        key: bytes,
        now: Callable[[], Instant],
        secure: bool,
        memory: DashboardMemory | None = None,
        operator_key: str = "",
    ) -> None:
        self._key = hmac.digest(key, f"key {operator_key}".encode(), "sha256") if operator_key and not memory else key
        self._now = now
        self._secure = secure
        self._memory = memory
        self._revoked_until = memory.saved.revoked_until if memory else {}
        self._lifetime_seconds = dict(COOKIE_LIFETIME_SECONDS)
        if memory:
            self._lifetime_seconds |= dict.fromkeys(SESSION_KINDS, REMEMBERED_SIGN_IN_SECONDS)
        self.prefix = f"/{hmac.digest(key, b'path prefix', 'sha256').hex()[:32]}"
        """The secret path prefix below which the ``local`` cookie is sent; see ``prefix.py``."""

    def get_cookie_name(self, kind: str) -> str:
        """Return the name of the cookie of this ``kind``.

        The name prefix ``__Host-`` keeps other hosts of the domain from setting the cookie. It allows no path
        but ``/``, so the ``local`` and ``json`` cookies cannot have it.
        """
        return f"__Host-ecos-{kind}" if self._secure and kind not in ("local", "json") else f"ecos-{kind}"

    def sign(self, purpose: str, text: str) -> str:
        """Return the signature of ``text``, which is valid only for this ``purpose``."""
        purpose = _SIGNING_PURPOSES.get(purpose, purpose)
        return encode_base64url(hmac.digest(self._key, f"{purpose} {text}".encode(), "sha256"))

    def build_signed_value(self, kind: str, *values: object) -> str:
        """Return a signed cookie value that holds ``values`` and expires after the lifetime of ``kind``."""
        text = encode_base64url(json.dumps([self._now() + self._lifetime_seconds[kind] * 1000, *values]).encode())
        return f"{text}.{self.sign(kind, text)}"

    def read(self, request: Request, kind: str) -> list[Any] | None:
        """Return the values in the request's cookie of this ``kind``, or None if it is missing, forged or expired."""
        text, _, signature = request.cookies.get(self.get_cookie_name(kind), "").partition(".")
        if not is_equal_constant_time(signature, self.sign(kind, text)):
            return None
        expires_at, *values = json.loads(urlsafe_b64decode(f"{text}=="))
        return values if self._now() < expires_at else None

    def set(self, response: Response, kind: str, value: str, path: str = "/") -> Response:
        """Set the cookie of this ``kind`` on ``response``, and return the response. An empty ``value``
        deletes the cookie.
        """
        age = self._lifetime_seconds[kind] if value else 0
        path = f"{self.prefix}/" if kind == "local" else path
        response.set_cookie(self.get_cookie_name(kind), value, age, path=path, secure=self._secure, httponly=True)
        return response

    def build_session_value(self, user: Actor, session_id: str, kind: str = "user") -> str:
        """Return the signed cookie value that keeps ``user`` signed in."""
        return self.build_signed_value(kind, session_id, user.id, user.login)

    def set_json_cookie(self, response: Response, session: SignInSession, path: str) -> None:
        """Set a cookie with which ``session`` reads the JSON at ``path``, or below it if it ends in a slash."""
        value = self.build_signed_value("json", session.id, session.user.id, session.user.login, path)
        self.set(response, "json", value, path)

    def read_session(self, request: Request) -> SignInSession | None:
        """Return the sign-in that the cookies of ``request`` prove, or None if there is none or it was revoked."""
        values = self.read(request, "local") or self.read(request, "user") or self._read_json_cookie(request)
        if not values or values[0] in self._revoked_until:
            return None
        return SignInSession(Actor(*values[1:]), values[0])

    def _read_json_cookie(self, request: Request) -> list[Any] | None:
        """Return the sign-in's values in the ``json`` cookie, if ``request`` only reads what that is for."""
        if (values := self.read(request, "json")) is None:
            return None
        *session_values, cookie_path = values
        path = request.scope["path"]
        reads_json = request.method in ("GET", "HEAD") and path.endswith(".json")
        return session_values if reads_json and path.startswith(cookie_path) else None

    def build_csrf_token(self, session_id: str) -> str:
        return self.sign("csrf", session_id)

    def revoke_session(self, session: SignInSession) -> None:
        """Revoke a sign-in: from now on, this dashboard refuses copies of its cookie."""
        now = self._now()
        self._revoked_until = {session_id: until for session_id, until in self._revoked_until.items() if until > now}
        self._revoked_until[session.id] = now + self._lifetime_seconds["user"] * 1000
        if self._memory:
            self._memory.saved.revoked_until = self._revoked_until
            self._memory.save()
