"""Equal states are equal bytes everywhere, and a fold that changes says so."""

import os
import subprocess
import sys
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st
from immutables import Map

from bot.errors import BrokenInvariant
from bot.record import codec
from bot.record.clients import InboxRead, TokenChanged
from bot.record.entry import CommittedEntry
from bot.record.group import GroupChanged
from bot.record.payload import Payload
from bot.state import graph, snapshot
from bot.state.fold import evolve, facts
from bot.state.model import STATE_FIELD_NAMES, State
from bot.vocabulary import Index
from tests.state.golden_log import HASHES, golden_log
from tests.state.logs import Writer, logs

LAST = Index(len(golden_log()))
SAY_HASH = """
from bot.feature_list import register_features
register_features()
from bot.state.fold import evolve
from bot.state import snapshot
from bot.record.entry import CommittedEntry
from tests.state.golden_log import golden_log
print(snapshot.state_hash(evolve.fold_to(map(CommittedEntry.row, golden_log()), len(golden_log()))))
"""


def golden_state() -> State:
    return evolve.fold_entries_up_to(map(CommittedEntry.to_row, golden_log()), LAST)


def test_a_fold_that_changes_raises_its_version() -> None:
    """To change the fold: raise FOLD_VERSION and add the new hash; the hashes of older versions stay."""
    assert HASHES[str(evolve.FOLD_VERSION)] == snapshot.compute_state_hash(golden_state())


def test_a_changed_fold_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(graph, "bump_version", lambda branch, key, index: None)

    assert HASHES[str(evolve.FOLD_VERSION)] != snapshot.compute_state_hash(golden_state())


def test_the_golden_log_holds_every_kind_that_folds() -> None:
    written = [codec.decode(one.entry) for one in golden_log()]
    found = {type(fact) for payload in written for fact in getattr(payload, "facts", ())}
    core = {row.fact for row in facts.FOLDS.core}
    outside = {GroupChanged, TokenChanged, InboxRead}

    assert {type(payload) for payload in written} == {*Payload.__args__} - outside
    assert core <= found


@given(logs())
def test_a_snapshot_is_the_state(log: Writer) -> None:
    again = snapshot.deserialize_state(snapshot.serialize_state(log.state))

    assert again == log.state
    assert snapshot.serialize_state(again) == snapshot.serialize_state(log.state)


@given(logs(), st.randoms(use_true_random=False))
def test_the_order_in_which_a_state_grew_does_not_show(log: Writer, dice: Random) -> None:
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


@pytest.mark.parametrize("seed", ["0", "1", "20261123"])
def test_every_process_names_a_state_the_same(seed: str) -> None:
    alien = {
        **os.environ,
        "PYTHONHASHSEED": seed,
        "TZ": "Asia/Kolkata",
        "LANG": "tr_TR",
        "COLUMNS": "20",
    }
    said = subprocess.run(
        [sys.executable, "-c", SAY_HASH], env=alien, capture_output=True, text=True, check=True
    )

    assert said.stdout.strip() == HASHES[str(evolve.FOLD_VERSION)]


def test_a_snapshot_of_another_fold_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    saved = snapshot.serialize_state(golden_state())
    monkeypatch.setattr(snapshot, "FOLD_VERSION", evolve.FOLD_VERSION + 1)

    assert snapshot.serialize_state(golden_state()) != saved
    with pytest.raises(BrokenInvariant, match=r"fold version \d+ where \d+ is needed"):
        snapshot.deserialize_state(saved)


def test_what_is_no_snapshot_is_refused() -> None:
    with pytest.raises(BrokenInvariant):
        snapshot.deserialize_state(b'{"fold_version":1,"state":{}}')
