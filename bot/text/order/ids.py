"""Spells out shortened lists of ids, such as ``EPIC-02, 03`` and ``EPIC-01→04``."""

import re

_SHORTENED = re.compile(
    r"\b(?P<prefix>[A-Z]{1,12}-)(?P<first>[0-9]{2,4})"
    r"(?P<rest>(?: ?(?:→|->|\.\.|[,/&+]|et |and |[àa] |to ) ?[0-9]{2,4}\b(?![-.][0-9])){1,20})"
)
_NEXT = re.compile(r"(?P<joint>[^0-9]+)(?P<number>[0-9]+)")
_RANGE = re.compile(r"→|->|\.\.|\b(?:[àa]|to)\b")
_LONGEST_RANGE = 50


def spell_out_ids(text: str) -> str:
    return _SHORTENED.sub(_spell_out, text)


def _spell_out(shortened: re.Match[str]) -> str:
    numbers = [int(shortened["first"])]
    for following in _NEXT.finditer(shortened["rest"]):
        number = int(following["number"])
        if _RANGE.search(following["joint"]):
            numbers += range(numbers[-1] + 1, number)[:_LONGEST_RANGE]
        numbers.append(number)
    width = len(shortened["first"])
    return ", ".join(f"{shortened['prefix']}{number:0{width}}" for number in numbers)
