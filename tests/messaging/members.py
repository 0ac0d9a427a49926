"""Requests to the bots of a group, whose followers fold each entry late."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import aclosing
from typing import Any

import pytest

from bot.api.operation import Operation, Params, Result
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient, create_http_client
from bot.config.folder import get_operator_token_path
from bot.errors import Outage
from bot.messaging.group import LEADER_CHANGE_MESSAGE, NO_MAJORITY_MESSAGE
from bot.messaging.jsonrpc import MAX_DEADLINE_MS
from bot.orchestrator.runtime.context import Context
from bot.vocabulary import Index
from tests.cluster.group.bots import Bots
from tests.cluster.meshes import until


@pytest.fixture
def held(monkeypatch: pytest.MonkeyPatch) -> set[object]:
    """The members whose ledgers are in it fold nothing."""
    ledgers, tail = set[object](), Context.tail

    async def late(self: Context, after: Index) -> AsyncIterator[Any]:
        async for run in tail(self, after):
            if self.fence is None:
                await asyncio.sleep(0.02)
            await until(lambda: self.history not in ledgers)
            yield run

    monkeypatch.setattr(Context, "tail", late)
    monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", MAX_DEADLINE_MS)
    monkeypatch.setattr("bot.cluster.group.member.REPORT_INTERVAL_SECONDS", 0.04)
    return ledgers


def address(group: Bots, name: str, token: str = "") -> BotAddress:
    return BotAddress(
        group.up[name].url, token or get_operator_token_path(group.folder / name).read_text()
    )


async def call(to: BotAddress, method: Operation[Params, Result], params: Params) -> Result:
    """Again if an election came between."""
    async with aclosing(HttpxRpcClient(to, MAX_DEADLINE_MS)) as client:
        while True:
            try:
                return await client.call(method, params)
            except Outage as outage:
                if not str(outage).endswith((NO_MAJORITY_MESSAGE, LEADER_CHANGE_MESSAGE)):
                    raise


async def events(to: BotAddress, after: str = "0") -> list[str]:
    async with create_http_client(to) as web:
        while (
            NO_MAJORITY_MESSAGE
            in (answer := await web.get(f"events?follow=false&after={after}")).text
        ):
            pass
    assert answer.status_code == 200, answer.text
    return [line[6:] for line in answer.text.splitlines() if line.startswith("data: {")]


async def make_leader(group: Bots, name: str) -> None:
    def leads() -> bool:
        for one in group.up:
            group.group(one).engine.transfer_leadership(group.group(name).mesh.me.replica)
        return group.group(name).engine.fence is not None

    await group.until(leads)
