"""The state machine of one member in the gossip protocol."""

from collections.abc import Collection, Mapping
from typing import assert_never

from bot.basics.vocabulary import Duration
from bot.consensus.gossip import messages as m
from bot.consensus.gossip.peer_state import HEARTBEAT_INTERVAL_MS, PeerState
from bot.consensus.gossip.port import Health, Standing
from bot.consensus.gossip.repair import PieceStore, PullTracker, RandomBits
from bot.consensus.gossip.stream_lengths import LengthChangeLog, count_missing_updates


class GossipNode:
    """Runs the gossip protocol for one member: heartbeats, failure detection, rumors and repair.

    Call :meth:`update_time_and_members` before every other call. After each call, empty ``outbox`` and
    ``notifications``.
    """

    def __init__(self, name: str, piece_store: PieceStore, random_bits: RandomBits) -> None:
        self.outbox: list[tuple[list[str], m.Message]] = []
        self.notifications: list[bytes] = []
        self._name = name
        self._piece_store = piece_store
        self._random_bits = random_bits
        self._process_id = self.ticket = random_bits()
        self._incarnation = self._counter = self._now = self._next_tick_at = 0
        self._length_changes = LengthChangeLog(self._process_id)
        self._pulls = PullTracker(piece_store, random_bits)
        self._presence = m.Presence(name, m.NO_STAMP, b"")
        self._peers: dict[str, PeerState] = {}
        self._connected_names: list[str] = []
        self._pushed_lengths: dict[m.StreamId, int] = {}
        self._last_notification_numbers: dict[int, int] = {}

    def update_time_and_members(self, now: int, members: Collection[str], connected: Collection[str]) -> None:
        """Set the current time, the members and the connections. Newly connected members get a heartbeat at once."""
        self._now = now
        names = sorted(name for name in members if name != self._name)
        self._peers = {name: self._peers.get(name) or PeerState(name, now) for name in names}
        previously_connected, self._connected_names = (
            self._connected_names,
            [name for name in names if name in connected],
        )
        if newly_connected := [name for name in self._connected_names if name not in previously_connected]:
            self._send_heartbeat(newly_connected)

    def tick(self) -> None:
        """Run the timers, and send heartbeats and pulls when a new tick begins. Call it several times in
        each tick.
        """
        self._pulls.expire_pulls(self._connected_names, self._now)
        for peer in self._peers.values():
            peer.update_health(self._now)
        if self._now >= self._next_tick_at:
            self._next_tick_at = self._now + HEARTBEAT_INTERVAL_MS
            self._send_heartbeat(self._connected_names)
            self._pushed_lengths = {
                stream: length
                for stream, length in self._pushed_lengths.items()
                if self._piece_store.get_length(stream)
            }
            for name in sorted(self._connected_names, key=lambda _: self._random_bits()):
                self._pull_missing_updates(self._peers[name])

    def push_updates(self, stream: m.StreamId) -> None:
        """Push one piece with new updates of ``stream`` to the other members. They pull the rest."""
        if pieces := self._piece_store.read([(stream, self._pushed_lengths.get(stream, 0))]):
            self._pushed_lengths[stream] = pieces[0].length
            self._spread_rumor(m.Push(pieces))

    def announce_presence(self, body: bytes) -> None:
        self._presence = m.Presence(self._name, self._make_next_stamp(), body)
        self._spread_rumor(self._presence)

    def broadcast_notification(self, body: bytes) -> None:
        self._last_notification_numbers[self._process_id] = number = self._make_next_stamp()[2]
        self._spread_rumor(m.Notification(self._process_id, number, body))

    def get_peer_presences(self) -> dict[str, bytes]:
        """Return what each other member that is present has announced, by name."""
        return {name: peer.presence.body for name, peer in self._peers.items() if peer.is_present}

    def list_standings(self, topic: str) -> list[Standing]:
        """Return for each other member its health, and how far it is ahead of and behind this one in ``topic``."""
        own_lengths = self._piece_store.lengths().get(topic, {})
        standings = []
        for name, peer in self._peers.items():
            peer_lengths = peer.lengths.topics.get(topic, {})
            age = None if peer.lengths.confirmed_at is None else Duration(self._now - peer.lengths.confirmed_at)
            standings.append(
                Standing(
                    name,
                    peer.health,
                    count_missing_updates(own_lengths, peer_lengths),
                    count_missing_updates(peer_lengths, own_lengths),
                    age,
                )
            )
        return standings

    def list_unsynced_peers(self, topic: str, required_lengths: Mapping[str, int], ticket: int) -> list[str]:
        """Return the live members that are not known to be in sync with this one in ``topic``.

        These are members that have answered no question after ``ticket``, lack some of ``required_lengths``,
        or are ahead of this member.
        """
        own_lengths = self._piece_store.lengths().get(topic)
        names = []
        for name, peer in self._peers.items():
            peer_lengths = peer.lengths.topics.get(topic, {})
            differs = own_lengths is not None and (
                count_missing_updates(peer_lengths, required_lengths)
                or count_missing_updates(own_lengths, peer_lengths)
            )
            is_new = peer.stamp == m.NO_STAMP and peer.health == Health.SUSPECT
            is_reachable = (peer.health == Health.ALIVE or is_new) and self._choose_next_hop(peer)
            if is_reachable and (differs or not ticket < peer.lengths.ticket <= self.ticket):
                names.append(name)
        return names

    def sync_with_peers(self, names: Collection[str]) -> None:
        """Compare stream lengths with the members in ``names`` now. Each side then pulls what it lacks."""
        self._length_changes.refresh(self._piece_store.lengths())
        for name in names:
            self._ask_for_lengths(self._peers[name], self._length_changes.version)

    def receive(self, sender: str, message: m.Message) -> None:
        if (peer := self._peers.get(sender)) is None:
            return
        peer.last_message_at = self._now
        match message:
            case m.Beat():
                for pulse in message.pulses:
                    self._handle_pulse(sender, pulse)
            case m.Ask() | m.Report():
                self._handle_lengths_message(peer, message)
            case m.Relay():
                if message.target in self._peers:
                    self._send_or_relay(self._peers[message.target], message.message, message.path)
                elif message.target == self._name and message.path[0] in self._peers:
                    self._handle_lengths_message(self._peers[message.path[0]], message.message)
            case m.Pull():
                pieces = self._piece_store.read(message.rows)
                self.outbox.append(([sender], m.Pulled(message.ticket, pieces)))
            case m.Pulled():
                self._pulls.mark_answered(sender, message.ticket)
                if self._store_pieces(peer, message.pieces):
                    self._pull_missing_updates(peer)
            case m.Rumor():
                if self._handle_news(peer, message.news):
                    self._spread_rumor(message.news, message.reached)
            case _:
                assert_never(message)

    def _make_next_stamp(self) -> m.Stamp:
        self._counter += 1
        return self._incarnation, self._process_id, self._counter

    def _send_heartbeat(self, recipients: list[str]) -> None:
        self._length_changes.refresh(self._piece_store.lengths())
        own_pulse = m.Pulse(self._name, self._make_next_stamp(), 0, self._length_changes.version, self._presence.stamp)
        pulses = [peer.build_pulse(self._now) for peer in self._peers.values()]
        self.outbox.append((recipients, m.Beat([own_pulse, *pulses])))

    def _handle_pulse(self, sender: str, pulse: m.Pulse) -> None:
        if pulse.name == self._name:
            self._refute_higher_stamp(max(pulse.stamp, pulse.presence))
            self._send_presence_if_newer(sender, self._presence, pulse)
        elif peer := self._peers.get(pulse.name):
            if peer.apply_pulse(pulse, sender, self._now) and pulse.version != peer.lengths.version:
                self._ask_for_lengths(peer)
            if peer.is_present and peer.name != sender:
                self._send_presence_if_newer(sender, peer.presence, pulse)

    def _send_presence_if_newer(self, recipient: str, presence: m.Presence, pulse: m.Pulse) -> None:
        """Send ``presence`` to ``recipient`` if its ``pulse`` shows that it has an older one."""
        if presence.stamp > pulse.presence:
            self.outbox.append(([recipient], m.Rumor([self._name, *self._peers], presence)))

    def _refute_higher_stamp(self, stamp: m.Stamp) -> None:
        """Begin a new incarnation if another member knows a higher stamp of this member than its current one.

        The others ignore this process for as long as they know a higher stamp of an earlier process.
        """
        if stamp > (self._incarnation, self._process_id, self._counter):
            self._incarnation = stamp[0] + 1
            if self._presence.stamp != m.NO_STAMP:
                self.announce_presence(self._presence.body)
            self._send_heartbeat(self._connected_names)

    def _ask_for_lengths(self, peer: PeerState, own_version: m.LengthsVersion | None = None) -> None:
        self.ticket += 1
        self._send_or_relay(peer, m.Ask(self.ticket, peer.lengths.version, own_version))

    def _handle_lengths_message(self, peer: PeerState, message: m.Ask | m.Report) -> None:
        """Answer a request for stream lengths or apply a report of them, and then pull what is missing."""
        if isinstance(message, m.Ask):
            self._length_changes.refresh(self._piece_store.lengths())
            self._send_or_relay(peer, self._length_changes.build_report(message))
            if message.own not in (None, peer.lengths.version):
                self._ask_for_lengths(peer)
        elif peer.lengths.apply_report(message, self._now) and message.more:
            self._ask_for_lengths(peer)
        self._pull_missing_updates(peer)

    def _pull_missing_updates(self, peer: PeerState) -> None:
        is_direct = peer.name in self._connected_names and peer.is_directly_reachable(self._now)
        if is_direct and (pull := self._pulls.start_pull(peer, self._length_changes.version, self._now)):
            self.outbox.append(([peer.name], pull))

    def _store_pieces(self, peer: PeerState, pieces: list[m.Piece]) -> bool:
        """Store ``pieces``, note the streams of which ``peer`` has more, and return whether any stream grew."""
        grown = False
        for piece in pieces:
            grown |= self._piece_store.add(piece)
            if self._piece_store.is_missing_updates(piece.stream, piece.length):
                peer.offered_lengths[piece.stream] = piece.length
        return grown

    def _handle_news(self, sender: PeerState, news: m.Push | m.Presence | m.Notification) -> bool:
        """Apply the content of a rumor, and return whether it was new to this member."""
        if isinstance(news, m.Push):
            grown = self._store_pieces(sender, news.pieces)
            if sender.offered_lengths:
                self._pull_missing_updates(sender)
            return grown
        if isinstance(news, m.Presence):
            peer = self._peers.get(news.name)
            if peer is None or news.stamp <= peer.presence.stamp:
                return False
            peer.presence = news
            return True
        if news.number <= self._last_notification_numbers.get(news.process, 0):
            return False
        self._last_notification_numbers[news.process] = news.number
        self.notifications.append(news.body)
        return True

    def _spread_rumor(self, news: m.Push | m.Presence | m.Notification, reached: Collection[str] = ()) -> None:
        """Send ``news`` to the connected members that it has not reached yet.

        A member behind a silent connection does not count as reached, so the other members try to reach it
        too.
        """
        if recipients := [name for name in self._connected_names if name not in reached]:
            near = [name for name in recipients if self._peers[name].is_directly_reachable(self._now)]
            self.outbox.append((recipients, m.Rumor(sorted({self._name, *reached, *near}), news)))

    def _choose_next_hop(self, peer: PeerState) -> str | None:
        """Return the connected member through which ``peer`` is best reached, which may be ``peer`` itself, or None."""
        candidates = (peer.name, peer.via) if peer.is_directly_reachable(self._now) else (peer.via, peer.name)
        return next((name for name in candidates if name in self._connected_names), None)

    def _send_or_relay(self, peer: PeerState, message: m.Ask | m.Report, path: Collection[str] = ()) -> None:
        next_hop = self._choose_next_hop(peer)
        if next_hop == peer.name and not path:
            self.outbox.append(([peer.name], message))
        elif next_hop is not None and next_hop not in path:
            self.outbox.append(([next_hop], m.Relay([*path, self._name], peer.name, message)))
