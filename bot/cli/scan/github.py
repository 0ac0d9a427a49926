"""The GitHub client of a scan: it only reads, with a user's token or none, and sends four requests at a time.

A failure that a few retries do not cure ends the scan, with one line on its cause and its remedy.
"""

import asyncio
import re
from copy import replace
from urllib.parse import urlsplit

from bot.basics.errors import BrokenInvariant, Outage
from bot.basics.vocabulary import Duration, Instant, RepoName
from bot.cli.output.times import format_output_time
from bot.cli.scan.estimated_rights import EstimatedRights
from bot.config.user_token import SIGN_IN_ADVICE
from bot.github.error_message import extract_error_message
from bot.github.limits import MINUTE, RateLimits, is_rate_limited, read_retry_time
from bot.github.port import Call, GitHub, GitHubAnswer, NoAnswer, Outcome
from bot.github.reader import find_repository_in_path, is_repository_blocked
from bot.github.spending.response_times import MAX_RESPONSE_TIME, ResponseTimes
from bot.system.clock import wall_clock
from bot.system.network.failures import has_remedy

MAX_CONCURRENT_REQUESTS = 4
RETRY_DELAYS_SECONDS = (0.5, 2.0)
"""How long to wait before each retry of a failed request."""
MAX_RATE_LIMIT_WAIT = Duration(2 * MINUTE)
"""The scan waits for a rate limit that ends within this time, and stops at a longer one."""
MAX_FAILING_REPOSITORIES = 3
_GIVEN_UP = GitHubAnswer(403, body={"block": {}})
"""The answer for a repository that keeps failing. Like that of a blocked one, its import stays unfinished."""
_SSO_URL = re.compile(r"url=(https://[\w./:?=&%-]+)")


class ScanInterrupted(Outage):
    """Raised when a failure of GitHub, the network or the token keeps the scan from going on now."""


class RateLimited(ScanInterrupted):
    """Raised when GitHub's rate limit stops the scan."""


class ReadOnlyGitHub:
    """A GitHub client for scans that sends only GET requests, paces them, and retries failed ones.

    It implements ``GitHub``, except that it raises ScanInterrupted when it gives up.
    """

    def __init__(self, client: GitHub, api: str, token_source: str) -> None:
        self.token_source = token_source
        """Where the token came from, or an empty string if there is no token."""
        self.request_count = 0
        self._client = client
        self._host = urlsplit(api).netloc
        self._request_slots = asyncio.Semaphore(MAX_CONCURRENT_REQUESTS)
        self._response_times = ResponseTimes(MINUTE)
        self._response_time_budget_ms: int = RateLimits().background_response_time
        self.resume_at = Instant(0)
        """The time until which GitHub has asked this client to wait."""
        self.last_date_header: str | None = None
        """The ``date`` header of GitHub's last answer."""
        self.blocked_repositories: set[RepoName] = set()
        """The casefolded names of the repositories that GitHub has blocked, as far as its answers have shown."""
        self.failing_repositories: dict[RepoName, str] = {}
        """The casefolded names of the repositories that were given up, each with how GitHub failed."""
        self.dispensable_repositories: set[RepoName] = set()
        """The casefolded names of the repositories of which a few may be given up without ending the scan."""
        self.estimated_rights: EstimatedRights | None = None
        """If set, this answers the questions about people's rights that GitHub refuses."""
        self._failure: ScanInterrupted | None = None

    async def send(self, call: Call) -> GitHubAnswer:
        if call.method != "GET":
            raise BrokenInvariant(f"a scan was about to {call.method} {call.path}")
        if self.estimated_rights:
            return await self.estimated_rights.send(call, self._get)
        return await self._get(call)

    async def _get(self, call: Call) -> GitHubAnswer:
        if not self.token_source and "/collaborators" in call.path:
            return GitHubAnswer(403)  # GitHub never shows collaborators to an anonymous client.
        async with self._request_slots:
            try:
                answer = await self._send_with_retries(call)
            except ScanInterrupted as failure:
                self._failure = self._failure or failure
                raise
        self.last_date_header = answer.headers.get("date")
        if is_repository_blocked(answer) and (name := find_repository_in_path(call)):
            self.blocked_repositories.add(name)
        # The limits are obeyed here, so the pacer of the decisions must not wait for them.
        headers = {name: value for name, value in answer.headers.items() if "ratelimit" not in name}
        return replace(answer, headers=headers)

    async def _send_with_retries(self, call: Call) -> GitHubAnswer:
        repository = find_repository_in_path(call)
        for pause in (*RETRY_DELAYS_SECONDS, None):
            if repository in self.failing_repositories:
                return _GIVEN_UP
            outcome = await self._send_paced(call)
            if isinstance(outcome, GitHubAnswer) and is_rate_limited(outcome):
                self._handle_rate_limit(outcome, is_last_try=pause is None)
            elif isinstance(outcome, GitHubAnswer) and outcome.status < 500:
                return self._validate_answer(outcome)
            elif pause is not None:
                await asyncio.sleep(pause)
        failure = str(outcome.status) if isinstance(outcome, GitHubAnswer) else outcome.reason
        has_reached_github = isinstance(outcome, GitHubAnswer) or (isinstance(outcome, NoAnswer) and outcome.sent)
        if repository and has_reached_github and self._may_give_up(repository):
            self.failing_repositories[repository] = failure
            return _GIVEN_UP
        if isinstance(outcome, GitHubAnswer):
            raise ScanInterrupted(f"GitHub answers {outcome.status}: try again later")
        if has_remedy(outcome.reason):
            raise ScanInterrupted(f"No answer from {self._host}: {outcome.reason}")
        raise ScanInterrupted(
            f"No answer from {self._host} ({outcome.reason}): check the network, a proxy, and ECOS_GITHUB_API_URL"
        )

    def _may_give_up(self, repository: RepoName) -> bool:
        """Tell whether the fault seems to lie with ``repository``, and not with all of GitHub."""
        failing_count = len({repository, *self.failing_repositories})
        tolerated_count = min(MAX_FAILING_REPOSITORIES, len(self.dispensable_repositories) // 2)
        return repository in self.dispensable_repositories and failing_count <= tolerated_count

    async def _send_paced(self, call: Call) -> Outcome:
        """Wait until both the rate limit and the budget of response times allow a request, and then send
        ``call`` once.
        """
        while self._failure is None:
            now = wall_clock()
            ready_at = max(self.resume_at, self._response_times.find_send_time(self._response_time_budget_ms, now))
            if ready_at <= now:
                break
            await asyncio.sleep((ready_at - now) / 1000)
        if self._failure is not None:
            raise self._failure
        self.request_count += 1
        self._response_times.record_send(call, wall_clock())
        outcome = await self._client.send(call)
        self._response_times.record_outcome(call, outcome, wall_clock())
        return outcome

    def _handle_rate_limit(self, answer: GitHubAnswer, *, is_last_try: bool) -> None:
        """Slow down and pause for a short rate limit. Raise RateLimited for a long or used-up one, or on the
        last try.
        """
        now = wall_clock()
        until = read_retry_time(answer, now) or Instant(now + MINUTE)
        is_used_up = answer.headers.get("x-ratelimit-remaining") == "0"
        if is_last_try or is_used_up or until - now > MAX_RATE_LIMIT_WAIT:
            advice = f"try again after {format_output_time(Instant(until + MINUTE), '%H:%M %Z')}"
            if self.token_source:
                raise RateLimited(f"GitHub's rate limit is used up: {advice}")
            raise RateLimited(f"GitHub's rate limit without a token is used up: {SIGN_IN_ADVICE}, or {advice}")
        # Halve the budget only once for requests that were under way together.
        if now >= self.resume_at:
            self._response_time_budget_ms = max(MAX_RESPONSE_TIME, self._response_time_budget_ms // 2)
        self.resume_at = max(self.resume_at, until)

    def _validate_answer(self, answer: GitHubAnswer) -> GitHubAnswer:
        """Return ``answer``, or raise ScanInterrupted if it shows a wrong API address, a refused token or
        missing SSO.
        """
        if answer.status == 200 and answer.body is None:
            raise ScanInterrupted(
                "The answer is not from GitHub's API: check ECOS_GITHUB_API_URL (it ends in /api/v3 for a server)"
            )
        if answer.status == 401 and not self.token_source:
            raise ScanInterrupted(f"{self._host} shows nothing without a token: {SIGN_IN_ADVICE}")
        if answer.status == 401:
            remedy = "run `gh auth login`" if self.token_source == "gh" else "replace it, or unset it"
            raise ScanInterrupted(
                f"GitHub refuses the token from {self.token_source}, which may have expired: {remedy}"
            )
        sso = answer.headers.get("x-github-sso", "")
        if answer.status == 403 and (sso or "SAML" in extract_error_message(answer.body)):
            location = url_match[1] if (url_match := _SSO_URL.search(sso)) else "the token's settings on GitHub"
            raise ScanInterrupted(
                f"The organization requires SSO for the token from {self.token_source}: authorize it at {location}"
            )
        return answer
