"""Builds test values of every record type that the event log can hold, either random or with all fields set.

The values are derived from the classes, so a new field or kind needs no change here.
"""

import inspect
from dataclasses import is_dataclass
from enum import Enum
from functools import cache
from types import NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from hypothesis import strategies as st
from msgspec import UNSET, UnsetType

from bot.basics.record import Record
from bot.features.feature_list import register_features
from bot.record.action import Action, Actions
from bot.record.detail import Details, FeatureDetail
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound
from bot.record.kind import KIND_BY_CLASS
from bot.record.message import Message

register_features()
RECORD_TYPES = tuple(KIND_BY_CLASS)
"""All record types that the event log can hold, including those of all features."""
EXTENSIBLE_BASES = (Fact, Message, Action, FeatureDetail, FeatureInbound)
"""The base classes to which features add their own record types."""


def list_record_subclasses(base: type) -> tuple[Any, ...]:
    """Return the record types that are subclasses of ``base``."""
    return tuple(record_type for record_type in RECORD_TYPES if issubclass(record_type, base))


@cache
def build_value_strategy(value_type: Any) -> st.SearchStrategy[Any]:
    """Return a Hypothesis strategy for values of ``value_type``, which may be any type that records use."""
    plain = {str: st.text(max_size=8), int: st.integers(-(2**53), 2**53), bool: st.booleans(), NoneType: st.none()}
    if value_type in plain:
        return plain[value_type]
    if value_type is UnsetType:
        return st.just(UNSET)
    if value_type is Details:
        return st.lists(build_value_strategy(FeatureDetail), max_size=2).map(lambda details: Details(*details))
    if value_type is Actions:
        return st.lists(build_value_strategy(Action), max_size=2).map(lambda actions: Actions(*actions))
    if value_type in EXTENSIBLE_BASES:
        return st.one_of([build_value_strategy(noun) for noun in list_record_subclasses(value_type)])
    if hasattr(value_type, "__supertype__"):
        return build_value_strategy(value_type.__supertype__)
    if get_origin(value_type) in (Union, UnionType):
        return st.one_of([build_value_strategy(member) for member in get_args(value_type)])
    if get_origin(value_type) is tuple:
        items = get_args(value_type)
        if items[1:] == (...,):
            return st.lists(build_value_strategy(items[0]), max_size=2).map(tuple)
        return st.tuples(*map(build_value_strategy, items))
    if isinstance(value_type, type) and issubclass(value_type, Enum):
        return st.sampled_from(list(value_type))
    assert issubclass(value_type, Record) or is_dataclass(value_type), (
        f"the record holds a {value_type}: say how to draw one"
    )
    hints = get_type_hints(value_type)
    return st.builds(value_type, **{name: build_value_strategy(hints[name]) for name in _list_field_names(value_type)})


def _list_field_names(value_type: Any) -> list[str]:
    return list(inspect.signature(value_type).parameters)


def build_filled_value(value_type: Any) -> Any:
    """Return a fixed example of ``value_type`` in which every field is set."""
    plain = {str: "words", int: 1, bool: True}
    if value_type in plain:
        return plain[value_type]
    if value_type is Details:
        return Details(build_filled_value(FeatureDetail))
    if value_type is Actions:
        return Actions(build_filled_value(Action))
    if value_type in EXTENSIBLE_BASES:
        return build_filled_value(list_record_subclasses(value_type)[0])
    if hasattr(value_type, "__supertype__"):
        return build_filled_value(value_type.__supertype__)
    if get_origin(value_type) in (Union, UnionType):
        return build_filled_value(get_args(value_type)[0])
    if get_origin(value_type) is tuple:
        return tuple(build_filled_value(item) for item in get_args(value_type) if item is not ...)
    if issubclass(value_type, Enum):
        return next(iter(value_type))
    hints = get_type_hints(value_type)
    return value_type(**{name: build_filled_value(hints[name]) for name in _list_field_names(value_type)})
