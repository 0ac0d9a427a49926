"""One member's side of gossip."""

from collections.abc import Collection, Mapping
from typing import assert_never

from bot.consensus.gossip import messages as m
from bot.consensus.gossip.lengths import Changes, lacking
from bot.consensus.gossip.other import ROUND, Other
from bot.consensus.gossip.port import Health, Standing
from bot.consensus.gossip.repair import Dice, Pieces, Repair
from bot.vocabulary import Duration


class Node:
    """Call :meth:`observe` before each other call. After it, empty ``outbox`` and ``notifications``."""

    def __init__(self, name: str, pieces: Pieces, dice: Dice) -> None:
        self.outbox: list[tuple[list[str], m.Message]] = []
        self.notifications: list[bytes] = []
        self._name = name
        self._pieces = pieces
        self._dice = dice
        self._process = self.ticket = dice()
        self._incarnation = self._counter = self._now = self._due = 0
        self._changes = Changes(self._process)
        self._repair = Repair(pieces, dice)
        self._presence = m.Presence(name, m.NEVER, b"")
        self._others: dict[str, Other] = {}
        self._links: list[str] = []
        self._pushed: dict[m.Stream, int] = {}
        self._notified: dict[int, int] = {}

    def observe(self, now: int, members: Collection[str], connected: Collection[str]) -> None:
        self._now = now
        names = sorted(name for name in members if name != self._name)
        self._others = {name: self._others.get(name) or Other(name, now) for name in names}
        before, self._links = self._links, [name for name in names if name in connected]
        if new := [name for name in self._links if name not in before]:
            self._beat(new)

    def tick(self) -> None:
        """Call it several times in a round."""
        self._repair.expire(self._links, self._now)
        for other in self._others.values():
            other.judge(self._now)
        if self._now >= self._due:
            self._due = self._now + ROUND
            self._beat(self._links)
            self._pushed = {one: n for one, n in self._pushed.items() if self._pieces.length(one)}
            for name in sorted(self._links, key=lambda _: self._dice()):
                self._pull(self._others[name])

    def spread(self, stream: m.Stream) -> None:
        """Push one piece. The others pull the rest."""
        if pieces := self._pieces.read([(stream, self._pushed.get(stream, 0))]):
            self._pushed[stream] = pieces[0].length
            self._pass_on(m.Push(pieces))

    def announce(self, body: bytes) -> None:
        self._presence = m.Presence(self._name, self._stamp(), body)
        self._pass_on(self._presence)

    def notify(self, body: bytes) -> None:
        self._notified[self._process] = number = self._stamp()[2]
        self._pass_on(m.Notification(self._process, number, body))

    def presence(self) -> dict[str, bytes]:
        return {name: one.presence.body for name, one in self._others.items() if one.present}

    def standings(self, topic: str) -> list[Standing]:
        own = self._pieces.lengths().get(topic, {})
        found = []
        for name, one in self._others.items():
            theirs = one.copy.topics.get(topic, {})
            ago = None if one.copy.heard is None else Duration(self._now - one.copy.heard)
            found.append(
                Standing(name, one.health, lacking(own, theirs), lacking(theirs, own), ago)
            )
        return found

    def unsettled(self, topic: str, had: Mapping[str, int], ticket: int) -> list[str]:
        """Live members that have answered no question after ``ticket``, lack some of ``had``, or are ahead."""
        own = self._pieces.lengths().get(topic)
        found = []
        for name, one in self._others.items():
            theirs = one.copy.topics.get(topic, {})
            differs = own is not None and (lacking(theirs, had) or lacking(own, theirs))
            new = one.stamp == m.NEVER and one.health == Health.SUSPECT
            live = (one.health == Health.ALIVE or new) and self._route(one)
            if live and (differs or not ticket < one.copy.ticket <= self.ticket):
                found.append(name)
        return found

    def exchange(self, names: Collection[str]) -> None:
        """Compare lengths with these members now. Each side then pulls what it lacks."""
        self._changes.refresh(self._pieces.lengths())
        for name in names:
            self._ask(self._others[name], self._changes.version)

    def receive(self, sender: str, message: m.Message) -> None:
        if (other := self._others.get(sender)) is None:
            return
        other.spoke = self._now
        match message:
            case m.Beat():
                for pulse in message.pulses:
                    self._take_pulse(sender, pulse)
            case m.Ask() | m.Report():
                self._compare(other, message)
            case m.Relay():
                if message.target in self._others:
                    self._send(self._others[message.target], message.message, message.path)
                elif message.target == self._name and message.path[0] in self._others:
                    self._compare(self._others[message.path[0]], message.message)
            case m.Pull():
                pieces = self._pieces.read(message.rows)
                self.outbox.append(([sender], m.Pulled(message.ticket, pieces)))
            case m.Pulled():
                self._repair.answered(sender, message.ticket)
                if self._take_pieces(other, message.pieces):
                    self._pull(other)
            case m.Rumor():
                if self._take_news(other, message.news):
                    self._pass_on(message.news, message.reached)
            case _:
                assert_never(message)

    def _stamp(self) -> m.Stamp:
        self._counter += 1
        return self._incarnation, self._process, self._counter

    def _beat(self, to: list[str]) -> None:
        self._changes.refresh(self._pieces.lengths())
        own = m.Pulse(self._name, self._stamp(), 0, self._changes.version, self._presence.stamp)
        pulses = [one.pulse(self._now) for one in self._others.values()]
        self.outbox.append((to, m.Beat([own, *pulses])))

    def _take_pulse(self, sender: str, pulse: m.Pulse) -> None:
        if pulse.name == self._name:
            self._refute(max(pulse.stamp, pulse.presence))
            self._offer(sender, self._presence, pulse)
        elif other := self._others.get(pulse.name):
            if other.take(pulse, sender, self._now) and pulse.version != other.copy.version:
                self._ask(other)
            if other.present and other.name != sender:
                self._offer(sender, other.presence, pulse)

    def _offer(self, to: str, presence: m.Presence, theirs: m.Pulse) -> None:
        if presence.stamp > theirs.presence:
            self.outbox.append(([to], m.Rumor([self._name, *self._others], presence)))

    def _refute(self, stamp: m.Stamp) -> None:
        """The others ignore this process while they know a higher stamp of an earlier one."""
        if stamp > (self._incarnation, self._process, self._counter):
            self._incarnation = stamp[0] + 1
            if self._presence.stamp != m.NEVER:
                self.announce(self._presence.body)
            self._beat(self._links)

    def _ask(self, other: Other, own: m.Version | None = None) -> None:
        self.ticket += 1
        self._send(other, m.Ask(self.ticket, other.copy.version, own))

    def _compare(self, other: Other, message: m.Ask | m.Report) -> None:
        if isinstance(message, m.Ask):
            self._changes.refresh(self._pieces.lengths())
            self._send(other, self._changes.report(message))
            if message.own not in (None, other.copy.version):
                self._ask(other)
        elif other.copy.take(message, self._now) and message.more:
            self._ask(other)
        self._pull(other)

    def _pull(self, other: Other) -> None:
        direct = other.name in self._links and other.near(self._now)
        if direct and (pull := self._repair.pull(other, self._changes.version, self._now)):
            self.outbox.append(([other.name], pull))

    def _take_pieces(self, other: Other, pieces: list[m.Piece]) -> bool:
        grown = False
        for piece in pieces:
            grown |= self._pieces.add(piece)
            if self._pieces.lacks(piece.stream, piece.length):
                other.offered[piece.stream] = piece.length
        return grown

    def _take_news(self, sender: Other, news: m.Push | m.Presence | m.Notification) -> bool:
        """Returns whether it was new."""
        if isinstance(news, m.Push):
            grown = self._take_pieces(sender, news.pieces)
            if sender.offered:
                self._pull(sender)
            return grown
        if isinstance(news, m.Presence):
            other = self._others.get(news.name)
            if other is None or news.stamp <= other.presence.stamp:
                return False
            other.presence = news
            return True
        if news.number <= self._notified.get(news.process, 0):
            return False
        self._notified[news.process] = news.number
        self.notifications.append(news.body)
        return True

    def _pass_on(
        self, news: m.Push | m.Presence | m.Notification, reached: Collection[str] = ()
    ) -> None:
        """A member behind a silent connection does not count as reached, so the others try too."""
        if to := [name for name in self._links if name not in reached]:
            near = [name for name in to if self._others[name].near(self._now)]
            self.outbox.append((to, m.Rumor(sorted({self._name, *reached, *near}), news)))

    def _route(self, to: Other) -> str | None:
        ways = (to.name, to.via) if to.near(self._now) else (to.via, to.name)
        return next((name for name in ways if name in self._links), None)

    def _send(self, to: Other, message: m.Ask | m.Report, path: Collection[str] = ()) -> None:
        step = self._route(to)
        if step == to.name and not path:
            self.outbox.append(([to.name], message))
        elif step is not None and step not in path:
            self.outbox.append(([step], m.Relay([*path, self._name], to.name, message)))
