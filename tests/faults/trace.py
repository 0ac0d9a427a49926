"""Records what the processes of a group asked of the log and applied, for the simulation's linearizability check."""

from collections import defaultdict
from collections.abc import Iterable
from copy import replace
from hashlib import sha256
from typing import Any

from bot.basics.vocabulary import Index, Term
from bot.consensus.quorum import NodeId
from bot.consensus.raft.entry import CommandId
from bot.lab.simulation.history import Append, Applied, Barrier, History, Slot, Unplaced
from bot.log.port import PROTOCOL_KINDS
from bot.record.entry import Entry, Proposal

EntryPosition = tuple[Index, str]
"""An index in the log, and the digest of the entry that a process found there."""


def compute_entry_digest(entry: Entry | Proposal) -> str:
    """Return a short hash of an entry or proposal, or an empty string for a protocol entry, which nobody proposes."""
    if entry.kind in PROTOCOL_KINDS:
        return ""
    return sha256(f"{entry.kind} {entry.key} ".encode() + entry.payload).hexdigest()[:20]


class Trace:
    """Collects the reports of all processes about appends, read barriers and applied entries."""

    def __init__(self) -> None:
        self.decided = defaultdict[str, set[Index]](set)
        """For each cause, the indexes of the entries at which a decision took effect in any process."""
        self._appends: dict[CommandId, Append] = {}
        self._commands = defaultdict[str, list[CommandId]](list)
        self._barriers: list[Barrier] = []
        self._applied_by_process = defaultdict[NodeId, list[tuple[Index, Term, str]]](list)

    def add_process_report(self, process: NodeId, report: list[Any]) -> None:
        match report:
            case ["append", number, at, content]:
                command = CommandId(process, 0, number)
                self._appends[command] = Append(command, at, None, Unplaced.UNKNOWN)
                self._commands[content].append(command)
            case ["answer", number, at, index]:
                pending = self._appends[CommandId(process, 0, number)]
                answered = replace(pending, returned=at, index=index or Unplaced.REFUSED)
                self._appends[pending.command] = answered
            case ["barrier", invoked, returned, index]:
                self._barriers.append(Barrier(invoked, returned, index))
            case ["applied", index, term, content, cause]:
                self._applied_by_process[process].append((index, term, content))
                if cause:
                    self.decided[cause].add(index)
            case _:
                raise AssertionError(report)

    def history(self, log: Iterable[Entry], founded: Index) -> History:
        """Build the history of all appends, read barriers and applied entries.

        ``log`` has the entries of a ledger at the end of the test. Those up to the index ``founded`` were
        written before any member ran.
        """
        runs = self._applied_by_process | {
            NodeId(0): [(entry.index, entry.term, compute_entry_digest(entry)) for entry in log]
        }
        places = {(at, content) for run in runs.values() for at, _, content in run if at > founded}
        ids = self._match_entries_to_appends(places)
        applied = tuple(
            Applied(
                process,
                Index(run[0][0] - 1),
                tuple(Slot(at, term, ids.get((at, content))) for at, term, content in run),
            )
            for process, run in runs.items()
        )
        return History(tuple(self._appends.values()), tuple(self._barriers), applied)

    def _match_entries_to_appends(self, places: set[EntryPosition]) -> dict[EntryPosition, CommandId]:
        """Return, for each entry, the id of the append call that produced it.

        Equal proposals may be appended twice. Each entry uses up one call: the one that was answered with its
        index, or else the earliest without an answer. If no call is left, the entry gets an id that no call
        has.
        """
        ids, left = dict[EntryPosition, CommandId](), dict(self._appends)
        for index, content in sorted(place for place in places if place[1]):
            calls = [left[command] for command in self._commands[content] if command in left]
            fitting = [call for call in calls if call.index in (index, Unplaced.UNKNOWN)]
            fitting.sort(key=lambda call: (call.returned is None, call.invoked))
            ids[index, content] = fitting[0].command if fitting else CommandId(NodeId(0), 0, index)
            left.pop(ids[index, content], None)
        return ids
