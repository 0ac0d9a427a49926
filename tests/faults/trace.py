"""What the processes of a group asked of the log and applied, as a history for the simulation's check."""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import replace
from hashlib import sha256
from typing import Any

from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId
from bot.lab.simulation.history import Append, Applied, Barrier, History, Slot, Unplaced
from bot.log.port import PROTOCOL_KINDS
from bot.record.entry import Entry, Proposal
from bot.vocabulary import Index, Term

Place = tuple[Index, str]
"""An index, and the digest of what a process found there."""


def digest(one: Entry | Proposal) -> str:
    """Empty for an entry that nobody proposes."""
    if one.kind in PROTOCOL_KINDS:
        return ""
    return sha256(f"{one.kind} {one.key} ".encode() + one.payload).hexdigest()[:20]


class Trace:
    """``decided``: for each cause, the entries at which a decision took effect in any process."""

    def __init__(self) -> None:
        self.decided = defaultdict[str, set[Index]](set)
        self._appends: dict[CommandId, Append] = {}
        self._commands = defaultdict[str, list[CommandId]](list)
        self._barriers: list[Barrier] = []
        self._runs = defaultdict[NodeId, list[tuple[Index, Term, str]]](list)

    def hear(self, process: NodeId, report: list[Any]) -> None:
        match report:
            case ["append", number, at, content]:
                command = CommandId(process, 0, number)
                self._appends[command] = Append(command, at, None, Unplaced.UNKNOWN)
                self._commands[content].append(command)
            case ["answer", number, at, index]:
                asked = self._appends[CommandId(process, 0, number)]
                answered = replace(asked, returned=at, index=index or Unplaced.REFUSED)
                self._appends[asked.command] = answered
            case ["barrier", invoked, returned, index]:
                self._barriers.append(Barrier(invoked, returned, index))
            case ["applied", index, term, content, cause]:
                self._runs[process].append((index, term, content))
                if cause:
                    self.decided[cause].add(index)
            case _:
                raise AssertionError(report)

    def history(self, log: Iterable[Entry], founded: Index) -> History:
        """``log``: a ledger at the end. Its entries up to ``founded`` were written before any member ran."""
        runs = self._runs | {NodeId(0): [(one.index, one.term, digest(one)) for one in log]}
        places = {(at, what) for run in runs.values() for at, _, what in run if at > founded}
        ids = self._ids(places)
        applied = tuple(
            Applied(
                process,
                Index(run[0][0] - 1),
                tuple(Slot(at, term, ids.get((at, what))) for at, term, what in run),
            )
            for process, run in runs.items()
        )
        return History(tuple(self._appends.values()), tuple(self._barriers), applied)

    def _ids(self, places: set[Place]) -> dict[Place, CommandId]:
        """Equal proposals may be appended twice. Each entry uses up one call: the one that was answered with its
        index, or else the earliest without an answer. If none is left, it gets an id that nobody asked for.
        """
        ids, left = dict[Place, CommandId](), dict(self._appends)
        for index, content in sorted(place for place in places if place[1]):
            calls = [left[one] for one in self._commands[content] if one in left]
            fitting = [one for one in calls if one.index in (index, Unplaced.UNKNOWN)]
            fitting.sort(key=lambda one: (one.returned is None, one.invoked))
            ids[index, content] = fitting[0].command if fitting else CommandId(NodeId(0), 0, index)
            left.pop(ids[index, content], None)
        return ids
