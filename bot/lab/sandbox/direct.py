"""Calls the sandbox's world directly, in place of the client for GitHub: without a socket, and with an answer at once.

Like the real client, it authenticates, and follows redirects of reads. It must not change the world's answers.
"""

from collections.abc import Callable
from copy import replace
from dataclasses import dataclass
from urllib.parse import parse_qsl, unquote, urlsplit

from bot.basics.vocabulary import HOUR, InstallationId, Instant
from bot.github.port import NOT_MODIFIED_HEADER, Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.lab.sandbox.log_storage import serve_log
from bot.lab.sandbox.model.records import Token
from bot.lab.sandbox.shapes.json import decode, encode
from bot.lab.sandbox.wire import Answered, Request
from bot.lab.sandbox.world import World

JWT_LIFE = 400_000
"""Milliseconds for which a signed JWT is used again, since signing takes longer than the rest of a call."""
_FOR_EVER = Instant(2**53)


@dataclass(frozen=True, slots=True)
class Port:
    """Authenticates as the App or one of its installations. Tokens never expire here: the real client renews them.

    ``signed``: returns a JWT of the App that is valid for :data:`JWT_LIFE` from the given time. ``user``: a
    user's token for all calls. With ``cache``, it asks conditionally, and an installation's token changes each hour.
    """

    world: World
    signed: Callable[[Instant], str]
    user: str | None = None
    cache: dict[Call, GitHubAnswer] | None = None

    def send(self, call: Call, now: Instant) -> Outcome:
        outcome = self._send(call, now)
        if isinstance(outcome, GitHubAnswer) and outcome.status == 301 and not call.is_write:
            path = urlsplit(outcome.headers["location"]).path
            return self._send(replace(call, path=path), now)
        if isinstance(outcome, GitHubAnswer) and outcome.status == 302 and call.is_job_log_request:
            link = urlsplit(outcome.headers["location"])
            request = Request("GET", link.path, dict(parse_qsl(link.query)))
            log = serve_log(self.world.store, request, now)
            return GitHubAnswer(log.status, body=log.body.decode())
        return outcome

    def _send(self, call: Call, now: Instant) -> Outcome:
        if not self.user and call.installation is not None and not self._lets_in(call.installation):
            return NoToken(call.installation, "no token: GitHub answered 403")
        headers = {"authorization": f"Bearer {self._credential(call.installation, now)}"}
        cache = self.cache if call.etag is None and call.method == "GET" else None
        known = cache.get(call) if cache is not None else None
        if etag := known.headers["etag"] if known else call.etag:
            headers["if-none-match"] = etag
        request = Request(call.method, unquote(call.path), dict(call.query), headers, encode(call.body))
        answer = self.world.handle(request, now)
        if not isinstance(answer, Answered):
            return NoAnswer(answer.kind, sent=True)
        response = answer.response
        if known is not None and response.status == 304:
            return replace(known, headers={**known.headers, **response.headers, NOT_MODIFIED_HEADER: "1"})
        outcome = GitHubAnswer(response.status, response.headers, decode(response.body))
        if cache is not None and response.status == 200:
            cache[call] = outcome
        return outcome

    def _credential(self, installation: InstallationId | None, now: Instant) -> str:
        if self.user:
            return self.user
        if installation is not None:
            return self._token(installation, "" if self.cache is None else f"_{now // HOUR}")
        return self.signed(Instant(now - now % JWT_LIFE))

    def _lets_in(self, installation: InstallationId) -> bool:
        known = self.world.store.installations.get(installation)
        return known is not None and known.suspended is None

    def _token(self, installation: InstallationId, age: str) -> str:
        store, text = self.world.store, f"ghs_{installation}{age}"
        if installation in store.installations and text not in store.tokens:
            token = Token(text, installation, None, store.app.permissions, _FOR_EVER)
            self.world.store = replace(store, tokens=store.tokens.set(text, token))
        return text
