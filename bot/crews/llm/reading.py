"""Finds the JSON in what a model wrote: after its thoughts, between prose or in a code fence, with keys of its own."""

import json
import re
from collections.abc import Iterator
from dataclasses import MISSING, fields, is_dataclass
from itertools import islice
from typing import Any, TypeVar, cast, get_args, get_origin, get_type_hints

from bot.crews.strict_json import MalformedJson, noun_of

Answer = TypeVar("Answer")

_THINKS = re.compile(r"\s*(?:<think(?:ing)?>|\[THINK\])")
_THOUGHT = re.compile(r"</think(?:ing)?>|\[/THINK\]")
_OBJECT = re.compile(r'\{\s*"')
_TRIES = 200
"""How many objects of one text are tried. Each try may read all the rest."""
_DECODER = json.JSONDecoder(strict=False)
"""Models put line breaks into strings."""


def without_thoughts(text: str) -> str:
    """Some servers leave out the opening tag. A tag inside the answer's JSON is part of the answer."""
    end = _THOUGHT.search(text)
    if _THINKS.match(text):
        return text[end.end() :].strip() if end else ""
    if end is None or any(start < end.start() < stop for _, start, stop in _objects(text)):
        return text.strip()
    return text[end.end() :].strip()


def answer_of(kind: type[Answer], text: str) -> Answer:
    """The last object in ``text`` that has the first key of the dataclass ``kind``.

    Other keys are dropped, a missing one has its default, and a string may stand for a list of one.
    Raises :class:`MalformedJson` with what to correct.
    """
    text = without_thoughts(text)
    key = fields(cast("Any", kind))[0].name
    found = [value for value, _, _ in _objects(text) if key in value]
    if not found:
        return noun_of(kind, text[max(0, text.find("{")) : text.rfind("}") + 1] or text)
    try:
        return noun_of(kind, json.dumps(_fitted(kind, found[-1])))
    except RecursionError:
        raise MalformedJson("$: expected JSON, found brackets too deep") from None


def _objects(text: str) -> Iterator[tuple[dict[str, Any], int, int]]:
    """The outermost objects, with their start and end."""
    end = 0
    starts = (found.start() for found in _OBJECT.finditer(text) if found.start() >= end)
    for start in islice(starts, _TRIES):
        try:
            value, end = _DECODER.raw_decode(text, start)
        except (ValueError, RecursionError):
            continue
        yield value, start, end


def _fitted(kind: Any, value: object) -> object:
    if get_origin(kind) is tuple and isinstance(value, list):
        return [_fitted(get_args(kind)[0], item) for item in value]
    if get_origin(kind) is tuple and isinstance(value, str) and not is_dataclass(get_args(kind)[0]):
        return [value] if value else []
    if not (is_dataclass(kind) and isinstance(value, dict)):
        return value
    hints = get_type_hints(kind)
    fitted = {}
    for field in fields(kind):
        if value.get(field.name) is None and field.default is not MISSING:
            fitted[field.name] = field.default
        elif field.name in value:
            fitted[field.name] = _fitted(hints[field.name], value[field.name])
    return fitted
