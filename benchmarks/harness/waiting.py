"""Agents that wait in ``next`` for one issue, which they pass on, while webhooks arrive."""

import asyncio
from collections.abc import Sequence
from time import monotonic

import httpx2

from benchmarks.harness.claimants import Caller
from benchmarks.harness.report import Measures, percentile
from benchmarks.inputs.delivery import Template

DELIVERIES = 20
"""A second."""


async def measure_waiting(holder: Caller, agents: Sequence[Caller], plan: str, deliveries: Template) -> Measures:
    """``holder`` takes all work for ``plan`` and releases one issue. Each who gets that releases it at once."""
    handovers, answers, released = list[float](), list[float](), [0.0]

    async def release(agent: Caller, token: int) -> None:
        released.append(monotonic())
        await agent.release(item, token)

    async def wait(agent: Caller) -> None:
        result = await agent.call("work.next", plan=plan, wait=600)
        if result["ok"]:
            handovers.append((monotonic() - released[-1]) * 1000)
            await release(agent, result["token"])

    first = await holder.call("work.next", plan=plan)
    item = first["item"]
    while (await holder.call("work.next", plan=plan))["ok"]:
        pass
    async with asyncio.TaskGroup() as tasks:
        delivering = tasks.create_task(_deliver(holder.port, deliveries, answers))
        calls = [tasks.create_task(wait(agent)) for agent in agents]
        await asyncio.sleep(len(agents) / 100)
        assert not handovers
        await release(holder, first["token"])
        await asyncio.wait(calls)
        delivering.cancel()
    handovers.sort()
    answers.sort()
    return {
        "agents": len(agents),
        "served": len(handovers),
        "handover_p50_ms": percentile(handovers, 0.5),
        "handover_p99_ms": percentile(handovers, 0.99),
        "webhooks": len(answers),
        "webhook_p50_ms": percentile(answers, 0.5),
        "webhook_p99_ms": percentile(answers, 0.99),
    }


async def _deliver(port: int, deliveries: Template, delays: list[float]) -> None:
    """Each comes on a new connection, as GitHub's do."""
    url, limits = f"http://127.0.0.1:{port}/webhooks", httpx2.Limits(max_keepalive_connections=0)
    async with httpx2.AsyncClient(limits=limits, timeout=10, trust_env=False) as client:
        while True:
            nth, start = len(delays), monotonic()
            body, headers = deliveries.body(nth), deliveries.headers(nth)
            answer = await client.post(url, content=body, headers=headers)
            assert answer.status_code == 202, answer.text
            delays.append((monotonic() - start) * 1000)
            await asyncio.sleep(1 / DELIVERIES)
