"""Any noun of the record, drawn from its dataclass or filled: a new field or kind comes without a change here."""

from dataclasses import fields, is_dataclass
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from hypothesis import strategies as st

from bot.feature_list import register_features
from bot.record.action import Action, Actions
from bot.record.detail import Detail, Details
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound
from bot.record.kind import KIND_BY_CLASS
from bot.record.message import Message

register_features()
NOUNS = tuple(KIND_BY_CLASS)
"""Those of all features among them."""
OPEN = (Fact, Message, Action, Detail, FeatureInbound)
"""What features add to."""


def nouns_of(base: type) -> tuple[Any, ...]:
    return tuple(noun for noun in NOUNS if issubclass(noun, base))


@cache
def drawn(shape: Any) -> st.SearchStrategy[Any]:
    """Values of a type, as the record uses types."""
    plain = {
        str: st.text(max_size=8),
        int: st.integers(-(2**53), 2**53),
        bool: st.booleans(),
        NoneType: st.none(),
    }
    if shape in plain:
        return plain[shape]
    if shape is Details:
        return st.lists(drawn(Detail), max_size=2).map(lambda found: Details(*found))
    if shape is Actions:
        return st.lists(drawn(Action), max_size=2).map(lambda actions: Actions(*actions))
    if shape in OPEN:
        return st.one_of([drawn(noun) for noun in nouns_of(shape)])
    if hasattr(shape, "__supertype__"):
        return drawn(shape.__supertype__)
    if get_origin(shape) in (Union, UnionType):
        return st.one_of([drawn(one) for one in get_args(shape)])
    if get_origin(shape) is tuple:
        items = get_args(shape)
        if items[1:] == (...,):
            return st.lists(drawn(items[0]), max_size=2).map(tuple)
        return st.tuples(*map(drawn, items))
    if isinstance(shape, type) and issubclass(shape, Enum):
        return st.sampled_from(list(shape))
    assert is_dataclass(shape), f"the record holds a {shape}: say how to draw one"
    assert isinstance(shape, type)
    hints = get_type_hints(shape)
    return st.builds(shape, **{field.name: drawn(hints[field.name]) for field in fields(shape)})


def filled(shape: Any) -> Any:
    """One value of a type, with nothing left out."""
    plain = {str: "words", int: 1, bool: True}
    if shape in plain:
        return plain[shape]
    if shape is Details:
        return Details(filled(Detail))
    if shape is Actions:
        return Actions(filled(Action))
    if shape in OPEN:
        return filled(nouns_of(shape)[0])
    if hasattr(shape, "__supertype__"):
        return filled(shape.__supertype__)
    if get_origin(shape) in (Union, UnionType):
        return filled(get_args(shape)[0])
    if get_origin(shape) is tuple:
        return tuple(filled(item) for item in get_args(shape) if item is not ...)
    if issubclass(shape, Enum):
        return next(iter(shape))
    hints = get_type_hints(shape)
    return shape(**{field.name: filled(hints[field.name]) for field in fields(shape)})
