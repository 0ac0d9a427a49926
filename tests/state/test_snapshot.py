"""Tests that equal states serialize to equal bytes in every process, and that a change of the fold needs a
new version.
"""

import os
import subprocess
import sys
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.errors import BrokenInvariant
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Index
from bot.record import codec
from bot.record.clients import ApiTokenAddedOrRevoked, InboxMarkedRead
from bot.record.entry import CommittedEntry
from bot.record.group import ReplicaGroupChanged
from bot.record.payload import Payload
from bot.state import graph, snapshot
from bot.state.fold import evolve, facts
from bot.state.model import STATE_FIELD_NAMES, State
from tests.choice import mark_long_except
from tests.state.golden_log import STATE_HASHES, golden_log
from tests.state.logs import LogBuilder, random_logs

LAST = Index(len(golden_log()))
SAY_HASH = """
from bot.features.feature_list import register_features
register_features()
from bot.state.fold import evolve
from bot.state import snapshot
from bot.record.entry import CommittedEntry
from tests.state.golden_log import golden_log
rows = map(CommittedEntry.to_row, golden_log())
print(snapshot.compute_state_hash(evolve.fold_entries_up_to(rows, len(golden_log()))))
"""


def golden_state() -> State:
    return evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), LAST)


def test_golden_state_hash_matches_hash_recorded_for_fold_version() -> None:
    """To change the fold: raise FOLD_VERSION and add the new hash; the hashes of older versions stay."""
    assert STATE_HASHES[str(evolve.FOLD_VERSION)] == snapshot.compute_state_hash(golden_state())


def test_changing_fold_logic_changes_golden_state_hash(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(graph, "bump_version", lambda branch, key, index: None)

    assert STATE_HASHES[str(evolve.FOLD_VERSION)] != snapshot.compute_state_hash(golden_state())


def test_golden_log_covers_foldable_payload_types_and_all_core_fact_types() -> None:
    written = [codec.decode(committed.entry) for committed in golden_log()]
    found = {type(fact) for payload in written for fact in getattr(payload, "facts", ())}
    core = {fact for fact, fold in facts.fold.registry.items() if fold.__module__ == facts.__name__} - {object}
    outside = {ReplicaGroupChanged, ApiTokenAddedOrRevoked, InboxMarkedRead}

    assert {type(payload) for payload in written} == {*Payload.__args__} - outside
    assert core <= found


@pytest.mark.slow
@given(random_logs())
def test_state_round_trips_through_snapshot(log: LogBuilder) -> None:
    again = snapshot.deserialize_state(snapshot.serialize_state(log.state))

    assert again == log.state
    assert snapshot.serialize_state(again) == snapshot.serialize_state(log.state)


@pytest.mark.slow
@given(random_logs(), st.randoms(use_true_random=False))
def test_snapshot_bytes_do_not_depend_on_insertion_order(log: LogBuilder, dice: Random) -> None:
    def regrown(table: Map[object, object]) -> Map[object, object]:
        pairs = list(table.items())
        dice.shuffle(pairs)
        return Map(pairs)

    twin = log.state.create_branch()
    for name in STATE_FIELD_NAMES:
        if isinstance(getattr(twin, name), Map):
            setattr(twin, name, regrown(getattr(twin, name)))
    twin.tables = Map({name: regrown(Map(table)) for name, table in twin.tables.items()})

    assert snapshot.serialize_state(twin) == snapshot.serialize_state(log.state)


@pytest.mark.slow
@pytest.mark.parametrize("seed", mark_long_except(["0", "1", "20261123"], "1"))
def test_state_hash_is_independent_of_hash_seed_time_zone_and_locale(seed: str) -> None:
    alien = {**os.environ, "PYTHONHASHSEED": seed, "TZ": "Asia/Kolkata", "LANG": "tr_TR", "COLUMNS": "20"}
    said = subprocess.run([sys.executable, "-c", SAY_HASH], env=alien, capture_output=True, text=True, check=True)

    assert said.stdout.strip() == STATE_HASHES[str(evolve.FOLD_VERSION)]


def test_loading_snapshot_of_another_fold_version_raises(monkeypatch: pytest.MonkeyPatch) -> None:
    saved = snapshot.serialize_state(golden_state())
    monkeypatch.setattr(snapshot, "FOLD_VERSION", evolve.FOLD_VERSION + 1)

    assert snapshot.serialize_state(golden_state()) != saved
    with pytest.raises(BrokenInvariant, match=r"fold version \d+ where \d+ is needed"):
        snapshot.deserialize_state(saved)


def test_loading_invalid_snapshot_raises() -> None:
    with pytest.raises(BrokenInvariant):
        snapshot.deserialize_state(b'{"fold_version":1,"state":{}}')
