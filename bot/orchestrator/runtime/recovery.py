"""Restores the state from a history: its newest snapshot, if that is sound, and what was committed after it.

A snapshot only saves time. If it does not load as the state that it names, it is ignored and the whole log is folded.
"""

from hashlib import sha256

from bot.errors import BrokenInvariant, NewerLedger
from bot.log.history import Reading, Snapshot
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.inbound import CommentWritten, Inbound, ItemWritten
from bot.record.payload import Decided, PolicyAdopted, Received, TermStarted
from bot.state import snapshot
from bot.state.fold import evolve
from bot.state.model import State
from bot.vocabulary import Index, Instant, StateHash, Term

_RECEIVED = codec.get_kind_name(Received)


def refuse_newer(fold: int, decision: CommittedEntry | None) -> None:
    """Raise NewerLedger if a newer ecos made the newest snapshot, with its version of the ``fold``, or ``decision``."""
    if fold > evolve.FOLD_VERSION:
        versions = f"fold {fold}, this one has {evolve.FOLD_VERSION}"
        raise NewerLedger("the ledger was", versions)
    try:
        decided = None if decision is None else codec.decode(decision.entry)
    except NewerLedger:
        raise
    except BrokenInvariant:  # it is damaged: `ecos log verify` says where
        return
    if isinstance(decided, Decided) and decided.rules > RULES_VERSION:
        versions = f"rules {decided.rules}, this one has {RULES_VERSION}"
        raise NewerLedger("the ledger was", versions)


def recover(history: Reading, upto: Index | None = None) -> State:
    """The state at the end of ``history``, or at entry ``upto``."""
    end = history.head().index if upto is None else upto
    start = from_snapshot(history, end) or State()
    return evolve.fold_entries_up_to(history.rows(start.applied), end, start)


def from_snapshot(history: Reading, end: Index) -> State | None:
    """The state of the newest snapshot, if it is sound and not past ``end``."""
    kept = history.latest_snapshot(evolve.FOLD_VERSION)
    if kept is None or kept.index > end or sha256(kept.blob).hexdigest() != kept.state_hash:
        return None
    try:
        state = snapshot.deserialize_state(kept.blob)
    except BrokenInvariant:
        return None
    return state if state.applied == kept.index else None


def received(history: Reading, cause: str) -> Inbound:
    """The inbound of ``cause``. Invariant: the log contains it."""
    for committed in history.by_key(cause):
        payload = codec.decode(committed.entry) if committed.first else None
        if isinstance(payload, Received):
            return payload.inbound
    raise BrokenInvariant(f"{cause} waits, yet the log does not hold what it received")


def waiting_inbounds(history: Reading, state: State) -> dict[str, Inbound]:
    """The inbound of each waiting cause, oldest first."""
    causes = sorted(state.waiting, key=lambda cause: state.waiting[cause].received)
    return {cause: received(history, cause) for cause in causes}


def happened_before(history: Reading, cause: str, term: Term, began: Instant) -> Instant | None:
    """When ``cause`` happened, if that may be before this ``term``, which ``began`` at that time.

    The log may be a restored backup, so the cause may have been answered although no entry says so.
    """
    entries = [one.entry for one in history.by_key(cause)]
    arrival = next((one for one in entries if one.kind == _RECEIVED), None)
    if arrival is None:
        return None
    match received(history, cause):
        case CommentWritten(comment=written) | ItemWritten(item=written):
            at = written.updated_at
        case _:
            at = arrival.recorded_at
    missed = entries[0] is not arrival
    earlier = missed or arrival.term != term or at < began - began % 1000
    return min(at, began) if earlier else None


def recorded_at(history: Reading, index: Index) -> Instant:
    """When the entry at ``index`` was recorded. Invariant: the log contains it."""
    found = history.entry(index)
    assert found is not None, f"entry {index} is not in the log"
    return found.entry.recorded_at


def snapshot_of(state: State) -> Snapshot:
    blob = snapshot.serialize_state(state)
    digest = StateHash(sha256(blob).hexdigest())
    return Snapshot(state.applied, evolve.FOLD_VERSION, digest, blob)


def last_active(history: Reading, now: Instant) -> Instant:
    """The time of the last entry that no start wrote. ecos was stopped then or later; ``now`` if it never ran."""
    starting = (codec.get_kind_name(TermStarted), codec.get_kind_name(PolicyAdopted))
    for index in range(history.head().index, 0, -1):
        committed = history.entry(Index(index))
        if committed is not None and committed.entry.kind not in starting:
            return committed.entry.recorded_at
    return now
