"""Extracts the JSON from what a model wrote.

The JSON may follow the model's reasoning, stand between prose or in a code fence, and have extra keys.
"""

import json
import re
from collections.abc import Iterator
from dataclasses import MISSING, fields, is_dataclass
from itertools import islice
from typing import Any, cast, get_args, get_origin, get_type_hints

from bot.crews.serialization import MalformedJson, parse_dataclass

_REASONING_START = re.compile(r"\s*(?:<(?:think|thinking|thought|reasoning)>|\[THINK\])")
_REASONING_END = re.compile(r"</(?:think|thinking|thought|reasoning)>|\[/THINK\]")
_OBJECT_START = re.compile(r'\{\s*"')
_MAX_PARSE_ATTEMPTS = 200
"""How many possible starts of an object are tried in one text. Each attempt may read all the rest of the text."""
_LENIENT_DECODER = json.JSONDecoder(strict=False)
"""A JSON decoder that accepts control characters, since models put line breaks into strings."""


def strip_reasoning(text: str) -> str:
    """Return ``text`` without the model's leading reasoning, such as ``<think>…</think>``.

    Some servers leave out the opening tag. A tag inside the answer's JSON is part of the answer.
    """
    end = _REASONING_END.search(text)
    if _REASONING_START.match(text):
        return text[end.end() :].strip() if end else ""
    if end is None or any(start < end.start() < stop for _, start, stop in _find_json_objects(text)):
        return text.strip()
    return text[end.end() :].strip()


def parse_model_answer[AnswerT](kind: type[AnswerT], text: str) -> AnswerT:
    """Parse the last JSON object in ``text`` that has the first field of the dataclass ``kind``, and return it as such.

    Unknown keys are dropped, a missing key gets its default, and a string may stand for a list with one
    element. Raises :class:`MalformedJson` with what to correct.
    """
    text = strip_reasoning(text)
    key = fields(cast("Any", kind))[0].name
    candidates = [value for value, _, _ in _find_json_objects(text) if key in value]
    if not candidates:
        return parse_dataclass(kind, text[max(0, text.find("{")) : text.rfind("}") + 1] or text)
    try:
        return parse_dataclass(kind, json.dumps(_coerce_to_shape(kind, candidates[-1])))
    except RecursionError:
        raise MalformedJson("$: expected JSON, found brackets too deep") from None


def _find_json_objects(text: str) -> Iterator[tuple[dict[str, Any], int, int]]:
    """Yield each outermost JSON object in ``text``, with its start and end offsets."""
    end = 0
    starts = (start_match.start() for start_match in _OBJECT_START.finditer(text) if start_match.start() >= end)
    for start in islice(starts, _MAX_PARSE_ATTEMPTS):
        try:
            value, end = _LENIENT_DECODER.raw_decode(text, start)
        except ValueError, RecursionError:
            continue
        yield value, start, end


def _coerce_to_shape(kind: Any, value: object) -> object:
    """Adapt a JSON value to the type ``kind``: drop unknown keys, fill in defaults, and wrap a lone string in
    a list.
    """
    if get_origin(kind) is tuple and isinstance(value, list):
        return [_coerce_to_shape(get_args(kind)[0], item) for item in value]
    if get_origin(kind) is tuple and isinstance(value, str) and not is_dataclass(get_args(kind)[0]):
        return [value] if value else []
    if not (is_dataclass(kind) and isinstance(value, dict)):
        return value
    hints = get_type_hints(kind)
    coerced = {}
    for field in fields(kind):
        if value.get(field.name) is None and field.default is not MISSING:
            coerced[field.name] = field.default
        elif field.name in value:
            coerced[field.name] = _coerce_to_shape(hints[field.name], value[field.name])
    return coerced
