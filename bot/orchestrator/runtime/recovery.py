"""Restores the state from the log: from its newest snapshot, if that is valid, and the entries committed after it.

A snapshot only saves time. If it does not load as the state that it names, it is ignored and the whole log is
folded.
"""

from functools import reduce
from hashlib import sha256

from bot.basics.errors import BrokenInvariant, NewerLedger
from bot.basics.vocabulary import Index, Instant, StateHash, Term
from bot.log.history import HistoryReader, StoredSnapshot
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.inbound import CommentWritten, Inbound, ItemWritten
from bot.record.payload import Decided, PolicyAdopted, Received, TermStarted
from bot.state import snapshot
from bot.state.fold import evolve
from bot.state.model import State

_RECEIVED_KIND = codec.get_kind_name(Received)


def refuse_newer_ledger(fold_version: int, decision: CommittedEntry | None) -> None:
    """Raise NewerLedger if a newer version of ecos wrote the newest snapshot or ``decision``.

    ``fold_version`` is the version of the fold with which that snapshot was made.
    """
    if fold_version > evolve.FOLD_VERSION:
        versions = f"fold {fold_version}, this one has {evolve.FOLD_VERSION}"
        raise NewerLedger("the database was", versions)
    try:
        decided = None if decision is None else codec.decode(decision.entry)
    except NewerLedger:
        raise
    except BrokenInvariant:  # it is damaged: `ecos log verify` says where
        return
    if isinstance(decided, Decided) and decided.rules > RULES_VERSION:
        versions = f"rules {decided.rules}, this one has {RULES_VERSION}"
        raise NewerLedger("the database was", versions)


def recover_state(history: HistoryReader, upto: Index | None = None) -> State:
    """Return the state at the end of ``history``, or at the entry ``upto``."""
    end = history.get_head().index if upto is None else upto
    start = load_latest_snapshot(history, end) or State()
    if start.applied_index == end:
        return start  # Folding would copy each table twice.
    return evolve.fold_entries_up_to(history.read_rows(start.applied_index), end, start)


def catch_up_state(state: State, history: HistoryReader) -> State:
    """Return the state at the end of ``history``, from a ``state`` that is at most a few entries behind it."""
    return reduce(evolve.fold_entry, history.read(state.applied_index), state)


def load_latest_snapshot(history: HistoryReader, end: Index) -> State | None:
    """Return the state of the newest snapshot, or None if there is none, it is damaged, or it is past ``end``."""
    stored = history.get_latest_snapshot(evolve.FOLD_VERSION)
    if stored is None or stored.index > end or sha256(stored.blob).hexdigest() != stored.state_hash:
        return None
    try:
        state = snapshot.deserialize_state(stored.blob)
    except BrokenInvariant:
        return None
    return state if state.applied_index == stored.index else None


def load_inbound(history: HistoryReader, cause: str) -> Inbound:
    """Return the inbound that was received for ``cause``. Raise BrokenInvariant if the log does not contain it."""
    for committed in history.find_entries_by_key(cause):
        payload = codec.decode(committed.entry) if committed.first else None
        if isinstance(payload, Received):
            return payload.inbound
    raise BrokenInvariant(f"{cause} waits, yet the log does not hold what it received")


def load_waiting_inbounds(history: HistoryReader, state: State) -> dict[str, Inbound]:
    """Return the inbound of each cause that waits for its decision, oldest first."""
    causes = sorted(state.waiting_causes, key=lambda cause: state.waiting_causes[cause].received)
    return {cause: load_inbound(history, cause) for cause in causes}


def find_time_if_before_term(history: HistoryReader, cause: str, term: Term, term_began: Instant) -> Instant | None:
    """Return when ``cause`` happened if that may be before ``term``, which started at ``term_began``; otherwise None.

    The log may be a restored backup, so such a cause may have been answered although no entry says so.
    """
    entries = [committed.entry for committed in history.find_entries_by_key(cause)]
    arrival = next((entry for entry in entries if entry.kind == _RECEIVED_KIND), None)
    if arrival is None:
        return None
    match load_inbound(history, cause):
        case CommentWritten(comment=written) | ItemWritten(item=written):
            happened_at = written.updated_at
        case _:
            happened_at = arrival.recorded_at
    was_missed = entries[0] is not arrival
    may_be_earlier = was_missed or arrival.term != term or happened_at < term_began - term_began % 1000
    return min(happened_at, term_began) if may_be_earlier else None


def get_entry_time(history: HistoryReader, index: Index) -> Instant:
    """Return when the entry at ``index`` was recorded. The log must contain that entry."""
    committed = history.get_entry(index)
    assert committed is not None, f"entry {index} is not in the log"
    return committed.entry.recorded_at


def build_snapshot(state: State) -> StoredSnapshot:
    blob = snapshot.serialize_state(state)
    digest = StateHash(sha256(blob).hexdigest())
    return StoredSnapshot(state.applied_index, evolve.FOLD_VERSION, digest, blob)


def find_last_active_time(history: HistoryReader, now: Instant) -> Instant:
    """Return the time of the last entry that was not written by a start of ecos, or ``now`` if ecos never ran.

    ecos was stopped at that time or later.
    """
    startup_kinds = (codec.get_kind_name(TermStarted), codec.get_kind_name(PolicyAdopted))
    for index in range(history.get_head().index, 0, -1):
        committed = history.get_entry(Index(index))
        if committed is not None and committed.entry.kind not in startup_kinds:
            return committed.entry.recorded_at
    return now
