"""What a caller gets when ecos stops while its call still runs."""

import asyncio

import httpx2
import pytest

from bot.messaging import jsonrpc
from tests.api.mcp_stage import serve_mcp_endpoint

pytestmark = pytest.mark.slow


def test_rpc_call_that_a_shutdown_cuts_off_gets_the_error_for_an_outage():
    async def call_during_shutdown():
        has_started = asyncio.Event()

        async def run_forever(*_):
            has_started.set()
            await asyncio.Event().wait()

        call = {"jsonrpc": "2.0", "id": 7, "method": "work.inbox", "params": {}}
        async with httpx2.AsyncClient(trust_env=False, timeout=None) as client:
            async with serve_mcp_endpoint(run_forever) as (url, _):
                request = asyncio.create_task(client.post(f"{url}/rpc", json=call))
                await has_started.wait()
            return await request

    response = asyncio.run(call_during_shutdown())

    assert response.status_code == 200
    assert response.json()["id"] == 7
    assert response.json()["error"]["code"] == jsonrpc.UNAVAILABLE
