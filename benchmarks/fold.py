"""``fold``: folds a million events into the state: facts in memory, and whole entries from a ledger. It also
writes and reads the snapshot of the result.

Seconds are CPU time, for ecos and its peer: folding never waits, and other processes on the machine must not count. The
replays of both take turns every :data:`CHUNK` entries, since the machine's speed changes within seconds.
"""

import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import chain, islice
from pathlib import Path
from typing import Any

import apsw

from benchmarks.harness import machine, peers
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import history
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.log.history import Change, LogSlot, Vote
from bot.log.ledger import Ledger
from bot.log.reader import LedgerReader
from bot.record import codec
from bot.record.entry import CommittedEntry, Entry, EntryRow, Proposal
from bot.record.payload import Payload
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.state import snapshot
from bot.state.fold import evolve, facts
from bot.state.model import State
from bot.system.garbage_collector import pause_garbage_collector

CHUNK = 10_000
GROUP = 512
PEER_EVENTS = 100_000
"""The peer takes long to write its events, so it has fewer, and replays them several times."""

IN_MEMORY, FROM_LEDGER = "facts in memory", "entries from the ledger"
PERSISTENT = "facts in memory, old states stay whole"
ONE_BY_ONE, SNAPSHOT = "entries one by one, as a running bot", "snapshot"
BARE, SCAN = "one Map.set an event", "SQLite scan of the entries"
PEER = "eventsourcing, SQLite replay"


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    machine.pin(machine.SERVER_CORE)
    with tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as name:
        folder = Path(name)
        path = folder / "ledger.sqlite"
        write(path, size.events)
        for _ in range(size.repetitions):
            with pause_garbage_collector():
                rows.add(IN_MEMORY, _facts(size.events, State().to_transient()))
            rows.add(PERSISTENT, _facts(size.events, State()))
            rows.add(BARE, _bare(size.events))
            _scan(path)  # brings the file into the system's cache, where the peer's is
            rows.add(SCAN, _scan(path))
            with _peer(rows, folder, min(PEER_EVENTS, size.events)) as turn:
                rows.add(FROM_LEDGER, _entries(path, turn))
            state, measures = _fold_one_by_one(path)
            rows.add(ONE_BY_ONE, measures)
            rows.add(SNAPSHOT, _time_snapshot(state))
    pairs = ((IN_MEMORY, BARE), (FROM_LEDGER, SCAN), (FROM_LEDGER, PEER))
    missing = {} if peers.eventsourcing() else {PEER: peers.MISSING}
    return {
        "name": "fold",
        "ecos": rows.table([IN_MEMORY, PERSISTENT, FROM_LEDGER, ONE_BY_ONE, SNAPSHOT]),
        "peers": rows.table([PEER]) | missing,
        "floor": rows.table([BARE, SCAN]),
        "ratios": {f"{a} / {b}": rows.ratio(a, b, "events_per_s") for a, b in pairs},
        "notes": {"events": size.events, "facts": history.MIX, PEER: f"{PEER_EVENTS} events"},
    }


Story = Callable[[history.Clockwork], Iterator[tuple[Payload, str]]]


def write(path: Path, events: int, story: Story = history.payloads) -> None:
    """Write a ledger of ``events`` entries. This is not measured, so it does not sync."""
    now, clockwork = history.START, history.Clockwork()
    source = story(clockwork)
    ledger = Ledger(path, DEDUPLICATED_KINDS, synchronous="OFF")
    vote: Vote | None = Vote(Term(1), ReplicaId("a"))
    index = 0
    while index < events:
        slots = []
        for payload, key in islice(source, min(GROUP, events - index)):
            index, proposal = index + 1, codec.encode_as_proposal(payload, key)
            slots.append(_slot(index, proposal, Instant(now + index)))
            entry = Entry(Index(index), Term(1), proposal.kind, key, proposal.payload, Instant(now + index))
            clockwork.state = evolve.fold_decoded_entry(clockwork.state, CommittedEntry(entry, True), payload)
        ledger.write(Change(vote, slots=slots, commit_to=Index(index)))
        vote = None
    ledger.close()


def _slot(index: int, proposal: Proposal, at: Instant) -> LogSlot:
    return LogSlot(Index(index), Term(1), proposal.kind, proposal.key, proposal.payload, at)


def _facts(events: int, branch: State) -> Measures:
    """Folds into one state, though in production each decision has its own; or into a transient one, as at a start."""
    spent = 0.0
    for first in range(0, events, CHUNK):
        found = [history.fact(nth) for nth in range(first, min(first + CHUNK, events))]
        start = time.process_time()
        for nth, fact in enumerate(found, first + 1):
            facts.apply_fact(fact, branch, Index(nth), history.START)
        spent += time.process_time() - start
    return {"events_per_s": events / spent, "seconds": spent}


def _bare(events: int) -> Measures:
    table: Map[int, int] = Map()
    places = history.REPOSITORIES * history.ISSUES
    start = time.process_time()
    for nth in range(events):
        table = table.set(nth % places, nth)
    spent = time.process_time() - start
    return {"events_per_s": events / spent, "seconds": spent}


def _entries(path: Path, turn: Callable[[int], None]) -> Measures:
    """As a start without a snapshot, from a cached file. ``turn`` gets the size of each chunk before it is read."""

    def chunks(entries: Iterator[EntryRow], end: Index) -> Iterator[Iterator[EntryRow]]:
        for done in range(0, end, CHUNK):
            turn(min(CHUNK, end - done))
            yield islice(entries, CHUNK)

    with LedgerReader(path) as ledger:
        end = ledger.get_head().index
        start = time.process_time()
        with pause_garbage_collector():
            state = evolve.fold_entries_up_to(chain.from_iterable(chunks(ledger.read_rows(), end)), end)
        spent = time.process_time() - start
    assert state.applied_index == end
    return {
        "events_per_s": end / spent,
        "seconds": spent,
        "ledger_mb": path.stat().st_size / 1e6,
        "items": len(state.items),
        "links": len(state.links),
    }


def _fold_one_by_one(path: Path) -> tuple[State, Measures]:
    """Make a new state for each entry of the ledger, and return the last."""
    state = State()
    with LedgerReader(path) as ledger:
        start = time.process_time()
        for entry in ledger.read():
            state = evolve.fold_entry(state, entry)
        spent = time.process_time() - start
    return state, {"events_per_s": state.applied_index / spent, "seconds": spent}


def _time_snapshot(state: State) -> Measures:
    start = time.process_time()
    data = snapshot.serialize_state(state)
    written = time.process_time()
    snapshot.deserialize_state(data)
    return {"write_s": written - start, "read_s": time.process_time() - written, "snapshot_mb": len(data) / 1e6}


def _scan(path: Path) -> Measures:
    with apsw.Connection(str(path), flags=apsw.SQLITE_OPEN_READONLY) as db:
        start = time.process_time()
        count = sum(1 for _ in db.execute("SELECT * FROM entries ORDER BY idx"))
        spent = time.process_time() - start
    return {"events_per_s": count / spent, "seconds": spent}


@contextmanager
def _peer(rows: Rows, folder: Path, events: int) -> Iterator[Callable[[int], None]]:
    """Yields a function that lets the peer replay so many events, if it is installed. Adds its row at the end."""
    python = peers.eventsourcing()
    if python is None:
        yield lambda _: None
        return
    script = Path(__file__).parent / "servers/eventsourcing_replay.py"
    command = [str(part) for part in (python, script, folder / "peer.sqlite", events)]
    turns: list[list[float]] = []
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True) as peer:

        def turn(wanted: int) -> None:
            assert peer.stdout is not None
            print(wanted, file=peer.stdin, flush=True)
            turns.append([*map(float, peer.stdout.readline().split())])

        yield turn
    (folder / "peer.sqlite").unlink()
    folded, spent = map(sum, zip(*turns, strict=True))
    rows.add(PEER, {"events_per_s": folded / spent, "seconds": spent, "events": folded})
