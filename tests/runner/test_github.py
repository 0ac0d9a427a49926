"""How the runner's calls reach GitHub: rate limits, redirects, proxies and the token."""

import asyncio
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Instant, IssueRef, RepoName
from bot.github.app_auth import UserAuth, parse_configured_token
from bot.github.limits import LimitScope, RateLimits
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.runner.github import limit_gate
from bot.runner.github import sender as runner_github
from bot.runner.github.limit_gate import LimitGate
from bot.runner.github.pulls import PullRequestClient
from bot.runner.github.sender import RunnerGitHub
from bot.system.network import proxies
from bot.system.tasks import cancel_and_wait
from tests.github.tiny_server import ReceivedRequest, Say, TinyServer

pytestmark = pytest.mark.anyio
READ = Call(None, "GET", "/repos/acme/api")
WRITE = Call(None, "POST", "/repos/acme/api/pulls", body={"title": "Été \ud800"})
SECONDARY_LIMIT = Say(403, {"message": "You have exceeded a secondary rate limit."})
TOO_QUICK = Say(422, {"message": "Validation Failed", "errors": [{"message": "was submitted too quickly"}]})
QUICK_LIMITS = RateLimits().speed_up(10_000)


@asynccontextmanager
async def connect(*answers: Say, limits: RateLimits | None = None) -> AsyncIterator[tuple[RunnerGitHub, TinyServer]]:
    """Connect to a server that gives these answers in turn, and then none."""
    waiting = asyncio.Queue[Say]()
    for answer in answers:
        waiting.put_nowait(answer)

    async def give_answer(_: ReceivedRequest) -> Say:
        return await waiting.get()

    renewed = parse_configured_token("the-second-token", "gh")
    auth = UserAuth(parse_configured_token("the-first-token", "gh"), "gh", lambda: renewed, lambda: Instant(DAY))
    async with TinyServer(give_answer) as server, RunnerGitHub(server.url, auth, LimitGate(limits)) as github:
        yield github, server


@pytest.mark.slow
async def test_write_is_repeated_no_sooner_than_retry_after() -> None:
    async with connect(Say(403, headers={"retry-after": "1"}), Say(201)) as (github, server):
        began = time.monotonic()
        await github.send(WRITE)
    assert time.monotonic() - began >= 1
    assert [asked.body for asked in server.asked] == [WRITE.body] * 2


@pytest.mark.parametrize(
    "limit",
    [
        Say(429, headers={"retry-after": "600"}),
        Say(429, headers={"retry-after": "Wed, 21 Oct 2026 07:28:00 GMT"}),
        Say(403, headers={"x-ratelimit-remaining": "0", "x-ratelimit-reset": "9999999999"}),
        Say(403, headers={"x-ratelimit-remaining": "0", "x-ratelimit-reset": "soon"}),
        SECONDARY_LIMIT,
    ],
)
async def test_no_further_request_is_sent_during_a_long_rate_limit(limit: Say, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(limit_gate, "LONGEST_UNWATCHED_WAIT", 1_000)
    async with connect(limit, limit) as (github, server):
        for number in (1, 2):
            with pytest.raises(Outage, match="rate limit"):
                await PullRequestClient(github, server.url, str).has_issue_ended(IssueRef(RepoName("a", "b"), number))
    assert len(server.asked) == 1


@pytest.mark.parametrize(
    ("error", "requests"), [(SECONDARY_LIMIT, 3), (TOO_QUICK, 3), (Say(422), 1), (Say(502), 1), (Say(403), 1)]
)
async def test_failed_write_is_repeated_only_for_a_rate_limit_and_only_twice(error: Say, requests: int) -> None:
    async with connect(error, error, error, Say(201), limits=QUICK_LIMITS) as (github, server):
        await github.send(WRITE)
    assert len(server.asked) == requests


@pytest.mark.parametrize(("limit", "scope"), [(SECONDARY_LIMIT, LimitScope.REQUESTS), (TOO_QUICK, LimitScope.CONTENT)])
async def test_watched_write_is_repeated_until_the_limit_has_ended(limit: Say, scope: LimitScope) -> None:
    told = list[LimitScope]()
    async with connect(*[limit] * 4, Say(201), limits=QUICK_LIMITS) as (github, _):
        github.limit_gate.on_limit = lambda scope, _: told.append(scope)
        answer = await github.send(WRITE)
    assert isinstance(answer, GitHubAnswer)
    assert (answer.status, told) == (201, [scope] * 4)


async def test_limit_on_content_holds_the_writes_of_other_slots_but_no_read() -> None:
    refused = asyncio.Event()
    async with connect(TOO_QUICK, Say(), Say(201)) as (github, server):
        github.limit_gate.on_limit = lambda *_: refused.set()
        first = asyncio.create_task(github.send(WRITE))
        await refused.wait()
        second = asyncio.create_task(github.send(WRITE))
        await github.send(READ)
        assert not first.done()
        assert not second.done()
        await cancel_and_wait(first, second)
    assert server.paths("POST") == [WRITE.path]


@pytest.mark.parametrize(("status", "errors", "requests"), [(502, 2, 3), (503, 9, 4), (404, 1, 1)])
async def test_read_is_repeated_only_after_a_server_error_and_only_three_times(
    status: int, errors: int, requests: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(runner_github, "READ_PAUSES_SECONDS", (0, 0, 0))
    async with connect(*[Say(status)] * errors, Say()) as (github, server):
        await github.send(READ)
    assert len(server.asked) == requests


async def test_redirect_is_followed_only_on_the_same_host() -> None:
    async with connect(Say()) as (_, other):
        renamed = Say(301, headers={"location": "/api/v3/repositories/7"})
        async with connect(renamed, Say(301, headers={"location": other.url})) as (github, server):
            assert isinstance(await github.send(READ), NoAnswer)
    assert server.paths("GET") == [READ.path, "/repositories/7"]
    assert other.asked == []


async def test_refused_token_is_renewed_and_an_error_never_quotes_it() -> None:
    async with connect(Say(401), Say(400, "Bad: the-second-token")) as (github, server):
        answer = await github.send(READ)
    assert server.asked[1].headers["authorization"] == "Bearer the-second-token"
    assert isinstance(answer, GitHubAnswer)
    assert answer.body == "Bad: (removed)"


async def test_request_to_a_silent_server_times_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runner_github, "TIMEOUT_SECONDS", 0.05)
    async with connect() as (github, _):
        assert await github.send(WRITE) == NoAnswer("no answer within 0.05 s", sent=True)


@pytest.mark.parametrize("is_remote", [True, False])
async def test_proxy_is_used_only_for_a_remote_github(monkeypatch: pytest.MonkeyPatch, *, is_remote: bool) -> None:
    async with connect(Say()) as (_, proxy):
        monkeypatch.setenv("http_proxy", proxy.url.removesuffix("/api/v3"))
        monkeypatch.setenv("no_proxy", "")
        if is_remote:
            monkeypatch.setattr(proxies, "LOOPBACK_HOSTS", ())
        async with connect(Say()) as (github, _):
            await github.send(READ)
    assert bool(proxy.asked) == is_remote


async def test_repeated_read_is_conditional_and_still_sees_a_change() -> None:
    async with connect(Say(200, [1], {"etag": '"1"'}), Say(304), Say(200, [2])) as (github, server):
        answers = [await github.send(READ) for _ in range(3)]
    assert [answer.body for answer in answers if isinstance(answer, GitHubAnswer)] == [[1], [1], [2]]
    assert [asked.headers.get("if-none-match") for asked in server.asked] == [None, '"1"', '"1"']
