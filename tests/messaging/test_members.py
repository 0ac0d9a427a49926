"""Tokens, agents, events and Redis at whole bots of a group."""

import asyncio
import json
import shutil
from collections.abc import Awaitable
from hashlib import sha256
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest

from bot.api.arguments import Arguments, Named, TokenRow
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import create_http_client
from bot.config.messaging import EVENTS_TOPIC
from bot.errors import Misconfigured, UserMistake
from bot.features.claims.operations import ADD_AGENT, LIST_AGENTS
from bot.features.claims.tools import arguments as tools
from bot.features.claims.tools.arguments import AgentRow
from bot.messaging.group import NO_MAJORITY_MESSAGE
from bot.messaging.jsonrpc import UNAVAILABLE, Nothing
from bot.operations import ADD_TOKEN, REVOKE_TOKEN, TOOLS
from bot.record.clients import Grant
from bot.state.feature_tables.claims import CLAIMS
from tests.cli.living import STORY, lived_in, sandbox
from tests.cluster.group.bots import bots
from tests.messaging.members import address, call, events, make_leader
from tests.messaging.redis_servers import RedisServer

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("held")]


def old_file(folder: Path) -> None:
    folder.mkdir(mode=0o700)
    grants = {sha256(b"ecos_old").hexdigest(): {"name": "old", "everything": True}}
    (folder / "tokens.json").write_text(json.dumps(grants))


def work(to: BotAddress, asked: Arguments) -> Awaitable[dict[str, Any]]:
    return call(to, TOOLS[type(asked).__name__.lower()], asked)


async def test_a_file_of_tokens_is_imported_once(tmp_path: Path) -> None:
    old_file(tmp_path / "data")
    async with sandbox(tmp_path) as life:
        async with lived_in(life) as run:
            assert await events(BotAddress(run.url, "ecos_old")) == []
            await run.bot.messaging.tokens.revoke("old")
            await run.bot.messaging.tokens.add(Grant("new"))
        async with lived_in(life) as run:
            assert run.bot.messaging.tokens.list_grants() == [Grant("new")]
            assert len(run.bot.ledger.find_entries_by_key("tokens")) == 3


async def test_a_token_counts_at_all_members_that_reach_a_majority(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.messaging.group.MAJORITY_CHECK_SECONDS", 0.05)
    old_file(tmp_path / "a")
    async with sandbox(tmp_path) as life, bots(life, tmp_path, *"abc") as group:
        a, b, c = (address(group, name) for name in "abc")
        rivals = (
            call(b, ADD_AGENT, AgentRow("x", ("WAZAA",))),
            call(c, ADD_AGENT, AgentRow("x", ("FLUENCE",))),
        )
        answers = await asyncio.gather(*rivals, return_exceptions=True)
        (won,) = (one for one in answers if not isinstance(one, BaseException))
        assert UserMistake in map(type, answers)
        assert await call(a, LIST_AGENTS, Nothing()) == [won.agent]

        agent = address(group, "c", won.token)
        async with create_http_client(agent) as web, web.stream("GET", "events") as stream:
            await call(a, REVOKE_TOKEN, Named("x"))
            with pytest.raises(Misconfigured, match="revoked"):
                await work(agent, tools.Ready())
            assert b"event: interrupted" in await stream.aread() or stream.status_code == 503

        reader = address(group, "c", "ecos_old")
        async with create_http_client(reader) as web, web.stream("GET", "events") as stream:
            monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", 0.1)
            await asyncio.sleep(0.05)  # a check with the old timeout ends meanwhile
            await asyncio.gather(group.stop("a", kill=True), group.stop("b", kill=True))
            assert NO_MAJORITY_MESSAGE.encode() in await stream.aread()
        ready = {"jsonrpc": "2.0", "id": 1, "method": "work.ready"}
        async with create_http_client(address(group, "c")) as web:
            for answer in (
                await web.get("events"),
                await web.post("mcp", json=ready | {"method": "tools/list"}),
                await web.post("rpc", json=ready),
            ):
                assert (answer.status_code, answer.headers["retry-after"]) == (503, "1")
            assert answer.json()["error"]["code"] == UNAVAILABLE


async def test_an_agent_sends_each_call_to_another_member(tmp_path: Path) -> None:
    async with sandbox(tmp_path) as life, bots(life, tmp_path, *"abc") as group:
        terminal = address(group, "a")
        added = await call(terminal, ADD_AGENT, AgentRow("ada", ("FLUENCE",)))
        a, b, c = (address(group, name, added.token) for name in "abc")
        first = await work(a, tools.Next())
        assert (await work(b, tools.Release(first["item"], first["token"])))["ok"]
        second = await work(c, tools.Next())
        assert second["item"] != first["item"]

        finds = (work(to, tools.Discovered(title)) for to, title in ((a, "X"), (b, "Y"), (c, "Y")))
        assert all(one["ok"] for one in await asyncio.gather(*finds))
        await work(terminal, tools.Release(second["item"]))
        assert [len((await work(to, tools.Inbox()))["events"]) for to in (b, c, a)] == [1, 0, 0]
        await group.settled()
        assert len(life.world.store.issues) == 3 + 2

        await work(a, tools.Claim(first["item"]))
        heard = await events(a)
        assert await events(b, json.loads(heard[-1])["id"]) == []
        assert await events(c) == heard


@pytest.mark.long
async def test_a_new_leader_that_is_behind_goes_on_in_redis(
    tmp_path: Path, redis_server: RedisServer, held: set[object]
) -> None:
    def published(topic: str) -> list[str]:
        return [fields[1].decode() for _, fields in redis_server.call("XRANGE", topic, "-", "+")]

    async def claim(name: str, item: str) -> None:
        await work(address(group, name), tools.Claim(item))
        heard = await events(address(group, name))
        await group.until(lambda: all(heard[-1] in published(one) for one in topics))
        assert [*map(published, topics)] == [heard, heard]

    def publishers() -> list[str]:
        return [name for name, run in group.up.items() if EVENTS_TOPIC in run.bot.messaging._parts]

    topics = (EVENTS_TOPIC, f"{EVENTS_TOPIC}:r")
    async with sandbox(tmp_path) as life:
        life.environment["ECOS_REDIS_URL"] = redis_server.url
        async with bots(life, tmp_path, *"abc") as group:
            await call(address(group, "c"), ADD_TOKEN, TokenRow("r", True, stream=True))
            await claim("b", "FLUENCE#20")
            held.add(group.up["b"].bot.ledger)
            claiming = asyncio.create_task(claim("a", "FLUENCE#21"))
            await group.until(lambda: claiming.done() or "b" in publishers())
            while publishers() != ["b"]:
                await make_leader(group, "b")
                await asyncio.sleep(0.15)
            held.clear()
            await claiming
            await claim("c", "WAZAA#29")
            await call(address(group, "a"), REVOKE_TOKEN, Named("r"))
            assert redis_server.call("KEYS", f"*{EVENTS_TOPIC}:r*") == []


@pytest.mark.long
async def test_agents_race_at_all_members_while_the_leader_changes(
    tmp_path: Path, held: set[object], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Then a member with a new disk gives no events until it has the same ones."""

    async def agent(name: str, members: str) -> None:
        added = await call(address(group, "a"), ADD_AGENT, AgentRow(name, ("FLUENCE",)))
        for member in members * 5:
            result = await work(address(group, member, added.token), tools.Next())
            got.append((name, result["token"]))

    monkeypatch.setattr("bot.messaging.events.feed.MAX_BUFFERED_ENTRIES", 5)
    many = "".join(f"        - {{number: {n}, by: anna, title: T}}\n" for n in range(100, 199))
    story, got = STORY.replace("acts:", f"{many}acts:"), list[tuple[str, int]]()
    async with sandbox(tmp_path, story=story) as life, bots(life, tmp_path, *"abc") as group:
        racing = asyncio.gather(*(agent(f"n{n}", ("abc" * 3)[n : n + 3]) for n in range(6)))
        names = cycle("bca")
        while not racing.done():
            await make_leader(group, next(names))
            await asyncio.sleep(0.4)
        await racing
        await group.settled()
        claims = CLAIMS.of(group.up["a"].bot.state).values()
        assert sorted(got) == sorted((one.holder.agent, one.token) for one in claims)

        heard = await events(address(group, "a"))
        await group.stop("c", kill=True)
        shutil.rmtree(tmp_path / "c")
        held.add((await group.start("c")).bot.ledger)
        monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", 0.5)
        async with create_http_client(address(group, "c")) as web:
            assert (await web.get("events?follow=false")).status_code == 503
        held.clear()
        assert await events(address(group, "c"), json.loads(heard[9])["id"]) == heard[10:]
