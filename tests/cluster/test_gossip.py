"""How soon gossip acts, on virtual time with 1 ms for each message; and gossip over TLS."""

import asyncio
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
import uvloop
from structlog.testing import capture_logs

from bot.cluster.gossip import GOSSIP_TOPIC, Gossip, encode
from bot.consensus.gossip.messages import Pull
from bot.consensus.gossip.port import MAX_GOSSIP_ITEM_BYTES, Health, Standing
from bot.lab.simulation.gossip.members import Gossiper, Store, Written
from bot.lab.simulation.gossip.run import GossipRun
from bot.lab.simulation.options import MILLI, Wire, drawn
from tests.cluster.meshes import meshes, until


class Trio:
    """All know the topic ``t``. A round has just passed."""

    def __init__(self) -> None:
        run = GossipRun(replace(drawn(1, 3), wire=Wire(MILLI, 0, 0, 0, 0, 0)))
        self.world, self.group = run._world, run._group
        for name, store in self.group.stores.items():
            store.topics["t"] = {}
            self.group.restart(name)
        self.a, self.b, self.c = self.group.running
        self.wait(510)

    @property
    def level(self) -> bool:
        return self.a.store.topics == self.b.store.topics == self.c.store.topics

    def wait(self, ms: int) -> None:
        self.world.timeline.run(self.world.timeline.now + ms * MILLI)

    def cut(self, *from_c: Gossiper) -> None:
        ways = [(one.name, self.c.name) for one in from_c]
        self.world.network.cut([*ways, *((to, of) for of, to in ways)])

    def settle(self) -> int:
        """Returns the milliseconds that it takes at ``a``."""
        task = self.a.start(self.a.gossip.wait_for_convergence("t"))
        for ms in range(1, 1_000):
            self.wait(1)
            if task.done():
                return ms
        raise AssertionError("it does not return")

    def standings(self) -> list[Standing]:
        with self.a.events.running():
            return self.a.gossip.list_standings("t")

    def quiet(self) -> bool:
        self.wait(1_000)
        self.group.kinds.clear()
        self.wait(1_000)
        return self.group.kinds == {"Beat"}


@pytest.fixture
def trio() -> Iterator[Trio]:
    three = Trio()
    yield three
    three.group.end()


def test_the_updates_of_one_turn_are_one_message_to_each(trio: Trio) -> None:
    trio.world.network.counts.clear()
    for update in (b"1", b"2", b"3"):
        trio.a.write("t", [update])
    trio.wait(1)

    assert trio.level
    assert trio.world.network.counts["sent"] == 2


def test_a_gap_is_pulled_at_once(trio: Trio) -> None:
    trio.cut(trio.a)
    trio.a.write("t", [b"lost"])
    trio.wait(2)
    trio.cut()
    trio.a.write("t", [b"next"])
    trio.wait(3)

    assert trio.level


@pytest.mark.parametrize(
    ("count", "size"), [(64, MAX_GOSSIP_ITEM_BYTES), (60_000, 20), (100_000, 1)]
)
def test_a_backlog_does_not_wait_for_rounds(trio: Trio, count: int, size: int) -> None:
    trio.a.write("t", [bytes([n % 251]) * size for n in range(count)])
    trio.wait(130)

    assert trio.level


def test_a_new_connection_starts_an_exchange(trio: Trio) -> None:
    trio.c.host.ended("in a test")
    trio.a.write("t", [b"missed"])
    trio.group.idle.add(trio.c.name)
    trio.wait(7_000)
    trio.group.idle.clear()
    trio.group.restart(trio.c.name)
    trio.wait(120)

    assert trio.level
    assert {one.health for one in trio.standings()} == {Health.ALIVE}


def test_many_streams_come_in_bounded_messages_and_are_forgotten(trio: Trio) -> None:
    for topic in map(str, range(1_000)):
        trio.b.store.topics[topic] = {}
        for origin in range(5):
            trio.a.store.write(topic, f"{origin:064}", [b"x"])
    trio.wait(600)
    assert trio.a.store.topics == trio.b.store.topics
    assert trio.quiet(), "although the third does not know them"

    trio.a.store.topics = {"t": {}}
    assert trio.quiet()
    assert not trio.a.gossip._node._length_changes._latest_changes
    with trio.b.events.running():
        assert trio.b.gossip.list_standings("7")[0].behind == 5


def test_settling_takes_one_round_trip_when_level(trio: Trio) -> None:
    assert trio.settle() == 2
    assert [(one.ahead, one.behind, one.heard) for one in trio.standings()] == [(0, 0, 0)] * 2


def test_settling_pushes_and_pulls(trio: Trio) -> None:
    trio.a.store.write("t", "a", [b"1"])
    trio.b.store.write("t", "b", [b"2"])

    assert trio.settle() < 20
    assert trio.a.store.topics == trio.b.store.topics == {"t": {"a": 1, "b": 1}}


def test_settling_waits_half_a_second_and_only_for_the_living(trio: Trio) -> None:
    trio.cut(trio.a, trio.b)
    trio.a.write("t", [b"1"])
    assert trio.settle() == 500

    trio.wait(2_000)
    assert trio.settle() == 2
    found = [(one.health, one.behind) for one in trio.standings()]
    assert found == [(Health.ALIVE, 0), (Health.SUSPECT, 1)]


@pytest.mark.parametrize("ms", [1_500, 7_000], ids=["silent", "closed"])
def test_a_third_member_bridges_a_cut_link(trio: Trio, ms: int) -> None:
    trio.cut(trio.a)
    trio.wait(ms)
    trio.a.write("t", [b"1"])
    trio.a.notify(b"cursor")
    trio.a.announce("here")
    trio.wait(2)

    assert trio.level
    assert trio.c.notified == {b"cursor"}
    with trio.c.events.running():
        assert trio.c.gossip.get_presences() == {"1": trio.a.announced}
    assert trio.settle() == 4


def test_a_removed_member_is_not_heard(trio: Trio) -> None:
    trio.group.names.remove("3")
    trio.c.write("t", [b"1"])
    trio.wait(1_000)

    assert trio.a.store.topics == {"t": {}}
    assert [one.name for one in trio.standings()] == ["2"]


def test_problems_are_logged_once_and_end_nothing(tmp_path: Path) -> None:
    written: Written = {}
    stores = Store(written), Store(written)
    stores[0].write("t", "a", [bytes(MAX_GOSSIP_ITEM_BYTES)] * 8)
    stores[1].write("t", "b", [b"1"])
    stores[1].failing = True

    async def story() -> None:
        async with meshes(tmp_path, "a", "b") as group, asyncio.TaskGroup() as tasks:
            got: list[bytes] = []
            a, b = (Gossip(group.all[n], stores[n], lambda: "ab", got.append, n) for n in (0, 1))
            running = [tasks.create_task(one.run()) for one in (a, b)]
            await asyncio.sleep(0)
            for body in (b"", b"\xc1", encode(["Newer"]), encode(Pull(1, [(("t", "b"), -1)]))):
                group.all[0].send_message(group.all[1].me.replica, GOSSIP_TOPIC, body)
                a.broadcast_notification(bytes(MAX_GOSSIP_ITEM_BYTES + 1))
            a.broadcast_notification(b"fits")
            await until(lambda: len(problems()) >= 4)
            stores[1].failing = False
            while stores[0].topics != stores[1].topics:
                await a.wait_for_convergence("t")
                await asyncio.sleep(0)
            assert got == [b"fits"]
            for task in running:
                task.cancel()

    def problems() -> list[str]:
        return sorted(one["event"] for one in lines if "gossip" in one["event"])

    with capture_logs() as lines:
        uvloop.run(story())

    assert problems() == [
        "a notification is too large for gossip",
        "cannot read a member's gossip; check its version",
        "gossip cannot read updates, and keeps trying",
        "gossip cannot store updates, and keeps trying",
    ]
