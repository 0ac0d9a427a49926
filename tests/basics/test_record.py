"""``Record`` and the functions that read the fields of records and dataclasses."""

import gc
from dataclasses import dataclass

import pytest

from bot.basics.record import Record, get_field_values, has_fields, replace
from bot.record.payload import Read


class Point(Record):
    x: int
    more: tuple[object, ...] = ()


class Labelled(Point):
    label: str = ""


@dataclass
class Box:
    corner: Point


def test_subclass_of_a_record_is_immutable_and_differs_from_its_base():
    point = Labelled(1)

    assert point != Point(1)
    assert {replace(point, label="home")} == {Labelled(1, (), "home")}
    with pytest.raises(AttributeError):
        point.label = "home"


def test_only_records_of_the_log_are_hidden_from_the_garbage_collector():
    assert not Read.__struct_config__.gc
    assert gc.is_tracked(Point(1, ([],)))


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (Labelled(1), {"x": 1, "more": (), "label": ""}),
        (Box(Point(1)), {"corner": Point(1)}),
        (Box, {}),
        (Point, {}),
        ("text", {}),
    ],
)
def test_only_instances_of_records_and_dataclasses_have_field_values(value, expected):
    assert get_field_values(value) == expected
    assert has_fields(value) == bool(expected)
