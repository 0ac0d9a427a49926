"""Test helpers for a GitHub App: its private key, a manually set clock, and a client that authenticates as the App."""

from functools import cache
from typing import Any

import jwt
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey, generate_private_key

from bot.basics.vocabulary import DAY, InstallationId, Instant
from bot.github.app_auth import AppAuth
from bot.github.client import HttpGitHub
from bot.github.port import Call
from tests.github.tiny_server import ReceivedRequest, Say, TinyServer

INSTALLATION = InstallationId(7)
CLOCK_START = Instant(1_780_000_000_000)
"""The time at which the test clock starts by default."""
IN_AN_HOUR = "2026-05-28T21:26:40Z"
"""The time one hour after ``CLOCK_START``, in GitHub's format."""


@cache
def get_app_key() -> RSAPrivateKey:
    """Return the App's RSA private key, which is generated once per process."""
    return generate_private_key(public_exponent=65537, key_size=2048)


class Clock:
    """A clock that stands still until a test sets ``now``."""

    def __init__(self, now: int = CLOCK_START) -> None:
        self.now = now

    def __call__(self) -> Instant:
        return Instant(self.now)


def build_get_call(path: str = "/repos/o/r/issues/1") -> Call:
    """Return a GET request of the test installation, by default for an issue."""
    return Call(INSTALLATION, "GET", path)


def build_comment_call() -> Call:
    """Return a request of the test installation that posts a comment."""
    return Call(INSTALLATION, "POST", "/repos/o/r/issues/1/comments", body={"body": "hello"})


def create_app_client(
    server: TinyServer | str, *, clock: Clock | None = None, timeout: float = DAY / 1000
) -> HttpGitHub:
    """Return a client that authenticates as the App to ``server``, which is a test server or a URL."""
    url = server if isinstance(server, str) else server.url
    return HttpGitHub(url, AppAuth("1", get_app_key(), clock or Clock()), timeout=timeout)


def decode_jwt_claims(request: ReceivedRequest) -> dict[str, Any]:
    """Return the claims of the App's JWT in a request. The signature is verified, but the dates are not."""
    bearer = request.headers["authorization"].removeprefix("Bearer ")
    key = jwt.Key.load(get_app_key().public_key(), "RS256")
    decoded: dict[str, Any] = jwt.decode(bearer, key, ["RS256"], options={"verify_exp": False, "verify_iat": False})
    return decoded


def is_token_request(request: ReceivedRequest) -> bool:
    """Return whether a request asks for an installation access token."""
    return request.path.endswith("/access_tokens")


def build_token_response(value: str = "ghs_secret", expires_at: object = IN_AN_HOUR) -> Say:
    """Return the response with which GitHub issues an installation access token."""
    return Say(201, {"token": value, "expires_at": expires_at})
