"""Tests the guarantees that every kind of bus gives for topics."""

import asyncio

import pytest

from bot.messaging.bus.port import MAX_BATCH_MESSAGES, MAX_MESSAGE_BYTES, Bus, BusMessage
from tests.messaging.bus.numbered import (
    ENDLESS_WAIT,
    NO_RETENTION,
    TOPIC,
    make_messages,
    parse_numbers,
    publish_up_to,
    receive_and_confirm,
)

pytestmark = [pytest.mark.slow, pytest.mark.anyio]


async def test_publish_succeeds_only_with_the_current_last_message_id(bus: Bus) -> None:
    assert await bus.get_last_id(TOPIC) is None
    assert not await bus.publish(TOPIC, "", make_messages(1))
    assert await bus.publish(TOPIC, None, make_messages(1, 2))
    for wrong in (None, "1", "3"):
        assert not await bus.publish(TOPIC, wrong, make_messages(9))
        assert not await bus.publish(TOPIC, wrong, [])
    assert await bus.publish(TOPIC, "2", [])
    assert await bus.publish(TOPIC, "2", make_messages(3))
    assert await receive_and_confirm(bus) == [1, 2, 3]


async def test_exactly_one_of_two_concurrent_publishers_succeeds(buses: list[Bus]) -> None:
    won = await asyncio.gather(*(connection.publish(TOPIC, None, make_messages(1, 2)) for connection in buses))

    assert sorted(won) == [False, True]
    assert await receive_and_confirm(buses[0]) == [1, 2]


async def test_unconfirmed_messages_are_redelivered_per_consumer_group(buses: list[Bus]) -> None:
    await publish_up_to(buses[0], 3)
    assert await receive_and_confirm(buses[0], confirmed=1) == [1, 2, 3]
    await publish_up_to(buses[1], 4)

    assert await receive_and_confirm(buses[1]) + await receive_and_confirm(buses[1]) == [2, 3, 4]
    assert await receive_and_confirm(buses[1], "other") == [1, 2, 3, 4]


async def test_receive_returns_at_most_one_batch_of_messages_per_call(bus: Bus) -> None:
    await publish_up_to(bus, MAX_BATCH_MESSAGES + 1)

    assert [await receive_and_confirm(bus) for _ in range(3)] == [
        [*range(1, MAX_BATCH_MESSAGES + 1)],
        [MAX_BATCH_MESSAGES + 1],
        [],
    ]


async def test_arbitrary_message_bytes_arrive_unchanged_in_the_right_topic(bus: Bus) -> None:
    bodies = {"a": b"", "b:é": b"\r\n", "c": bytes(range(256)) * (MAX_MESSAGE_BYTES // 256)}
    for topic, body in bodies.items():
        assert await bus.publish(topic, None, [BusMessage(topic, body)])

    for topic, body in bodies.items():
        (delivery,) = await bus.receive(topic, "g", 0)
        assert (delivery.body, delivery.fault, await bus.get_last_id(topic)) == (body, None, topic)


@pytest.mark.parametrize("writer", [0, 1])
async def test_blocked_readers_wake_up_when_a_message_is_published(buses: list[Bus], writer: int) -> None:
    gone, *readers = [asyncio.create_task(buses[0].receive(TOPIC, g, ENDLESS_WAIT)) for g in "abc"]
    assert not await buses[0].receive(TOPIC, "impatient", 0.02)
    gone.cancel()
    await asyncio.wait([gone])
    await publish_up_to(buses[writer], 1)

    assert [parse_numbers(await reader) for reader in readers] == [[1], [1]]
    assert await receive_and_confirm(buses[0], "a") == [1]


async def test_trimming_keeps_recent_unconfirmed_and_unread_messages(bus: Bus) -> None:
    await bus.trim_topic(TOPIC)
    await publish_up_to(bus, 3)
    await bus.trim_topic(TOPIC)
    assert await receive_and_confirm(bus, confirmed=1) == [1, 2, 3]
    await bus.trim_topic(TOPIC, NO_RETENTION)
    assert await receive_and_confirm(bus, "second") == await receive_and_confirm(bus) == [2, 3]
    await publish_up_to(bus, 4)
    await receive_and_confirm(bus)
    await bus.trim_topic(TOPIC, NO_RETENTION)
    assert await receive_and_confirm(bus, "third") == [4]


async def test_trimming_all_messages_keeps_the_last_message_id(bus: Bus) -> None:
    await publish_up_to(bus, 2)
    await bus.trim_topic(TOPIC, NO_RETENTION)

    assert (await receive_and_confirm(bus), await bus.get_last_id(TOPIC)) == ([], "2")


async def test_deleted_topic_restarts_from_the_first_message_even_for_a_blocked_reader(bus: Bus) -> None:
    await publish_up_to(bus, 2)
    await receive_and_confirm(bus)
    reader = asyncio.create_task(bus.receive(TOPIC, "g", ENDLESS_WAIT))
    await bus.receive("other", "g", 0.02)
    await bus.delete_topic(TOPIC)
    assert await bus.publish(TOPIC, None, make_messages(1))

    assert parse_numbers(await reader) == [1]
    await bus.acknowledge(TOPIC, "g", await reader)
    assert await receive_and_confirm(bus) == []
