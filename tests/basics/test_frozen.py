"""The classes that ``bot/basics/frozen.py`` creates can be used like dataclasses of the standard library."""

import dataclasses
import pickle
from typing import Any, ClassVar

import pytest

from bot.basics import frozen


@frozen.dataclass(frozen=True, slots=True, order=True)
class Point:
    """A place."""

    dimensions: ClassVar[int] = 2

    x: int
    y: int = 2
    more: tuple[int, ...] = frozen.field(default_factory=tuple)

    @property
    def far(self) -> bool:
        return self.x > 9


@frozen.dataclass(frozen=True, slots=True)
class Labelled(Point):
    label: str = ""


def test_frozen_class_supports_comparison_hash_repr_pickle_and_replace() -> None:
    point = Point(1, more=(3,))

    assert (point.x, point.y, point.more, point.far, point.dimensions) == (1, 2, (3,), False, 2)
    assert point == Point(1, 2, (3,)) != Point(1)
    assert len({point, Point(1, 2, (3,)), Point(1)}) == 2
    assert Point(1) < Point(2)
    assert repr(point) == "Point(x=1, y=2, more=(3,))"
    assert pickle.loads(pickle.dumps(point)) == point
    for replace in (frozen.replace, dataclasses.replace):
        assert replace(point, y=5) == Point(1, 5, (3,))


def test_frozen_class_supports_pattern_matching_fields_and_asdict() -> None:
    match Point(1, 5):
        case Point(x, y=y):
            assert (x, y) == (1, 5)

    assert dataclasses.is_dataclass(Point)
    assert [field.name for field in dataclasses.fields(Point)] == ["x", "y", "more"]
    assert dataclasses.asdict(Point(1)) == {"x": 1, "y": 2, "more": ()}


def test_frozen_class_rejects_assignment_and_missing_arguments() -> None:
    point: Any = Point(1)
    with pytest.raises(AttributeError):
        point.x = 2
    with pytest.raises(TypeError, match="Missing required argument 'x'"):
        Point()  # type: ignore[call-arg] # that is the mistake


def test_frozen_subclass_inherits_fields_and_stays_immutable() -> None:
    further = Labelled(1, 2, (), "home")

    assert (further.x, further.label, further.far) == (1, "home", False)
    assert further != Point(1, 2)
    assert [field.name for field in dataclasses.fields(Labelled)] == ["x", "y", "more", "label"]
    with pytest.raises(AttributeError):
        further.label = ""  # type: ignore[misc] # that is the mistake


def test_stdlib_dataclass_cannot_subclass_frozen_class() -> None:
    with pytest.raises(TypeError, match=r"import dataclass from bot\.basics\.frozen"):

        @dataclasses.dataclass(frozen=True, slots=True)
        class Wrong(Point):
            label: str = ""
