"""Tests how quickly gossip spreads updates, in virtual time with 1 ms for each message, and tests gossip over TLS."""

import asyncio
from collections.abc import Iterator
from copy import replace
from pathlib import Path

import pytest
import uvloop
from structlog.testing import capture_logs

from bot.cluster.gossip import GOSSIP_TOPIC, GossipDriver, encode
from bot.consensus.gossip.messages import Pull
from bot.consensus.gossip.port import MAX_GOSSIP_ITEM_BYTES, Health, Standing
from bot.lab.simulation.gossip.members import Gossiper, Store, Written
from bot.lab.simulation.gossip.run import GossipRun
from bot.lab.simulation.options import MILLI, Wire, drawn
from tests.cluster.meshes import open_meshes, until

pytestmark = pytest.mark.slow


class Trio:
    """Three simulated gossip members that all know the topic ``t``. A gossip round has just passed."""

    def __init__(self) -> None:
        run = GossipRun(replace(drawn(1, 3), wire=Wire(MILLI, 0, 0, 0, 0, 0)))
        self.world, self.group = run._world, run._group
        for name, store in self.group.stores.items():
            store.topics["t"] = {}
            self.group.restart(name)
        self.a, self.b, self.c = self.group.running
        self.wait(510)

    @property
    def in_sync(self) -> bool:
        return self.a.store.topics == self.b.store.topics == self.c.store.topics

    def wait(self, ms: int) -> None:
        self.world.timeline.run(self.world.timeline.now + ms * MILLI)

    def cut(self, *from_c: Gossiper) -> None:
        """Cut the links between the member ``c`` and the given members, in both directions."""
        ways = [(member.name, self.c.name) for member in from_c]
        self.world.network.cut([*ways, *((to, of) for of, to in ways)])

    def settle(self) -> int:
        """Settle the topic at the member ``a``, and return how many milliseconds that takes."""
        task = self.a.start(self.a.gossip.wait_for_convergence("t"))
        for ms in range(1, 1_000):
            self.wait(1)
            if task.done():
                return ms
        raise AssertionError("it does not return")

    def standings(self) -> list[Standing]:
        with self.a.events.running():
            return self.a.gossip.list_standings("t")

    def sends_only_heartbeats(self) -> bool:
        self.wait(1_000)
        self.group.kinds.clear()
        self.wait(1_000)
        return self.group.kinds == {"Beat"}


@pytest.fixture
def trio() -> Iterator[Trio]:
    three = Trio()
    yield three
    three.group.end()


def test_updates_of_one_loop_turn_are_batched_into_one_message_per_peer(trio: Trio) -> None:
    trio.world.network.counts.clear()
    for update in (b"1", b"2", b"3"):
        trio.a.write("t", [update])
    trio.wait(1)

    assert trio.in_sync
    assert trio.world.network.counts["sent"] == 2


def test_member_pulls_a_missed_update_as_soon_as_the_next_arrives(trio: Trio) -> None:
    trio.cut(trio.a)
    trio.a.write("t", [b"lost"])
    trio.wait(2)
    trio.cut()
    trio.a.write("t", [b"next"])
    trio.wait(3)

    assert trio.in_sync


@pytest.mark.parametrize(("count", "size"), [(64, MAX_GOSSIP_ITEM_BYTES), (60_000, 20), (100_000, 1)])
def test_large_backlog_is_synced_without_waiting_for_gossip_rounds(trio: Trio, count: int, size: int) -> None:
    trio.a.write("t", [bytes([n % 251]) * size for n in range(count)])
    trio.wait(130)

    assert trio.in_sync


def test_reconnected_member_immediately_receives_missed_updates(trio: Trio) -> None:
    trio.c.host.ended("in a test")
    trio.a.write("t", [b"missed"])
    trio.group.idle.add(trio.c.name)
    trio.wait(7_000)
    trio.group.idle.clear()
    trio.group.restart(trio.c.name)
    trio.wait(120)

    assert trio.in_sync
    assert {standing.health for standing in trio.standings()} == {Health.ALIVE}


def test_thousands_of_streams_sync_and_dropped_topics_leave_no_traffic_or_state(trio: Trio) -> None:
    for topic in map(str, range(1_000)):
        trio.b.store.topics[topic] = {}
        for origin in range(5):
            trio.a.store.write(topic, f"{origin:064}", [b"x"])
    trio.wait(600)
    assert trio.a.store.topics == trio.b.store.topics
    assert trio.sends_only_heartbeats(), "although the third does not know them"

    trio.a.store.topics = {"t": {}}
    assert trio.sends_only_heartbeats()
    assert not trio.a.gossip._node._length_changes._latest_changes
    with trio.b.events.running():
        assert trio.b.gossip.list_standings("7")[0].behind == 5


def test_settle_takes_one_round_trip_when_members_are_in_sync(trio: Trio) -> None:
    assert trio.settle() == 2
    assert [(standing.ahead, standing.behind, standing.heard) for standing in trio.standings()] == [(0, 0, 0)] * 2


def test_settle_pushes_local_updates_and_pulls_remote_updates(trio: Trio) -> None:
    trio.a.store.write("t", "a", [b"1"])
    trio.b.store.write("t", "b", [b"2"])

    assert trio.settle() < 20
    assert trio.a.store.topics == trio.b.store.topics == {"t": {"a": 1, "b": 1}}


def test_settle_times_out_after_500_ms_and_does_not_wait_for_suspected_members(trio: Trio) -> None:
    trio.cut(trio.a, trio.b)
    trio.a.write("t", [b"1"])
    assert trio.settle() == 500

    trio.wait(2_000)
    assert trio.settle() == 2
    found = [(standing.health, standing.behind) for standing in trio.standings()]
    assert found == [(Health.ALIVE, 0), (Health.SUSPECT, 1)]


@pytest.mark.parametrize("ms", [1_500, 7_000], ids=["silent", "closed"])
def test_third_member_relays_gossip_when_the_direct_link_is_cut(trio: Trio, ms: int) -> None:
    trio.cut(trio.a)
    trio.wait(ms)
    trio.a.write("t", [b"1"])
    trio.a.notify(b"cursor")
    trio.a.announce("here")
    trio.wait(2)

    assert trio.in_sync
    assert trio.c.notified == {b"cursor"}
    with trio.c.events.running():
        assert trio.c.gossip.get_presences() == {"1": trio.a.announced}
    assert trio.settle() == 4


def test_updates_from_a_removed_member_are_ignored(trio: Trio) -> None:
    trio.group.names.remove("3")
    trio.c.write("t", [b"1"])
    trio.wait(1_000)

    assert trio.a.store.topics == {"t": {}}
    assert [standing.name for standing in trio.standings()] == ["2"]


def test_gossip_logs_each_kind_of_error_once_and_keeps_running(tmp_path: Path) -> None:
    written: Written = {}
    stores = Store(written), Store(written)
    stores[0].write("t", "a", [bytes(MAX_GOSSIP_ITEM_BYTES)] * 8)
    stores[1].write("t", "b", [b"1"])
    stores[1].failing = True

    async def story() -> None:
        async with open_meshes(tmp_path, "a", "b") as group, asyncio.TaskGroup() as tasks:
            got: list[bytes] = []
            a, b = (GossipDriver(group.all[n], stores[n], lambda: "ab", got.append, n) for n in (0, 1))
            running = [tasks.create_task(gossip.run()) for gossip in (a, b)]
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
        return sorted(line["event"] for line in lines if "gossip" in line["event"])

    with capture_logs() as lines:
        uvloop.run(story())

    assert problems() == [
        "a notification is too large for gossip",
        "cannot read a member's gossip",
        "gossip cannot read updates, and keeps trying",
        "gossip cannot store updates, and keeps trying",
    ]
