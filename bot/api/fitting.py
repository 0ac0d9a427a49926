"""Shortens the result of a tool to the size that the caller asked for."""

import json
from collections.abc import Sequence
from typing import Any

from bot.api.arguments import JsonObject

SHORTEST = 200
"""Texts are cut down to so many characters before whole entries are left out."""


def fitted(result: JsonObject, size: int, lists: Sequence[str], texts: Sequence[str]) -> JsonObject:
    """Shorten the largest part until all fits: a list loses its last entries, and a single text its end.

    The first of ``texts`` may take three times as much as any list. The others are cut last.
    """
    for name in lists:  # no entry is shorter than 20 characters
        _leave_out(result, name, len(result[name]) - size // 20)
    while (over := _size(result) - size) > 0:
        sizes = {name: 3 * _size(result[name]) for name in lists if result[name]}
        name = max(sizes, key=sizes.__getitem__, default="")
        if not name or _size(result.get(texts[0])) > sizes[name]:
            if not (text := next(filter(result.get, texts), None)):
                break
            _cut(result, text, over)
        elif len(result[name]) == 1 and len(result[name][0].get("text") or "") > SHORTEST:
            _cut(result[name][0], "text", over)
        else:
            _leave_out(result, name, max(1, len(result[name]) // 4))
    return result


def _leave_out(result: JsonObject, name: str, count: int) -> None:
    if count > 0:
        del result[name][-count:]
        missing = result["left_out"].get(name, 0)
        if isinstance(missing, int):  # else it says why the number is unknown
            result["left_out"][name] = missing + count


def _cut(entry: JsonObject, name: str, over: int) -> None:
    entry[name] = entry[name][: -min(over, len(entry[name]) // 4 + 1)]
    entry["cut"] = True


def _size(value: Any) -> int:
    return len(json.dumps(value, ensure_ascii=False))
