"""Who makes a request: the App with its JWT, an installation with its token, or a person with theirs."""

from base64 import b64decode
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

import jwt

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, UserId
from bot.lab.sandbox.model.records import App, Token
from bot.lab.sandbox.model.refusal import Refusal
from bot.lab.sandbox.model.store import Store

LONGEST_JWT_S = 600
"""GitHub accepts an App's JWT for at most ten minutes."""
_SCOPED_TOKEN_KINDS = {"ghp_": "a Personal Access Token", "gho_": "an OAuth App"}
"""What GitHub calls the tokens that have scopes, by their prefix."""


class AsApp(Record):
    def __str__(self) -> str:
        return "app"


class AsInstallation(Record):
    token: Token

    def __str__(self) -> str:
        return f"installation:{self.token.installation}"


class AsNobody(Record):
    """Without credentials, one can read what is public, and take over an App that was just registered."""

    def __str__(self) -> str:
        return "nobody"


class AsUser(Record):
    user: UserId
    scoped_token_kind: str | None = None
    """What GitHub calls the token, if it is of a kind that has scopes."""

    def __str__(self) -> str:
        return f"user:{self.user}"


Caller = AsApp | AsInstallation | AsUser | AsNobody


def caller_of(store: Store, headers: Mapping[str, str], now: Instant) -> Caller:
    """Raises Refusal(401) if the caller cannot be identified."""
    if "authorization" not in headers:
        return AsNobody()
    scheme, _, credential = headers["authorization"].partition(" ")
    credential = credential.strip()
    if scheme.casefold() == "basic":
        scheme, credential = "token", _password(credential)
    if not credential or scheme.casefold() not in ("bearer", "token"):
        raise Refusal(401, "Requires authentication")
    token = store.tokens.get(credential)
    if token is not None:
        if now >= token.expires_at:
            raise Refusal(401, "Bad credentials")
        return AsInstallation(token)
    user = store.user_tokens.get(credential)
    if user is not None:
        return AsUser(user, _SCOPED_TOKEN_KINDS.get(credential[:4]))
    if credential.count(".") != 2 or credential.startswith("ghs_"):
        raise Refusal(401, "Bad credentials")
    _check_jwt(store.app, credential, now)
    return AsApp()


def build_scope_headers(store: Store, headers: Mapping[str, str]) -> dict[str, str]:
    """Return the header with the scopes of a classic or OAuth token. Other tokens have none."""
    token = headers.get("authorization", "").rpartition(" ")[2]
    if token[:4] in _SCOPED_TOKEN_KINDS and token in store.user_tokens:
        return {"x-oauth-scopes": ", ".join(store.token_scopes)}
    return {}


def _password(credential: str) -> str:
    """What basic authentication has as password, or as user name if there is no password."""
    try:
        user, _, password = b64decode(credential, validate=True).decode().partition(":")
    except ValueError:
        return ""
    return password if password not in ("", "x-oauth-basic") else user


def _check_jwt(app: App, text: str, now: Instant) -> None:
    """GitHub's page "Generating a JSON Web Token (JWT) for a GitHub App" has the rules."""
    _check_claims(app, _decode_jwt(text, app.public_key), now // 1000)


@lru_cache(maxsize=4096)
def _decode_jwt(text: str, public_key: str) -> Mapping[str, Any]:
    """Verify the signature of a JWT, and return its claims. That is slow, and an App sends the same JWT many times."""
    # The library reads the clock for its own date checks, so they are switched off and made in _check_claims.
    options = {"verify_exp": False, "verify_iat": False, "verify_nbf": False, "verify_aud": False}
    try:
        claims: dict[str, Any] = jwt.decode(
            text,
            jwt.Key.load(public_key, "RS256"),
            algorithms=["RS256"],
            options=options | {"require": ["iat", "exp", "iss"]},  # type: ignore[arg-type]
        )
    except jwt.MissingRequiredClaimError as missing:
        raise Refusal(401, f"Missing '{missing.claim}' claim in assertion") from missing
    except jwt.InvalidTokenError as broken:
        raise Refusal(401, "A JSON web token could not be decoded") from broken
    return claims


def _check_claims(app: App, claims: Mapping[str, Any], now_s: int) -> None:
    issued, expires = claims["iat"], claims["exp"]
    if not isinstance(issued, int) or not isinstance(expires, int):
        raise Refusal(401, "'Expiration time' claim ('exp') must be a numeric value")
    if str(claims["iss"]) not in (str(app.id), f"Iv1.{app.id:016x}"):
        raise Refusal(401, "Integration not found")
    if issued > now_s:
        raise Refusal(401, "'Issued at' claim ('iat') must be an Integer in the past")
    if expires <= now_s:
        raise Refusal(401, "'Expiration time' claim ('exp') is too old")
    if expires - issued > LONGEST_JWT_S or expires - now_s > LONGEST_JWT_S:
        raise Refusal(401, "'Expiration time' claim ('exp') is too far in the future")
