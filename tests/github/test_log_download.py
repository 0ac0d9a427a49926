"""The log of a job comes from another server, which gets no token, and may be huge."""

import asyncio

import httpx2
import pytest

from bot.github.evidence import log_download
from bot.github.port import GitHubAnswer, NoAnswer
from tests.github.app import build_get_call, build_token_response, create_app_client, is_token_request
from tests.github.tiny_server import HangUp, Say, TinyServer

LOGS = "/repos/o/r/actions/jobs/7/logs"
NOISE = b"a line that says nothing\n" * 120_000
FAILURE = b"1 != 2\n##[error]exit code 1\n"


def download(storage_script, *, same_host=False):
    """Return the outcome, and the requests for the log itself."""

    async def scene():
        async def api_script(asked):
            if is_token_request(asked):
                return build_token_response()
            if asked.path == LOGS:
                return Say(302, headers={"location": f"{host.url}/log?signature=abc"})
            return await storage_script(asked)

        async with TinyServer(storage_script) as storage, TinyServer(api_script) as api:
            host = api if same_host else storage
            async with create_app_client(api) as github:
                outcome = await github.send(build_get_call(LOGS))
        return outcome, [asked for asked in host.asked if asked.path.startswith("/log")]

    return asyncio.run(scene())


def serve(log, *, ranges=False):
    async def script(asked):
        if ranges and "range" in asked.headers:
            return Say(206, content=log[int(asked.headers["range"][len("bytes=") : -1]) :])
        return Say(content=log, headers={"accept-ranges": "bytes"} if ranges else {})

    return script


@pytest.mark.parametrize("same_host", [False, True])
def test_job_log_download_is_sent_without_the_authorization_header(same_host):
    outcome, (asked,) = download(serve(FAILURE), same_host=same_host)
    assert outcome == GitHubAnswer(200, body=FAILURE.decode())
    assert "authorization" not in asked.headers


@pytest.mark.slow
@pytest.mark.each_choice(1)
@pytest.mark.parametrize("ranges", [False, True])
@pytest.mark.parametrize("place", [0, 1, 2])
def test_of_a_long_log_only_the_error_and_the_end_are_kept(place, ranges):
    log = NOISE * place + FAILURE + NOISE * (2 - place) + b"the end\n"
    outcome, requests = download(serve(log, ranges=ranges))
    assert len(outcome.body) < len(log) // 5
    assert set(outcome.body.splitlines()) == {*log.decode().splitlines(), "[…]"}
    assert len(requests) == 1 + ranges


@pytest.mark.slow
def test_a_log_of_nothing_but_errors_is_bounded_too():
    outcome, _ = download(serve(FAILURE * 300_000))
    assert len(outcome.body) < 2 * log_download.MAX_ERROR_CONTEXT_BYTES


def test_interrupted_log_download_keeps_the_complete_lines_received():
    async def break_off(reader, writer):
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\ncontent-length: 999\r\n\r\n" + FAILURE + b"half")
        writer.close()

    async def scene():
        async with await asyncio.start_server(break_off, "127.0.0.1", 0) as server:
            link = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}/log"
            return await log_download.download_log(link, httpx2.URL(link))

    assert asyncio.run(scene()).body == f"{FAILURE.decode()}{log_download.UNFINISHED_NOTICE}\n"


@pytest.mark.parametrize("answer", [Say(403), Say(302, headers={"location": "/log2"}), None])
def test_failed_log_download_does_not_leak_the_signed_url(answer):
    async def script(asked):
        if answer is None:
            raise HangUp
        return answer

    outcome, requests = download(script)
    assert isinstance(outcome, NoAnswer)
    assert "abc" not in outcome.reason
    assert len(requests) == 1


def test_log_redirect_from_https_to_http_is_refused():
    async def scene():
        async with TinyServer(serve(FAILURE)) as storage:
            api = httpx2.URL(storage.url).copy_with(scheme="https")
            return await log_download.download_log(storage.url, api), storage.asked

    outcome, requests = asyncio.run(scene())
    assert isinstance(outcome, NoAnswer)
    assert requests == []
