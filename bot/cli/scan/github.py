"""GitHub as a scan uses it: with a user's token or none, only for reading, and four requests at a time.

A failure that a few retries do not cure ends the scan, with one line on its cause and its remedy.
"""

import asyncio
import re
from dataclasses import replace
from urllib.parse import urlsplit

from bot.config.user_token import SIGN_IN_ADVICE
from bot.errors import BrokenInvariant, Outage
from bot.github.limits import MINUTE, RateLimits, is_rate_limited, read_retry_time
from bot.github.port import Call, GitHub, GitHubAnswer, Outcome
from bot.github.spending.response_times import MAX_RESPONSE_TIME, ResponseTimes
from bot.orchestrator.say.log_text import format_timestamp
from bot.system.clock import wall_clock
from bot.system.network.failures import has_remedy
from bot.vocabulary import Duration, Instant

AT_ONCE = 4
PAUSES = (0.5, 2.0)
"""Seconds before a request that failed is sent again."""
SHORT_LIMIT = Duration(2 * MINUTE)
"""A rate limit that ends so soon is waited for."""
_SSO = re.compile(r"url=(https://[\w./:?=&%-]+)")


class Interrupted(Outage):
    """The scan cannot go on now."""


class RateLimited(Interrupted):
    pass


class ReadOnly:
    """Implements ``GitHub``, except that it raises Interrupted. ``source``: of the token; empty without one.

    ``resume``: until when GitHub asked it to wait. ``date``: the header of its last answer.
    """

    def __init__(self, client: GitHub, api: str, source: str) -> None:
        self.source = source
        self.requests = 0
        self._client = client
        self._host = urlsplit(api).netloc
        self._room = asyncio.Semaphore(AT_ONCE)
        self._response_times = ResponseTimes(MINUTE)
        self._most_time: int = RateLimits().background_response_time
        self.resume = Instant(0)
        self.date: str | None = None
        self._failure: Interrupted | None = None

    async def send(self, call: Call) -> GitHubAnswer:
        if call.method != "GET":
            raise BrokenInvariant(f"a scan was about to {call.method} {call.path}")
        if not self.source and "/collaborators" in call.path:
            return GitHubAnswer(403)  # GitHub never shows collaborators to an anonymous client.
        async with self._room:
            try:
                answer = await self._answered(call)
            except Interrupted as failure:
                self._failure = self._failure or failure
                raise
        self.date = answer.headers.get("date")
        # The limits are obeyed here, so the pacer of the decisions must not wait for them.
        headers = {name: one for name, one in answer.headers.items() if "ratelimit" not in name}
        return replace(answer, headers=headers)

    async def _answered(self, call: Call) -> GitHubAnswer:
        for pause in (*PAUSES, None):
            outcome = await self._send_paced(call)
            if isinstance(outcome, GitHubAnswer) and is_rate_limited(outcome):
                self._limited(outcome, last=pause is None)
            elif isinstance(outcome, GitHubAnswer) and outcome.status < 500:
                return self._accepted(outcome)
            elif pause is not None:
                await asyncio.sleep(pause)
        if isinstance(outcome, GitHubAnswer):
            raise Interrupted(f"GitHub answers {outcome.status}: run the scan again later")
        if has_remedy(outcome.reason):
            raise Interrupted(f"No answer from {self._host}: {outcome.reason}")
        raise Interrupted(
            f"No answer from {self._host} ({outcome.reason}): check the network, a proxy, and ECOS_GITHUB_API_URL"
        )

    async def _send_paced(self, call: Call) -> Outcome:
        """Send ``call`` once, when no rate limit and no sum of response times is in the way."""
        while self._failure is None:
            now = wall_clock()
            ready = max(self.resume, self._response_times.find_send_time(self._most_time, now))
            if ready <= now:
                break
            await asyncio.sleep((ready - now) / 1000)
        if self._failure is not None:
            raise self._failure
        self.requests += 1
        self._response_times.record_send(call, wall_clock())
        outcome = await self._client.send(call)
        self._response_times.record_outcome(call, outcome, wall_clock())
        return outcome

    def _limited(self, answer: GitHubAnswer, *, last: bool) -> None:
        now = wall_clock()
        until = read_retry_time(answer, now) or Instant(now + MINUTE)
        used_up = answer.headers.get("x-ratelimit-remaining") == "0"
        if last or used_up or until - now > SHORT_LIMIT:
            again = (
                f"run the scan again after {format_timestamp(Instant(until + MINUTE))[11:16]} UTC"
            )
            if self.source:
                raise RateLimited(f"GitHub's rate limit is used up: {again}")
            raise RateLimited(
                f"GitHub's rate limit without a token is used up: {SIGN_IN_ADVICE}, or {again}"
            )
        # Halve the budget only once for requests that were under way together.
        if now >= self.resume:
            self._most_time = max(MAX_RESPONSE_TIME, self._most_time // 2)
        self.resume = max(self.resume, until)

    def _accepted(self, answer: GitHubAnswer) -> GitHubAnswer:
        if answer.status == 200 and answer.body is None:
            raise Interrupted(
                "The answer is not from GitHub's API: check ECOS_GITHUB_API_URL (it ends in /api/v3 for a server)"
            )
        if answer.status == 401 and not self.source:
            raise Interrupted(f"{self._host} shows nothing without a token: {SIGN_IN_ADVICE}")
        if answer.status == 401:
            remedy = "run `gh auth login`" if self.source == "gh" else "replace it, or unset it"
            raise Interrupted(
                f"GitHub refuses the token from {self.source}, which may have expired: {remedy}"
            )
        sso = answer.headers.get("x-github-sso", "")
        if answer.status == 403 and (sso or "SAML" in message_of(answer)):
            where = found[1] if (found := _SSO.search(sso)) else "the token's settings on GitHub"
            raise Interrupted(
                f"The organization requires SSO for the token from {self.source}: authorize it at {where}"
            )
        return answer


def message_of(answer: GitHubAnswer) -> str:
    message = answer.body.get("message") if isinstance(answer.body, dict) else None
    return " ".join(message.split())[:200] if isinstance(message, str) else ""
