"""A ``Map`` behaves as a ``dict`` that is copied before each write."""

import pickle
import random

import pytest

from bot.basics.persistent_map import SMALL_SIZE, Map


def assert_same_rows(table: Map[int, int | None], expected: dict[int, int | None], keys: range) -> None:
    assert dict(table.items()) == expected
    assert list(zip(table, table.values(), strict=True)) == list(table.items())
    assert (len(table), bool(table)) == (len(expected), bool(expected))
    assert [key in table for key in keys] == [key in expected for key in keys]
    assert [table.get(key, "none") for key in keys] == [expected.get(key, "none") for key in keys]
    assert {key: table[key] for key in expected} == expected


@pytest.mark.parametrize("seed", range(3))
def test_each_earlier_map_keeps_its_rows_while_a_map_grows_branches_and_empties(seed: int) -> None:
    chance, keys = random.Random(seed), range(4 * SMALL_SIZE)
    history = [(Map(), {})]
    for step in range(900):
        table, rows = history[-1] if chance.random() < 0.9 else chance.choice(history[-3:])
        key = chance.choice(keys)
        if key in rows and chance.random() < 0.3:
            history.append((table.delete(key), {other: value for other, value in rows.items() if other != key}))
        else:
            value = chance.choice([step, None])
            history.append((table.set(key, value), rows | {key: value}))
    table, rows = history[-1]
    assert len(rows) > SMALL_SIZE
    for key in list(rows):
        table, rows = table.delete(key), {other: value for other, value in rows.items() if other != key}
        history.append((table, rows))

    for table, rows in history:
        assert_same_rows(table, rows, keys)


def test_large_map_keeps_its_rows_while_its_layers_are_merged() -> None:
    chance, keys = random.Random(0), range(30_000)
    rows = dict.fromkeys(keys[:20_000], 0)
    table, history = Map(rows), []
    for step in range(4_000):
        key = chance.choice(keys[19_000:21_000] if step % 2 else keys)
        if key in rows and chance.random() < 0.4:
            table = table.delete(key)
            del rows[key]
        else:
            table, rows[key] = table.set(key, step), step
        if step % 500 == 250:
            history.append((table, rows.copy()))

    for table, rows in history:
        assert_same_rows(table, rows, keys)


@pytest.mark.parametrize("size", range(SMALL_SIZE - 1, SMALL_SIZE + 3))
def test_map_without_rows_is_false(size: int) -> None:
    table = Map(dict.fromkeys(range(size), 0))
    for key in range(size):
        assert table
        table = table.delete(key)

    assert not table


@pytest.mark.parametrize("size", [1, 2 * SMALL_SIZE])
def test_deleted_key_cannot_be_read_or_deleted_again(size: int) -> None:
    table = Map(dict.fromkeys(range(size), 0)).delete(0)

    with pytest.raises(KeyError):
        table[0]
    with pytest.raises(KeyError):
        table.delete(0)


def test_map_does_not_change_with_the_dictionary_that_it_was_made_from() -> None:
    rows = {1: "a"}
    table = Map(rows)
    rows[1] = "b"

    assert table[1] == "a"


def test_maps_with_the_same_rows_are_equal_however_they_were_built() -> None:
    rows = {key: key for key in range(2 * SMALL_SIZE)}
    written = Map(rows | {-1: 0, 5: 0}).delete(-1).set(5, 5)
    others = [Map(reversed(rows.items())), Map(written), pickle.loads(pickle.dumps(written)), Map().update(rows)]

    assert {written, *others} == {written}
    assert written != written.set(5, 0)
