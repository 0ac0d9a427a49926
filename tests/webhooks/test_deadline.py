"""One timer ends each task that is late, and no other."""

import asyncio

import pytest

from bot.webhooks.deadline import Deadlines


def test_each_late_task_ends_also_behind_one_that_was_in_time() -> None:
    deadlines = Deadlines(0.02)

    async def requests() -> list[object]:
        await deadlines.limit(asyncio.sleep(0))
        late = []
        for _ in range(3):
            await asyncio.sleep(0.008)
            late.append(asyncio.create_task(deadlines.limit(asyncio.Event().wait())))
        return [type(one) for one in await asyncio.gather(*late, return_exceptions=True)]

    assert asyncio.run(requests()) == [TimeoutError] * 3


def test_a_task_has_its_whole_time_although_an_older_one_is_late() -> None:
    deadlines = Deadlines(0.05)

    async def waited() -> float:
        began = asyncio.get_running_loop().time()
        with pytest.raises(TimeoutError):
            await deadlines.limit(asyncio.Event().wait())
        return asyncio.get_running_loop().time() - began

    async def younger() -> float:
        older = asyncio.create_task(waited())
        await asyncio.sleep(0.03)
        return (await asyncio.gather(older, waited()))[1]

    assert asyncio.run(younger()) > 0.045, "a slow machine only makes it longer"


def test_a_timer_of_a_closed_loop_does_not_count() -> None:
    deadlines = Deadlines(0.02)
    asyncio.run(deadlines.limit(asyncio.sleep(0)))

    with pytest.raises(TimeoutError):
        asyncio.run(deadlines.limit(asyncio.Event().wait()))
