import asyncio
import json
import logging
import socket
from copy import replace
from typing import Literal

import pytest

from bot.basics.vocabulary import DAY
from bot.github.http import API_VERSION
from bot.github.listing import read_comments
from bot.github.port import GRAPHQL_PATH, NOT_MODIFIED_HEADER, Call, GitHubAnswer, NoAnswer, Outcome
from tests.github.app import (
    INSTALLATION,
    build_comment_call,
    build_get_call,
    build_token_response,
    create_app_client,
    get_app_key,
    is_token_request,
)
from tests.github.listing_harness import COMMENT
from tests.github.tiny_server import HangUp, ReceivedRequest, Say, Script, TinyServer


def answers(say: Say) -> Script:
    async def script(asked: ReceivedRequest) -> Say:
        return build_token_response() if is_token_request(asked) else say

    return script


def ask(script: Script, *calls: Call) -> tuple[list[Outcome], TinyServer]:
    async def scene() -> tuple[list[Outcome], TinyServer]:
        async with TinyServer(script) as server, create_app_client(server) as github:
            return [await github.send(call) for call in calls], server

    return asyncio.run(scene())


def test_request_carries_the_token_the_api_version_and_its_body() -> None:
    [outcome], server = ask(answers(Say(201, {"id": 5}, {"X-Thing": "a"})), build_comment_call())
    assert isinstance(outcome, GitHubAnswer)
    assert (outcome.status, outcome.body, outcome.headers["x-thing"]) == (201, {"id": 5}, "a")
    asked = server.asked[-1]
    assert (asked.method, asked.path, asked.body) == (*("POST", build_comment_call().path), {"body": "hello"})
    assert asked.headers["authorization"] == "Bearer ghs_secret"
    assert asked.headers["x-github-api-version"] == API_VERSION
    assert asked.headers["accept"] == "application/vnd.github+json"
    assert asked.headers["user-agent"] == "ecos"


@pytest.mark.parametrize("call", [build_comment_call(), Call(INSTALLATION, "DELETE", "/x")])
@pytest.mark.parametrize("tokens", [1, 2])
def test_veto_callback_can_stop_a_write_after_each_token_fetch(call: Call, tokens: int) -> None:
    minted: list[ReceivedRequest] = []

    async def script(asked: ReceivedRequest) -> Say:
        minted.extend(filter(is_token_request, [asked]))
        return build_token_response() if is_token_request(asked) else Say(401)

    async def veto() -> str | None:
        return "another one leads" if len(minted) == tokens else None

    [outcome], server = ask(script, replace(call, veto=veto))
    assert outcome == NoAnswer("another one leads", sent=False)
    assert server.paths(call.method).count(call.path) == tokens - 1


def test_429_with_a_date_in_retry_after_is_returned_to_the_caller() -> None:
    date = "Thu, 28 May 2026 21:26:40 GMT"
    [outcome], _ = ask(answers(Say(429, headers={"Retry-After": date})), build_get_call())
    assert isinstance(outcome, GitHubAnswer)
    assert (outcome.status, outcome.headers["retry-after"]) == (429, date)


@pytest.mark.parametrize(("exempt", "proxied"), [("", 1), ("127.1", 0)])
def test_http_proxy_is_used_except_for_localhost_and_no_proxy_hosts(
    monkeypatch: pytest.MonkeyPatch, exempt: str, proxied: int
) -> None:
    async def scene() -> list[str]:
        async with TinyServer(answers(Say())) as proxy, TinyServer(answers(Say())) as server:
            monkeypatch.setenv("http_proxy", proxy.url.removesuffix("/api/v3"))
            monkeypatch.setenv("no_proxy", exempt)
            for host in ("127.0.0.1", "127.1"):  # ecos takes only the first for this machine
                async with create_app_client(server.url.replace("127.0.0.1", host)) as github:
                    await github.send(Call(None, "GET", "/app"))
            assert server.paths("GET") == ["/app"] * (2 - proxied)
            return proxy.paths("GET")

    assert [path[:13] for path in asyncio.run(scene())] == ["http://127.1:"] * proxied


def test_query_and_quoted_path_arrive_as_written() -> None:
    call = Call(INSTALLATION, "GET", "/users/a%2Fb", (("q", "é&=1"), ("page", "2")))
    _, server = ask(answers(Say()), call)
    assert server.asked[-1].path == "/users/a%2Fb?q=%C3%A9%26%3D1&page=2"


def test_graphql_request_to_an_enterprise_server_goes_to_api_graphql() -> None:
    _, server = ask(answers(Say()), Call(INSTALLATION, "POST", GRAPHQL_PATH, body={"query": "{}"}))
    assert server.asked[-1].path == "/api/graphql"


def test_a_lone_surrogate_in_a_text_can_be_sent() -> None:
    _, server = ask(answers(Say()), Call(INSTALLATION, "POST", "/x", body={"body": "a\ud800é"}))
    assert server.asked[-1].body == {"body": "a\ud800é"}


@pytest.mark.parametrize("status", [500, 502, 503, 504])
def test_post_is_not_retried_after_a_5xx_response(status: int) -> None:
    [outcome], server = ask(answers(Say(status)), build_comment_call())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == status
    assert server.paths("POST").count(build_comment_call().path) == 1


@pytest.mark.parametrize("status", [403, 429])
def test_rate_limit_response_is_returned_without_waiting_or_retrying(status: int) -> None:
    said = Say(status, {"message": "no"}, {"retry-after": "Wed, 21 Oct 2026 07:28:00 GMT"})
    [outcome], server = ask(answers(said), build_comment_call())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == status
    assert len(server.asked) == 2


@pytest.mark.slow
def test_write_that_times_out_is_reported_as_sent_and_not_retried() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        if asked.method == "POST" and not is_token_request(asked):
            await asyncio.Event().wait()
        return build_token_response() if is_token_request(asked) else Say()

    async def scene() -> tuple[Outcome, TinyServer]:
        async with TinyServer(script) as server, create_app_client(server) as github:
            await github.send(build_get_call())  # has it a token before its time runs
            github._timeout = 0.3
            return await github.send(build_comment_call()), server

    outcome, server = asyncio.run(scene())
    assert outcome == NoAnswer("no answer within 0.3 s", sent=True)
    assert server.paths("POST").count(build_comment_call().path) <= 1


def test_write_is_reported_as_not_sent_when_the_token_request_times_out() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        await asyncio.Event().wait()
        raise AssertionError

    async def scene() -> Outcome:
        async with TinyServer(script) as server, create_app_client(server, timeout=0.3) as github:
            return await github.send(build_comment_call())

    outcome = asyncio.run(scene())
    assert outcome == NoAnswer("no answer within 0.3 s", sent=False)


def test_write_is_reported_as_sent_when_the_connection_breaks_after_the_request() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response()
        raise HangUp

    [outcome], server = ask(script, build_comment_call())
    assert isinstance(outcome, NoAnswer)
    assert outcome.sent
    assert server.paths("POST").count(build_comment_call().path) == 1


def test_request_is_reported_as_not_sent_when_the_connection_is_refused() -> None:
    async def scene() -> Outcome:
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            url = f"http://127.0.0.1:{free.getsockname()[1]}"
        async with create_app_client(url) as github:
            return await github.send(Call(None, "POST", "/x"))

    assert asyncio.run(scene()) == NoAnswer("ConnectError", sent=False)


@pytest.mark.slow
def test_request_is_reported_as_not_sent_after_a_connect_timeout() -> None:
    async def scene(url: str) -> Outcome:
        async with create_app_client(url, timeout=0.6) as github:
            github._timeout = DAY / 1000  # that of the connection is half as long, and set
            return await github.send(Call(None, "POST", "/x"))

    with socket.socket() as busy, socket.socket() as before:
        busy.bind(("127.0.0.1", 0))
        busy.listen(0)
        before.connect(busy.getsockname())  # fills the queue: Linux drops whoever comes next
        outcome = asyncio.run(scene(f"http://127.0.0.1:{busy.getsockname()[1]}"))
    assert outcome == NoAnswer("ConnectTimeout", sent=False)


def test_request_with_an_invalid_path_is_reported_as_not_sent() -> None:
    [outcome], _ = ask(answers(Say()), build_get_call("/\0"))
    assert isinstance(outcome, NoAnswer)
    assert not outcome.sent


def test_304_response_returns_the_cached_body_with_updated_headers() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response()
        known = asked.headers.get("if-none-match") == 'W/"abc"'
        fresh = {"etag": 'W/"abc"', "x-ratelimit-remaining": "9" if known else "10"}
        return Say(304, headers=fresh) if known else Say(200, {"title": "t"}, fresh | {"link": "<x>"})

    [first, second, other], server = ask(
        script, build_get_call(), build_get_call(), build_get_call("/repos/o/r/issues/2")
    )
    assert isinstance(first, GitHubAnswer)
    assert isinstance(second, GitHubAnswer)
    assert isinstance(other, GitHubAnswer)
    assert (second.status, second.body) == (200, {"title": "t"})
    assert (second.headers["link"], second.headers["x-ratelimit-remaining"]) == ("<x>", "9")
    assert (first.headers.get(NOT_MODIFIED_HEADER), second.headers[NOT_MODIFIED_HEADER]) == (None, "1")
    assert [a.headers.get("if-none-match") for a in server.asked[1:]] == [None, 'W/"abc"', None]
    assert NOT_MODIFIED_HEADER not in other.headers


def test_mutating_a_returned_body_does_not_change_the_etag_cache() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response()
        return Say(304 if "if-none-match" in asked.headers else 200, ["a"], {"etag": '"1"'})

    async def scene() -> Outcome:
        async with TinyServer(script) as server, create_app_client(server) as github:
            for _ in range(2):
                outcome = await github.send(build_get_call())
                assert isinstance(outcome, GitHubAnswer)
                outcome.body.append("b")
            return await github.send(build_get_call())

    outcome = asyncio.run(scene())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.body == ["a"]


def moved(status: int, location: str) -> Script:
    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response()
        if asked.path == "/repositories/3/issues/9":
            return Say(200, {"number": 9})
        return Say(status, {"message": "Moved"}, {"location": location.format(**asked.headers)})

    return script


@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_get_request_follows_a_redirect(status: int) -> None:
    script = moved(status, "http://{host}/api/v3/repositories/3/issues/9")
    [outcome], _ = ask(script, build_get_call())
    assert isinstance(outcome, GitHubAnswer)
    assert (outcome.status, outcome.body) == (200, {"number": 9})


def test_write_request_does_not_follow_a_redirect() -> None:
    [outcome], server = ask(moved(307, "/api/v3/repositories/3/issues/9"), build_comment_call())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == 307
    assert len(server.asked) == 2


@pytest.mark.parametrize(
    "location", ["http://localhost/x", "https://{host}/api/v3/x", "//evil.example/x", "http://[", ""]
)
def test_redirect_to_another_origin_is_not_followed_with_the_token(location: str) -> None:
    [outcome], server = ask(moved(301, location), build_get_call())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.status == 301
    assert len(server.asked) == 2


@pytest.mark.parametrize("location", ["javascript:x", "http://["])
def test_redirect_of_a_write_to_an_invalid_url_is_answered_and_not_followed(location: str) -> None:
    [outcome], _ = ask(moved(301, location), build_comment_call())
    assert isinstance(outcome, GitHubAnswer)
    assert (outcome.status, outcome.headers["location"]) == (301, location)


def test_endless_redirect_chain_is_aborted() -> None:
    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response()
        return Say(301, headers={"location": asked.path + "1"})

    [outcome], server = ask(script, build_get_call("/x"))
    assert isinstance(outcome, NoAnswer)
    assert len(server.asked) < 10


@pytest.mark.parametrize("content", [b"<html>", b"", b"\xff\xfe", b"[" * 100_000, b"{" * 10])
def test_response_with_invalid_json_has_no_body(content: bytes) -> None:
    [outcome], _ = ask(answers(Say(200, content=content)), build_get_call())
    assert outcome == GitHubAnswer(200, outcome.headers if isinstance(outcome, GitHubAnswer) else {}, None)


def test_response_body_over_the_size_limit_is_discarded(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.github.client.MAX_RESPONSE_BYTES", 100_000)
    [outcome, after], _ = ask(
        answers(Say(200, content=b'"' + b"a" * 200_000 + b'"')), build_get_call(), build_get_call()
    )
    assert isinstance(outcome, GitHubAnswer)
    assert isinstance(after, GitHubAnswer)
    assert (outcome.status, outcome.body, after.status) == (200, None, 200)


@pytest.mark.long
def test_a_full_page_of_the_longest_comments_is_read() -> None:
    longest = [COMMENT | {"id": nth, "body": "é" * 65_536} for nth in range(1, 101)]
    content = json.dumps(longest).encode()
    assert len(content) > 39_000_000

    [outcome], _ = ask(answers(Say(200, content=content)), build_get_call())

    read = read_comments(outcome)
    assert len(read) == 100
    assert {parsed_comment.body for parsed_comment in read} == {"é" * 65_536}


@pytest.mark.slow
def test_concurrent_large_responses_are_all_read_completely(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.github.client.LARGE_RESPONSE_BYTES", 100_000)
    say = Say(200, ["a" * 1_000_000])

    async def scene() -> list[Outcome]:
        async with TinyServer(answers(say)) as server, create_app_client(server) as github:
            return await asyncio.gather(*(github.send(build_get_call(f"/{nth}")) for nth in range(8)))

    assert [isinstance(outcome, GitHubAnswer) and outcome.body for outcome in asyncio.run(scene())] == [say.body] * 8


def test_timeout_excludes_the_wait_for_the_large_response_lock(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.github.client.LARGE_RESPONSE_BYTES", 100_000)
    say = Say(200, ["a" * 1_000_000])

    class Turn(asyncio.Lock):
        def __init__(self) -> None:
            super().__init__()
            self.wanted = asyncio.Event()

        async def acquire(self) -> Literal[True]:
            self.wanted.set()
            return await super().acquire()

    async def scene() -> Outcome:
        loop, turn = asyncio.get_running_loop(), Turn()
        async with TinyServer(answers(say)) as server, create_app_client(server) as github:
            github._large_response_lock = turn
            async with turn:
                turn.wanted.clear()
                sent = asyncio.create_task(github.send(build_get_call()))
                await turn.wanted.wait()
                real = loop.time
                monkeypatch.setattr(loop, "time", lambda: real() + DAY / 1000)
                await asyncio.sleep(0.01)  # what is due by the new time runs
            return await sent

    outcome = asyncio.run(scene())
    assert isinstance(outcome, GitHubAnswer)
    assert outcome.body == say.body


def test_task_started_before_the_client_was_opened_reuses_one_connection() -> None:
    async def scene() -> int:
        opened = asyncio.Event()

        async def early() -> None:
            await opened.wait()
            for _ in range(5):
                await github.send(build_get_call())

        async with TinyServer(answers(Say())) as server:
            github = create_app_client(server)
            task = asyncio.create_task(early())
            async with github:
                opened.set()
                await task
            return server.connections

    assert asyncio.run(scene()) == 1


def test_no_secret_reaches_a_log_or_an_outcome(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.DEBUG)
    secret = "ghs_" + "s3cret" * 90

    async def script(asked: ReceivedRequest) -> Say:
        if is_token_request(asked):
            return build_token_response(secret)
        if asked.path == "/hang-up":
            raise HangUp
        return Say(401, {"message": "Bad credentials"})

    outcomes, server = ask(script, build_get_call(), build_get_call("/hang-up"), Call(None, "GET", "/app"))
    told = caplog.text + repr(outcomes)
    signed = next(a for a in server.asked if is_token_request(a)).headers["authorization"].split()[1]
    assert caplog.records
    assert "s3cret" not in told
    assert signed not in told
    assert signed.split(".")[2] not in told
    assert str(get_app_key().private_numbers().d) not in told
