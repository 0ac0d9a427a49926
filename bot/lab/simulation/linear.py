"""Checks whether a history of the log is linearizable, in one pass: answers have indexes, so no search is needed.

1. Replicas apply the same entries, without a gap. 2. A command that was invoked after something had returned is behind
it in the log. 3. An acknowledged command is there exactly once, at the index that was returned. 4. One with an unknown
outcome is there at most once; one that was refused, or never invoked, is not there. 5. A read is not older than
anything that had returned before it began.

Complete: a history that meets all five has a linearization, in the order of indexes, each read after what it saw. Apart
from sorting by time, the work is linear in the length of the history.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from operator import attrgetter

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId
from bot.lab.simulation.history import Append, Barrier, History, Slot, Unplaced


@dataclass(frozen=True, slots=True)
class Skipped:
    replica: NodeId
    before: Index
    slot: Slot

    def __str__(self) -> str:
        return f"replica {self.replica} applied {self.slot.index} right after {self.before}"


@dataclass(frozen=True, slots=True)
class Diverged:
    replica: NodeId
    slot: Slot
    other: NodeId
    others: Slot

    def __str__(self) -> str:
        mine, theirs = _content(self.slot), _content(self.others)
        where = f"at {self.slot.index} replica {self.replica} applied {mine}"
        return f"{where}, replica {self.other} {theirs}"


@dataclass(frozen=True, slots=True)
class Lost:
    """``stands``: where it is instead, if anywhere."""

    command: CommandId
    acked: Index
    stands: tuple[Index, ...]

    def __str__(self) -> str:
        instead = f"it stands at {_listed(self.stands)}" if self.stands else "it stands nowhere"
        return f"{_name(self.command)} was acknowledged at {self.acked}, and {instead}"


@dataclass(frozen=True, slots=True)
class Duplicated:
    command: CommandId
    stands: tuple[Index, ...]

    def __str__(self) -> str:
        return f"{_name(self.command)} stands at {_listed(self.stands)}"


@dataclass(frozen=True, slots=True)
class Phantom:
    command: CommandId
    index: Index
    refused: bool

    def __str__(self) -> str:
        why = "although it was refused" if self.refused else "although nobody asked for it"
        return f"{_name(self.command)} stands at {self.index}, {why}"


@dataclass(frozen=True, slots=True)
class Reordered:
    """``earlier`` had returned before ``command`` was invoked."""

    earlier: Append | Barrier
    command: CommandId
    index: Index
    invoked: int

    def __str__(self) -> str:
        return (
            f"{_name(self.command)} was asked for at {self.invoked} and stands at {self.index}, "
            f"although {_returned(self.earlier)} before"
        )


@dataclass(frozen=True, slots=True)
class Stale:
    """``earlier`` had returned before ``barrier`` was invoked."""

    earlier: Append | Barrier
    barrier: Barrier

    def __str__(self) -> str:
        read = f"a read that began at {self.barrier.invoked} saw {self.barrier.index}"
        return f"{read}, although {_returned(self.earlier)} before"


Violation = Skipped | Diverged | Lost | Duplicated | Phantom | Reordered | Stale


def _returned(earlier: Append | Barrier) -> str:
    what = _name(earlier.command) if isinstance(earlier, Append) else "another read"
    return f"{what} had returned {earlier.index} at {earlier.returned},"


def _name(command: CommandId) -> str:
    return f"proposal {command.origin}.{command.incarnation}.{command.number}"


def _content(slot: Slot) -> str:
    what = "an entry of the protocol" if slot.command is None else _name(slot.command)
    return f"{what} of term {slot.term}"


def _listed(indexes: tuple[Index, ...]) -> str:
    return " and ".join(map(str, indexes))


Stands = dict[CommandId, dict[Index, None]]


@dataclass(frozen=True, slots=True)
class _Event:
    """``source`` was invoked, or returned, at ``moment``; ``index`` is its place in the log."""

    moment: int
    index: Index
    source: Append | Barrier


def violations(history: History) -> list[Violation]:
    """Everything that is wrong with ``history``; empty when it is linearizable."""
    stands: Stands = {}
    found = list(_replicas(history, stands))
    found += _commands(history, stands)
    found += _check_sequence(history, stands)
    return found


def _replicas(history: History, stands: Stands) -> Iterator[Violation]:
    """Compare each run with what was applied first at the same index. Adds each command's places to ``stands``."""
    log: dict[Index, tuple[Slot, NodeId]] = {}
    for run in history.applied:
        before = run.after
        for slot in run.slots:
            if slot.index != before + 1:
                yield Skipped(run.replica, before, slot)
            before = slot.index
            first, by = log.setdefault(slot.index, (slot, run.replica))
            if first != slot:
                yield Diverged(run.replica, slot, by, first)
            if slot.command is not None:
                stands.setdefault(slot.command, {})[slot.index] = None


def _commands(history: History, stands: Stands) -> Iterator[Violation]:
    """Compare the places of each command with its answers. What is before the first run is unknown."""
    begins = min((run.after for run in history.applied), default=0)
    refused: dict[CommandId, bool] = {}
    for append in history.appends:
        command, index = append.command, append.index
        refused[command] = refused.get(command, True) and index is Unplaced.REFUSED
        places = stands.get(command, {})
        if not isinstance(index, Unplaced) and index > begins and index not in places:
            yield Lost(command, index, tuple(places))
    for command, places in stands.items():
        if len(places) > 1:
            yield Duplicated(command, tuple(places))
        if refused.get(command, True):
            yield Phantom(command, next(iter(places)), refused=command in refused)


def _check_sequence(history: History, stands: Stands) -> Iterator[Violation]:
    """Go through the history by time, with the highest index that was returned so far."""
    answers = sorted(_answers(history), key=attrgetter("moment"))
    highest: _Event | None = None
    at = 0
    for asked in sorted(_questions(history, stands), key=attrgetter("moment")):
        while at < len(answers) and answers[at].moment < asked.moment:
            if highest is None or answers[at].index > highest.index:
                highest = answers[at]
            at += 1
        if highest is None:
            continue
        if isinstance(asked.source, Barrier):
            if asked.index < highest.index:
                yield Stale(highest.source, asked.source)
        elif asked.index <= highest.index:
            yield Reordered(highest.source, asked.source.command, asked.index, asked.moment)


def _answers(history: History) -> Iterator[_Event]:
    for append in history.appends:
        if append.returned is not None and not isinstance(append.index, Unplaced):
            yield _Event(append.returned, append.index, append)
    for barrier in history.barriers:
        yield _Event(barrier.returned, barrier.index, barrier)


def _questions(history: History, stands: Stands) -> Iterator[_Event]:
    """Each command at its first attempt, with its final place, whether or not that was returned to anybody."""
    first: dict[CommandId, Append] = {}
    placed = {command: min(places) for command, places in stands.items()}
    for append in history.appends:
        known = first.setdefault(append.command, append)
        if append.invoked < known.invoked:
            first[append.command] = append
        if not isinstance(append.index, Unplaced):
            placed[append.command] = append.index
    for command, append in first.items():
        if command in placed:
            yield _Event(append.invoked, placed[command], append)
    for barrier in history.barriers:
        yield _Event(barrier.invoked, barrier.index, barrier)
