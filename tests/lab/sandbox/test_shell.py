"""The sandbox over real HTTP: the API, the webhooks, the controls and the faults on the wire."""

import asyncio
import json
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import httpx2
import pytest
from structlog.testing import capture_logs

from bot.basics.vocabulary import Duration, Instant, RepoName
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.faults import FaultSchedule, LateWrite, Rule, TimeoutAfter
from bot.lab.sandbox.world import World
from tests.lab.sandbox.client import START, app_jwt
from tests.lab.sandbox.hook_catcher import catching

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
WAZAA = RepoName("gerivdb", "WAZAA")
COMMENTS = "/repos/gerivdb/WAZAA/issues/29/comments"


class Clock:
    """A clock that a test sets."""

    def __init__(self) -> None:
        self.now = START

    def __call__(self) -> Instant:
        return self.now


@asynccontextmanager
async def signed_in(sandbox: shell.Sandbox) -> AsyncIterator[httpx2.AsyncClient]:
    """A client of the API with an installation token."""
    async with httpx2.AsyncClient(base_url=sandbox.api_url) as client:
        signed = {"authorization": f"Bearer {app_jwt(sandbox.clock())}"}
        one = (await client.get("/app/installations", headers=signed)).json()[0]
        path = f"/app/installations/{one['id']}/access_tokens"
        token = (await client.post(path, headers=signed)).json()["token"]
        client.headers["authorization"] = f"Bearer {token}"
        yield client


async def test_a_comment_through_http_reaches_the_hook(world: World, tmp_path: Path) -> None:
    journal = tmp_path / "journal.jsonl"
    async with (
        catching() as (url, hooks),
        shell.running(world, url, journal, Clock()) as sandbox,
        signed_in(sandbox) as client,
    ):
        made = await client.post(COMMENTS, json={"body": "hello"})
        event, payload = await hooks.get()
    assert made.status_code == 201
    assert made.json()["html_url"].startswith(f"{sandbox.url}/gerivdb/WAZAA/issues/29#")
    assert event == "issue_comment"
    assert payload["comment"]["body"] == "hello"
    kinds = [json.loads(line)["type"] for line in journal.read_text().splitlines()]
    assert kinds[-3:] == ["event", "request", "delivery"]


async def test_the_api_is_also_where_an_enterprise_server_has_it(world: World) -> None:
    async with shell.running(world, None, None, Clock()) as sandbox, signed_in(sandbox) as client:
        assert (await client.get("/v3/repos/gerivdb/WAZAA")).json()["name"] == "WAZAA"


async def test_head_answers_as_get_without_the_body(world: World) -> None:
    async with shell.running(world, None, None, Clock()) as sandbox, signed_in(sandbox) as client:
        answer = await client.head("/repos/gerivdb/WAZAA")

    assert (answer.status_code, answer.content) == (200, b"")
    assert "etag" in answer.headers


async def test_what_a_person_does_by_control_reaches_the_hook(world: World) -> None:
    told = {"act": "Comment", "by": "tom", "repo": "gerivdb/WAZAA", "number": 29, "body": "hi"}
    async with (
        catching() as (url, hooks),
        shell.running(world, None, None, Clock()) as sandbox,
        httpx2.AsyncClient(base_url=sandbox.url) as client,
    ):
        await client.put("/_sandbox/hook", json={"url": url, "ping": True})
        done = await client.post("/_sandbox/act", json=told)
        wrong = await client.post("/_sandbox/act", json=told | {"act": "Dance"})
        assert (await hooks.get())[0] == "ping"
        assert (await hooks.get())[1]["comment"]["body"] == "hi"
    assert done.json()["kind"] == "comment-created"
    assert wrong.status_code == 400
    assert "Dance" in wrong.json()["message"]


@pytest.mark.parametrize("url", [None, "http://127.0.0.1:no-port/"])
async def test_a_hook_that_is_away_is_a_failed_delivery(world: World, url: str | None) -> None:
    async with shell.running(world, url, None, Clock()) as sandbox, httpx2.AsyncClient(base_url=sandbox.url) as client:
        world.act(acts.Comment("tom", WAZAA, 29, "hi"), START)
        sandbox.touched()
        while not (await client.get("/_sandbox/idle")).json()["idle"]:
            continue
        (one,) = (await client.get("/_sandbox/deliveries")).json()
    assert [tried["status"] for tried in one["attempts"]] == [0]


async def test_a_hook_that_does_not_answer_in_time_is_a_failed_delivery(world: World) -> None:
    with socket.create_server(("127.0.0.1", 0)) as frozen:
        url, statuses = f"http://127.0.0.1:{frozen.getsockname()[1]}/", asyncio.Queue[int]()
        async with shell.running(world, url, None, Clock()) as sandbox:
            assert sandbox.delivery_timeout == 10
            sandbox.delivery_timeout = 0.05
            sandbox.delivered = lambda _, status: statuses.put_nowait(status)
            world.act(acts.Comment("tom", WAZAA, 29, "hi"), START)
            sandbox.touched()
            assert await statuses.get() == 0


async def test_an_unexpected_error_is_a_failed_delivery_and_a_shutdown_is_none(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    posts, statuses, both = [], [], asyncio.Event()

    async def post(*_: object, **options: object) -> None:
        posts.append(options)
        if len(posts) == 1:
            raise AttributeError
        both.set()
        await asyncio.Event().wait()

    monkeypatch.setattr(httpx2.AsyncClient, "post", post)
    with capture_logs() as logs:
        async with shell.running(world, "http://127.0.0.1/", None, Clock()) as sandbox:
            sandbox.delivered = lambda _, status: statuses.append(status)
            for text in ("fails", "is cut off"):
                world.act(acts.Comment("tom", WAZAA, 29, text), START)
            sandbox.touched()
            await both.wait()

    assert statuses == [0]
    assert [one["event"] for one in logs] == ["the sandbox could not send a webhook"]


async def test_a_write_may_be_done_without_an_answer(world: World) -> None:
    world.faults = FaultSchedule((Rule(TimeoutAfter(), path="comments$"),))
    async with shell.running(world, None, None, Clock()) as sandbox, signed_in(sandbox) as client:
        sandbox.silence = 0.0
        with pytest.raises(httpx2.RemoteProtocolError):
            await client.post(COMMENTS, json={"body": "lost"})
        assert [one["body"] for one in (await client.get(COMMENTS)).json()] == ["lost"]


async def test_a_broken_connections_write_lands_late(world: World) -> None:
    world.faults = FaultSchedule((Rule(LateWrite(Duration(5_000)), path="comments$"),))
    clock = Clock()
    async with shell.running(world, None, None, clock) as sandbox, signed_in(sandbox) as client:
        with pytest.raises(httpx2.RemoteProtocolError):
            await client.post(COMMENTS, json={"body": "late"})
        assert (await client.get(COMMENTS)).json() == []
        clock.now = Instant(START + 5_000)
        assert [one["body"] for one in (await client.get(COMMENTS)).json()] == ["late"]


async def test_a_form_of_another_site_is_refused(world: World) -> None:
    async with shell.running(world, None, None, Clock()) as sandbox, httpx2.AsyncClient(base_url=sandbox.url) as client:
        headers = {"origin": "https://evil.example"}
        answer = await client.put("/_sandbox/hook", json={"url": "x"}, headers=headers)
    assert answer.status_code == 403
