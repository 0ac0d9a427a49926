"""A cancellation ends the task, in whichever turn of the event loop it comes."""

import asyncio

import pytest

from bot.github.port import Answer, Call
from bot.untrusted.deliveries import Deliveries
from bot.vocabulary import DeliveryId

DAY = 86_400


class NoDeliveries:
    async def send(self, call: Call) -> Answer:
        return Answer(200, {}, [])


@pytest.mark.parametrize("turns", range(5))
def test_a_loop_ends_when_it_is_cancelled_just_after_it_was_woken(turns: int) -> None:
    async def pass_turns(count: int) -> None:
        for _ in range(count):
            await asyncio.sleep(0)

    async def story() -> None:
        deliveries = Deliveries(NoDeliveries(), print, DAY)
        running = asyncio.create_task(deliveries.run(0, DAY))
        await pass_turns(10)
        await deliveries.find(DeliveryId("wakes it"))
        await pass_turns(turns)
        running.cancel()
        await pass_turns(10)
        assert running.cancelled()

    asyncio.run(story())
