"""Authenticates ecos to GitHub: with the App's signed JWT and a token for each installation, or with a user's token.

Secrets are kept in memory only. None may reach a log, a ``repr`` or the reason of an outcome.

https://docs.github.com/apps/creating-github-apps/authenticating-with-a-github-app
"""

import asyncio
import re
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import lru_cache

import jwt
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Duration, InstallationId, Instant
from bot.github.limits import is_rate_limited
from bot.github.objects import parse_shape, to_instant
from bot.github.port import TOKEN_REFUSED_PHRASE, Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.system.http_date import parse_http_instant
from bot.system.tasks import cancel_and_wait

JWT_BACKDATING = Duration(60_000)
"""How far a JWT's time of issue is set into the past, since GitHub refuses a JWT from the future and clocks differ."""
JWT_LIFETIME = Duration(8 * 60_000)
"""How long a JWT is valid, counted from now.

GitHub allows ten minutes from ``iat``, so this leaves a minute for clocks that differ.
"""
JWT_REUSE_TIME = Duration(5 * 60_000)
TOKEN_MARGIN = Duration(60_000)
"""How long before its expiry an installation's token is replaced. It is also the shortest time for which a
token is used.
"""
MAX_TOKEN_LIFETIME = Duration(59 * 60_000)
"""The longest time for which an installation's token is used. A token lasts an hour; if one seems to last
longer, a clock is wrong.
"""
MIN_CLOCK_CORRECTION = Duration(30_000)
"""The smallest change in the difference between GitHub's clock and ours that is corrected for."""
TOKEN_REREAD_INTERVAL = Duration(10_000)
"""How often a user's token is read again from its source while GitHub refuses it."""

_DEFAULT_KEY_FLAW = "is no private key in PEM"
_KEY_FLAWS = (
    (r"\A\s*\Z", "is empty"),
    (r"PUBLIC KEY-----|\Assh-", "is a public key"),
    (r"BEGIN CERTIFICATE", "is a certificate"),
    (r"BEGIN OPENSSH", "is a key in the format of OpenSSH"),
    (r"ENCRYPTED", "is encrypted"),
    (r"-----(BEGIN|END) [A-Z ]*PRIVATE KEY", "is a key that is cut off or damaged"),
)
"""Patterns for what a file may hold instead of a private key, each with the words for the error. The first
match counts.
"""

AppCallSender = Callable[[Call], Awaitable[Outcome]]
"""A function that sends a call as the App."""


@dataclass(frozen=True, slots=True)
class BearerToken:
    """A bearer token for GitHub's API. It may have any length."""

    value: str = field(repr=False)
    until: Instant
    """The time, by our clock, until which the token may be used."""
    since: Instant = Instant(0)
    """The time, by our clock, at which the token arrived."""


@lru_cache(maxsize=1)
def load_private_key(pem: str, variable: str = "ECOS_PRIVATE_KEY") -> RSAPrivateKey:
    """Parse the App's private key, in PKCS#1 or PKCS#8. That takes 50 ms, so the result is cached.

    Raises Misconfigured, which names the ``variable`` that gave the key and never quotes the key.
    """
    # A one-line environment variable often carries the two characters \ and n.
    unfolded = re.sub(r"\s*\n\s*", "\n", pem.replace("\\n", "\n").strip()) + "\n"
    try:
        key = load_pem_private_key(unfolded.encode(), password=None)
    except ValueError, TypeError, UnsupportedAlgorithm:
        flaw = next((flaw for pattern, flaw in _KEY_FLAWS if re.search(pattern, unfolded)), _DEFAULT_KEY_FLAW)
        raise Misconfigured(f"{variable} {flaw}: give the .pem file that GitHub made") from None
    if not isinstance(key, RSAPrivateKey):
        raise Misconfigured(f"{variable} is no RSA key: give the .pem file that GitHub made")
    return key


ANONYMOUS = BearerToken("", Instant(0))
"""The empty token. Requests with it are sent without authorization."""


def parse_configured_token(value: str, variable: str) -> BearerToken:
    """Validate a token that a person has configured, and wrap it for use for as long as it lasts.

    Raises Misconfigured, which names the ``variable``.
    """
    if not _is_valid_bearer_token(value.strip()):
        raise Misconfigured(
            f"{variable} {'is no token' if value.strip() else 'is not set'}: give a token of GitHub's API"
        )
    return BearerToken(value.strip(), Instant(0))


class UserAuth:
    """Holds a user's token from ``source``, and reads it again when GitHub refuses it.

    ``read`` returns the token that the source has now, and may block.
    """

    def __init__(
        self, token: BearerToken, source: str, read: Callable[[], BearerToken | None], now: Callable[[], Instant]
    ) -> None:
        self.token = token
        self.source = source
        self._read_token = read
        self._now = now
        remedy = "run `gh auth login`" if source == "gh" else "a new one needs a restart"
        self.refusal_message = f"the token from {source} {TOKEN_REFUSED_PHRASE} and may have expired: {remedy}"
        self._last_read_at = Instant(0)
        self._read_lock = asyncio.Lock()

    async def try_renew_token(self, refused: BearerToken) -> bool:
        """Read the token from its source again if that is due, and return whether it differs from the
        ``refused`` one by now.

        Concurrent callers share one read.
        """
        async with self._read_lock:
            if self.token is refused and abs(self._now() - self._last_read_at) >= TOKEN_REREAD_INTERVAL:
                self._last_read_at = self._now()
                with suppress(Misconfigured):
                    current = await asyncio.to_thread(self._read_token)
                    self.token = current or refused
        return self.token.value != refused.value


class AppAuth:
    """Creates and caches the App's JWT and the tokens of its installations.

    ``now`` is the wall clock. GitHub's own time is learnt when GitHub refuses ours. A process without the
    App's ``key`` passes a relay in its place, which has another process make the App's calls.
    """

    def __init__(self, app_id: str, key: RSAPrivateKey | AppCallSender, now: Callable[[], Instant]) -> None:
        self._app_id = app_id
        self._key = key if isinstance(key, RSAPrivateKey) else None
        self.relay: AppCallSender | None = None if isinstance(key, RSAPrivateKey) else key
        self._now = now
        self._clock_skew_ms = 0
        self._jwt: BearerToken | None = None
        self._tokens: dict[InstallationId, BearerToken] = {}
        self._token_requests: dict[InstallationId, asyncio.Task[BearerToken | Outcome]] = {}

    def get_jwt(self) -> BearerToken:
        """Return the App's own token, a JWT that is signed with RS256. It is signed again after some minutes."""
        assert self._key is not None, "calls of the App go to the relay"
        now = self._now()
        if self._jwt is None or now >= self._jwt.until:
            github_now = now + self._clock_skew_ms
            claims = {
                "iat": (github_now - JWT_BACKDATING) // 1000,
                "exp": (github_now + JWT_LIFETIME) // 1000,
                "iss": self._app_id,
            }
            signed = jwt.encode(claims, jwt.Key.load(self._key, "RS256"), algorithm="RS256")
            self._jwt = BearerToken(signed, Instant(now + JWT_REUSE_TIME))
        return self._jwt

    async def get_installation_token(
        self, installation: InstallationId, exchange: AppCallSender
    ) -> BearerToken | Outcome:
        """Return a token of ``installation``, from the cache or from GitHub. Concurrent callers share one request.

        If there is no token, return GitHub's answer if that is a rate limit, and :class:`NoToken` if GitHub
        issues none. In all other cases return :class:`NoAnswer`, because the caller's call was not sent.
        """
        cached = self._tokens.get(installation)
        if cached is not None and self._now() < cached.until:
            return cached
        request = self._token_requests.get(installation)
        if request is None:
            request = asyncio.create_task(self._fetch_token(installation, exchange))
            self._token_requests[installation] = request
            request.add_done_callback(lambda _: self._token_requests.pop(installation, None))
        # A caller that stops waiting must not cancel the request for the others.
        return await asyncio.shield(request)

    async def cancel_token_requests(self) -> None:
        """Cancel the pending requests for tokens, which outlive cancelled callers. Callers that still wait
        are cancelled too.
        """
        await cancel_and_wait(*self._token_requests.values())

    def discard_token(self, installation: InstallationId, token: BearerToken) -> None:
        """Drop ``token``, which GitHub refused, from the cache. A newer token that was fetched meanwhile stays."""
        if self._tokens.get(installation) is token:
            del self._tokens[installation]

    def may_be_outdated(self, token: BearerToken) -> bool:
        """Return whether ``token`` is old enough that the installation may have gained repositories that the
        token does not cover.
        """
        return self._now() >= token.since + TOKEN_MARGIN

    def correct_clock_skew(self, date: str | None) -> bool:
        """Learn GitHub's time from its ``Date`` header. Return True if our time was wrong, so that a new JWT
        may be accepted.
        """
        github_now = parse_http_instant(date)
        if github_now is None:
            return False
        skew = github_now - self._now()
        if abs(skew - self._clock_skew_ms) < MIN_CLOCK_CORRECTION:
            return False
        self._clock_skew_ms = skew
        self._jwt = None
        return True

    def reset_clock_skew(self) -> None:
        """Sign JWTs with our own time again, because GitHub's refusal had another reason than the clock."""
        self._clock_skew_ms = 0
        self._jwt = None

    async def _fetch_token(self, installation: InstallationId, exchange: AppCallSender) -> BearerToken | Outcome:
        """Request a new token of ``installation`` and cache it, or return the outcome that explains why there
        is none.
        """
        outcome = await exchange(Call(None, "POST", f"/app/installations/{installation}/access_tokens"))
        match outcome:
            case GitHubAnswer(status=201, body={"token": str(value)}) if _is_valid_bearer_token(value):
                until = self._compute_token_expiry(outcome.body.get("expires_at"))
                token = BearerToken(value, until, self._now())
                self._tokens[installation] = token
                return token
            case GitHubAnswer() if is_rate_limited(outcome):
                return outcome
            case GitHubAnswer(status=403 | 404 as status):
                return NoToken(installation, f"no token: GitHub answered {status}")
            case GitHubAnswer(status=status):
                problem = f"GitHub answered {status}"
            case NoAnswer(reason=reason):
                problem = reason
            case NoToken():
                raise AssertionError("the App's own calls need no token of an installation")
        return NoAnswer(f"no token for installation {installation}: {problem}", sent=False)

    def _compute_token_expiry(self, expires_at: object) -> Instant:
        """Return until when a token is used: a minute before it expires, but at least a minute and at most an
        hour from now.

        If that time is wrong, a 401 corrects it.
        """
        now = self._now()
        try:
            local_expiry = to_instant(parse_shape(expires_at, datetime, "a token")) - self._clock_skew_ms - TOKEN_MARGIN
        except Outage:
            local_expiry = now
        return Instant(min(max(local_expiry, now + TOKEN_MARGIN), now + MAX_TOKEN_LIFETIME))


def is_installation_suspended(outcome: Outcome) -> bool:
    """Return whether GitHub refused a valid token because its installation was suspended meanwhile."""
    if not isinstance(outcome, GitHubAnswer) or outcome.status != 403:
        return False
    message = outcome.body.get("message") if isinstance(outcome.body, dict) else None
    return isinstance(message, str) and "suspended" in message and not is_rate_limited(outcome)


def is_outside_token_scope(outcome: Outcome) -> bool:
    """Return whether GitHub refused a valid token because the token does not cover what was asked for."""
    if not isinstance(outcome, GitHubAnswer) or outcome.status != 403:
        return False
    message = outcome.body.get("message") if isinstance(outcome.body, dict) else None
    return isinstance(message, str) and "not accessible by integration" in message


def _is_valid_bearer_token(value: str) -> bool:
    """Return whether ``value`` may be sent as a token in a header.

    RFC 6750 §2.1 is stricter, but GitHub has changed the format of its tokens before.
    """
    return value.isascii() and value.isprintable() and value.strip() != "" and " " not in value
