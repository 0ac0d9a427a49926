"""How ecos authenticates to GitHub: with the App's signed token and a token for each installation, or as a user.

Keeps secrets in memory only: none may reach a log, a ``repr`` or the reason of an outcome.
https://docs.github.com/apps/creating-github-apps/authenticating-with-a-github-app
"""

import asyncio
import re
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from email.utils import parsedate_to_datetime
from functools import lru_cache

import jwt
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateKey
from cryptography.hazmat.primitives.serialization import load_pem_private_key

from bot.errors import Misconfigured, Outage
from bot.github.limits import is_limit
from bot.github.objects import instant, parse
from bot.github.port import REFUSED, Answer, Call, NoAnswer, NoToken, Outcome
from bot.system.tasks import cancel_and_wait
from bot.vocabulary import Duration, InstallationId, Instant

BACK_DATED = Duration(60_000)
"""GitHub refuses a JWT from the future, and clocks differ."""
JWT_LIFE = Duration(8 * 60_000)
"""Counted from now. GitHub allows ten minutes from ``iat``: this leaves a minute for clocks that differ."""
JWT_REUSE = Duration(5 * 60_000)
TOKEN_MARGIN = Duration(60_000)
TOKEN_LONGEST = Duration(59 * 60_000)
"""A token lasts an hour; if one seems to last longer, a clock is wrong."""
SKEW_NOTICED = Duration(30_000)
REREAD = Duration(10_000)
"""How often a user's token is looked for while GitHub refuses it."""

_NO_KEY = "is no private key in PEM"
_FLAWS = (
    (r"\A\s*\Z", "is empty"),
    (r"PUBLIC KEY-----|\Assh-", "is a public key"),
    (r"BEGIN CERTIFICATE", "is a certificate"),
    (r"BEGIN OPENSSH", "is a key in the format of OpenSSH"),
    (r"ENCRYPTED", "is encrypted"),
    (r"-----(BEGIN|END) [A-Z ]*PRIVATE KEY", "is a key that is cut off or damaged"),
)
"""What a file holds instead of a private key, by the first sign that it has."""

Exchange = Callable[[Call], Awaitable[Outcome]]
"""Sends a call as the App."""


@dataclass(frozen=True, slots=True)
class Token:
    """A bearer token of any length; usable ``until`` then, by our clock, which showed ``since`` when it arrived."""

    value: str = field(repr=False)
    until: Instant
    since: Instant = Instant(0)


@lru_cache(maxsize=1)
def load_key(pem: str, variable: str = "ECOS_PRIVATE_KEY") -> RSAPrivateKey:
    """Parse the App's private key, PKCS#1 or PKCS#8 (50 ms, so once).

    Raises Misconfigured, which names the ``variable`` that gave the key and never quotes it.
    """
    # A one-line environment variable often carries the two characters \ and n.
    unfolded = re.sub(r"\s*\n\s*", "\n", pem.replace("\\n", "\n").strip()) + "\n"
    try:
        key = load_pem_private_key(unfolded.encode(), password=None)
    except (ValueError, TypeError, UnsupportedAlgorithm):
        flaw = next((flaw for sign, flaw in _FLAWS if re.search(sign, unfolded)), _NO_KEY)
        raise Misconfigured(f"{variable} {flaw}: give the .pem file that GitHub made") from None
    if not isinstance(key, RSAPrivateKey):
        raise Misconfigured(f"{variable} is no RSA key: give the .pem file that GitHub made")
    return key


ANONYMOUS = Token("", Instant(0))
"""Requests with it are sent without a token."""


def given_token(value: str, variable: str) -> Token:
    """A token that somebody made, for as long as it lasts. Raises Misconfigured, which names the ``variable``."""
    if not _is_bearer(value.strip()):
        raise Misconfigured(
            f"{variable} {'is no token' if value.strip() else 'is not set'}: give a token of GitHub's API"
        )
    return Token(value.strip(), Instant(0))


class UserAuth:
    """A user's token from ``source``. ``read`` returns the token that is there now, and may block."""

    def __init__(
        self,
        token: Token,
        source: str,
        read: Callable[[], Token | None],
        now: Callable[[], Instant],
    ) -> None:
        self.token = token
        self.source = source
        self._read = read
        self._now = now
        remedy = "run `gh auth login`" if source == "gh" else "a new one needs a restart"
        self.refusal = f"the token from {source} {REFUSED} and may have expired: {remedy}"
        self._read_at = Instant(0)
        self._reading = asyncio.Lock()

    async def renewed(self, refused: Token) -> bool:
        """Whether there is another token than the ``refused`` one by now. Concurrent callers share one look."""
        async with self._reading:
            if self.token is refused and abs(self._now() - self._read_at) >= REREAD:
                self._read_at = self._now()
                with suppress(Misconfigured):
                    current = await asyncio.to_thread(self._read)
                    self.token = current or refused
        return self.token.value != refused.value


class AppAuth:
    """Makes and caches tokens. ``now`` is the wall clock; GitHub's own time is learnt when it refuses ours.

    A process without the App's ``key`` gives a ``relay`` in its place, which has another one make the App's calls.
    """

    def __init__(
        self, app_id: str, key: RSAPrivateKey | Exchange, now: Callable[[], Instant]
    ) -> None:
        self._app_id = app_id
        self._key = key if isinstance(key, RSAPrivateKey) else None
        self.relay: Exchange | None = None if isinstance(key, RSAPrivateKey) else key
        self._now = now
        self._skew = 0
        self._jwt: Token | None = None
        self._tokens: dict[InstallationId, Token] = {}
        self._flights: dict[InstallationId, asyncio.Task[Token | Outcome]] = {}

    def jwt(self) -> Token:
        """The App's own token: RS256, signed again after some minutes."""
        assert self._key is not None, "calls of the App go to the relay"
        now = self._now()
        if self._jwt is None or now >= self._jwt.until:
            theirs = now + self._skew
            claims = {
                "iat": (theirs - BACK_DATED) // 1000,
                "exp": (theirs + JWT_LIFE) // 1000,
                "iss": self._app_id,
            }
            signed = jwt.encode(claims, self._key, algorithm="RS256")
            self._jwt = Token(signed, Instant(now + JWT_REUSE))
        return self._jwt

    async def token(self, installation: InstallationId, exchange: Exchange) -> Token | Outcome:
        """A token of ``installation``; concurrent callers share one request.

        Without one: GitHub's answer if that is a rate limit, :class:`NoToken` if GitHub issues none, else
        :class:`NoAnswer`, because nothing was sent.
        """
        known = self._tokens.get(installation)
        if known is not None and self._now() < known.until:
            return known
        flight = self._flights.get(installation)
        if flight is None:
            flight = asyncio.create_task(self._fetch(installation, exchange))
            self._flights[installation] = flight
            flight.add_done_callback(lambda _: self._flights.pop(installation, None))
        # A caller that stops waiting must not cancel the request for the others.
        return await asyncio.shield(flight)

    async def cancel_requests(self) -> None:
        """End the requests for tokens, which outlive cancelled callers. Callers that still wait are cancelled."""
        await cancel_and_wait(*self._flights.values())

    def forget(self, installation: InstallationId, token: Token) -> None:
        """Drop ``token``, which GitHub refused; a newer one that was fetched meanwhile stays."""
        if self._tokens.get(installation) is token:
            del self._tokens[installation]

    def outdated(self, token: Token) -> bool:
        """Whether ``token`` is old enough that the installation may have got repositories that it does not cover."""
        return self._now() >= token.since + TOKEN_MARGIN

    def learn_clock(self, date: str | None) -> bool:
        """Learn GitHub's time from its ``Date`` header; true if ours was wrong, so that a new JWT may be accepted."""
        try:
            theirs = parsedate_to_datetime(date or "").timestamp() * 1000
        except (ValueError, OverflowError):
            return False
        skew = int(theirs) - self._now()
        if abs(skew - self._skew) < SKEW_NOTICED:
            return False
        self._skew = skew
        self._jwt = None
        return True

    def trust_own_clock(self) -> None:
        """Use our own time again: the refusal had another reason."""
        self._skew = 0
        self._jwt = None

    async def _fetch(self, installation: InstallationId, exchange: Exchange) -> Token | Outcome:
        outcome = await exchange(
            Call(None, "POST", f"/app/installations/{installation}/access_tokens")
        )
        match outcome:
            case Answer(status=201, body={"token": str(value)}) if _is_bearer(value):
                until = self._usable_until(outcome.body.get("expires_at"))
                token = Token(value, until, self._now())
                self._tokens[installation] = token
                return token
            case Answer() if is_limit(outcome):
                return outcome
            case Answer(status=403 | 404 as status):
                return NoToken(installation, f"no token: GitHub answered {status}")
            case Answer(status=status):
                why = f"GitHub answered {status}"
            case NoAnswer(reason=reason):
                why = reason
            case NoToken():
                raise AssertionError("the App's own calls need no token of an installation")
        return NoAnswer(f"no token for installation {installation}: {why}", sent=False)

    def _usable_until(self, expires_at: object) -> Instant:
        """A minute before its end, but at least a minute and at most an hour from now: a 401 corrects the rest."""
        now = self._now()
        try:
            ours = instant(parse(expires_at, datetime, "a token")) - self._skew - TOKEN_MARGIN
        except Outage:
            ours = now
        return Instant(min(max(ours, now + TOKEN_MARGIN), now + TOKEN_LONGEST))


def suspended(outcome: Outcome) -> bool:
    """Whether a valid token is refused because its installation was suspended meanwhile."""
    if not isinstance(outcome, Answer) or outcome.status != 403:
        return False
    message = outcome.body.get("message") if isinstance(outcome.body, dict) else None
    return isinstance(message, str) and "suspended" in message and not is_limit(outcome)


def out_of_reach(outcome: Outcome) -> bool:
    """Whether a valid token is refused because it does not cover what was asked for."""
    if not isinstance(outcome, Answer) or outcome.status != 403:
        return False
    message = outcome.body.get("message") if isinstance(outcome.body, dict) else None
    return isinstance(message, str) and "not accessible by integration" in message


def _is_bearer(value: str) -> bool:
    """Whether ``value`` may be in a header (RFC 6750 §2.1 is stricter, and GitHub has changed its format before)."""
    return value.isascii() and value.isprintable() and value.strip() != "" and " " not in value
