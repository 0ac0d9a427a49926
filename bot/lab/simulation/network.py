"""The network between members. Each link loses, repeats, delays and reorders messages at its own rates, and may be cut.

Messages arrive unchanged.
"""

from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, Protocol

from bot.consensus.quorum import NodeId
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.options import Wire
from bot.lab.simulation.timeline import Micros, Timeline

Way = tuple[NodeId, NodeId]
"""From one member to another; the way back is separate."""
_ONE = 1 << 16
_LATE = 40
"""A reordered message is late by up to this many delays."""


class Addressed(Protocol):
    @property
    def source(self) -> NodeId: ...

    @property
    def target(self) -> NodeId: ...


@dataclass(slots=True)
class _Link:
    """Rates in parts of 65536. ``free``: the last arrival; later messages arrive after it, unless reordered."""

    loss: int
    duplication: int
    reordering: int
    free: Micros = 0


class Network:
    def __init__(self, wire: Wire, seed: int, timeline: Timeline) -> None:
        self.counts: Counter[str] = Counter()
        self._wire = wire
        self._dice = Dice(seed, "network")
        self._timeline = timeline
        self._deliver: Callable[[Any], None]
        self._links: dict[Way, _Link] = {}
        self._cut: frozenset[Way] = frozenset()
        self._age = 0

    def connect(self, deliver: Callable[[Any], None]) -> None:
        """``deliver`` gets every message that arrives."""
        self._deliver = deliver

    def cut(self, ways: Iterable[Way]) -> None:
        """Let nothing arrive by ``ways`` from here on, and everything by all others."""
        self._cut = frozenset(ways)

    def calm(self) -> None:
        """End all faults. Messages on their way are lost, so that no old one arrives later."""
        self._wire = Wire(self._wire.delay, 0, 0, 0, 0, 0)
        self._links, self._cut = {}, frozenset()
        self._age += 1

    def send(self, message: Addressed) -> None:
        way = (message.source, message.target)
        link = self._links.get(way) or self._made(way)
        bits = self._dice.bits()
        self.counts["sent"] += 1
        if bits % _ONE < link.loss:
            self.counts["lost"] += 1
            return
        self._carry(message, link, bits >> 16)
        if (bits >> 48) < link.duplication:
            self.counts["duplicated"] += 1
            self._carry(message, link, self._dice.bits())

    def _carry(self, message: Addressed, link: _Link, bits: int) -> None:
        when = self._timeline.now + self._wire.delay + (bits >> 16) % (self._wire.jitter + 1)
        if bits % _ONE < link.reordering:
            self.counts["reordered"] += 1
            when += (bits >> 20) % (_LATE * (self._wire.delay + self._wire.jitter))
        else:
            link.free = when = max(when, link.free)
        self._timeline.at(when, self._arrive, message, self._age)

    def _arrive(self, message: Addressed, age: int) -> None:
        if age != self._age:
            return
        if (message.source, message.target) in self._cut:
            self.counts["cut"] += 1
            return
        self._deliver(message)

    def _made(self, way: Way) -> _Link:
        wire = self._wire
        dice = Dice(self._dice.bits(), *way)
        loss, duplication, reordering = (
            int(rate * dice.between(0, _ONE)) for rate in (wire.loss, wire.duplication, wire.reordering)
        )
        self._links[way] = link = _Link(loss, duplication, reordering)
        return link
