"""Shortens the result of a tool to the size that the caller asked for."""

import json
from collections.abc import Sequence
from typing import Any

from bot.api.arguments import JsonObject

MIN_CUT_TEXT_LENGTH = 200
"""Texts are cut down to this many characters before whole entries are left out."""


def truncate_result(result: JsonObject, max_size: int, lists: Sequence[str], texts: Sequence[str]) -> JsonObject:
    """Shorten ``result`` in place until its JSON has at most ``max_size`` characters, as far as possible, and
    return it.

    Each step shortens the largest part: a list loses its last entries, and a single text its end. ``lists``
    and ``texts`` name the keys that may be shortened. The first of ``texts`` may take three times as much as
    any list. The others are cut last.
    """
    for name in lists:  # no entry is shorter than 20 characters
        _drop_last_entries(result, name, len(result[name]) - max_size // 20)
    while (excess := _measure_json_length(result) - max_size) > 0:
        sizes = {name: 3 * _measure_json_length(result[name]) for name in lists if result[name]}
        name = max(sizes, key=sizes.__getitem__, default="")
        if not name or _measure_json_length(result.get(texts[0])) > sizes[name]:
            if not (text := next(filter(result.get, texts), None)):
                break
            _shorten_text(result, text, excess)
        elif len(result[name]) == 1 and len(result[name][0].get("text") or "") > MIN_CUT_TEXT_LENGTH:
            _shorten_text(result[name][0], "text", excess)
        else:
            _drop_last_entries(result, name, max(1, len(result[name]) // 4))
    return result


def _drop_last_entries(result: JsonObject, name: str, count: int) -> None:
    """Remove the last ``count`` entries of the list ``name``, and add them to its count under ``left_out``."""
    if count > 0:
        del result[name][-count:]
        missing = result["left_out"].get(name, 0)
        if isinstance(missing, int):  # else it says why the number is unknown
            result["left_out"][name] = missing + count


def _shorten_text(entry: JsonObject, name: str, excess: int) -> None:
    """Cut ``excess`` characters, but at most about a quarter, from the end of the text ``name``, and mark
    ``entry`` as cut.
    """
    entry[name] = entry[name][: -min(excess, len(entry[name]) // 4 + 1)]
    entry["cut"] = True


def _measure_json_length(value: Any) -> int:
    return len(json.dumps(value, ensure_ascii=False))
