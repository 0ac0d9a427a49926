"""A table that a feature adds has all that the others have, whatever its keys are."""

from collections.abc import Iterator

import pytest
from immutables import Map

from bot.orchestrator.feature import Feature
from bot.record.fact import ItemRemoved, RepositoryRemoved
from bot.record.link import Origin
from bot.state import keys, snapshot
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.slice import build_slice
from bot.state.tables import FEATURE_TABLES, FeatureTable
from bot.vocabulary import CommentId, Index
from tests.features.added import added
from tests.state.logs import ITEMS, START

HERE, THERE, FAR = ITEMS[0], ITEMS[1], ITEMS[2]
"""The first two are in one repository."""
STARS = FeatureTable("stars", type(HERE), int)
NOTES = FeatureTable("remarks", Origin, str, lambda origin, _: origin.item)
FLAGS = FeatureTable(
    "flags", str, type(HERE), lambda _, at: at, moved=lambda at, item, to: to if at == item else at
)
"""Each value tells its item, which may move."""
MOODS = FeatureTable("moods", str, int, whole=True)


@pytest.fixture(autouse=True)
def declared() -> Iterator[None]:
    with added(Feature(tables=(STARS, NOTES, MOODS, FLAGS))):
        yield


def noted() -> State:
    state = State()
    for stars, item in enumerate((HERE, THERE, FAR)):
        STARS.put(state, item, stars, Index(stars + 1))
        NOTES.put(state, Origin(item, CommentId(7)), f"note {stars}", Index(stars + 1))
    return state


def test_a_branch_leaves_the_old_state_whole() -> None:
    before = noted()
    after = before.create_branch()
    STARS.put(after, HERE, 5, Index(9))
    NOTES.drop(after, Origin(THERE, CommentId(7)), Index(9))

    assert before == noted()
    assert (STARS.of(after)[HERE], len(NOTES.of(after))) == (5, 2)
    assert [after.get_version(keys.make_item_key(item)) for item in (HERE, THERE, FAR)] == [9, 9, 3]


def test_a_run_of_entries_writes_in_place_and_ends_alike() -> None:
    run = State().to_transient()
    STARS.put(run, HERE, 1, Index(1))
    table = STARS.of(run)
    STARS.put(run, THERE, 2, Index(2))

    assert STARS.of(run) is table
    assert run.to_persistent().tables["stars"] == Map({HERE: 1, THERE: 2})


def test_a_slice_shows_what_belongs_to_its_items() -> None:
    part = build_slice(noted(), [keys.make_item_key(HERE)])
    STARS.put(part, THERE, 4, Index(9))

    assert dict(STARS.of(part)) == {HERE: 0, THERE: 4}
    assert dict(NOTES.of(part)) == {Origin(HERE, CommentId(7)): "note 0"}


def test_a_branch_of_a_slice_shares_what_it_does_not_write() -> None:
    part = build_slice(noted(), [keys.make_item_key(HERE)])
    branch = part.create_branch()
    STARS.put(branch, HERE, 4, Index(9))

    assert NOTES.of(branch) is NOTES.of(part)
    assert (STARS.of(part)[HERE], STARS.of(branch)[HERE]) == (0, 4)
    assert [[*one.find_changed_keys(part, branch)] for one in (STARS, NOTES)] == [[HERE], []]
    assert {*branch.tables} == {*noted().tables}


def test_a_snapshot_holds_it_and_no_empty_one() -> None:
    state = noted()

    assert snapshot.deserialize_state(snapshot.serialize_state(state)) == state
    assert snapshot.compute_state_hash(state) != snapshot.compute_state_hash(
        State(versions=state.versions)
    )
    assert b"stars" not in snapshot.serialize_state(State())
    assert snapshot.deserialize_state(snapshot.serialize_state(State())) == State()


def test_what_belongs_to_no_item_is_in_every_slice_and_stays() -> None:
    state = noted()
    MOODS.put(state, "calm", 3, Index(4))

    assert dict(MOODS.of(build_slice(state, []))) == {"calm": 3}
    assert state.get_version(keys.REPOSITORIES) == 4, "a decision that read it is superseded"
    assert snapshot.deserialize_state(snapshot.serialize_state(state)) == state
    apply_fact(state, ItemRemoved(HERE), Index(9), START)
    apply_fact(state, RepositoryRemoved(THERE.repo), Index(10), START)
    assert dict(MOODS.of(state)) == {"calm": 3}


def test_what_belongs_to_an_item_goes_with_it() -> None:
    state = noted()
    apply_fact(state, ItemRemoved(HERE), Index(9), START)
    assert {*STARS.of(state)} == {origin.item for origin in NOTES.of(state)} == {THERE, FAR}

    apply_fact(state, RepositoryRemoved(THERE.repo), Index(10), START)
    assert {*STARS.of(state)} == {origin.item for origin in NOTES.of(state)} == {FAR}


def test_a_value_may_tell_to_which_item_it_belongs() -> None:
    state = State()
    FLAGS.put(state, "red", HERE, Index(1))
    FLAGS.put(state, "blue", THERE, Index(2))

    assert dict(FLAGS.of(build_slice(state, [keys.make_item_key(HERE)]))) == {"red": HERE}

    FLAGS.put(state, "red", HERE, index=None)
    assert state.get_version(keys.make_item_key(HERE)) == 1, "no decision is superseded by that"

    apply_fact(state, ItemRemoved(HERE), Index(9), START)
    assert dict(FLAGS.of(state)) == {"blue": THERE}


def test_a_value_follows_an_item_that_moved() -> None:
    state = State()
    FLAGS.put(state, "red", HERE, Index(1))
    FLAGS.put(state, "blue", THERE, Index(2))
    apply_fact(state, ItemRemoved(HERE, FAR, followed=True), Index(9), START)

    assert dict(FLAGS.of(state)) == {"red": FAR, "blue": THERE}
    assert [state.get_version(keys.make_item_key(item)) for item in (THERE, FAR)] == [2, 9]


def test_no_two_tables_have_one_name() -> None:
    names = [table.name for table in FEATURE_TABLES.rows]
    assert len(names) == len({*names}) > 1
