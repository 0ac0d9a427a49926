"""Tracks which proposals are in the log already, so that one that is sent twice is appended once (§6.3).

There are two sources. The applied entries are the same on every replica and in every snapshot. The tail of
this replica's log may still be cut. A proposal must be remembered as long as it may be sent again.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import Command, CommandId, Entry, ProposerSession


@dataclass(frozen=True, slots=True)
class StaleCommand:
    """Marks a command that nobody waits for, because its origin will not send it again or has restarted since.

    The leader does not append such a command, unless the entry that makes it stale is not applied yet. In
    that case the command is in the log once.
    """


@dataclass(slots=True)
class _MutableSession:
    """A mutable ``ProposerSession``. Copying a session for each proposal would cost more than everything else here."""

    incarnation: int = 0
    settled: int = 0
    placed: dict[int, Index] = field(default_factory=dict)

    @classmethod
    def from_session(cls, session: ProposerSession) -> _MutableSession:
        return cls(session.incarnation, session.settled, dict(session.placed))

    def add(self, command: Command, index: Index) -> None:
        """Record that ``command`` is at ``index``, and forget the commands that it declares settled."""
        if command.id.incarnation > self.incarnation:
            self.incarnation, self.settled, self.placed = command.id.incarnation, 0, {}
        if command.settled - self.settled > len(self.placed):
            self.placed = {
                command_number: log_index
                for command_number, log_index in self.placed.items()
                if command_number >= command.settled
            }
        elif command.settled > self.settled:
            for number in range(self.settled, command.settled):
                self.placed.pop(number, None)
        self.settled = max(self.settled, command.settled)  # an older value may arrive later
        self.placed[command.id.number] = index


class SessionTable:
    """Knows the log index of every proposal that may be sent again."""

    def __init__(self, applied: Mapping[NodeId, ProposerSession], tail: Iterable[Entry]) -> None:
        """Start from the ``applied`` sessions of a snapshot, and the ``tail`` of all entries after it that
        are not applied.
        """
        self._applied = {origin: _MutableSession.from_session(session) for origin, session in applied.items()}
        self._tail: dict[CommandId, Index] = {}
        self.record_appended(tail)

    @property
    def applied_sessions(self) -> dict[NodeId, ProposerSession]:
        """A copy of the sessions as of the applied entries, by origin."""
        return {
            origin: ProposerSession(session.incarnation, session.settled, dict(session.placed))
            for origin, session in self._applied.items()
        }

    def find_command(self, command_id: CommandId) -> Index | StaleCommand | None:
        """Return the log index of a command, a ``StaleCommand`` if it is stale, or None if it may be appended."""
        index = self._tail.get(command_id)
        if index is not None:
            return index
        session = self._applied.get(command_id.origin)
        if session is None or command_id.incarnation > session.incarnation:
            return None
        if command_id.incarnation < session.incarnation:
            return StaleCommand()
        return session.placed.get(command_id.number, StaleCommand() if command_id.number < session.settled else None)

    def record_appended(self, entries: Iterable[Entry]) -> None:
        for entry in entries:
            if isinstance(entry.content, Command):
                self._tail[entry.content.id] = entry.index

    def forget_truncated(self, entries: Iterable[Entry]) -> None:
        """Forget the commands of entries that were cut from the tail of the log."""
        for entry in entries:
            if isinstance(entry.content, Command):
                self._tail.pop(entry.content.id, None)

    def record_applied(self, entry: Entry) -> None:
        """Move the command of ``entry`` from the tail into its origin's session.

        Raises ``BrokenInvariant`` if the command was applied before, which means that a leader appended it
        twice.
        """
        command = entry.content
        if not isinstance(command, Command):
            return
        self._tail.pop(command.id, None)
        earlier_index = self.find_command(command.id)
        if isinstance(earlier_index, StaleCommand):
            return
        if earlier_index is not None:
            raise BrokenInvariant(f"{command.id} stands at {earlier_index} and again at {entry.index}")
        session = self._applied.get(command.id.origin)
        if session is None:
            session = self._applied[command.id.origin] = _MutableSession()
        session.add(command, entry.index)
