"""Tests that cancelling a task ends it, in whichever iteration of the event loop the cancellation arrives."""

import asyncio
from contextlib import suppress

import pytest

from bot.basics.vocabulary import AttemptId, DeliveryId, Instant
from bot.cluster.untrusted.deliveries import DeliveryCache
from bot.github.port import Call, GitHubAnswer
from bot.github.reconcile import DeliveryAttempt, build_delivery_attempts_call
from bot.system.tasks import cancel_and_wait

DAY = 86_400


class NoDeliveries:
    """Lists none, and never answers a request for a payload."""

    async def send(self, call: Call) -> GitHubAnswer:
        if call.path != build_delivery_attempts_call().path:
            await asyncio.Event().wait()
        return GitHubAnswer(200, {}, [])


async def pass_turns(count: int) -> None:
    for _ in range(count):
        await asyncio.sleep(0)


@pytest.mark.parametrize("turns", range(5))
def test_deliveries_loop_ends_when_cancelled_just_after_wakeup(turns: int) -> None:
    async def story() -> None:
        deliveries = DeliveryCache(NoDeliveries(), print, DAY)
        running = asyncio.create_task(deliveries.run(0, DAY))
        await pass_turns(10)
        await deliveries.find(DeliveryId("wakes it"))
        await pass_turns(turns)
        running.cancel()
        await pass_turns(10)
        assert running.cancelled()

    asyncio.run(story())


def test_cancelling_deliveries_reader_leaves_no_payload_request_running() -> None:
    async def story() -> None:
        deliveries = DeliveryCache(NoDeliveries(), print, DAY)
        attempt = DeliveryAttempt(AttemptId(1), DeliveryId("one"), Instant(0), "issues", None, 202)
        running = asyncio.create_task(deliveries.run(0, DAY))
        asking = asyncio.create_task(deliveries.load_payload(attempt))
        await pass_turns(10)
        await cancel_and_wait(running, asking)
        assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(story())


def test_task_that_swallows_cancellation_is_cancelled_again() -> None:
    async def swallows() -> None:
        with suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
        await asyncio.Event().wait()

    async def story() -> None:
        task = asyncio.create_task(swallows())
        await pass_turns(1)
        await cancel_and_wait(task)
        assert task.cancelled()

    asyncio.run(story())
