"""Tests tokens, agents, events and Redis in a replica group of complete bots."""

import asyncio
import json
import shutil
from collections.abc import Awaitable
from hashlib import sha256
from itertools import cycle
from pathlib import Path
from typing import Any

import pytest

from bot.api.arguments import Arguments, NameArguments, TokenRow
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import create_http_client
from bot.app.operations import ADD_TOKEN, REVOKE_TOKEN, TOOLS
from bot.basics.errors import Misconfigured, UserMistake
from bot.config.messaging import EVENTS_TOPIC
from bot.features.agents.tools.operations import ADD_AGENT, LIST_AGENTS
from bot.messaging.group import NO_MAJORITY_MESSAGE
from bot.messaging.jsonrpc import UNAVAILABLE, Nothing
from bot.record.clients import ApiTokenGrant
from bot.runner_api import agent_tools as tools
from bot.runner_api.agent_tools import AgentRow
from bot.state.feature_tables.claims import CLAIMS
from tests.cli.living import STORY, open_live_sandbox, run_bot_in_sandbox
from tests.cluster.group.bots import open_bot_group
from tests.messaging.members import call_operation, fetch_events, get_member_address, make_leader
from tests.messaging.redis_servers import RedisServer

pytestmark = [pytest.mark.slow, pytest.mark.anyio, pytest.mark.usefixtures("held")]


def write_legacy_tokens_file(folder: Path) -> None:
    folder.mkdir(mode=0o700)
    grants = {sha256(b"ecos_old").hexdigest(): {"name": "old", "everything": True}}
    (folder / "tokens.json").write_text(json.dumps(grants))


def call_agent_tool(to: BotAddress, asked: Arguments) -> Awaitable[dict[str, Any]]:
    return call_operation(to, TOOLS[type(asked).__name__.lower()], asked)


async def test_legacy_tokens_file_is_imported_only_once_across_restarts(tmp_path: Path) -> None:
    write_legacy_tokens_file(tmp_path / "data")
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as run:
            assert await fetch_events(BotAddress(run.url, "ecos_old")) == []
            await run.bot.messaging.tokens.revoke("old")
            await run.bot.messaging.tokens.add(ApiTokenGrant("new"))
        async with run_bot_in_sandbox(life) as run:
            assert run.bot.messaging.tokens.list_grants() == [ApiTokenGrant("new")]
            assert len(run.bot.ledger.find_entries_by_key("tokens")) == 3


async def test_token_changes_apply_on_all_members_and_a_member_without_quorum_returns_503(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.messaging.group.MAJORITY_CHECK_SECONDS", 0.05)
    write_legacy_tokens_file(tmp_path / "a")
    async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, *"abc") as group:
        a, b, c = (get_member_address(group, name) for name in "abc")
        rivals = (
            call_operation(b, ADD_AGENT, AgentRow("x", ("WAZAA",))),
            call_operation(c, ADD_AGENT, AgentRow("x", ("FLUENCE",))),
        )
        answers = await asyncio.gather(*rivals, return_exceptions=True)
        (won,) = (outcome for outcome in answers if not isinstance(outcome, BaseException))
        assert UserMistake in map(type, answers)
        assert await call_operation(a, LIST_AGENTS, Nothing()) == [won.agent]

        agent = get_member_address(group, "c", won.token)
        async with create_http_client(agent) as web, web.stream("GET", "events") as stream:
            await call_operation(a, REVOKE_TOKEN, NameArguments("x"))
            with pytest.raises(Misconfigured, match="revoked"):
                await call_agent_tool(agent, tools.Ready())
            assert b"event: interrupted" in await stream.aread() or stream.status_code == 503

        reader = get_member_address(group, "c", "ecos_old")
        async with create_http_client(reader) as web, web.stream("GET", "events") as stream:
            monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", 0.1)
            await asyncio.sleep(0.05)  # a check with the old timeout ends meanwhile
            await asyncio.gather(group.stop("a", kill=True), group.stop("b", kill=True))
            assert NO_MAJORITY_MESSAGE.encode() in await stream.aread()
        ready = {"jsonrpc": "2.0", "id": 1, "method": "work.ready"}
        async with create_http_client(get_member_address(group, "c")) as web:
            for answer in (
                await web.get("events"),
                await web.post("mcp", json=ready | {"method": "tools/list"}),
                await web.post("rpc", json=ready),
            ):
                assert (answer.status_code, answer.headers["retry-after"]) == (503, "1")
            assert answer.json()["error"]["code"] == UNAVAILABLE


@pytest.mark.long
async def test_agent_sees_consistent_state_when_each_call_goes_to_a_different_member(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life, open_bot_group(life, tmp_path, *"abc") as group:
        terminal = get_member_address(group, "a")
        added = await call_operation(terminal, ADD_AGENT, AgentRow("ada", ("FLUENCE",)))
        a, b, c = (get_member_address(group, name, added.token) for name in "abc")
        first = await call_agent_tool(a, tools.Next())
        assert (await call_agent_tool(b, tools.Release(first["item"], first["token"])))["ok"]
        second = await call_agent_tool(c, tools.Next())
        assert second["item"] != first["item"]

        finds = (call_agent_tool(to, tools.Discovered(title)) for to, title in ((a, "X"), (b, "Y"), (c, "Y")))
        assert all(result["ok"] for result in await asyncio.gather(*finds))
        await call_agent_tool(terminal, tools.Release(second["item"]))
        assert [len((await call_agent_tool(to, tools.Inbox()))["events"]) for to in (b, c, a)] == [1, 0, 0]
        await group.settled()
        assert len(life.world.store.issues) == 3 + 2

        await call_agent_tool(a, tools.Claim(first["item"]))
        heard = await fetch_events(a)
        assert await fetch_events(b, json.loads(heard[-1])["id"]) == []
        assert await fetch_events(c) == heard


@pytest.mark.long
async def test_lagging_new_leader_resumes_publishing_to_redis_without_gaps_or_duplicates(
    tmp_path: Path, redis_server: RedisServer, held: set[object]
) -> None:
    def published(topic: str) -> list[str]:
        return [fields[1].decode() for _, fields in redis_server.call("XRANGE", topic, "-", "+")]

    async def claim(name: str, item: str) -> None:
        await call_agent_tool(get_member_address(group, name), tools.Claim(item))
        heard = await fetch_events(get_member_address(group, name))
        await group.until(lambda: all(heard[-1] in published(topic) for topic in topics))
        assert [*map(published, topics)] == [heard, heard]

    def publishers() -> list[str]:
        return [name for name, run in group.up.items() if EVENTS_TOPIC in run.bot.messaging._parts]

    topics = (EVENTS_TOPIC, f"{EVENTS_TOPIC}:r")
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_REDIS_URL"] = redis_server.url
        async with open_bot_group(life, tmp_path, *"abc") as group:
            await call_operation(get_member_address(group, "c"), ADD_TOKEN, TokenRow("r", True, stream=True))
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
            await call_operation(get_member_address(group, "a"), REVOKE_TOKEN, NameArguments("r"))
            assert redis_server.call("KEYS", f"*{EVENTS_TOPIC}:r*") == []


@pytest.mark.long
async def test_concurrent_agent_claims_on_all_members_stay_consistent_across_leader_changes(
    tmp_path: Path, held: set[object], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Afterwards, a member with an empty disk serves no events until it has caught up with the others."""

    async def agent(name: str, members: str) -> None:
        added = await call_operation(get_member_address(group, "a"), ADD_AGENT, AgentRow(name, ("FLUENCE",)))
        for member in members * 5:
            # A new leader offers nothing until it has caught up with GitHub.
            result = await call_agent_tool(get_member_address(group, member, added.token), tools.Next(wait=45))
            assert result["ok"], result["message"]
            got.append((name, result["token"]))

    monkeypatch.setattr("bot.messaging.events.feed.MAX_BUFFERED_ENTRIES", 5)
    many = "".join(f"        - {{number: {n}, by: anna, title: T}}\n" for n in range(100, 199))
    story, got = STORY.replace("acts:", f"{many}acts:"), list[tuple[str, int]]()
    async with open_live_sandbox(tmp_path, story=story) as life, open_bot_group(life, tmp_path, *"abc") as group:
        racing = asyncio.gather(*(agent(f"n{n}", ("abc" * 3)[n : n + 3]) for n in range(6)))
        names = cycle("bca")
        while not racing.done():
            await make_leader(group, next(names))
            await asyncio.sleep(0.4)
        await racing
        await group.settled()
        claims = CLAIMS.of(group.up["a"].bot.state).values()
        assert sorted(got) == sorted((claim.holder.agent, claim.token) for claim in claims)

        heard = await fetch_events(get_member_address(group, "a"))
        await group.stop("c", kill=True)
        shutil.rmtree(tmp_path / "c")
        held.add((await group.start("c")).bot.ledger)
        monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", 0.5)
        async with create_http_client(get_member_address(group, "c")) as web:
            assert (await web.get("events?follow=false")).status_code == 503
        held.clear()
        assert await fetch_events(get_member_address(group, "c"), json.loads(heard[9])["id"]) == heard[10:]
