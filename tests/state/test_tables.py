"""Tests that a feature's own state table supports branches, slices, snapshots and item removal, with any type
of key.
"""

from collections.abc import Iterator

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import CommentId, Index
from bot.orchestrator.feature import Feature
from bot.record.fact import ItemRemoved, RepositoryRemoved
from bot.record.link import Origin
from bot.state import keys, snapshot
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.slice import build_slice
from bot.state.tables import FEATURE_TABLES, FeatureTable
from tests.features.extra_feature import register_extra_feature
from tests.state.logs import ITEMS, START

HERE, THERE, FAR = ITEMS[0], ITEMS[1], ITEMS[2]
"""The first two are in one repository."""
STARS = FeatureTable("stars", type(HERE), int)
NOTES = FeatureTable("remarks", Origin, str, lambda origin, _: origin.item)
FLAGS = FeatureTable("flags", str, type(HERE), lambda _, at: at, moved=lambda at, item, to: to if at == item else at)
"""Each value tells its item, which may move."""
MOODS = FeatureTable("moods", str, int, whole=True)


@pytest.fixture(autouse=True)
def declared() -> Iterator[None]:
    with register_extra_feature(Feature(tables=(STARS, NOTES, MOODS, FLAGS))):
        yield


def noted() -> State:
    state = State()
    for stars, item in enumerate((HERE, THERE, FAR)):
        STARS.put(state, item, stars, Index(stars + 1))
        NOTES.put(state, Origin(item, CommentId(7)), f"note {stars}", Index(stars + 1))
    return state


def test_writing_feature_table_on_state_branch_leaves_original_unchanged() -> None:
    before = noted()
    after = before.create_branch()
    STARS.put(after, HERE, 5, Index(9))
    NOTES.drop(after, Origin(THERE, CommentId(7)), Index(9))

    assert before == noted()
    assert (STARS.of(after)[HERE], len(NOTES.of(after))) == (5, 2)
    assert [after.get_version(keys.make_item_key(item)) for item in (HERE, THERE, FAR)] == [9, 9, 3]


def test_transient_state_mutates_feature_table_in_place_and_can_be_made_persistent() -> None:
    run = State().to_transient()
    STARS.put(run, HERE, 1, Index(1))
    table = STARS.of(run)
    STARS.put(run, THERE, 2, Index(2))

    assert STARS.of(run) is table
    assert run.to_persistent().tables["stars"] == Map({HERE: 1, THERE: 2})


def test_slice_shows_feature_table_rows_of_requested_items_and_its_own_writes() -> None:
    part = build_slice(noted(), [keys.make_item_key(HERE)])
    STARS.put(part, THERE, 4, Index(9))

    assert dict(STARS.of(part)) == {HERE: 0, THERE: 4}
    assert dict(NOTES.of(part)) == {Origin(HERE, CommentId(7)): "note 0"}


def test_branch_of_slice_shares_unmodified_feature_tables() -> None:
    part = build_slice(noted(), [keys.make_item_key(HERE)])
    branch = part.create_branch()
    STARS.put(branch, HERE, 4, Index(9))

    assert NOTES.of(branch) is NOTES.of(part)
    assert (STARS.of(part)[HERE], STARS.of(branch)[HERE]) == (0, 4)
    assert [[*table.find_changed_keys(part, branch)] for table in (STARS, NOTES)] == [[HERE], []]
    assert {*branch.tables} == {*noted().tables}


def test_snapshot_includes_filled_feature_tables_and_omits_empty_ones() -> None:
    state = noted()

    assert snapshot.deserialize_state(snapshot.serialize_state(state)) == state
    assert snapshot.compute_state_hash(state) != snapshot.compute_state_hash(State(versions=state.versions))
    assert b"stars" not in snapshot.serialize_state(State())
    assert snapshot.deserialize_state(snapshot.serialize_state(State())) == State()


def test_global_feature_table_is_in_every_slice_and_survives_item_removal() -> None:
    state = noted()
    MOODS.put(state, "calm", 3, Index(4))

    assert dict(MOODS.of(build_slice(state, []))) == {"calm": 3}
    assert state.get_version(keys.REPOSITORIES) == 4, "a decision that read it is superseded"
    assert snapshot.deserialize_state(snapshot.serialize_state(state)) == state
    apply_fact(ItemRemoved(HERE), state, Index(9), START)
    apply_fact(RepositoryRemoved(THERE.repo), state, Index(10), START)
    assert dict(MOODS.of(state)) == {"calm": 3}


def test_feature_table_rows_are_removed_with_their_item_or_repository() -> None:
    state = noted()
    apply_fact(ItemRemoved(HERE), state, Index(9), START)
    assert {*STARS.of(state)} == {origin.item for origin in NOTES.of(state)} == {THERE, FAR}

    apply_fact(RepositoryRemoved(THERE.repo), state, Index(10), START)
    assert {*STARS.of(state)} == {origin.item for origin in NOTES.of(state)} == {FAR}


def test_feature_table_can_derive_owning_item_from_row_value() -> None:
    state = State()
    FLAGS.put(state, "red", HERE, Index(1))
    FLAGS.put(state, "blue", THERE, Index(2))

    assert dict(FLAGS.of(build_slice(state, [keys.make_item_key(HERE)]))) == {"red": HERE}

    FLAGS.put(state, "red", HERE, index=None)
    assert state.get_version(keys.make_item_key(HERE)) == 1, "no decision is superseded by that"

    apply_fact(ItemRemoved(HERE), state, Index(9), START)
    assert dict(FLAGS.of(state)) == {"blue": THERE}


def test_feature_table_value_is_updated_when_its_item_is_transferred() -> None:
    state = State()
    FLAGS.put(state, "red", HERE, Index(1))
    FLAGS.put(state, "blue", THERE, Index(2))
    apply_fact(ItemRemoved(HERE, FAR, followed=True), state, Index(9), START)

    assert dict(FLAGS.of(state)) == {"red": FAR, "blue": THERE}
    assert [state.get_version(keys.make_item_key(item)) for item in (THERE, FAR)] == [2, 9]


def test_feature_table_names_are_unique() -> None:
    names = [table.name for table in FEATURE_TABLES.rows]
    assert len(names) == len({*names}) > 1
