"""A run of gossip: load under faults, then a time without both, after which all members must be level."""

from collections import Counter
from collections.abc import Iterator

from bot.consensus.gossip.peer_state import HEARTBEAT_INTERVAL_MS
from bot.consensus.gossip.port import MAX_GOSSIP_ITEM_BYTES, Health
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.gossip.members import Gossiper, Gossipers
from bot.lab.simulation.nemesis import Nemesis
from bot.lab.simulation.options import MILLI, Options
from bot.lab.simulation.result import Violation
from bot.lab.simulation.run import Simulation
from bot.lab.simulation.timeline import SECOND

TOPICS = ("a", "b", "c")
"""In the end all members know the first two, and some the last."""
_HEALING = 12 * SECOND
_STEP = 50 * MILLI


class GossipRun(Simulation):
    def __init__(self, options: Options, *, whole: bool = False) -> None:
        super().__init__(options, (), whole=whole)
        self._hosts = self._group = Gossipers(self._world)
        self._dice = Dice(options.seed, "gossip")

    def _play(self) -> Iterator[Violation]:
        world, group = self._world, self._group
        nemesis = Nemesis(world, group)
        for name in group.replicas:
            group.restart(name)
        nemesis.begin()
        while world.timeline.now < world.options.seconds * SECOND:
            self._wait(_STEP)
            if group.running:
                self._use(one := self._dice.choice(group.running))
                self._harm(one)
        nemesis.calm()
        self._heal()
        self._wait(_HEALING)
        for one in group.running:
            with one.events.running():
                found = [*self._views(one)]
            yield from found
        yield from self._idle()

    def _counts(self) -> dict[str, int]:
        return {what: count for what, count in super()._counts().items() if count}

    def _wait(self, time: int) -> None:
        self._world.timeline.run(self._world.timeline.now + time)

    def _use(self, one: Gossiper) -> None:
        dice, world = self._dice, self._world
        topic, unique = dice.choice(TOPICS), f"at {world.timeline.now}"
        if dice.chance(world.options.load.appends * _STEP / SECOND) and not one.store.failing:
            size = MAX_GOSSIP_ITEM_BYTES if dice.chance(0.03) else world.options.load.bytes
            updates = [f"{n} {unique}".encode().ljust(size) for n in range(dice.between(1, 4))]
            one.write(topic, updates)
            world.counts["updates"] += len(updates)
        if dice.chance(0.05):
            one.announce(unique)
        if dice.chance(0.1):
            one.notify(unique.encode())
        if dice.chance(0.02):
            one.start(one.gossip.wait_for_convergence(topic))
        if dice.chance(0.02):
            one.store.topics.pop(TOPICS[-1], None)

    def _harm(self, one: Gossiper) -> None:
        """Carry out the faults that wait for a step of Raft, or for its operator."""
        one.store.failing, one.host.disk.failure = one.host.disk.failure is not None, None
        if one.crash_at is not None:
            one.host.ended("in a crash")
        elif self._dice.chance(self._world.options.disks.losses * _STEP / (60 * SECOND)):
            self._group.lose_disk(one.name)

    def _heal(self) -> None:
        """In some runs one link stays cut, or one member stays down."""
        world, group = self._world, self._group
        world.network.calm()
        first, second, third = self._dice.some([*group.replicas], 3, 3)
        if len(group.replicas) > 3 and self._dice.chance(0.5):
            group.idle.add(third)
            group.replicas[third].ended("for good")
        for name, store in group.stores.items():
            store.failing = False
            store.topics = {topic: {} for topic in TOPICS[:-1]} | store.topics
            group.restart(name)
        world.trace.note("faults end")
        if self._dice.chance(0.5):
            world.trace.note(f"the link between {first} and {second} stays cut")
            world.network.cut([(first, second), (second, first)])

    def _views(self, one: Gossiper) -> Iterator[Violation]:
        others = {f"{each.name}": each for each in self._group.running if each is not one}
        for topic in TOPICS:
            own = Counter(one.store.topics.get(topic, {}))
            for standing in one.gossip.list_standings(topic):
                other = others.get(standing.name)
                if standing.health != (Health.ALIVE if other else Health.DEAD):
                    yield Violation("health", f"{one.name} reports {standing}")
                if other is None:
                    continue
                theirs = Counter(other.store.topics.get(topic, {}))
                if topic != TOPICS[-1] and theirs != own:
                    yield Violation("convergence", f"{one.name} and {other.name} differ in {topic}")
                right = (theirs - own).total(), (own - theirs).total()
                if (standing.ahead, standing.behind) != right or standing.heard is None:
                    yield Violation("standings", f"{one.name} reports {standing} in {topic}")
        announced = {name: each.announced for name, each in others.items() if each.announced}
        if (seen := one.gossip.get_presences()) != announced:
            yield Violation("presence", f"{one.name} sees {seen}, not {announced}")

    def _idle(self) -> Iterator[Violation]:
        """Only heartbeats are left, and a notification reaches all."""
        running, kinds = self._group.running, self._group.kinds
        kinds.clear()
        self._wait(2 * HEARTBEAT_INTERVAL_MS * MILLI)
        if kinds != {"Beat"}:
            yield Violation("quiet when level", f"members still send {sorted(kinds)}")
        last = {one: f"last of {one.name}".encode() for one in running}
        for one, body in last.items():
            one.notify(body)
        self._wait(HEARTBEAT_INTERVAL_MS * MILLI)
        for one in running:
            if missed := sorted({*last.values()} - one.notified):
                yield Violation("notified without faults", f"{one.name} misses {missed}")
