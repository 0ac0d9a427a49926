"""Recovering the state from the log: a valid snapshot saves time, and an invalid snapshot is ignored."""

from copy import replace
from hashlib import sha256

import pytest

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, StateHash
from bot.log.history import Change, LogSlot, StoredSnapshot
from bot.log.memory import MemoryHistory
from bot.orchestrator.runtime.recovery import build_snapshot, load_inbound, load_latest_snapshot, recover_state
from bot.record import codec
from bot.record.payload import Received
from bot.state.model import State
from tests.orchestrator.decider import Decider, a_decider

ONCE = (codec.get_kind_name(Received),)


@pytest.fixture(scope="module")
def decider() -> Decider:
    return a_decider()


@pytest.fixture
def history(decider: Decider) -> MemoryHistory:
    """The decider's log, all of it committed."""
    memory = MemoryHistory(ONCE)
    for entry in (committed.entry for committed in decider.entries):
        slot = LogSlot(entry.index, entry.term, entry.kind, entry.key, entry.payload, entry.recorded_at)
        memory.write(Change(slots=(slot,), commit_to=entry.index))
    return memory


def kept(state: State, blob: bytes | None = None) -> StoredSnapshot:
    whole = build_snapshot(state)
    if blob is None:
        return whole
    return replace(whole, blob=blob, state_hash=StateHash(sha256(blob).hexdigest()))


def test_current_and_past_state_are_recovered_from_log_without_snapshot(
    decider: Decider, history: MemoryHistory
) -> None:
    assert recover_state(history) == decider.state
    assert recover_state(history, Index(9)) == decider.states[9]


def test_recovery_starts_from_snapshot_unless_snapshot_is_newer_than_target_index(
    decider: Decider, history: MemoryHistory
) -> None:
    history.save_snapshot(kept(decider.states[9]))

    assert load_latest_snapshot(history, decider.state.applied_index) == decider.states[9]
    assert recover_state(history) == decider.state
    assert recover_state(history, Index(5)) == decider.states[5], "one that is too late is no start"


def test_recovery_ignores_corrupt_snapshot(decider: Decider, history: MemoryHistory) -> None:
    whole = kept(decider.states[9])
    unsound = {
        "other bytes than were named": replace(whole, blob=whole.blob + b" "),
        "no state": kept(decider.states[9], b"{}"),
        "the state of another entry": replace(whole, index=Index(10)),
    }
    for what, snapshot in unsound.items():
        history.save_snapshot(snapshot)
        assert load_latest_snapshot(history, decider.state.applied_index) is None, what
        assert recover_state(history) == decider.state


def test_received_event_is_looked_up_by_log_key_and_unknown_key_raises(
    history: MemoryHistory, decider: Decider
) -> None:
    for committed in decider.entries:
        payload = codec.decode(committed.entry)
        if isinstance(payload, Received):
            assert load_inbound(history, committed.entry.key) == payload.inbound

    with pytest.raises(BrokenInvariant, match="1/nobody waits"):
        load_inbound(history, "1/nobody")
