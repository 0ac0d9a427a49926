"""``ecos events`` and ``ecos token`` with a running bot, on SQLite and on Redis."""

import json
from contextlib import AsyncExitStack
from pathlib import Path

import httpx2
import pytest

from bot import __version__
from bot.api.connection import ConnectionLimits
from bot.app.lifecycle import Running
from bot.config.messaging import EVENTS_TOPIC
from bot.record.clients import ApiTokenGrant
from bot.webhooks.client_limits import ClientQuota
from tests.cli.living import STORY, LiveSandbox, open_live_sandbox, run_bot_in_sandbox, wait_until_bot_idle
from tests.end_to_end.process import EcosProcess, ecos, spawn_ecos, wait_until
from tests.messaging.redis_servers import RedisServer

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def link(life: LiveSandbox, replica: Running, text: str) -> None:
    await wait_until_bot_idle(life, replica)
    life.say("anna", text)
    await wait_until_bot_idle(life, replica)


@pytest.mark.long
async def test_events_follow_survives_a_bot_restart_and_exits_when_its_token_is_revoked(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            await link(life, replica, "Uses FLUENCE#20")
            _, token, _ = await ecos(life.environment, "token", "add", "r", "--user", "rita")
            follower = await spawn_ecos(life.environment | {"ECOS_TOKEN": token}, "events", "-f", "--json")
            assert follower.stdout is not None
            lines = [await follower.stdout.readline()]
        async with run_bot_in_sandbox(life) as replica:
            await link(life, replica, "Uses FLUENCE#21")
            lines.append(await follower.stdout.readline())
            assert (await ecos(life.environment, "token", "list"))[1] == "r  reads what rita may see\n"
            await ecos(life.environment, "token", "revoke", "r")
            await link(life, replica, "Feeds FLUENCE#21")
            ended = EcosProcess(follower, "")
            assert (await ended.wait_for_exit_code(), ended.out) == (2, "")

    assert [json.loads(line)["data"]["other"]["number"] for line in lines] == [20, 21]
    assert "ECOS_TOKEN: the token is wrong or revoked" in ended.err


async def test_reader_and_worker_tokens_are_limited_to_their_own_endpoints(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica, httpx2.AsyncClient() as client:
        tokens, folder = replica.bot.messaging.tokens, life.settings().data_dir
        reader = await tokens.add(ApiTokenGrant("r", True))
        worker = await tokens.add(ApiTokenGrant("w", queues=("crews",)))
        operator = (folder / "operator.token").read_text()
        assert reader not in str([*replica.bot.ledger.read()])
        for token, status in ((reader, 200), (worker, 403), (operator, 401), ("ecos_0", 401)):
            client.headers = {"authorization": f"Bearer {token}", "x-forwarded-for": "proxy"}
            assert (await client.get(f"{replica.url}/events?follow=false")).status_code == status
            for method in ("tokens.list", "worker.queues"):
                request = {"jsonrpc": "2.0", "id": 1, "method": method, "ecos": __version__}
                patient = {"ecos-deadline": "600000"}
                answer = await client.post(f"{replica.url}/rpc", json=request, headers=patient)
                assert ("result" in answer.json()) == ((token, method) == (worker, "worker.queues"))


async def test_event_streams_are_capped_per_token_and_do_not_block_webhooks(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.api.server.build_default_limits", lambda: ConnectionLimits(ClientQuota(3, 3), 3_600))
    monkeypatch.setattr("bot.api.event_stream.MAX_READERS_PER_TOKEN", 5)
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica, AsyncExitStack() as stack:
        token = await replica.bot.messaging.tokens.add(ApiTokenGrant("r", True))
        client = await stack.enter_async_context(httpx2.AsyncClient(base_url=replica.url))
        client.headers["authorization"] = f"Bearer {token}"
        answers = [await stack.enter_async_context(client.stream("GET", "/events")) for _ in range(6)]
        await link(life, replica, "Uses FLUENCE#20")

        assert [response.status_code for response in answers] == [200] * 5 + [429]
        assert replica.bot.state.links


@pytest.mark.long
async def test_redis_consumer_group_resumes_at_its_position_and_skips_malformed_entries(
    tmp_path: Path, redis_server: RedisServer
) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_REDIS_URL"] = redis_server.url
        async with run_bot_in_sandbox(life) as replica:
            await link(life, replica, "Uses FLUENCE#20")
            for entry in (("a", "b"), ("event", "{}"), ("event", "x" * 5_000_000)):
                redis_server.call("XADD", EVENTS_TOPIC, "*", *entry)
            await link(life, replica, "Uses FLUENCE#21")
            await wait_until(lambda: redis_server.call("XLEN", EVENTS_TOPIC) == 5)
        code, out, err = await ecos(life.environment, "events", "--group", "g")
        assert await ecos(life.environment, "events", "--group", "g") == (0, "", "")

    assert [line[-10:] for line in out.splitlines()] == ["FLUENCE#20", "FLUENCE#21"]
    assert (code, err.count("skipped entry")) == (0, 3)


async def test_per_token_redis_stream_has_only_events_visible_to_its_user(
    tmp_path: Path, redis_server: RedisServer
) -> None:
    story = STORY.replace("public\n      roles: {anna: admin, rita: read}", "private\n      roles: {anna: admin}")
    async with open_live_sandbox(tmp_path, story=story) as life:
        life.environment["ECOS_REDIS_URL"] = redis_server.url
        async with run_bot_in_sandbox(life) as replica:
            await link(life, replica, "Uses FLUENCE#20")
            await ecos(life.environment, "link", "FLUENCE#20", "from", "FLUENCE#21")
            await ecos(life.environment, "token", "add", "r", "--user", "rita", "--stream")
            await wait_until(lambda: redis_server.call("XLEN", f"{EVENTS_TOPIC}:r"))
            ((_, (_, event)),) = redis_server.call("XRANGE", f"{EVENTS_TOPIC}:r", "-", "+")
            assert b"WAZAA" not in event
            await ecos(life.environment, "token", "revoke", "r")
            assert redis_server.call("KEYS", f"*{EVENTS_TOPIC}:r*") == []


@pytest.mark.long
async def test_bot_handles_webhooks_while_redis_is_down_but_exits_on_a_wrong_redis_password(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        with RedisServer(password="right-one") as server:
            wrong = {"ECOS_REDIS_URL": server.url.replace("right", "other")}
            code, _, err = await ecos(life.environment | wrong, "serve")
            assert (code, "password" in err, "other-one" in err) == (2, True, False)
            server.kill()
            life.environment["ECOS_REDIS_URL"] = server.url
            async with run_bot_in_sandbox(life) as replica:
                await link(life, replica, "Uses FLUENCE#20")
                await wait_until(lambda: EVENTS_TOPIC in replica.bot.messaging.build_status_report()["faults"])
                assert "uses gerivdb/FLUENCE#20" in (await ecos(life.environment, "events"))[1]
                assert f"{EVENTS_TOPIC}: ECOS_REDIS_URL" in (await ecos(life.environment, "doctor"))[1]
                server.start()
                await wait_until(lambda: not replica.bot.messaging.build_status_report()["faults"])
                assert server.call("XLEN", EVENTS_TOPIC) == 1
