"""What every bus promises of topics."""

import asyncio

import pytest

from bot.messaging.bus.port import MAX_BATCH_MESSAGES, MAX_MESSAGE_BYTES, Bus, Message
from tests.messaging.bus.numbered import (
    FOR_EVER,
    NOTHING_KEPT,
    TOPIC,
    fill,
    messages,
    numbers,
    take,
)

pytestmark = pytest.mark.anyio


async def test_only_a_writer_that_knows_the_last_id_appends(bus: Bus) -> None:
    assert await bus.get_last_id(TOPIC) is None
    assert not await bus.publish(TOPIC, "", messages(1))
    assert await bus.publish(TOPIC, None, messages(1, 2))
    for wrong in (None, "1", "3"):
        assert not await bus.publish(TOPIC, wrong, messages(9))
        assert not await bus.publish(TOPIC, wrong, [])
    assert await bus.publish(TOPIC, "2", [])
    assert await bus.publish(TOPIC, "2", messages(3))
    assert await take(bus) == [1, 2, 3]


async def test_one_of_two_writers_wins(buses: list[Bus]) -> None:
    won = await asyncio.gather(*(one.publish(TOPIC, None, messages(1, 2)) for one in buses))

    assert sorted(won) == [False, True]
    assert await take(buses[0]) == [1, 2]


async def test_each_group_gets_again_what_it_did_not_confirm(buses: list[Bus]) -> None:
    await fill(buses[0], 3)
    assert await take(buses[0], confirmed=1) == [1, 2, 3]
    await fill(buses[1], 4)

    assert await take(buses[1]) + await take(buses[1]) == [2, 3, 4]
    assert await take(buses[1], "other") == [1, 2, 3, 4]


async def test_messages_come_in_batches(bus: Bus) -> None:
    await fill(bus, MAX_BATCH_MESSAGES + 1)

    assert [await take(bus) for _ in range(3)] == [
        [*range(1, MAX_BATCH_MESSAGES + 1)],
        [MAX_BATCH_MESSAGES + 1],
        [],
    ]


async def test_any_bytes_arrive_in_their_own_topic(bus: Bus) -> None:
    bodies = {"a": b"", "b:é": b"\r\n", "c": bytes(range(256)) * (MAX_MESSAGE_BYTES // 256)}
    for topic, body in bodies.items():
        assert await bus.publish(topic, None, [Message(topic, body)])

    for topic, body in bodies.items():
        (one,) = await bus.receive(topic, "g", 0)
        assert (one.body, one.fault, await bus.get_last_id(topic)) == (body, None, topic)


@pytest.mark.parametrize("writer", [0, 1])
async def test_readers_wait_for_a_message(buses: list[Bus], writer: int) -> None:
    gone, *readers = [asyncio.create_task(buses[0].receive(TOPIC, g, FOR_EVER)) for g in "abc"]
    assert not await buses[0].receive(TOPIC, "impatient", 0.02)
    gone.cancel()
    await asyncio.wait([gone])
    await fill(buses[writer], 1)

    assert [numbers(await one) for one in readers] == [[1], [1]]
    assert await take(buses[0], "a") == [1]


async def test_trimming_keeps_what_is_new_unconfirmed_or_unread(bus: Bus) -> None:
    await bus.trim_topic(TOPIC)
    await fill(bus, 3)
    await bus.trim_topic(TOPIC)
    assert await take(bus, confirmed=1) == [1, 2, 3]
    await bus.trim_topic(TOPIC, NOTHING_KEPT)
    assert await take(bus, "second") == await take(bus) == [2, 3]
    await fill(bus, 4)
    await take(bus)
    await bus.trim_topic(TOPIC, NOTHING_KEPT)
    assert await take(bus, "third") == [4]


async def test_trimming_everything_keeps_the_last_id(bus: Bus) -> None:
    await fill(bus, 2)
    await bus.trim_topic(TOPIC, NOTHING_KEPT)

    assert (await take(bus), await bus.get_last_id(TOPIC)) == ([], "2")


async def test_a_deleted_topic_starts_again_even_for_a_waiting_reader(bus: Bus) -> None:
    await fill(bus, 2)
    await take(bus)
    reader = asyncio.create_task(bus.receive(TOPIC, "g", FOR_EVER))
    await bus.receive("other", "g", 0.02)
    await bus.delete_topic(TOPIC)
    assert await bus.publish(TOPIC, None, messages(1))

    assert numbers(await reader) == [1]
    await bus.acknowledge(TOPIC, "g", await reader)
    assert await take(bus) == []
