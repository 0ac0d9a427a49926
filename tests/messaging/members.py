"""Helpers that send requests to the members of a replica group, whose followers apply each log entry with a delay."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import aclosing
from typing import Any

import pytest

from bot.api.operation import Operation
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient, create_http_client
from bot.basics.errors import Outage
from bot.basics.vocabulary import Index
from bot.config.folder import get_operator_token_path
from bot.messaging.group import LEADER_CHANGE_MESSAGE, NO_MAJORITY_MESSAGE
from bot.messaging.jsonrpc import MAX_DEADLINE_MS
from bot.orchestrator.runtime.context import WorkerContext
from tests.cluster.group.bots import BotGroup
from tests.cluster.meshes import until


@pytest.fixture
def held(monkeypatch: pytest.MonkeyPatch) -> set[object]:
    """Return a set of ledgers: a member applies no log entries while its ledger is in the set.

    The fixture also makes every follower apply entries with a short delay.
    """
    ledgers, tail = set[object](), WorkerContext.tail

    async def tail_with_delay(self: WorkerContext, after: Index) -> AsyncIterator[Any]:
        async for run in tail(self, after):
            if self.fence is None:
                await asyncio.sleep(0.02)
            await until(lambda: self.history not in ledgers)
            yield run

    monkeypatch.setattr(WorkerContext, "tail", tail_with_delay)
    monkeypatch.setattr("bot.cluster.group.member.CATCH_UP_TIMEOUT_SECONDS", MAX_DEADLINE_MS)
    monkeypatch.setattr("bot.cluster.group.member.REPORT_INTERVAL_SECONDS", 0.04)
    return ledgers


def get_member_address(group: BotGroup, name: str, token: str = "") -> BotAddress:
    """Return the URL of the member ``name`` together with ``token``, which defaults to the one in the
    member's folder.
    """
    return BotAddress(group.up[name].url, token or get_operator_token_path(group.folder / name).read_text())


async def call_operation[Params, Result](
    address: BotAddress, method: Operation[Params, Result], params: Params
) -> Result:
    """Call an API operation at ``address``, and retry if a leader election interrupts the call."""
    async with aclosing(HttpxRpcClient(address, MAX_DEADLINE_MS)) as client:
        while True:
            try:
                return await client.call(method, params)
            except Outage as outage:
                if not str(outage).endswith((NO_MAJORITY_MESSAGE, LEADER_CHANGE_MESSAGE)):
                    raise


async def fetch_events(address: BotAddress, after: str = "0") -> list[str]:
    """Return the JSON of each event after the cursor ``after``, retrying while the member is cut off from its group."""
    async with create_http_client(address) as web:
        while NO_MAJORITY_MESSAGE in (response := await web.get(f"events?follow=false&after={after}")).text:
            pass
    assert response.status_code == 200, response.text
    return [line[6:] for line in response.text.splitlines() if line.startswith("data: {")]


async def make_leader(group: BotGroup, name: str) -> None:
    """Hand leadership over to the member ``name``, and wait until it leads."""

    def try_handover() -> bool:
        for member_name in group.up:
            group.group(member_name).engine.transfer_leadership(group.group(name).mesh.me.replica)
        return group.group(name).engine.fence is not None

    await group.until(try_handover)
